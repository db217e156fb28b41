package io.raftctl.node.values;

import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueWriter;
import java.util.ArrayList;
import java.util.List;

/// Values that are written to a file together, and then move there. For one thread.
final class ValueBatch {
  private final ValueWriter writer;
  private final long bytesMax;
  private final List<SingleValue> values = new ArrayList<>();
  private final List<byte[]> contents = new ArrayList<>();
  private long bytes;

  ValueBatch(ValueWriter writer, ValueOptions options) {
    this.writer = writer;
    this.bytesMax = options.batchBytes();
  }

  /// Whether this value belongs into the next batch. An empty batch takes a value of any length.
  boolean isTooFullFor(SingleValue value) {
    return bytes > 0 && bytes + value.length() > bytesMax;
  }

  /// Writes the earlier values first if the batch is full.
  void add(SingleValue value, byte[] content) throws NoRoomException {
    if (isTooFullFor(value)) {
      write();
    }
    values.add(value);
    contents.add(content);
    bytes += content.length;
  }

  /// Empties the batch. If the disk is full, its values stay where they are.
  void write() throws NoRoomException {
    try {
      List<ValuePlace> places = contents.isEmpty() ? List.of() : writer.write(contents);
      for (int at = 0; at < places.size(); at++) {
        values.get(at).moveTo(places.get(at));
      }
    } finally {
      values.clear();
      contents.clear();
      bytes = 0;
    }
  }
}
