package io.raftctl.node.values;

import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Frees the space of old values: it copies the remaining values of sparse files to other files, so
/// that the sparse ones can be removed. For one thread.
///
/// A file can be removed only after the next checkpoint. So one cleaning copies no more than its
/// budget of free space, from the emptiest files first. A received snapshot is one large file,
/// whose values may never fit into a budget. Such a file is emptied from its end, and truncated.
final class ValueCleaner {
  /// Each start of the node leaves a short file. Files below this part of the usual size are
  /// merged, once there are [#SHORT_FILES_MAX] of them.
  private static final int SHORT_FILE_DIVISOR = 8;

  private static final int SHORT_FILES_MAX = 8;

  /// See [Cleaning#URGENT].
  private static final int URGENT_UNUSED_DIVISOR = 8;

  private final ValueFiles files;
  private final ValueOptions options;

  /// Values that have survived a cleaning change seldom, so they get files of their own.
  private final ValueWriter writer;

  /// The values of a state. A list of them would take much memory.
  @FunctionalInterface
  interface LiveValues {
    void forEach(Consumer<SingleValue> action);
  }

  private record Usage(int file, long bytes, long liveBytes) {
    long unusedBytes() {
      return Math.max(0, bytes - liveBytes);
    }
  }

  ValueCleaner(ValueFiles files, ValueOptions options) {
    this.files = files;
    this.options = options;
    this.writer = new ValueWriter(files, options.fileBytes(), files::release);
  }

  ValueWriter writer() {
    return writer;
  }

  /// See [ValueStore#clean]. A corrupt value stays in its place, and so do all values once the disk
  /// is full.
  ValueStore.Cleaned clean(LiveValues live, long round, Cleaning cleaning, long budgetBytes)
      throws IOException {
    SortedMap<Integer, Long> liveBytes = liveBytes(live);
    List<Usage> candidates = new ArrayList<>();
    files
        .releasedBefore(round)
        .forEach((file, bytes) -> {
          Long used = liveBytes.get(file);
          if (used != null) {
            candidates.add(new Usage(file, bytes, used));
          }
        });
    candidates.sort(Comparator.comparingDouble(it -> (double) it.liveBytes / (it.bytes + 1)));
    SortedSet<Integer> wanted = choose(candidates, cleaning);
    wanted.addAll(toMerge(candidates));
    wanted.addAll(missing(candidates));
    candidates.removeIf(usage -> !wanted.contains(usage.file));

    Set<Integer> emptied = new TreeSet<>();
    List<Integer> tooLarge = new ArrayList<>();
    long bytesLeft = budgetBytes;
    for (Usage usage : candidates) {
      if (usage.liveBytes <= bytesLeft) {
        emptied.add(usage.file);
        bytesLeft -= usage.liveBytes;
      } else {
        tooLarge.add(usage.file);
      }
    }
    if (candidates.isEmpty()) {
      return new ValueStore.Cleaned(new TreeSet<>(liveBytes.keySet()), true, null);
    }
    move(inFileOrder(live, emptied::contains));
    // After a usual snapshot, the previous checkpoint still needs the whole file.
    ValuePlace last =
        tooLarge.isEmpty() || cleaning == Cleaning.SPARSE
            ? null
            : emptyEnd(live, tooLarge.getFirst(), bytesLeft);
    return new ValueStore.Cleaned(
        new TreeSet<>(liveBytes(live).keySet()), tooLarge.isEmpty(), last);
  }

  /// @return the last value that remains in the file; null if none does
  private @Nullable ValuePlace emptyEnd(LiveValues live, int file, long budgetBytes) {
    List<SingleValue> values = inFileOrder(live, number -> number == file);
    int kept = values.size();
    for (long bytesLeft = budgetBytes;
        kept > 0 && values.get(kept - 1).length() <= bytesLeft;
        kept--) {
      bytesLeft -= values.get(kept - 1).length();
    }
    move(values.subList(kept, values.size()));
    return values.reversed().stream()
        .map(SingleValue::place)
        .filter(place -> place.file() == file)
        .findFirst()
        .orElse(null);
  }

  /// The values of some files, in the order in which the operating system reads ahead.
  private static List<SingleValue> inFileOrder(LiveValues live, IntPredicate isChosen) {
    List<SingleValue> chosen = new ArrayList<>();
    live.forEach(value -> {
      if (isChosen.test(value.file())) {
        chosen.add(value);
      }
    });
    return chosen.stream().distinct().sorted(Comparator.comparing(SingleValue::place)).toList();
  }

  private static SortedMap<Integer, Long> liveBytes(LiveValues live) {
    SortedMap<Integer, Long> bytes = new TreeMap<>();
    live.forEach(value -> bytes.merge(value.file(), (long) value.length(), Long::sum));
    return bytes;
  }

  private static SortedSet<Integer> choose(List<Usage> candidates, Cleaning cleaning) {
    return switch (cleaning) {
      case SPARSE -> sparse(candidates);
      case URGENT ->
          numbers(
              candidates.stream()
                  .filter(it -> it.unusedBytes() > it.bytes / URGENT_UNUSED_DIVISOR));
      case THOROUGH -> numbers(candidates.stream().filter(it -> it.unusedBytes() > 0));
    };
  }

  private static SortedSet<Integer> sparse(List<Usage> candidates) {
    long excess = candidates.stream().mapToLong(it -> it.unusedBytes() - it.liveBytes).sum();
    SortedSet<Integer> chosen = new TreeSet<>();
    for (Iterator<Usage> next = candidates.iterator(); excess > 0; ) {
      Usage emptiest = next.next();
      chosen.add(emptiest.file);
      excess -= emptiest.unusedBytes();
    }
    return chosen;
  }

  private SortedSet<Integer> toMerge(List<Usage> candidates) {
    long bytesMin = options.fileBytes() / SHORT_FILE_DIVISOR;
    SortedSet<Integer> found = numbers(candidates.stream().filter(it -> it.bytes < bytesMin));
    return found.size() < SHORT_FILES_MAX ? new TreeSet<>() : found;
  }

  /// If somebody has deleted a file that is open, its values can be read only until the node stops.
  private SortedSet<Integer> missing(List<Usage> candidates) throws IOException {
    Set<String> names = new TreeSet<>(files.disk().list());
    return numbers(candidates.stream().filter(it -> !names.contains(ValueFiles.name(it.file))));
  }

  private static SortedSet<Integer> numbers(Stream<Usage> usages) {
    return usages.map(Usage::file).collect(Collectors.toCollection(TreeSet::new));
  }

  private void move(List<SingleValue> values) {
    ValueBatch batch = new ValueBatch(writer, options);

    try {
      for (SingleValue value : values) {
        addIfIntact(value, batch);
      }
      batch.write();
    } catch (NoRoomException e) {
      // The next snapshot tries again.
    }
  }

  private static void addIfIntact(SingleValue value, ValueBatch batch) throws NoRoomException {
    try {
      batch.add(value, value.read());
    } catch (UnreadableValueException e) {
      // The failed read has requested its repair.
    }
  }
}
