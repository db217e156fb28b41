package io.raftctl.node.values;

import io.raftctl.storage.values.ValuePlace;
import org.jspecify.annotations.Nullable;

/// A large value with an object of its own. It stays in the heap until it is written.
final class SingleValue extends DiskValue {
  /// The two other fields are set before this one becomes null.
  private volatile byte @Nullable [] unwritten;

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

  @Override
  long position() {
    return position;
  }

  @Override
  int checksum() {
    return checksum;
  }

  @Override
  void setPlace(long position, int checksum) {
    this.checksum = checksum;
    this.position = position;
    unwritten = null;
  }
}
