package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.keyspace.KeyHistory.Chunk;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// Moves the oldest events that are still objects into the [PackedHistory]. Another thread does the
/// work, while writes continue. No reply depends on it, so each node packs at its own pace.
public final class HistoryPacking {
  /// The sizes are numbers of chunks, which usually have 64 events.
  ///
  /// @param historyMin a history up to this size is not packed
  /// @param recent the newest events stay as they are, because most readers need only these
  /// @param batch so many are packed together
  public record Limits(int historyMin, int recent, int batch) {}

  /// Takes previous values out of the heap.
  @FunctionalInterface
  public interface Storage {
    StoredValues store(List<KeyChange> events) throws IOException;
  }

  @FunctionalInterface
  public interface StoredValues {
    /// The previous value of the event with this index; null if there is none, or if it has stayed
    /// in the heap.
    @Nullable LargeValue get(int index);
  }

  private final Chunk last;
  private final PackedHistory packed;

  private HistoryPacking(Chunk last, PackedHistory packed) {
    this.last = last;
    this.packed = packed;
  }

  public static boolean isDue(KeySpace space, Limits limits) {
    KeyHistory history = space.history();
    return history.full().size() > limits.historyMin
        && history.unpacked().size() >= limits.recent + limits.batch;
  }

  /// Packs events of a committed state for which that [is due][#isDue]. It waits for the storage.
  public static HistoryPacking run(KeySpace space, Limits limits, Storage storage)
      throws IOException {
    KeyHistory history = space.history();
    List<Chunk> chunks = choose(history, limits);
    List<KeyChange> events = new ArrayList<>();
    chunks.forEach(chunk -> events.addAll(chunk.events()));
    Long next = history.full().higherKey(chunks.getLast().start());
    long end = next == null ? history.open().start() : next;
    KeyTree keys = history.undoneTo(end, KeyRange.ALL, space.pairs());
    return new HistoryPacking(
        chunks.getLast(), history.packed().with(events, storage.store(events), end, keys));
  }

  /// The chunks end at the next checkpoint if possible, because the keys are known there.
  private static List<Chunk> choose(KeyHistory history, Limits limits) {
    TreePMap<Long, Chunk> unpacked = history.unpacked();
    Long checkpoint = history.checkpoints().ceilingKey(unpacked.firstEntry().getValue().end());
    return unpacked.values().stream()
        .limit(unpacked.size() - limits.recent)
        .takeWhile(chunk -> checkpoint == null || chunk.end() <= checkpoint)
        .toList();
  }

  /// A state with the same content as this later one, in which the events are packed. It is the
  /// same object if they were compacted meanwhile, or a snapshot has replaced them.
  @SuppressWarnings(
      "ReferenceEquality") // An equal chunk of a snapshot has its values in other files.
  public KeySpace applyTo(KeySpace later) {
    KeyHistory history = later.history();
    return history.full().get(last.start()) == last
        ? later.withHistory(history.withPacked(packed))
        : later;
  }
}
