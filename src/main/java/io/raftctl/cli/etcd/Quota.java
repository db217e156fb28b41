package io.raftctl.cli.etcd;

import java.util.Optional;

/// The size that `--quota-backend-bytes` allows, and the warnings if a member cannot reach it.
///
/// @param bytes [Long#MAX_VALUE] if there is no quota
record Quota(long bytes) {
  private static final long BYTES_DEFAULT = 2L << 30;

  /// The heap for a key of Kubernetes, and the size of its value.
  private static final int USUAL_KEY_HEAP_BYTES = 200;

  private static final int USUAL_VALUE_BYTES = 5 << 10;

  /// As in etcd, 0 means 2 GiB, and a negative number no quota. Releases before 0.5.0 had no
  /// default quota, so the default is never less than the size that their heap could hold.
  static Quota of(FlagValues flags) {
    long given = flags.number("quota-backend-bytes", 0, Long.MIN_VALUE, Long.MAX_VALUE);
    long byDefault = Math.max(BYTES_DEFAULT, Runtime.getRuntime().maxMemory() / 3 * 2);
    return new Quota(given == 0 ? byDefault : given > 0 ? given : Long.MAX_VALUE);
  }

  /// Warns of a raised quota that values of a usual size cannot reach, because the heap is too
  /// small for their keys.
  Optional<String> heapWarning(long heapBytes) {
    long keys = heapBytes / 3 * 2 / USUAL_KEY_HEAP_BYTES;
    if (!isLimited() || bytes <= BYTES_DEFAULT || bytes / keys <= USUAL_VALUE_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        ("a heap of %d MiB holds about %d keys, so the quota is reached only if their values"
                + " have %d bytes on average; for more keys, raise -Xmx in RAFTCTL_JAVA_OPTS")
            .formatted(heapBytes >> 20, keys, bytes / keys));
  }

  /// Warns of a quota that is larger than the file system of the data directory.
  ///
  /// @param diskBytes 0 if the size is unknown
  Optional<String> diskWarning(long diskBytes) {
    if (!isLimited() || diskBytes == 0 || bytes <= diskBytes) {
      return Optional.empty();
    }
    return Optional.of(
        ("the quota of %d MiB does not fit on this disk of %d MiB, so writes may be refused"
                + " before it is reached; lower --quota-backend-bytes, or use a larger disk")
            .formatted(bytes >> 20, diskBytes >> 20));
  }

  private boolean isLimited() {
    return bytes < Long.MAX_VALUE;
  }
}
