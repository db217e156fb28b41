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

/// Reads a value that belongs into a value file, and may move to another one meanwhile.
abstract class DiskValue implements LargeValue {
  private final ValueStore store;
  private final int length;

  DiskValue(ValueStore store, int length) {
    this.store = store;
    this.length = length;
  }

  /// The content until it is written; null afterwards.
  abstract byte @Nullable [] unwritten();

  /// Valid once the value is written.
  abstract ValuePlace place();

  @Override
  public int length() {
    return length;
  }

  /// Only old revisions have small values in files.
  private boolean isSmall() {
    return length <= store.options().smallBytesMax();
  }

  boolean isWritten() {
    return unwritten() == null;
  }

  @Override
  public LargeValue slice(int offset, int count, int checksum) {
    return new Slice(this, offset, count, checksum);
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
      fromFile((reader, place) -> {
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

  /// Some bytes of a written value, which move with it.
  private static final class Slice extends DiskValue {
    private final DiskValue whole;
    private final int offset;
    private final int checksum;

    Slice(DiskValue whole, int offset, int length, int checksum) {
      super(whole.store, length);
      this.whole = whole;
      this.offset = offset;
      this.checksum = checksum;
    }

    @Override
    byte @Nullable [] unwritten() {
      return null;
    }

    @Override
    ValuePlace place() {
      return whole.place().slice(offset, length(), checksum);
    }
  }
}
