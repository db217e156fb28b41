package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Counts the keys of a snapshot while it is read. It keeps a 64-bit hash for each key and each
/// event, so a host with much less memory than the nodes can verify their backups.
public final class KeyCensus {
  private final MessageDigest digest;
  private final LongStream.Builder written = LongStream.builder();
  private final Set<Long> deleted = new TreeSet<>();

  /// @param revision 0 for a store of release 0.1.0
  public record Count(long revision, long keys) {}

  KeyCensus() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java has SHA-256", e);
    }
  }

  void add(KeyValue change) {
    long hash = ByteBuffer.wrap(digest.digest(change.key().shared())).getLong();
    if (change.isDeletion()) {
      deleted.add(hash);
    } else {
      deleted.remove(hash);
      written.add(hash);
    }
  }

  Count finish(long revision) {
    long[] hashes = written.build().toArray();
    Arrays.sort(hashes);
    long keys =
        IntStream.range(0, hashes.length)
            .filter(i -> (i == 0 || hashes[i] != hashes[i - 1]) && !deleted.contains(hashes[i]))
            .count();
    return new Count(revision, keys);
  }
}
