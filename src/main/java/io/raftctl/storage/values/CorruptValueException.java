package io.raftctl.storage.values;

import io.raftctl.storage.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A value cannot be read from its file, or its checksum does not match.
public final class CorruptValueException extends IOException {
  private final transient @Nullable ValuePlace place;

  CorruptValueException(Disk disk, ValuePlace place, String problem) {
    super("%s/%s: %s".formatted(disk, place, problem));
    this.place = place;
  }

  /// For a checkpoint that lacks a part of its snapshot.
  public CorruptValueException(Disk disk) {
    super(disk + ": a block of the history was corrupt when a snapshot was taken");
    this.place = null;
  }

  /// Null if it is unknown.
  public @Nullable ValuePlace place() {
    return place;
  }
}
