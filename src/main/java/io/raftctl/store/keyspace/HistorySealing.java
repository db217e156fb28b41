package io.raftctl.store.keyspace;

import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.history.BlockEncoder;
import io.raftctl.store.history.BlockOptions;
import io.raftctl.store.history.BlockStorage;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeyHistory.Chunk;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/// Moves the oldest events that are still objects into a block. Another thread does the work, while
/// writes continue. No reply depends on it, so each node seals at its own pace.
///
/// Both kinds of work wait for the storage. They return a change that puts the new block into a
/// later state. The change has no effect if the events were compacted meanwhile, or a snapshot has
/// replaced them.
public final class HistorySealing {
  private HistorySealing() {}

  public static boolean isDue(KeySpace space, BlockOptions options) {
    return isDue(space.history(), options);
  }

  static boolean isDue(KeyHistory history, BlockOptions options) {
    int chunks = history.unsealed().size();
    long length = KeyHistory.lengthInChunks(chunks, history.unsealedEvents());
    return history.full().size() - chunks + length > options.historyMin()
        && length >= options.recent() + options.batch();
  }

  /// Seals events of a committed state for which that [is due][#isDue].
  ///
  /// @throws IOException if the disk has too little space
  public static UnaryOperator<KeySpace> seal(KeySpace space, BlockStorage storage)
      throws IOException {
    UnaryOperator<KeyHistory> change = seal(space.history(), space.pairs(), storage);
    return later -> later.withHistory(change.apply(later.history()));
  }

  @SuppressWarnings(
      "ReferenceEquality") // An equal chunk of a snapshot has its values in other files.
  static UnaryOperator<KeyHistory> seal(KeyHistory history, KeyTree newest, BlockStorage storage)
      throws IOException {
    if (!storage.hasRoom()) {
      throw new IOException("the disk is nearly full");
    }
    List<Chunk> chunks = choose(history, storage.options());
    Chunk last = chunks.getLast();
    Long next = history.full().higherKey(last.start());
    long end = next == null ? history.open().start() : next;
    List<HistoryBlock> blocks = new ArrayList<>(history.sealed().blocks());
    List<EventList> events =
        chunks.stream().map(Chunk::events).filter(it -> !it.isEmpty()).toList();
    if (!events.isEmpty()) {
      blocks.add(BlockEncoder.encode(events, storage));
    }
    var sealed = new SealedHistory(blocks, end, history.undoneTo(end, KeyRange.ALL, newest));
    return later -> later.full().get(last.start()) == last ? later.withSealed(sealed) : later;
  }

  /// The chunks end at the next old tree if possible, because the keys are known there. They also
  /// end at a gap.
  private static List<Chunk> choose(KeyHistory history, BlockOptions options) {
    TreePMap<Long, Chunk> unsealed = history.unsealed();
    Long tree = history.trees().ceilingKey(unsealed.firstEntry().getValue().end());
    List<Chunk> chosen = new ArrayList<>();
    long eventsLeft = history.unsealedEvents();
    for (Chunk chunk : unsealed.values()) {
      if (KeyHistory.lengthInChunks(unsealed.size() - chosen.size(), eventsLeft) <= options.recent()
          || (tree != null && chunk.end() > tree)
          || (!chosen.isEmpty() && chunk.start() > chosen.getLast().end())) {
        break;
      }
      chosen.add(chunk);
      eventsLeft -= chunk.events().size();
    }
    return chosen;
  }

  /// Writes a corrupt block again, from a complete copy of its events.
  public static UnaryOperator<KeySpace> replace(
      KeySpace space, BlockCopy copy, BlockStorage storage) throws IOException {
    HistoryBlock corrupt = copy.block();
    if (!space.blocks().contains(corrupt)) {
      return UnaryOperator.identity();
    }
    HistoryBlock intact = BlockEncoder.encode(inChunks(copy.events(), space.history()), storage);
    return later -> {
      SealedHistory sealed = later.history().sealed();
      List<HistoryBlock> blocks =
          sealed.blocks().stream().map(it -> it.equals(corrupt) ? intact : it).toList();
      return later.withHistory(
          later.history().withSealed(new SealedHistory(blocks, sealed.end(), sealed.keys())));
    };
  }

  /// Leaves out the events that were compacted while the copy arrived.
  private static List<List<KeyChange>> inChunks(List<KeyChange> events, KeyHistory history) {
    SortedMap<Long, List<KeyChange>> chunks = new TreeMap<>();
    for (KeyChange event : events) {
      Long start = history.full().lowerKey(event.revision());
      if (start != null) {
        chunks.computeIfAbsent(start, _ -> new ArrayList<>()).add(event);
      }
    }
    return List.copyOf(chunks.values());
  }
}
