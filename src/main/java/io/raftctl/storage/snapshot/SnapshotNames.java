package io.raftctl.storage.snapshot;

import io.raftctl.raft.EntryId;
import io.raftctl.storage.Disk;
import java.io.IOException;
import java.util.List;

/// The names of the snapshots in a data directory.
///
/// ```
/// snapshot-0000000000001234           the state after all entries up to index 1234
/// snapshot.tmp                        being written
/// incoming-1234-5-98765-0a1b2c3d      being received: index, term, length, checksum
/// received.tmp                        being written: the checkpoint of a received snapshot
/// snapshot-0000000000001234.damaged   found damaged, kept until the next snapshot
/// ```
public final class SnapshotNames {
  static final String TEMPORARY = "snapshot.tmp";
  static final String TEMPORARY_OF_RECEIVED = "received.tmp";

  private static final String PREFIX = "snapshot-";
  private static final String DAMAGED = ".damaged";
  private static final int INDEX_DIGITS_MAX = 18; // A long holds any number of 18 digits.

  private SnapshotNames() {}

  static String name(EntryId last) {
    return String.format("%s%016d", PREFIX, last.index());
  }

  /// The name that a snapshot gets when it is found damaged.
  static String damaged(String name) {
    return name + DAMAGED;
  }

  /// The names of all files that are named like a snapshot, in order.
  public static List<String> names(Disk disk) throws IOException {
    return disk.list().stream().filter(SnapshotNames::isName).toList();
  }

  /// Whether a file is named like a snapshot.
  public static boolean isName(String name) {
    return name.startsWith(PREFIX)
        && name.length() > PREFIX.length()
        && name.length() <= PREFIX.length() + INDEX_DIGITS_MAX
        && name.chars().skip(PREFIX.length()).allMatch(c -> c >= '0' && c <= '9');
  }

  /// The index of the last entry in the snapshot of this name.
  public static long index(String name) {
    return Long.parseLong(name, PREFIX.length(), name.length(), 10);
  }

  /// Whether a file is a snapshot that is being written.
  public static boolean isWritten(String name) {
    return name.equals(TEMPORARY) || name.equals(TEMPORARY_OF_RECEIVED);
  }

  /// Whether a file is a snapshot that is being received.
  public static boolean isReceived(String name) {
    return IncomingSnapshot.isName(name);
  }

  /// Whether a file is a snapshot that was found damaged.
  static boolean isDamaged(String name) {
    return name.startsWith(PREFIX) && name.endsWith(DAMAGED);
  }
}
