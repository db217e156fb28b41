package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// The values that this node could not read, until they are repaired or no longer needed. Any
/// thread may call.
public final class CorruptValues {
  private final ValueFiles files;
  private final ValueStore.Environment environment;
  private final NavigableSet<ValuePlace> places = new ConcurrentSkipListSet<>();

  /// The corrupt values that a request or a command has tried to read since the last
  /// [#takeAwaited].
  private final NavigableSet<ValuePlace> awaited = new ConcurrentSkipListSet<>();

  /// The files whose other values were read since their first corrupt one was found.
  private final Set<Integer> checkedFiles = new ConcurrentSkipListSet<>();

  private volatile boolean isStarted;
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong repaired = new AtomicLong();

  CorruptValues(ValueFiles files, ValueStore.Environment environment) {
    this.files = files;
    this.environment = environment;
  }

  /// Handles a failed read, and returns the exception for the reader.
  ///
  /// @param isAwaited false if the read was only a check
  UnreadableValueException failed(ValuePlace place, IOException cause, boolean isAwaited) {
    if (!files.has(place)) {
      return new UnreadableValueException("a value was compacted while it was being read");
    }
    if (cause instanceof CorruptValueException corrupt) {
      if (isAwaited) {
        awaited.add(place);
      }
      found(corrupt);
      return new UnreadableValueException("a value is corrupt on the disk of this node");
    }
    return new UnreadableValueException(String.valueOf(cause.getMessage()));
  }

  /// Requests the repair of a value. Only the first of several corrupt values is logged.
  public void found(CorruptValueException corrupt) {
    boolean isFirst = places.isEmpty();
    ValuePlace place = corrupt.place();
    if (place != null && places.add(place)) {
      if (isFirst) {
        environment.log().warn(String.valueOf(corrupt.getMessage()));
      }
      if (isStarted) {
        environment.foundCorrupt().run();
      }
    }
  }

  /// Requests the repair of the values that the start has found corrupt. Before that, the node has
  /// no state to repair.
  void start() {
    isStarted = true;
    if (!places.isEmpty()) {
      environment.foundCorrupt().run();
    }
  }

  public int count() {
    return places.size();
  }

  /// The number of values that were repaired since the start.
  public long repaired() {
    return repaired.get();
  }

  /// See [Values#repairs].
  long changes() {
    return changes.get();
  }

  /// Reads the values that share a file with a corrupt one, once. If the file is lost, they can
  /// then be repaired together, instead of one at a time whenever a command waits for it.
  public void checkNeighbours(KeySpace keys) {
    Set<Integer> affected = new TreeSet<>();
    places.forEach(place -> affected.add(place.file()));
    checkedFiles.retainAll(affected);
    affected.removeAll(checkedFiles);
    checkedFiles.addAll(affected);
    if (!affected.isEmpty()) {
      keys.forEachLargeValue(value -> {
        if (value instanceof SingleValue stored && affected.contains(stored.file())) {
          stored.check();
        }
      });
    }
  }

  /// @param pairs those with corrupt values, except the ones that only a corrupt block has
  public record Corruption(List<KeyValue> pairs, List<HistoryBlock> blocks) {}

  /// The corrupt parts of the newest state. Other corrupt values are forgotten. It takes time for
  /// each key.
  public Corruption in(Supplier<KeySpace> newest) {
    NavigableSet<ValuePlace> unneeded = new TreeSet<>(places);
    KeySpace keys = newest.get();
    List<HistoryBlock> blocks =
        keys.blocks().stream().filter(block -> isCorrupt(block, unneeded)).toList();
    List<KeyValue> pairs = new ArrayList<>();
    keys.forEachLargePair(
        value ->
            value instanceof SingleValue stored
                && stored.isWritten()
                && unneeded.remove(stored.place()),
        pairs::add);
    unneeded.forEach(this::forget);
    return new Corruption(pairs, blocks);
  }

  /// Removes the places from `unneeded` that lie in corrupt parts of a block. It reads these parts
  /// again, because an error may have been temporary.
  private boolean isCorrupt(HistoryBlock block, NavigableSet<ValuePlace> unneeded) {
    boolean isCorrupt = false;
    for (LargeValue part : block.parts()) {
      ValuePlace whole = ((SingleValue) part).place();
      Set<ValuePlace> inPart = unneeded.subSet(whole, whole.slice(whole.length(), 0, 0));
      if (!inPart.isEmpty() && !isIntact(whole)) {
        inPart.clear();
        isCorrupt = true;
      }
    }
    return isCorrupt;
  }

  private boolean isIntact(ValuePlace place) {
    try {
      var _ = files.reader().open(place);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// Called after a block was replaced. It counts as one value.
  public void countRepairedBlock() {
    repaired.incrementAndGet();
  }

  /// Removes the pairs from a list that a reader has needed since the last call, and returns them.
  public List<KeyValue> takeAwaited(Collection<KeyValue> pairs) {
    List<KeyValue> taken = new ArrayList<>();
    if (!awaited.isEmpty()) {
      pairs.removeIf(pair -> awaited.contains(placeOf(pair)) && taken.add(pair));
      awaited.clear();
    }
    return taken;
  }

  /// Reads the value of a pair again, because an error may have been temporary.
  ///
  /// @return whether it is intact
  public boolean recheck(KeyValue pair) {
    ValuePlace place = placeOf(pair);
    boolean isIntact = isIntact(place);
    if (isIntact) {
      forget(place);
    }
    return isIntact;
  }

  /// Overwrites the corrupt value of a pair with a copy. It waits for the disk, and
  /// [ValueFiles#syncRepairs] makes it durable.
  ///
  /// @return false if the copy is another value
  public boolean repair(KeyValue pair, byte[] copy) throws IOException {
    ValuePlace place = placeOf(pair);
    if (!place.matches(copy)) {
      return false;
    }
    files.repair(place, copy);
    repaired.incrementAndGet();
    forget(place);
    return true;
  }

  /// The description with which a copy of a pair's value is found.
  public static LostValue describe(KeyValue pair) {
    return LostValue.of(pair, placeOf(pair));
  }

  private static ValuePlace placeOf(KeyValue pair) {
    return ((SingleValue) Objects.requireNonNull(pair.largeValue())).place();
  }

  private void forget(ValuePlace place) {
    places.remove(place);
    awaited.remove(place);
    changes.incrementAndGet();
    environment.wake().run();
  }
}
