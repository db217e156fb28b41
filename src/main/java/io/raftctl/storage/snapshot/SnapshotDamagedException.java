package io.raftctl.storage.snapshot;

import io.raftctl.storage.values.CorruptValueException;
import java.io.IOException;

/// A snapshot is damaged or incomplete. Another copy of it may be intact.
public final class SnapshotDamagedException extends IOException {
  public SnapshotDamagedException(String name, long position, String what) {
    super("%s, byte %d: %s".formatted(name, position, what));
  }

  SnapshotDamagedException(String name, long position, IOException cause) {
    super("%s, byte %d: cannot be read (%s)".formatted(name, position, cause.getMessage()), cause);
  }

  SnapshotDamagedException(String name, CorruptValueException cause) {
    super("%s; %s refers to this value".formatted(cause.getMessage(), name), cause);
  }
}
