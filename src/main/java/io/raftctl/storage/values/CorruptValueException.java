package io.raftctl.storage.values;

import io.raftctl.storage.Disk;
import java.io.IOException;

/// A value cannot be read from its file, or its checksum does not match.
public final class CorruptValueException extends IOException {
  private final transient ValuePlace place;

  CorruptValueException(Disk disk, ValuePlace place, String problem) {
    super("%s/%s: %s".formatted(disk, place, problem));
    this.place = place;
  }

  public ValuePlace place() {
    return place;
  }
}
