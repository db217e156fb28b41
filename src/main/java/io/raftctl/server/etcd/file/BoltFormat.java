package io.raftctl.server.etcd.file;

import java.nio.ByteBuffer;

/// The file of bbolt, the database of etcd: named buckets, each a B+ tree of pages. Numbers are
/// little-endian.
///
/// ```
/// page     id (8)  kind (2)  number of elements (2)  further pages (4)  element …  keys and values
/// meta     magic (4)  version (4, 2)  page size (4)  flags (4)  root page (8)  sequence (8)
///          page of the free list (8)  number of pages (8)  transaction (8)  checksum (8)
/// branch   position (4)  key size (4)  page (8)
/// leaf     flags (4; 1 is a bucket)  position (4)  key size (4)  value size (4)
/// bucket   root page (8)  sequence (8)  its only page, if the root page is 0
/// ```
///
/// Pages 0 and 1 are metas; the intact one with the later transaction counts. A position counts
/// from the start of its element. The root page is that of a tree whose values are the buckets.
final class BoltFormat {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;
  static final int PAGE_HEAD = 16;
  static final int ELEMENT = 16;
  static final int BUCKET_HEAD = 16;

  /// The fields of a meta before its checksum.
  static final int META_FIELDS = 56;

  static final short BRANCH = 1;
  static final short LEAF = 2;
  static final short META = 4;
  static final short FREE_LIST = 0x10;

  private BoltFormat() {}

  /// The checksum of the meta in this page: FNV-1a with 64 bits.
  static long checksum(ByteBuffer page) {
    long hash = 0xcbf29ce484222325L;
    for (int at = PAGE_HEAD; at < PAGE_HEAD + META_FIELDS; at++) {
      hash = (hash ^ (page.get(at) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
