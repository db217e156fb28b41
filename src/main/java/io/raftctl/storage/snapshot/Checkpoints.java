package io.raftctl.storage.snapshot;

import io.raftctl.storage.Disk;
import io.raftctl.storage.values.ValueFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Those snapshots of a data directory that are checkpoints, and the value files to which they
/// refer. Any thread may call.
final class Checkpoints {
  private final Disk disk;
  private final ValueFiles values;

  /// By the name of their files.
  private final Map<String, Checkpoint> byName = new ConcurrentSkipListMap<>();

  /// The checkpoint that was read last; a transfer continues with it. Guarded by this object.
  private @Nullable ExpandedCheckpoint current;

  Checkpoints(Disk disk, ValueFiles values) {
    this.disk = disk;
    this.values = values;
  }

  /// Finds the checkpoints and the value files at a start.
  ///
  /// @param names the files that are named like a snapshot
  /// @return those of them that are damaged checkpoints
  List<String> find(List<String> names) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (String name : names) {
      try {
        if (SnapshotFile.isCheckpoint(disk, name)) {
          byName.put(name, SnapshotFile.scan(disk, name));
        }
      } catch (SnapshotDamagedException e) {
        damaged.add(name);
      }
    }
    values.find(valueFiles());
    return damaged;
  }

  @Nullable Checkpoint get(String name) {
    return byName.get(name);
  }

  /// Gives a complete file its name, in place of any file with that name.
  ///
  /// @param checkpoint null if the file is no checkpoint
  synchronized void rename(String from, String to, @Nullable Checkpoint checkpoint)
      throws IOException {
    disk.rename(from, to);
    current = null;
    if (checkpoint == null) {
      byName.remove(to);
    } else {
      byName.put(to, checkpoint);
    }
  }

  /// Called once a crash can no longer bring the file of this name back.
  void removed(String name) {
    byName.remove(name);
  }

  SortedSet<Integer> valueFiles() {
    SortedSet<Integer> all = new TreeSet<>();
    byName.values().forEach(checkpoint -> all.addAll(checkpoint.valueFiles()));
    return all;
  }

  /// Reads a part of the snapshot that a checkpoint stands for.
  ///
  /// @param checksum as in [Snapshot]; needed only for the trailer
  /// @throws IOException also if the checkpoint was replaced or removed meanwhile
  synchronized void read(
      String name, Checkpoint checkpoint, long position, int checksum, ByteBuffer target)
      throws IOException {
    ExpandedCheckpoint expanded = expanded(name, checkpoint);
    for (long at = position; target.hasRemaining(); ) {
      ByteBuffer next = expanded.from(at, checksum);
      int count = Math.min(next.remaining(), target.remaining());
      target.put(next.limit(next.position() + count));
      at += count;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each file has its own object.
  private ExpandedCheckpoint expanded(String name, Checkpoint checkpoint) throws IOException {
    if (byName.get(name) != checkpoint) {
      throw new IOException(name + " was replaced");
    }
    if (current == null || current.checkpoint() != checkpoint) {
      current = new ExpandedCheckpoint(disk, name, checkpoint, values.reader());
    }
    return current;
  }

  /// Computes the checksum of the snapshot that a checkpoint stands for.
  ///
  /// @param isInterrupted whether the work has to end
  int checksum(String name, Checkpoint checkpoint, BooleanSupplier isInterrupted)
      throws IOException {
    JoinedChecksum whole = new JoinedChecksum();
    whole.add(ByteBuffer.wrap(checkpoint.header()));
    for (Checkpoint.Chunk chunk : checkpoint.chunks()) {
      if (isInterrupted.getAsBoolean()) {
        throw new IOException("the node stops");
      }
      synchronized (this) {
        expanded(name, checkpoint).addChunk(chunk, whole);
      }
    }
    return whole.value();
  }
}
