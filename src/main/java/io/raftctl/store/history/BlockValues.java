package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateOutput;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Everything of a block that is in value files.
///
/// Pages have pairs without their keys, as numbers of [FieldFormat]:
///
/// ```
/// previous  the event's revision minus that of the pair, and the pair; or only 0
/// pair      its revision minus that of the key's creation  version  lease  value
/// value     4 × length + 0, and the bytes
///           4 × length + 1, and their part, offset and CRC32C (4 bytes)
///           4 × length + 2, and the index in `replaced`, or for a new pair in `written`
/// ```
///
/// @param parts the small previous values in the order of their keys, and the pages
/// @param written the large values of the new pairs. A later event or the newest keys have them too
/// @param replaced the large values of the previous pairs
/// @param unshared those of `written` that nothing else may have: the same revision has overwritten
///   them, or they are small ones that were corrupt when a checkpoint of 0.6.0 was loaded
record BlockValues(
    List<LargeValue> parts, LargeValues written, LargeValues replaced, LargeValues unshared) {
  static final int IN_PAGE = 0;
  static final int IN_PART = 1;
  static final int LARGE = 2;
  static final int KINDS = 4;

  /// The bytes of an extent, without reading them.
  LargeValue at(Extent extent) {
    return parts.get(extent.part()).slice(extent.offset(), extent.length(), extent.checksum());
  }

  PageReader page(Extent extent) {
    return new PageReader(at(extent).read());
  }

  /// Reads a `previous`.
  ///
  /// @param revision that of the event
  @Nullable KeyValue previous(PageReader in, Bytes key, long revision) {
    long changed = revision - in.nextNumber();
    return changed == revision ? null : pair(in, key, changed, replaced);
  }

  /// Reads the `pair` that an event has written.
  KeyValue newPair(PageReader in, Bytes key, long revision) {
    return pair(in, key, revision, written);
  }

  private KeyValue pair(PageReader in, Bytes key, long changed, LargeValues large) {
    long created = changed - in.nextNumber();
    long version = in.nextNumber();
    long lease = in.nextNumber();
    long value = in.nextNumber();
    int length = (int) (value / KINDS);
    if (value % KINDS == IN_PAGE) {
      return KeyValue.of(key, in.nextBytes(length), created, changed, version, lease);
    }
    LargeValue stored =
        value % KINDS == LARGE
            ? large.get(in.nextCount())
            : at(new Extent(in.nextCount(), in.nextCount(), length, in.nextInt()));
    return KeyValue.of(key, Bytes.EMPTY, created, changed, version, lease).withValue(stored);
  }

  /// The values that the events after a revision need, except those that later events or the newest
  /// keys have.
  Stream<LargeValue> neededAfter(long revision) {
    return Stream.concat(
        parts.stream(), Stream.concat(replaced.after(revision), unshared.after(revision)));
  }

  void write(long first, StateOutput out) throws IOException {
    FieldFormat.write(parts, out, (part, _) -> out.writeLarge(part));
    written.write(first, out);
    replaced.write(first, out);
    unshared.write(first, out);
  }

  static BlockValues read(StateInput in) throws IOException {
    return new BlockValues(
        FieldFormat.list(in, _ -> in.readShared()),
        LargeValues.read(in),
        LargeValues.read(in),
        LargeValues.read(in));
  }
}
