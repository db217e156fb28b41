package io.raftctl.server.etcd.file;

import static io.raftctl.server.etcd.file.BoltFormat.ELEMENT;
import static io.raftctl.server.etcd.file.BoltFormat.PAGE_HEAD;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Writes a file in [BoltFormat] to a stream. It keeps one page of each level of a tree in memory.
///
/// The first pages name the last one. So the buckets are produced twice: to count, and to write.
/// The count needs only the lengths of the values.
@SuppressWarnings("ByteBufferBackingArray") // Each buffer has an array of its own.
final class BoltWriter {
  private static final int PAGE_BYTES = 4096;

  /// After the two metas and the empty free list.
  private static final int FIRST_PAGE = 3;

  /// Adds the rows of a bucket in the order of their keys, the same ones at each call.
  @FunctionalInterface
  interface Bucket {
    void addTo(Tree tree) throws IOException;
  }

  /// Writes the value of a row into its page.
  @FunctionalInterface
  interface Value {
    void writeTo(byte[] page, int offset) throws IOException;
  }

  private final SortedMap<String, Bucket> buckets;
  private final long root;
  private final long pages;

  /// Null during the count.
  private @Nullable OutputStream target;

  private long nextPage = FIRST_PAGE;

  /// Counts the pages.
  BoltWriter(SortedMap<String, Bucket> buckets) throws IOException {
    this.buckets = buckets;
    this.root = writeTrees();
    this.pages = nextPage;
  }

  long bytes() {
    return pages * PAGE_BYTES;
  }

  void writeTo(OutputStream out) throws IOException {
    target = out;
    nextPage = 0;
    for (int transaction = 0; transaction < 2; transaction++) {
      ByteBuffer meta = page(BoltFormat.META, 0, PAGE_BYTES);
      meta.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(PAGE_BYTES).putInt(0);
      meta.putLong(root).putLong(0).putLong(FIRST_PAGE - 1).putLong(pages).putLong(transaction);
      out.write(meta.putLong(BoltFormat.checksum(meta)).array());
    }
    out.write(page(BoltFormat.FREE_LIST, 0, PAGE_BYTES).array());
    long written = writeTrees();
    assert written == root : "the buckets have changed";
  }

  private long writeTrees() throws IOException {
    Tree names = new Tree(true);
    for (Map.Entry<String, Bucket> bucket : buckets.entrySet()) {
      Tree tree = new Tree(false);
      bucket.getValue().addTo(tree);
      ByteBuffer head = ByteBuffer.allocate(BoltFormat.BUCKET_HEAD).order(LITTLE_ENDIAN);
      names.add(bucket.getKey().getBytes(US_ASCII), head.putLong(tree.finish()).array());
    }
    return names.finish();
  }

  /// The next page, with its head, and with further pages as far as `bytes` need them.
  private ByteBuffer page(short kind, int elements, int bytes) {
    int count = Math.ceilDiv(bytes, PAGE_BYTES);
    ByteBuffer page = ByteBuffer.allocate(count * PAGE_BYTES).order(LITTLE_ENDIAN);
    page.putLong(nextPage).putShort(kind).putShort((short) elements).putInt(count - 1);
    nextPage += count;
    return page;
  }

  /// @param value null in a branch
  /// @param page 0 in a leaf
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Element(byte[] key, int valueLength, @Nullable Value value, long page) {
    int bytes() {
      return ELEMENT + key.length + valueLength;
    }
  }

  /// One level of a tree, with the elements that are not written yet.
  private static final class Level {
    final List<Element> elements = new ArrayList<>();
    int bytes = PAGE_HEAD;
  }

  /// A tree that is being written.
  final class Tree {
    private final boolean holdsBuckets;

    /// The leaves come first.
    private final List<Level> levels = new ArrayList<>(List.of(new Level()));

    private Tree(boolean holdsBuckets) {
      this.holdsBuckets = holdsBuckets;
    }

    void add(byte[] key, byte[] value) throws IOException {
      add(
          key,
          value.length,
          (page, offset) -> System.arraycopy(value, 0, page, offset, value.length));
    }

    void add(byte[] key, int length, Value value) throws IOException {
      add(0, new Element(key, length, value, 0));
    }

    private void add(int height, Element element) throws IOException {
      if (height == levels.size()) {
        levels.add(new Level());
      }
      Level level = levels.get(height);
      // bbolt needs two children in each branch. So the next branch gets one of this one's.
      int complete = level.elements.size() - (height == 0 ? 0 : 1);
      if (level.bytes + element.bytes() > PAGE_BYTES && complete > 0) {
        add(height + 1, write(height, complete));
      }
      level.elements.add(element);
      level.bytes += element.bytes();
    }

    /// @return the root page
    private long finish() throws IOException {
      for (int height = 0; ; height++) {
        Element last = write(height, levels.get(height).elements.size());
        if (height == levels.size() - 1) {
          return last.page;
        }
        add(height + 1, last);
      }
    }

    /// Writes the first elements of a level as a page, and returns the element for its parent.
    private Element write(int height, int count) throws IOException {
      Level level = levels.get(height);
      List<Element> elements = level.elements.subList(0, count);
      int bytes = 0;
      for (Element element : elements) {
        bytes += element.bytes();
      }
      Element parent =
          new Element(count == 0 ? new byte[0] : elements.getFirst().key, 0, null, nextPage);
      if (target == null) {
        nextPage += Math.ceilDiv(PAGE_HEAD + bytes, PAGE_BYTES);
      } else {
        target.write(encode(height == 0 ? BoltFormat.LEAF : BoltFormat.BRANCH, elements, bytes));
      }
      elements.clear();
      level.bytes -= bytes;
      return parent;
    }

    private byte[] encode(short kind, List<Element> elements, int bytes) throws IOException {
      ByteBuffer page = page(kind, elements.size(), PAGE_HEAD + bytes);
      int data = PAGE_HEAD + elements.size() * ELEMENT;
      for (Element element : elements) {
        int position = data - page.position();
        page.put(data, element.key);
        if (element.value == null) {
          page.putInt(position).putInt(element.key.length).putLong(element.page);
        } else {
          page.putInt(holdsBuckets ? 1 : 0).putInt(position);
          page.putInt(element.key.length).putInt(element.valueLength);
          element.value.writeTo(page.array(), data + element.key.length);
        }
        data += element.key.length + element.valueLength;
      }
      return page.array();
    }
  }
}
