package io.raftctl.store.keyspace;

import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.history.BlockOutput;
import io.raftctl.store.history.BlockOutput.Audience;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeyHistory.Chunk;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/// The parts in which a checkpoint with blocks differs from a snapshot ([KeySpaceFormat]). It
/// begins with a description that only the node itself reads:
///
/// ```
/// description  5 (1 byte)  first revision (8)  end of the sealed history (8)
///              list of blocks  list of chunks
///              list of the keys at that end that were written after the first revision
///              the number of its other keys (8)
/// chunk        start  end  bytes  heapBytes, all as numbers
/// ```
///
/// The snapshot follows. Only peers get its sealed chunks, and those of its first keys that a
/// sealed event has replaced. So a start reads the keys at the end of the sealed history, and the
/// later events.
final class SealedFormat {
  static final int MARK = 5;

  /// @param changed in the order of the keys
  record Description(
      long end,
      List<HistoryBlock> blocks,
      List<Chunk> chunks,
      List<KeyValue> changed,
      long unchangedKeys) {}

  private final KeyHistory history;
  private final SealedHistory sealed;
  private final long first;
  private final BlockOutput out;

  // The keys at the end of the sealed history, by whether an event of the history has written them.
  private final List<KeyValue> changedKeys = new ArrayList<>();
  private final List<KeyValue> unchangedKeys = new ArrayList<>();

  SealedFormat(KeyHistory history, BlockOutput out) {
    this.history = history;
    this.sealed = history.sealed();
    this.first = history.first();
    this.out = out;
    for (KeyValue pair : sealed.keys().in(KeyRange.ALL)) {
      (pair.modRevision() > first ? changedKeys : unchangedKeys).add(pair);
    }
  }

  void writeDescription() throws IOException {
    out.writeFor(Audience.NODE);
    out.writeByte(MARK);
    out.writeLong(first);
    out.writeLong(sealed.end());
    FieldFormat.write(sealed.blocks(), out, (block, _) -> block.write(first, out));
    FieldFormat.write(
        List.copyOf(history.full().headMap(sealed.end()).values()), out, SealedFormat::describe);
    FieldFormat.write(changedKeys, out, FieldFormat::write);
    out.writeLong(unchangedKeys.size());
    out.writeFor(Audience.BOTH);
  }

  static Description readDescription(StateInput in) throws IOException {
    long first = in.readLong();
    return new Description(
        in.readLong(),
        FieldFormat.list(in, _ -> HistoryBlock.read(first, in)),
        FieldFormat.list(in, SealedFormat::readChunk),
        FieldFormat.list(in, FieldFormat::pair),
        in.readLong());
  }

  private static void describe(Chunk chunk, DataOutputStream out) throws IOException {
    FieldFormat.writeNumber(chunk.start(), out);
    FieldFormat.writeNumber(chunk.end(), out);
    FieldFormat.writeNumber(chunk.bytes(), out);
    FieldFormat.writeNumber(chunk.heapBytes(), out);
  }

  private static Chunk readChunk(DataInputStream in) throws IOException {
    return new Chunk(
        FieldFormat.number(in),
        FieldFormat.number(in),
        EventList.EMPTY,
        FieldFormat.number(in),
        FieldFormat.number(in),
        0);
  }

  /// A corrupt block must not prevent a checkpoint, or the log would fill the disk.
  @SuppressWarnings("ReferenceEquality") // Both iterators return the objects of the same tree.
  void writeFirstKeys() throws IOException {
    Iterator<KeyValue> unchanged = unchangedKeys.iterator();
    KeyValue next = unchanged.hasNext() ? unchanged.next() : null;
    try {
      Collection<KeyValue> all = sealed.at(first, KeyRange.ALL);
      out.writeFor(Audience.PEERS);
      out.writeLong(all.size());
      for (KeyValue pair : all) {
        out.writeFor(pair == next ? Audience.BOTH : Audience.PEERS);
        FieldFormat.write(pair, out);
        if (pair == next) {
          next = unchanged.hasNext() ? unchanged.next() : null;
        }
      }
    } catch (UnreadableValueException e) {
      out.markIncomplete();
    }
    out.writeFor(Audience.BOTH);
    for (; next != null; next = unchanged.hasNext() ? unchanged.next() : null) {
      FieldFormat.write(next, out);
    }
  }

  void writeChunk(Chunk chunk) throws IOException {
    out.writeFor(Audience.PEERS);
    out.writeLong(chunk.start());
    try {
      if (chunk.start() == chunk.end()
          || !sealed.blockAfter(chunk.start()).tryRefer(chunk.start(), chunk.end(), out)) {
        KeySpaceFormat.writeEvents(history.eventsOf(chunk), chunk.start(), out);
      }
    } catch (UnreadableValueException e) {
      out.markIncomplete();
    }
    out.writeFor(Audience.BOTH);
  }
}
