package io.raftctl.store.keyspace;

import static io.raftctl.store.request.FieldFormat.require;

import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.history.BlockStorage;
import io.raftctl.store.history.EventFormat;
import io.raftctl.store.keyspace.KeyHistory.Chunk;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the keys and the chunks of a [KeySpaceFormat]. A node seals them meanwhile, so that a long
/// history needs no more memory than it did before it was written.
final class HistoryReader {
  private final DataInputStream in;

  /// Null if the input does not belong to a node.
  private final @Nullable BlockStorage blocks;

  private boolean isDiskFull;
  private KeyHistory history = KeyHistory.startingAt(0);

  /// All keys after the last event.
  private KeyTree keys;

  /// Reads the keys before the first chunk.
  HistoryReader(DataInputStream in, SealedFormat.@Nullable Description sealed) throws IOException {
    this.in = in;
    blocks = in instanceof BlockStorage.Source source ? source.blocks() : null;
    List<KeyValue> sorted = readKeys(sealed == null ? in.readLong() : sealed.unchangedKeys());
    if (sealed != null) {
      sorted.addAll(sealed.changed());
      sorted.sort(Comparator.comparing(KeyValue::key));
    }
    keys = KeyTree.ofSorted(sorted);
    if (sealed != null) {
      sealed.chunks().forEach(this::begin);
      history = history.withSealed(new SealedHistory(sealed.blocks(), sealed.end(), keys));
    }
  }

  KeyHistory history() {
    return history;
  }

  KeyTree keys() {
    return keys;
  }

  private List<KeyValue> readKeys(long count) throws IOException {
    List<KeyValue> sorted = new ArrayList<>();
    for (long left = count; left > 0; left--) {
      KeyValue pair = FieldFormat.pair(in);
      require(!pair.isDeletion());
      require(sorted.isEmpty() || sorted.getLast().key().compareTo(pair.key()) < 0);
      sorted.add(inHeapIfSmall(pair));
    }
    return sorted;
  }

  /// A checkpoint of version 2 may refer to small values. A block will have them instead.
  private KeyValue inHeapIfSmall(KeyValue pair) {
    try {
      return blocks != null && pair.valueLength() <= blocks.options().layout().smallBytesMax()
          ? pair.loaded()
          : pair;
    } catch (UnreadableValueException e) {
      return pair; // It is repaired as a large value is.
    }
  }

  private void begin(Chunk chunk) {
    history = history.withOpen(chunk, history.open().end() != 0);
  }

  /// Reads a chunk after its first field.
  void readChunk(long start, boolean mayFollowGap) throws IOException {
    long last = history.open().end();
    require(last == 0 ? start > 0 : start == last || (mayFollowGap && start > last));
    begin(Chunk.startingAt(start));
    KeyTree before = keys;
    List<KeyChange> events = readEvents(start);
    history =
        history.withOpen(history.open().with(events), false).counting(start, before, events.size());
    sealIfDue();
  }

  private List<KeyChange> readEvents(long start) throws IOException {
    long revision = start;
    KeyTree before = keys; // All keys at the previous revision.
    boolean hasDeleted = false; // Whether the current revision has a deletion.
    List<KeyChange> events = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      int flags = in.readUnsignedByte();
      boolean isFirst = (flags & EventFormat.FIRST) != 0;
      if (isFirst) {
        before = keys;
        revision++;
      }
      Bytes key = FieldFormat.bytes(in);
      KeyValue old = keys.get(key);
      KeyValue pair = inHeapIfSmall(KeySpaceFormat.pair(flags, revision, key, old, in));
      hasDeleted = pair.isDeletion() || (hasDeleted && !isFirst);
      boolean mayBeChangedTwice = old == null ? hasDeleted : old.modRevision() == revision;
      events.add(new KeyChange(pair, mayBeChangedTwice ? before.get(key) : old));
      keys = keys.with(pair);
    }
    return events;
  }

  /// Without space, the events stay in the heap, and the node seals them later.
  private void sealIfDue() {
    while (blocks != null && !isDiskFull && HistorySealing.isDue(history, blocks.options())) {
      try {
        history = HistorySealing.seal(history, keys, blocks).apply(history);
      } catch (IOException e) {
        isDiskFull = true;
      }
    }
  }
}
