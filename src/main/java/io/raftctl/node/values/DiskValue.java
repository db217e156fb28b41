package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value that belongs into a value file, and may move to another one. All versions of the store
/// share its place, so a move changes none of them.
abstract class DiskValue implements LargeValue {
  private final ValueStore store;
  private final int length;

  DiskValue(ValueStore store, int length) {
    this.store = store;
    this.length = length;
  }

  /// The content until it is written; null afterwards.
  abstract byte @Nullable [] unwritten();

  /// The number of the file in the upper half, and the offset in the lower one.
  abstract long position();

  abstract int checksum();

  abstract void setPlace(long position, int checksum);

  @Override
  public int length() {
    return length;
  }

  /// Only old revisions have small values in files.
  boolean isSmall() {
    return length <= store.options().smallBytesMax();
  }

  boolean isWritten() {
    return unwritten() == null;
  }

  /// The number of its file; 0 until it is written.
  int file() {
    return (int) (position() >>> Integer.SIZE);
  }

  ValuePlace place() {
    assert isWritten() : "only a written value has a place";
    long now = position();
    return new ValuePlace((int) (now >>> Integer.SIZE), (int) now, length, checksum());
  }

  /// Called once the value can be read at this place.
  void moveTo(ValuePlace place) {
    setPlace((long) place.file() << Integer.SIZE | place.offset(), place.checksum());
  }

  @Override
  public byte[] read() {
    byte[] content = unwritten();
    if (content != null) {
      return content;
    }
    return fromFile(isSmall() ? ValueReader::readSmall : ValueReader::read);
  }

  @Override
  public void readInto(ByteBuffer target) {
    byte[] content = unwritten();
    if (content != null) {
      target.put(content);
    } else {
      fromFile(
          (reader, place) -> {
            reader.read(List.of(place), target);
            return target;
          });
    }
  }

  @Override
  public InputStream open() {
    byte[] content = unwritten();
    return content != null ? new ByteArrayInputStream(content) : fromFile(ValueReader::open);
  }

  /// Reads the value only to request its repair if it is corrupt.
  void check() {
    try {
      if (isWritten()) {
        var _ = fromFile(ValueReader::open, false);
      }
    } catch (UnreadableValueException e) {
      // The failed read has done that, unless the value is no longer needed.
    }
  }

  @FunctionalInterface
  private interface Read<T> {
    T from(ValueReader reader, ValuePlace place) throws IOException;
  }

  private <T> T fromFile(Read<T> read) {
    return fromFile(read, true);
  }

  private <T> T fromFile(Read<T> read, boolean isAwaited) {
    while (true) {
      ValuePlace place = place();
      try {
        return read.from(store.files().reader(), place);
      } catch (IOException e) {
        // The value may have moved during the read, and its old file may be gone.
        if (place.equals(place())) {
          throw store.corrupt().failed(place, e, isAwaited);
        }
      }
    }
  }
}
