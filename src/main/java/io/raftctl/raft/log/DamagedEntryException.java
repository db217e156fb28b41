package io.raftctl.raft.log;

/// The disk has lost the data of the first requested entry.
public final class DamagedEntryException extends RuntimeException {
  private final DamagedEntry entry;

  public DamagedEntryException(DamagedEntry entry) {
    super("the disk has lost the data of entry " + entry.id());
    this.entry = entry;
  }

  public DamagedEntry entry() {
    return entry;
  }
}
