package io.raftctl.raft;

/// The space that a disk certainly has for further entries of the log.
///
/// The log is written into space that was prepared before. So a full disk is noticed when the next
/// piece cannot be prepared, while one piece is left. Entries under way use that piece. Its last
/// part, the reserve, is for the entries with which the cluster keeps a leader and changes its
/// members. From then on:
/// - **A leader refuses commands**, with certainty: they enter no log (`Replication.propose`). It
///   transfers its leadership to a peer that has room (`LeadershipTransfer`); answers to heartbeats
///   say which peers have room. If no peer has room, it keeps leading, and reads go on.
/// - **A leader with room refuses commands too**, as long as no majority has room: the commands
///   could not be committed.
/// - **Deletions and compactions are accepted** as long as the logs of the leader and of a majority
///   have space.
/// - **A follower accepts the entries that fit**, and acknowledges only these. It does not answer
///   for the others, so the leader repeats them at a slow pace. It answers heartbeats and requests
///   for votes. It campaigns later than the nodes with room, and only if the entry that opens a
///   term fits.
/// - **When there is room again**, the owner of the log reports it ([Input.RoomLeft]). Nothing else
///   is needed.
///
/// @param isShort whether the disk is full. Also true if the node's memory is full: the core treats
///   both in the same way
/// @param bytes how many bytes of entries fit, each counted as [#bytesOf(Entry)], before more space
///   must be prepared
/// @param reserve how many of these bytes commands must leave free
public record DiskSpace(boolean isShort, long bytes, long reserve) {
  /// See [#reserveOnly].
  private static final int RESERVE_ONLY_BYTES = 4096;

  /// A disk that is never full.
  public static final DiskSpace AMPLE = new DiskSpace(false, Long.MAX_VALUE, 0);

  /// The most that an entry takes on the disk in addition to its data: its header, the copy of the
  /// header, and the gaps that align records to 8 bytes and to sectors.
  public static final int OVERHEAD_BYTES = 160;

  /// The most that an entry takes on the disk.
  public static long bytesOf(Entry entry) {
    return bytesOf(entry.data().length);
  }

  /// The most that an entry with so many bytes of data takes on the disk.
  public static long bytesOf(int length) {
    return length + (long) OVERHEAD_BYTES;
  }

  /// Whether there is room for an entry.
  public boolean takes(Entry entry) {
    long kept = entry.kind() == Entry.Kind.COMMAND ? reserve : 0;
    return bytesOf(entry) <= bytes - kept;
  }

  /// Whether the disk is full, but the log has space for a short command.
  public boolean takesDeletions() {
    return isShort && bytes - reserve >= 2 * OVERHEAD_BYTES;
  }

  /// At most this space, and hardly more for commands than one deletion needs.
  public DiskSpace forShortCommands() {
    long limit = Math.min(bytes, RESERVE_ONLY_BYTES);
    return new DiskSpace(
        isShort, limit, limit - Math.clamp(bytes - reserve, 0, 3 * OVERHEAD_BYTES));
  }

  /// The same space in the log, on a disk that is too full for more data.
  public DiskSpace onFullDisk() {
    return new DiskSpace(true, bytes, reserve);
  }

  /// The space that is left after the entry is written.
  public DiskSpace without(Entry entry) {
    return new DiskSpace(isShort, bytes - bytesOf(entry), reserve);
  }

  /// At most this space, and only for the entries that open a term or change the members.
  public DiskSpace reserveOnly() {
    long reserved = Math.min(bytes, RESERVE_ONLY_BYTES);
    return new DiskSpace(true, reserved, reserved);
  }
}
