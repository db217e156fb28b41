package io.raftctl.server.etcd.file;

import static io.raftctl.server.etcd.file.BoltFormat.BUCKET_HEAD;
import static io.raftctl.server.etcd.file.BoltFormat.ELEMENT;
import static io.raftctl.server.etcd.file.BoltFormat.META_FIELDS;
import static io.raftctl.server.etcd.file.BoltFormat.PAGE_HEAD;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.storage.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the buckets of a file in [BoltFormat], each one once.
///
/// No page is read twice, and no two elements share bytes. So any file takes a time in proportion
/// to its size, and the memory of one page and its ancestors.
final class BoltReader {
  /// A page with its further pages has a few values, and etcd advises against values above 10 MB.
  private static final int PAGE_BYTES_MAX = 64 << 20;

  /// A branch has small keys only.
  private static final int BRANCH_BYTES_MAX = 1 << 20;

  private static final int DEPTH_MAX = 32;
  private static final int USUAL_PAGE_BYTES = 4096;

  private final FileChannel file;
  private final String name;
  private final int pageBytes;
  private final long pages;
  private final BitSet visited = new BitSet();
  private final Map<String, ByteBuffer> buckets = new HashMap<>();

  /// The position of the page that was read last, for messages.
  private long position;

  /// Whether the current bucket has no page of its own.
  private boolean isInline;

  @FunctionalInterface
  interface Rows {
    void take(ByteBuffer key, ByteBuffer value) throws IOException;
  }

  /// @param name of the file in messages
  /// @param wanted the names of the buckets that will be read
  BoltReader(FileChannel file, String name, List<String> wanted) throws IOException {
    this.file = file;
    this.name = name;
    ByteBuffer first = meta(0);
    ByteBuffer second = meta(first == null ? USUAL_PAGE_BYTES : first.getInt(PAGE_HEAD + 8));
    ByteBuffer meta =
        first == null || (second != null && transaction(second) > transaction(first))
            ? second
            : first;
    if (meta == null) {
      throw damaged("both of its first pages are corrupt");
    }
    this.pageBytes = meta.getInt(PAGE_HEAD + 8);
    this.pages = meta.getLong(PAGE_HEAD + 40);
    require(pages <= Math.min(file.size() / pageBytes, Integer.MAX_VALUE), "it ends too early");
    read(
        meta.getLong(PAGE_HEAD + 16),
        0,
        (key, value) -> {
          String bucket = US_ASCII.decode(key).toString();
          if (wanted.contains(bucket)) {
            buckets.put(bucket, value);
          }
        });
  }

  private static long transaction(ByteBuffer meta) {
    return meta.getLong(PAGE_HEAD + 48);
  }

  /// The position in the file of a value that [Rows#take] is being given. Returns -1 for a bucket
  /// that is stored within the page of its parent.
  long positionOf(ByteBuffer value) {
    return isInline ? -1 : position + value.arrayOffset();
  }

  /// The meta at a position; null if it is not intact.
  private @Nullable ByteBuffer meta(long at) throws IOException {
    ByteBuffer page = bytes(at, PAGE_HEAD + META_FIELDS + Long.BYTES);
    int size = page.getInt(PAGE_HEAD + 8);
    boolean isIntact =
        page.getInt(PAGE_HEAD) == BoltFormat.MAGIC
            && page.getInt(PAGE_HEAD + 4) == BoltFormat.VERSION
            && page.getLong(PAGE_HEAD + META_FIELDS) == BoltFormat.checksum(page)
            && size >= 512
            && size <= 1 << 16;
    return isIntact ? page : null;
  }

  boolean has(String bucket) {
    return buckets.containsKey(bucket);
  }

  /// Passes on the rows of a bucket in their order. A missing bucket has none.
  void read(String bucket, Rows rows) throws IOException {
    ByteBuffer head = buckets.get(bucket);
    if (head == null) {
      return;
    }
    require(head.limit() >= BUCKET_HEAD, "a bucket has no root");
    long root = head.order(LITTLE_ENDIAN).getLong(0);
    isInline = root == 0;
    if (isInline) {
      read(head.slice(BUCKET_HEAD, head.limit() - BUCKET_HEAD).order(LITTLE_ENDIAN), 0, rows);
    } else {
      read(root, 0, rows);
    }
  }

  private void read(long id, int depth, Rows rows) throws IOException {
    require(id >= 2 && id < pages, "it refers to a page that it does not have");
    position = id * pageBytes;
    ByteBuffer page = bytes(position, pageBytes);
    long count = 1 + Integer.toUnsignedLong(page.getInt(12));
    int bytesMax = page.getShort(8) == BoltFormat.LEAF ? PAGE_BYTES_MAX : BRANCH_BYTES_MAX;
    require(page.getLong(0) == id && id + count <= pages, "a page has a wrong head");
    require(count * pageBytes <= bytesMax, "a page is too large");
    require(depth < DEPTH_MAX, "a tree is too deep");
    require(visited.get((int) id, (int) (id + count)).isEmpty(), "a page is used twice");
    visited.set((int) id, (int) (id + count));
    read(count == 1 ? page : bytes(position, (int) count * pageBytes), depth, rows);
  }

  private void read(ByteBuffer page, int depth, Rows rows) throws IOException {
    require(page.limit() >= PAGE_HEAD, "a page has no head");
    short kind = page.getShort(8);
    int end = PAGE_HEAD + ELEMENT * Short.toUnsignedInt(page.getShort(10));
    require(kind == BoltFormat.LEAF || kind == BoltFormat.BRANCH, "a page is of a wrong kind");
    require(end <= page.limit(), "a page has too many elements");
    long used = end;
    for (int element = PAGE_HEAD; element < end; element += ELEMENT) {
      if (kind == BoltFormat.BRANCH) {
        read(page.getLong(element + 8), depth + 1, rows);
        continue;
      }
      long key = element + Integer.toUnsignedLong(page.getInt(element + 4));
      long value = key + Integer.toUnsignedLong(page.getInt(element + 8));
      require(key >= used, "two elements overlap");
      used = value + Integer.toUnsignedLong(page.getInt(element + 12));
      require(used <= page.limit(), "an element ends after its page");
      rows.take(
          page.slice((int) key, (int) (value - key)),
          page.slice((int) value, (int) (used - value)));
    }
  }

  private ByteBuffer bytes(long from, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      require(file.read(bytes, from + bytes.position()) >= 0, "it ends too early");
    }
    return bytes.flip();
  }

  void require(boolean holds, String problem) throws SnapshotDamagedException {
    if (!holds) {
      throw damaged(problem);
    }
  }

  SnapshotDamagedException damaged(String problem) {
    return new SnapshotDamagedException(name, position, problem);
  }
}
