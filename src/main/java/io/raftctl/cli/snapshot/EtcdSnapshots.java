package io.raftctl.cli.snapshot;

import io.raftctl.raft.Snapshot;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.etcd.file.FileValues;
import io.raftctl.statemachine.access.AccessFormat;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.storage.snapshot.SnapshotFormat;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.KeySpaceFormat;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Converts between the snapshots of etcd and those of raftctl. Only the keys and the small values
/// pass through memory.
final class EtcdSnapshots {

  private EtcdSnapshots() {}

  /// Reads a snapshot if it is one of etcd. Otherwise returns null, and leaves `input` at its
  /// start.
  ///
  /// @param file the file of `input`; null for a stream, which is copied to a temporary file
  static EtcdSnapshot.@Nullable Content read(
      BufferedInputStream input, @Nullable Path file, String name) throws IOException {
    input.mark(EtcdSnapshot.START_BYTES);
    byte[] start = input.readNBytes(EtcdSnapshot.START_BYTES);
    input.reset();
    if (!EtcdSnapshot.beginsWith(start)) {
      return null;
    }
    if (file != null && Files.isRegularFile(file)) {
      return EtcdSnapshot.read(file, name);
    }
    Path copy = Files.createTempFile("raftctl-snapshot-", null);
    try {
      try (OutputStream out = Files.newOutputStream(copy, StandardOpenOption.WRITE)) {
        input.transferTo(out);
      }
      return EtcdSnapshot.read(copy, name);
    } finally {
      Files.delete(copy);
    }
  }

  /// Writes the keys, leases and users of a snapshot of raftctl as one of etcd.
  ///
  /// @return the snapshot that was read, with the size of the one that was written
  /// @param scratch a directory for a temporary copy of the large values
  static Snapshot convert(SnapshotReader reader, OutputStream target, Path scratch)
      throws IOException {
    try (FileValues values = FileValues.temporary(scratch)) {
      return convert(reader, target, values);
    }
  }

  private static Snapshot convert(SnapshotReader reader, OutputStream target, FileValues values)
      throws IOException {
    KeySpace[] keys = {KeySpace.EMPTY};
    UserTable[] users = {UserTable.EMPTY};
    Snapshot read =
        reader.sections((number, section) -> {
          if (number == SnapshotFormat.STATE) {
            keys[0] = KeySpaceFormat.read(values.copying(section));
          } else if (number == SnapshotFormat.TOKENS) {
            users[0] = AccessFormat.read(new DataInputStream(section)).users();
          }
        });
    EtcdSnapshot converted = new EtcdSnapshot(keys[0].withRevisions(), users[0]);
    target.write(converted.writeDatabase(target));
    return new Snapshot(read.last(), converted.databaseBytes() + EtcdSnapshot.HASH_BYTES, 0);
  }
}
