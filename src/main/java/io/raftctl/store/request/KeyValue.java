package io.raftctl.store.request;

import io.raftctl.statemachine.LargeValue;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/// A key with its value at some revision. It is immutable.
///
/// The store has one object for each key, so most of them are small: a key that was written once
/// needs no more memory than two strings.
public sealed class KeyValue {
  private final byte[] key;

  /// A `byte[]`, or a [LargeValue].
  private final Object value;

  private final long modRevision;

  /// The length of key and value. Reading it from the two arrays would take longer, because old
  /// values are seldom in a cache of the processor. The field needs no additional memory, because
  /// the size of objects is rounded up.
  private final int length;

  /// A key that was created by its last change, without a lease.
  private KeyValue(Bytes key, Object value, long modRevision) {
    this.key = key.shared();
    this.value = value;
    this.modRevision = modRevision;
    this.length =
        key.length()
            + (value instanceof byte[] bytes ? bytes.length : ((LargeValue) value).length());
  }

  /// A key that was changed after its creation, has a lease, or was deleted.
  private static final class Changed extends KeyValue {
    private final long createRevision;
    private final long version;
    private final long lease;

    Changed(
        Bytes key, Object value, long createRevision, long modRevision, long version, long lease) {
      super(key, value, modRevision);
      this.createRevision = createRevision;
      this.version = version;
      this.lease = lease;
    }

    @Override
    public long createRevision() {
      return createRevision;
    }

    @Override
    public long version() {
      return version;
    }

    @Override
    public long lease() {
      return lease;
    }

    @Override
    boolean isNew() {
      return false;
    }
  }

  /// @param createRevision the revision that created the key, after its last deletion
  /// @param modRevision the revision of the last change
  /// @param version the number of changes, including the creation. A deletion has version 0
  /// @param lease the lease that the key is attached to, or 0
  public static KeyValue of(
      Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    return create(key, value.shared(), createRevision, modRevision, version, lease);
  }

  private static KeyValue create(
      Bytes key, Object value, long createRevision, long modRevision, long version, long lease) {
    return createRevision == modRevision && version == 1 && lease == 0
        ? new KeyValue(key, value, modRevision)
        : new Changed(key, value, createRevision, modRevision, version, lease);
  }

  /// The key after a put.
  ///
  /// @param old the key before it; null if there was none
  public static KeyValue put(
      @Nullable KeyValue old, Bytes key, Bytes value, long revision, long lease) {
    if (old == null) {
      return of(key, value, revision, revision, 1, lease);
    }
    Bytes kept = hasOwnKey(key, value) ? key : old.key();
    return of(kept, value, old.createRevision(), revision, old.version() + 1, lease);
  }

  /// Equal keys share their memory, unless a copy adds little to a value in the heap. The copy lies
  /// beside its pair. References to distant keys would double the collector's work for old pairs.
  private static boolean hasOwnKey(Bytes key, Bytes value) {
    return value.length() <= LargeValue.SMALL_BYTES_MAX && key.length() <= value.length() / 4;
  }

  /// The record of a deletion.
  public static KeyValue deleted(Bytes key, long revision) {
    return of(key, Bytes.EMPTY, 0, revision, 0, 0);
  }

  public Bytes key() {
    return Bytes.wrap(key);
  }

  /// The value. If it [is large][#isLarge], this may wait for the disk, and may throw an
  /// [io.raftctl.statemachine.UnreadableValueException].
  public Bytes value() {
    return Bytes.wrap(value instanceof byte[] bytes ? bytes : ((LargeValue) value).read());
  }

  /// Like [#value], but a long value need not be in memory as a whole.
  public InputStream openValue() {
    return value instanceof byte[] bytes
        ? new ByteArrayInputStream(bytes)
        : ((LargeValue) value).open();
  }

  public int valueLength() {
    return length - key.length;
  }

  /// Whether the value is kept outside the heap.
  public boolean isLarge() {
    return !(value instanceof byte[]);
  }

  /// The value if it is kept outside the heap, otherwise null.
  public @Nullable LargeValue largeValue() {
    return value instanceof byte[] ? null : (LargeValue) value;
  }

  /// An equal pair whose value is in the heap. It reads the value as [#value] does.
  public KeyValue loaded() {
    return isLarge() ? with(value().shared()) : this;
  }

  public KeyValue withValue(LargeValue large) {
    return with(large);
  }

  /// This pair with the value of another one, which is not read.
  public KeyValue withValueOf(KeyValue other) {
    return with(other.value);
  }

  private KeyValue with(Object content) {
    return create(key(), content, createRevision(), modRevision, version(), lease());
  }

  /// The revision that created the key, after its last deletion.
  public long createRevision() {
    return modRevision;
  }

  /// The revision of the last change.
  public long modRevision() {
    return modRevision;
  }

  /// The number of changes, including the creation.
  public long version() {
    return 1;
  }

  /// The lease that the key is attached to, or 0.
  public long lease() {
    return 0;
  }

  /// Whether the last change has created the key, without a lease.
  boolean isNew() {
    return true;
  }

  /// Whether this records that the key was deleted at [#modRevision].
  public boolean isDeletion() {
    return version() == 0;
  }

  /// The length of key and value.
  public int length() {
    return length;
  }

  /// The part of [#length] that is in the heap.
  public int heapLength() {
    return isLarge() ? key.length : length;
  }

  public void addTo(Checksum hash) {
    ByteBuffer numbers = ByteBuffer.allocate(5 * Long.BYTES);
    numbers.putLong(createRevision()).putLong(modRevision).putLong(version()).putLong(lease());
    // The length shows where the value begins.
    hash.update(numbers.putLong(key.length).flip());
    hash.update(key);
    hash.update(value().shared());
  }

  public KeyValue withoutValue() {
    return of(key(), Bytes.EMPTY, createRevision(), modRevision, version(), lease());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyValue that
        && Arrays.equals(key, that.key)
        && createRevision() == that.createRevision()
        && modRevision == that.modRevision
        && version() == that.version()
        && lease() == that.lease()
        && (value.equals(that.value) || value().equals(that.value()));
  }

  @Override
  public int hashCode() {
    return Objects.hash(key(), modRevision);
  }

  @Override
  public String toString() {
    return "%s=%s (created %d, changed %d, version %d, lease %d)"
        .formatted(key(), value(), createRevision(), modRevision, version(), lease());
  }
}
