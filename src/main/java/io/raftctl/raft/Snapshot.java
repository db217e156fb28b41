package io.raftctl.raft;

/// The identity of a snapshot. Snapshots with the same identity are the same file on every node, so
/// another leader can continue a transfer.
///
/// @param last the last entry whose effect it contains
/// @param bytes the length of the file
/// @param checksum CRC32C of everything before the trailer of the file
public record Snapshot(EntryId last, long bytes, int checksum) {
  /// A snapshot whose length and checksum are not computed yet, because that takes a read of all
  /// values. It cannot be sent: a request for one of its parts makes the node compute them.
  public static Snapshot unidentified(EntryId last) {
    return new Snapshot(last, 0, 0);
  }

  public boolean isIdentified() {
    return bytes > 0;
  }

  @Override
  public String toString() {
    return "snapshot at " + last + (isIdentified() ? ", " + bytes + " B" : "");
  }
}
