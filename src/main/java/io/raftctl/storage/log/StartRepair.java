package io.raftctl.storage.log;

import io.raftctl.storage.log.RecordFormat.Header;
import io.raftctl.storage.log.RecordFormat.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Prepares a log for new records, after a [Recovery] has read it.
final class StartRepair {
  private static final int CHUNK_BYTES = 64 << 10;

  /// Bytes that have to be written to restore damaged ones.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Patch(Segment segment, int at, byte[] bytes) {}

  private final SegmentChain chain;
  private final RecordReader reader;
  private final Recovery found;
  private final List<Patch> patches;
  private final Set<Long> lackingCopies;

  /// @param lackingCopies the segments with copies of headers that are missing or not intact
  StartRepair(
      SegmentChain chain,
      RecordReader reader,
      Recovery found,
      List<Patch> patches,
      Set<Long> lackingCopies) {
    this.chain = chain;
    this.reader = reader;
    this.found = found;
    this.patches = patches;
    this.lackingCopies = lackingCopies;
  }

  /// Syncs all records that were found, overwrites everything after them with zeros, and restores
  /// missing copies of headers.
  ///
  /// Records that may be unsynced are written again with the same bytes. The previous process may
  /// have ended because their sync failed. Then they exist only in the memory of the operating
  /// system, and later syncs would ignore them. The same holds for segments that the previous
  /// process was repairing.
  void run() throws IOException {
    RepairNotes notes = RepairNotes.read(chain.disk());
    Set<Long> unsynced = new TreeSet<>(); // The numbers of the segments that were changed.
    Set<Long> underRepair = new TreeSet<>(notes.segments());
    for (Segment each : chain.all()) {
      if (each.isHeaderDamaged()) {
        notes.begin(each.number());
        each.repairHeader();
        unsynced.add(each.number());
      }
    }
    for (Patch patch : patches) {
      notes.begin(patch.segment().number());
      patch.segment().overwrite(ByteBuffer.wrap(patch.bytes()), patch.at());
      unsynced.add(patch.segment().number());
    }
    reader.reset();
    if (found.isTorn()) {
      clearChecksum(found.segment(), RecordFormat.start(found.end()));
    }
    long first = Math.max(chain.first().number(), Position.segment(found.proven()));
    for (Segment each : chain.all()) {
      if (each.number() >= first || underRepair.contains(each.number())) {
        rewrite(each, underRepair.contains(each.number()) ? 0 : found.proven());
        zero(each, found.endIn(each), found.recordsEndIn(each));
        unsynced.add(each.number());
      }
    }
    sync(unsynced);
    for (Segment each : chain.all()) {
      boolean lacking = lackingCopies.contains(each.number());
      boolean uncertain = each.number() >= first || underRepair.contains(each.number());
      if ((uncertain || lacking) && each.number() <= found.segment().number()) {
        if (!uncertain) {
          notes.begin(each.number());
        }
        writeCopies(each);
        unsynced.add(each.number());
      }
    }
    sync(unsynced);
    notes.end();
    chain.disk().syncDirectory();
  }

  private void sync(Set<Long> unsynced) throws IOException {
    for (long number : unsynced) {
      chain.get(number).file().sync();
    }
    unsynced.clear();
  }

  /// Writes the copies of all headers in a segment. Its records must already be synced.
  private void writeCopies(Segment target) throws IOException {

    List<byte[]> headers = headers(target);
    target.clearUnreadable(RecordFormat.recordsEnd(target, headers.size()));
    for (int ordinal = 0; ordinal < headers.size(); ordinal++) {
      found.headerCopies().put(target, ordinal, headers.get(ordinal));
    }
    found.headerCopies().flush();
  }

  private List<byte[]> headers(Segment target) throws IOException {
    reader.reset();
    List<byte[]> headers = new ArrayList<>();
    int at = Segment.FIRST;
    while (at < found.endIn(target)) {
      Header record = reader.header(target, headers.size(), at);
      headers.add(found.bytes(record, target));
      at = record.type() == RecordFormat.ROLL ? target.bytes() : RecordFormat.start(record.end());
    }
    return headers;
  }

  /// Writes the records of a segment again, from a position in the log on.
  private void rewrite(Segment target, long since) throws IOException {
    int from = target.number() == Position.segment(since) ? Position.at(since) : 0;
    rewrite(target, Math.max(Segment.FIRST, from), found.endIn(target));
  }

  private void rewrite(Segment target, int from, int to) throws IOException {
    byte[] chunk = new byte[Math.clamp((long) to - from, 0, CHUNK_BYTES)];
    for (int at = from; at < to; at += CHUNK_BYTES) {
      int length = Math.min(CHUNK_BYTES, to - at);
      reader.load(target, at, ByteBuffer.wrap(chunk, 0, length));
      target.overwrite(ByteBuffer.wrap(chunk, 0, length), at);
    }
  }

  /// Overwrites the checksum of the first removed header before the rest of it.
  ///
  /// A crash can also tear the zeros that follow, and a header with zeros in its middle would look
  /// like damage. Without its first bytes it is recognised as torn. They are overwritten one by
  /// one, because a crash cannot tear a byte.
  private void clearChecksum(Segment target, int header) throws IOException {
    int end = Math.min(header + Integer.BYTES, found.recordsEndIn(target));
    for (int at = header; at < end; at++) {
      target.overwrite(ByteBuffer.allocate(1), at);
    }
  }

  /// Overwrites everything from `from` up to `to` with zeros.
  private void zero(Segment target, int from, int to) throws IOException {
    int at = from;
    while (at < to) {
      int length = RecordReader.restOfSector(at);
      if (reader.isUsed(target, at)) {
        target.overwrite(ByteBuffer.allocate(length), at);
      }
      at += length;
    }
  }
}
