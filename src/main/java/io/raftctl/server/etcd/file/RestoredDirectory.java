package io.raftctl.server.etcd.file;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftctl.proto.etcd.StoredEntry;
import io.raftctl.proto.etcd.StoredRecord;
import io.raftctl.proto.etcd.StoredState;
import io.raftctl.statemachine.access.AccessFormat;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// A data directory that `etcdutl snapshot restore` has made.
///
/// Once etcd has run in a directory, its database may lag behind its log, and differ from those of
/// the other members. A restore writes a log of term 1, and etcd's first election begins term 2.
///
/// @param directory the `--data-dir` of etcd
public record RestoredDirectory(Path directory) {
  private static final int ENTRY = 2;
  private static final int STATE = 3;

  /// A restore writes only the members into the log.
  private static final int RECORD_BYTES_MAX = 1 << 20;

  /// Whether etcd or its restore has written into the directory.
  public boolean exists() {
    return Files.exists(directory.resolve("member/wal"));
  }

  /// Whether no etcd has run in it since the restore.
  public boolean isUnused() throws IOException {
    List<Path> logs;
    try (Stream<Path> files = Files.list(directory.resolve("member/wal"))) {
      logs = files.filter(file -> file.toString().endsWith(".wal")).toList();
    }
    if (logs.size() != 1) {
      return false;
    }
    try (var log =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(logs.getFirst())))) {
      return hasOnlyTheFirstTerm(log);
    } catch (EOFException | InvalidProtocolBufferException damaged) {
      return false;
    }
  }

  /// Each record follows its length (8 bytes, little-endian), whose highest byte counts the padding
  /// after the record. Zeros follow the last one.
  private static boolean hasOnlyTheFirstTerm(DataInputStream log) throws IOException {
    for (long head = log.readLong(); head != 0; head = log.available() > 0 ? log.readLong() : 0) {
      long length = Long.reverseBytes(head) & 0xff_ffff_ffff_ffffL;
      if (length > RECORD_BYTES_MAX) {
        return false;
      }
      StoredRecord record = StoredRecord.parseFrom(log.readNBytes((int) length));
      log.skipNBytes(head & 7);
      if ((record.getType() == ENTRY && StoredEntry.parseFrom(record.getData()).getTerm() > 1)
          || (record.getType() == STATE && StoredState.parseFrom(record.getData()).getTerm() > 1)) {
        return false;
      }
    }
    return true;
  }

  public EtcdSnapshot.Content content() throws IOException {
    Path file = directory.resolve("member/snap/db");
    return EtcdSnapshot.readDatabase(file, file.toString());
  }

  /// Eight letters and digits that differ for different states.
  public static String fingerprint(EtcdSnapshot.Content content) throws IOException {
    MessageDigest hash = EtcdSnapshot.sha256();
    var bytes = new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    content.keys().write(bytes);
    AccessFormat.write(content.access(0), bytes);
    return HexFormat.of().formatHex(hash.digest(), 0, 4);
  }
}
