package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Large values to which the events of a block refer, in the order of the events. It is immutable.
final class LargeValues {
  /// After a start, those of compacted events are null.
  private final @Nullable LargeValue[] values;

  /// The revision of each value's event.
  private final PackedLongs revisions;

  private LargeValues(@Nullable LargeValue[] values, PackedLongs revisions) {
    this.values = values;
    this.revisions = revisions;
  }

  static final class Builder {
    private final List<LargeValue> values = new ArrayList<>();
    private final LongStream.Builder revisions = LongStream.builder();

    /// @return the index of the value
    int add(LargeValue value, long revision) {
      values.add(value);
      revisions.add(revision);
      return values.size() - 1;
    }

    int size() {
      return values.size();
    }

    LargeValues build() {
      return new LargeValues(
          values.toArray(LargeValue[]::new), new PackedLongs(revisions.build().toArray()));
    }
  }

  int size() {
    return values.length;
  }

  LargeValue get(int index) {
    return Objects.requireNonNull(values[index], "its event is compacted");
  }

  long revision(int index) {
    return revisions.get(index);
  }

  private int indexAfter(long revision) {
    return BinarySearch.first(values.length, index -> revision(index) > revision);
  }

  /// The indexes of the values whose events are after a revision.
  IntStream indexesAfter(long revision) {
    return IntStream.range(indexAfter(revision), values.length);
  }

  Stream<LargeValue> after(long revision) {
    return indexesAfter(revision).mapToObj(this::get);
  }

  /// @param first the values of the events up to this revision are left out
  void write(long first, StateOutput out) throws IOException {
    revisions.write(out);
    out.writeInt(values.length);
    int kept = indexAfter(first);
    out.writeInt(kept);
    for (int index = kept; index < values.length; index++) {
      out.writeLarge(get(index));
    }
  }

  static LargeValues read(StateInput in) throws IOException {
    PackedLongs revisions = PackedLongs.read(in);
    @Nullable LargeValue[] values = new LargeValue[in.readInt()];
    for (int index = in.readInt(); index < values.length; index++) {
      values[index] = in.readShared();
    }
    return new LargeValues(values, revisions);
  }
}
