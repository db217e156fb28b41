package io.raftctl.storage.values;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Saves system calls when small values that lie close together are read, as by a range of old
/// revisions. A page is loaded at its second use, so scattered reads load few. Any thread may call.
///
/// A page may be outdated, because files grow and are repaired. The checksum of a value shows that.
final class RecentPages {
  private static final int PAGE_BYTES = 8 << 10;

  /// A range reads at some dozens of places in turn, and a watch all over the previous values of a
  /// block.
  private static final int PAGES = 509;

  @FunctionalInterface
  interface Source {
    void read(int file, int offset, ByteBuffer target) throws IOException;
  }

  /// @param bytes null until the second use
  @SuppressWarnings("ArrayRecordComponent")
  private record Page(int file, int number, byte @Nullable [] bytes) {}

  private final AtomicReferenceArray<@Nullable Page> pages = new AtomicReferenceArray<>(PAGES);
  private final Source source;

  RecentPages(Source source) {
    this.source = source;
  }

  /// The intact value; null if the caller has to read it from its file.
  byte @Nullable [] find(ValuePlace place) {
    int number = place.offset() / PAGE_BYTES;
    int start = place.offset() % PAGE_BYTES;
    if (start + place.length() > PAGE_BYTES) {
      return null;
    }
    int slot = (place.file() + number) % PAGES;
    Page page = pages.get(slot);
    if (page != null && page.file == place.file() && page.number == number) {
      byte[] bytes = page.bytes != null ? page.bytes : load(page, slot);
      byte[] value = Arrays.copyOfRange(bytes, start, start + place.length());
      if (place.matches(value)) {
        return value;
      }
    }
    pages.set(slot, new Page(place.file(), number, null));
    return null;
  }

  private byte[] load(Page page, int slot) {
    byte[] bytes = new byte[PAGE_BYTES];
    try {
      source.read(page.file, page.number * PAGE_BYTES, ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      // The read of the value itself reports it.
    }
    pages.set(slot, new Page(page.file, page.number, bytes));
    return bytes;
  }
}
