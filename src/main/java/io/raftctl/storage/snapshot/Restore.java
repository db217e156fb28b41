package io.raftctl.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.UUID;

/// Creates the data directory of a new cluster's node from a snapshot, or from other data.
///
/// The new cluster needs another id than the old one, so that nodes of the two refuse each other:
/// both continue from the same index, with different entries. The members of the old cluster are
/// not kept. Every node of the new cluster is created from the same snapshot.
public final class Restore {
  private final Disk disk;
  private final String cluster;
  private final NodeId node;
  private final long incarnation;
  private final RestoreOptions changes;

  /// @param disk the new directory
  /// @param incarnation the incarnation of the new directory
  public Restore(Disk disk, String cluster, NodeId node, long incarnation, RestoreOptions changes) {
    this.disk = disk;
    this.cluster = cluster;
    this.node = node;
    this.incarnation = incarnation;
    this.changes = changes;
  }

  public Disk disk() {
    return disk;
  }

  public String cluster() {
    return cluster;
  }

  /// Fills an empty directory. After a failure or a crash the call can be repeated, and no node
  /// starts with the directory until then.
  ///
  /// @param source the snapshot, from its beginning
  /// @param name its name in error messages
  /// @throws SnapshotDamagedException if the snapshot is not intact
  /// @throws StorageException if the directory is in use, or the cluster's id is the old one
  public Snapshot from(InputStream source, String name) throws IOException {
    // If the source ends before its first byte, the directory must be unfinished, too.
    DataDirectory.reserve(disk, cluster, node);
    SnapshotReader reader = new SnapshotReader(source, name);
    requireOther(reader.header(), cluster, name);
    SnapshotHeader header = reader.header();
    String members = HexFormat.of().formatHex(header.configuration());
    return from(header.last(), header.cluster() + members, writer -> copy(reader, writer));
  }

  /// The same for a state that `body` writes.
  ///
  /// @param last the entry after which the log of the new cluster begins
  /// @param history any text that differs between the clusters from which the data may be
  public Snapshot from(EntryId last, String history, SnapshotStore.Body body) throws IOException {
    Snapshot[] restored = new Snapshot[1];
    create(last, history, LogOptions.OFFLINE, _ -> restored[0] = save(last, body));
    return restored[0];
  }

  /// The same for data that `seed` writes, and that end with the entry `last`.
  public void create(EntryId last, String history, LogOptions options, DataDirectory.Seed seed)
      throws IOException {
    long fingerprint =
        UUID.nameUUIDFromBytes((last + " " + history).getBytes(UTF_8)).getLeastSignificantBits();
    DataDirectory.Origin origin = new DataDirectory.Origin(last.index(), changes, fingerprint);
    DataDirectory.create(disk, cluster, node, incarnation, origin, options, seed);
  }

  /// Checks that the new cluster has another id than the one from which the snapshot was taken.
  ///
  /// @param name the snapshot's name in error messages
  /// @throws StorageException if it has the same id
  public static void requireOther(SnapshotHeader header, String cluster, String name) {
    if (header.cluster().equals(cluster)) {
      throw new StorageException(
          "%s was taken from cluster '%s'".formatted(name, cluster),
          "give the new cluster another name, so that no node of the old one can join it");
    }
  }

  /// Writes the snapshot of `reader` to the new directory, without its configuration.
  public Snapshot copySnapshot(SnapshotReader reader) throws IOException {
    return save(reader.header().last(), writer -> copy(reader, writer));
  }

  /// Writes a snapshot to the new directory.
  public Snapshot save(EntryId last, SnapshotStore.Body body) throws IOException {
    return SnapshotStore.open(disk, cluster).save(last, new byte[0], body);
  }

  private static void copy(SnapshotReader reader, SnapshotWriter writer) throws IOException {
    reader.sections((number, data) -> {
      try (OutputStream section = writer.section(number)) {
        data.transferTo(section);
      }
    });
  }
}
