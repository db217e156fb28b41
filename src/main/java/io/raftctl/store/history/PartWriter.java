package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Collects the extents of a new block into parts, and writes each part once it is full.
final class PartWriter {
  private final BlockStorage storage;
  private final int partBytes;
  private final List<LargeValue> parts = new ArrayList<>();
  private final PageBuffer part = new PageBuffer();
  private final CRC32C crc = new CRC32C();

  PartWriter(BlockStorage storage) {
    this.storage = storage;
    this.partBytes = storage.options().layout().partBytes();
  }

  /// Adds the content of a buffer, and clears it.
  Extent add(PageBuffer page) throws IOException {
    Extent extent = add(page.array(), page.length());
    page.clear();
    return extent;
  }

  /// Begins the next extent, so that [#placeOf] knows its place.
  void begin() throws IOException {
    if (part.length() >= partBytes) {
      write();
    }
  }

  /// The place that some bytes will have if they are at this offset of the next extent.
  Extent placeOf(byte[] bytes, int length, int offset) {
    crc.reset();
    crc.update(bytes, 0, length);
    return new Extent(parts.size(), part.length() + offset, length, (int) crc.getValue());
  }

  Extent add(byte[] bytes, int length) throws IOException {
    begin();
    Extent extent = placeOf(bytes, length, 0);
    part.put(bytes, 0, length);
    return extent;
  }

  private void write() throws IOException {
    parts.add(storage.write(part.array(), part.length()));
    part.clear();
  }

  List<LargeValue> finish() throws IOException {
    write();
    return List.copyOf(parts);
  }
}
