package io.raftctl.node.values;

import io.raftctl.storage.values.ValuePlace;
import org.jspecify.annotations.Nullable;

/// A large value, or a part of a block. It stays in the heap until it is written. All versions of
/// the store share its place, so a move changes none of them.
final class SingleValue extends DiskValue {
  /// The two other fields are set before this one becomes null.
  private volatile byte @Nullable [] unwritten;

  /// The number of the file in the upper half, and the offset in the lower one.
  private volatile long position;

  private int checksum;

  SingleValue(ValueStore store, byte[] content) {
    super(store, content.length);
    this.unwritten = content;
  }

  SingleValue(ValueStore store, ValuePlace place) {
    super(store, place.length());
    moveTo(place);
  }

  @Override
  byte @Nullable [] unwritten() {
    return unwritten;
  }

  /// The number of its file; 0 until it is written.
  int file() {
    return (int) (position >>> Integer.SIZE);
  }

  @Override
  ValuePlace place() {
    assert isWritten() : "only a written value has a place";
    long now = position;
    return new ValuePlace((int) (now >>> Integer.SIZE), (int) now, length(), checksum);
  }

  /// Called once the value can be read at this place.
  void moveTo(ValuePlace place) {
    checksum = place.checksum();
    position = (long) place.file() << Integer.SIZE | place.offset();
    unwritten = null;
  }
}
