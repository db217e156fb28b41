package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The events of a corrupt block, while they arrive from a peer. For one thread at a time.
///
/// The peer leaves out large values, because this node has them in files of their own.
///
/// ```
/// event   pair  1 (1 byte) and the previous pair, or 0
/// pair    as in [FieldFormat], with an empty value
///         length of the value (4)  value, unless it is large
/// ```
public final class BlockCopy {
  /// The events that a node asks for.
  ///
  /// @param from the first revision
  /// @param skipped the number of events of that revision that the node has already
  /// @param last the last revision
  /// @param valueBytesMax a longer value is left out
  public record Wanted(long from, int skipped, long last, int valueBytesMax) {}

  private final HistoryBlock block;
  private final int valueBytesMax;
  private final Iterator<LargeValue> written;
  private final Iterator<LargeValue> replaced;
  private final List<KeyChange> events = new ArrayList<>();

  /// The revision of the last event, and the number of its events so far.
  private long revision;

  private int ofRevision;

  /// The size of the missing events, by [EventSize#bytes].
  private long missingBytes;

  /// @param first the events up to this revision are compacted
  public BlockCopy(HistoryBlock block, long first, int valueBytesMax) {
    long after = Math.max(first, block.start());
    this.block = block;
    this.valueBytesMax = valueBytesMax;
    written =
        block.values().written().after(after).filter(it -> it.length() > valueBytesMax).iterator();
    replaced =
        block.values().replaced().after(after).filter(it -> it.length() > valueBytesMax).iterator();
    revision = after + 1;
    missingBytes = block.bytes(after, block.end());
  }

  /// The peer's side.
  public static void write(KeyChange event, int valueBytesMax, DataOutputStream out)
      throws IOException {
    write(event.pair(), valueBytesMax, out);
    out.writeBoolean(event.previous() != null);
    if (event.previous() != null) {
      write(event.previous(), valueBytesMax, out);
    }
  }

  private static void write(KeyValue pair, int valueBytesMax, DataOutputStream out)
      throws IOException {
    FieldFormat.write(pair.withoutValue(), out);
    out.writeInt(pair.valueLength());
    if (pair.valueLength() <= valueBytesMax) {
      out.write(pair.value().shared());
    }
  }

  public HistoryBlock block() {
    return block;
  }

  public Wanted wanted() {
    return new Wanted(revision, ofRevision, block.end(), valueBytesMax);
  }

  public boolean isComplete() {
    return missingBytes == 0 && revision == block.end();
  }

  public List<KeyChange> events() {
    return events;
  }

  /// Takes the next events.
  ///
  /// @throws IOException if they do not fit the block. This copy is then of no use
  public void add(Bytes piece) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(piece.shared()));
    while (in.available() > 0) {
      KeyChange event =
          new KeyChange(readPair(in, written), in.readBoolean() ? readPair(in, replaced) : null);
      missingBytes -= EventSize.bytes(event);
      boolean follows =
          event.revision() == revision || (ofRevision > 0 && event.revision() == revision + 1);
      FieldFormat.require(follows && missingBytes >= 0 && event.revision() <= block.end());
      ofRevision = event.revision() == revision ? ofRevision + 1 : 1;
      revision = event.revision();
      events.add(event);
    }
  }

  private KeyValue readPair(DataInputStream in, Iterator<LargeValue> own) throws IOException {
    KeyValue pair = FieldFormat.pair(in);
    int length = in.readInt();
    if (length <= valueBytesMax) {
      return pair.withValueOf(KeyValue.put(null, pair.key(), FieldFormat.bytes(length, in), 1, 0));
    }
    FieldFormat.require(own.hasNext());
    LargeValue large = own.next();
    FieldFormat.require(large.length() == length);
    return pair.withValue(large);
  }
}
