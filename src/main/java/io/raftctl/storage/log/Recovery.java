package io.raftctl.storage.log;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.ControlBlock;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.RecordFormat.Header;
import io.raftctl.storage.log.RecordFormat.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the log at a start and finds its end. [RecordFormat] describes the procedure and proves
/// it.
///
/// First everything is read and judged without any change. Then [#repair()] prepares the end of the
/// log for new records.
final class Recovery {
  private final SegmentChain chain;

  /// Whether a node may be writing to the log meanwhile.
  private final boolean inUse;

  private final RecordReader reader;
  private final LogIndex index = new LogIndex();

  /// The largest durable mark of all intact records: everything before it was certainly synced.
  private long proven;

  /// The largest position before which everything was synced, as far as records and copies of
  /// headers after the first doubtful place prove it; negative if they were not read yet.
  private long provenBehind = -1;

  private Segment segment;

  /// The byte after the last record.
  private int end = Segment.FIRST;

  /// The number of records in the last segment.
  private int records;

  /// The checksum of the last record.
  private int lastChecksum;

  private boolean endsWithMark;

  /// Whether anything but zeros follows the end.
  private boolean torn;

  /// The damaged entries by index.
  private final TreeMap<Long, DamagedEntry> damaged = new TreeMap<>();

  /// The indexes of all configuration entries, even of those that were replaced.
  private final TreeSet<Long> configurations = new TreeSet<>();

  /// Headers, and zeros that fill up marks, which have to be written again.
  private final List<StartRepair.Patch> patches = new ArrayList<>();

  /// The segments with copies of headers that are missing or not intact.
  private final TreeSet<Long> lackingCopies = new TreeSet<>();

  private final HeaderCopyWriter headerCopies = new HeaderCopyWriter();
  private final Observer observer;

  /// The last entry with damaged data that was read; null if there is none.
  private @Nullable Header lost;

  private final CRC32C crc = new CRC32C();

  /// Receives all damage and all replaced entries that a scan finds.
  interface Observer {
    Observer NONE = new Observer() {};

    /// The data of an entry are damaged.
    default void damaged(Segment home, Header entry) {}

    /// Something is damaged and can be restored from this disk.
    ///
    /// @param at the position in the segment
    default void repairable(Segment home, int at, String what) {}

    /// The record at `position` replaces all earlier entries from `index` on.
    default void replaced(long position, long index) {}
  }

  /// The next record as the disk shows it.
  ///
  /// @param own its header; null if it is not intact
  /// @param copy the copy of its header; null if there is none or it is not intact
  /// @param data the condition of its data; they count as torn if there is no header
  private record Next(@Nullable Header own, @Nullable Header copy, RecordReader.Data data) {
    /// A copy was written after the sync of its record, so it is right if the two differ.
    @Nullable Header header() {
      return copy != null ? copy : own;
    }

    boolean isIntact() {
      return own != null
          && (copy == null || copy.checksum() == own.checksum())
          && data == RecordReader.Data.INTACT;
    }
  }

  private Recovery(SegmentChain chain, Observer observer, boolean inUse) {
    this.chain = chain;
    this.inUse = inUse;
    this.observer = observer;
    this.segment = chain.first();
    this.reader = new RecordReader(chain.disk(), segment.bytes());
  }

  /// Reads the log to its end; changes nothing.
  ///
  /// @param inUse whether a node may be writing to the log meanwhile
  /// @throws StorageException if a record or a segment is lost, or contradicts earlier ones.
  ///   Damaged data of an entry are no error
  static Recovery scan(SegmentChain chain, Observer observer, boolean inUse) throws IOException {
    Recovery recovery = new Recovery(chain, observer, inUse);
    recovery.requireBeginning();
    Header header = recovery.next();
    while (header != null) {
      recovery.take(header);
      header = recovery.next();
    }
    if (!inUse) {
      recovery.lookForTornTail();
    }
    recovery.index.resumeIn(recovery.segment.number());
    return recovery;
  }

  LogIndex index() {
    return index;
  }

  Segment segment() {
    return segment;
  }

  int end() {
    return end;
  }

  int lastChecksum() {
    return lastChecksum;
  }

  /// Whether the last record proves that everything before it was synced.
  boolean endsWithMark() {
    return endsWithMark;
  }

  /// The number of records in the last segment.
  int records() {
    return records;
  }

  /// The damaged entries, in the order of their indexes.
  List<DamagedEntry> damaged() {
    return List.copyOf(damaged.values());
  }

  /// The indexes at which the log may have configuration entries.
  SortedSet<Long> configurations() {
    return configurations;
  }

  /// The writer of copies of headers, positioned after the last record.
  HeaderCopyWriter headerCopies() {
    return headerCopies;
  }

  /// Whether a torn tail follows the end of the log. [#repair()] removes the tail.
  boolean isTorn() {
    return torn;
  }

  /// @return the header as it is in the file
  byte[] bytes(Header header, Segment home) {
    ByteBuffer bytes = ByteBuffer.allocate(RecordFormat.HEADER);
    RecordFormat.encode(header, home.seed(), bytes, crc);
    return bytes.array();
  }

  /// Prepares the end of the log for new records ([StartRepair]).
  void repair() throws IOException {
    new StartRepair(chain, reader, this, patches, lackingCopies).run();
  }

  /// Everything before this position was certainly synced.
  long proven() {
    return proven;
  }

  /// The end of the log within a segment.
  int endIn(Segment other) {
    int order = Long.compare(other.number(), segment.number());
    return order < 0 ? other.bytes() : order == 0 ? end : Segment.FIRST;
  }

  /// The start of the copies of headers in a segment.
  int recordsEndIn(Segment other) {
    return RecordFormat.recordsEnd(other, other.number() == segment.number() ? records : 0);
  }

  /// A log whose first segments were removed begins with a start record.
  private void requireBeginning() throws IOException {
    if (segment.number() == 1) {
      return;
    }
    Header header = reader.headerIfIntact(segment, end);
    if (header == null) {
      header = reader.headerCopy(segment, 0);
    }
    if (header == null || header.type() != RecordFormat.START) {
      throw StorageException.damaged(
          chain.disk(), SegmentName.of(segment.number() - 1), "the file is missing");
    }
    lastChecksum = header.previous();
    index.terms().startAfter(header.id());
  }

  /// The next record, or null at the end of the log.
  private @Nullable Header next() throws IOException {
    int at = RecordFormat.start(end);
    Next next = read(at);
    if (inUse && !next.isIntact()) {
      if (provenBehind < 0) {
        // The reader may have read this place before the node wrote the record. Whatever is proven
        // to be synced now is there when it is read again.
        findProofs();
        reader.reset();
        next = read(at);
      }
      if (!next.isIntact() && !isProvenSynced(at)) {
        return null; // The node may be writing the record.
      }
    }
    Header header = next.header();
    if (header == null) {
      return endAt(at);
    }
    compare(next.own, next.copy, at);
    return switch (next.data) {
      case INTACT -> header;
      case TORN -> next.copy == null && !isProvenSynced(at) ? null : withoutData(header);
      case CHANGED -> withoutData(header);
    };
  }

  private Next read(int at) throws IOException {
    Header own = following(reader.headerIfIntact(segment, at));
    Header copy = following(reader.headerCopy(segment, records));
    Header header = copy != null ? copy : own;
    return new Next(
        own, copy, header == null ? RecordReader.Data.TORN : reader.check(segment, header));
  }

  /// Returns the header if it is that of the next record, and null otherwise.
  private @Nullable Header following(@Nullable Header header) {
    boolean follows =
        header != null
            && Position.at(header.position()) == RecordFormat.start(end)
            && header.previous() == lastChecksum;
    return follows ? header : null;
  }

  /// Checks that the log may end here, and returns null.
  private @Nullable Header endAt(int at) throws IOException {
    long term = index.terms().last().term();
    boolean cut =
        reader.headerIfIntact(segment, at) != null || reader.isTornHeader(segment, at, term);
    if (cut && !isProvenSynced(at)) {
      return null;
    }
    throw reader.damaged(
        segment,
        at,
        "the record after entry %d is lost, with all copies of its header"
            .formatted(index.terms().lastIndex()));
  }

  /// Determines which of the two headers of a record has to be written again.
  private void compare(@Nullable Header own, @Nullable Header copy, int at) throws IOException {
    if (copy != null && (own == null || own.checksum() != copy.checksum())) {
      patch(at, bytes(copy, segment), "the header" + nameOf(copy) + " is not intact");
    }
    if (copy == null) {
      lackingCopies.add(segment.number());
      if (reader.hasHeaderCopy(segment, records)) {
        observer.repairable(
            segment, RecordFormat.copyAt(segment, records), "the copy of a header is not intact");
      }
    }
  }

  private void patch(int at, byte[] bytes, String what) {
    patches.add(new StartRepair.Patch(segment, at, bytes));
    observer.repairable(segment, at, what);
  }

  /// Handles a record with damaged data. Only the data of an entry cannot be restored from the
  /// header.
  private Header withoutData(Header header) {
    if (header.type() == RecordFormat.ENTRY) {
      lost = header;
    } else {
      patch(header.end() - header.length(), new byte[header.length()], "a filler is not intact");
    }
    return header;
  }

  private void take(Header header) throws IOException {
    proven = Math.max(proven, header.durable());
    endsWithMark = false;
    end = header.end();
    records++;
    lastChecksum = header.checksum();
    switch (header.type()) {
      case RecordFormat.ENTRY -> takeEntry(header);
      case RecordFormat.MARK -> endsWithMark = true;
      case RecordFormat.ROLL -> takeRoll();
      case RecordFormat.START -> takeStart(header);
      default ->
          throw new StorageException(
              "%s/%s holds a record of the unknown type %d"
                  .formatted(chain.disk(), Position.toString(header.position()), header.type()),
              "start the version of raftctl that wrote it");
    }
  }

  private void takeEntry(Header header) {
    try {
      Entry.Kind.of(header.kind());
    } catch (IllegalArgumentException e) {
      throw new StorageException(
          "%s/%s holds entry %d of the unknown kind %d"
              .formatted(
                  chain.disk(),
                  Position.toString(header.position()),
                  header.index(),
                  header.kind()),
          "start the version of raftctl that wrote it",
          e);
    }
    TermRuns terms = index.terms();
    boolean follows =
        header.index() >= terms.firstIndex()
            && header.index() <= terms.lastIndex() + 1
            && header.term() >= Math.max(1, terms.termAt(header.index() - 1));
    if (!follows) {
      throw StorageException.damaged(
          chain.disk(),
          Position.toString(header.position()),
          "entry %d of term %d cannot follow %s"
              .formatted(header.index(), header.term(), terms.last()));
    }
    if (header.index() <= terms.lastIndex()) {
      observer.replaced(header.position(), header.index());
      damaged.tailMap(header.index()).clear();
    }
    index.put(header.id(), header.position(), records - 1);
    if (header.kind() == Entry.Kind.CONFIGURATION.code()) {
      configurations.add(header.index());
    }
    if (header.equals(lost)) {
      damaged.put(header.index(), header.withoutData());
      observer.damaged(segment, header);
    }
  }

  private void takeStart(Header header) {
    EntryId last = header.id();
    boolean first = Position.at(header.position()) == Segment.FIRST;
    if (first && last.equals(index.terms().last())) {
      index.beginSegment(segment);
    } else {
      observer.replaced(header.position(), 0);
      index.startAfter(last, header.position());
      damaged.clear();
    }
  }

  private void takeRoll() throws IOException {
    if (inUse) {
      chain.openCreated();
    }
    List<Segment> rest = chain.from(segment.number() + 1);
    if (rest.isEmpty()) {
      throw StorageException.damaged(
          chain.disk(), SegmentName.of(segment.number() + 1), "the segment is missing");
    }
    segment = rest.getFirst();
    end = Segment.FIRST;
    records = 0;
  }

  /// Whether a record or a copy of a header proves that this place was synced.
  private boolean isProvenSynced(int at) throws IOException {
    findProofs();
    return provenBehind > Position.of(segment, at);
  }

  private void findProofs() throws IOException {
    if (provenBehind < 0) {
      provenBehind = Math.max(0, lookBehind());
    }
  }

  /// Looks for proofs of a sync after the last record.
  ///
  /// @return the largest position before which everything was synced
  private long lookBehind() throws IOException {
    long largest = 0;
    for (Segment later : chain.from(segment.number())) {
      int at = endIn(later);
      int known = later.number() == segment.number() ? records : 0;
      int to = RecordFormat.recordsEnd(later, known - known % RecordFormat.COPIES_PER_SECTOR);
      while (at < to) {
        if (reader.isUsed(later, at)) {
          largest = Math.max(largest, proofIn(later, at));
        }
        at += RecordReader.restOfSector(at);
      }
    }
    return largest;
  }

  /// The largest position before which everything was synced, as far as one sector proves it. The
  /// sector may hold records or copies of headers.
  private long proofIn(Segment later, int sector) throws IOException {
    long largest = 0;
    int sectorEnd = sector + RecordReader.restOfSector(sector);
    for (int at = (sector + 7) & -8; at <= sectorEnd - RecordFormat.HEADER; at += 8) {
      Header header = reader.headerIfIntact(later, at);
      largest = header == null ? largest : Math.max(largest, header.durable());
    }
    int first = RecordFormat.ordinalAt(later, sectorEnd - ControlBlock.BYTES);
    for (int ordinal = first; ordinal < first + RecordFormat.COPIES_PER_SECTOR; ordinal++) {
      Header copy = reader.headerCopy(later, ordinal);
      // A header at its own position is a record and not a copy.
      if (copy != null && Position.at(copy.position()) != RecordFormat.copyAt(later, ordinal)) {
        largest = Math.max(largest, copy.position() + 1);
      }
    }
    return largest;
  }

  /// Looks for anything but zeros and copies of headers after the end.
  private void lookForTornTail() throws IOException {
    for (Segment later : chain.from(segment.number())) {
      int at = endIn(later);
      while (at < recordsEndIn(later)) {
        torn |= reader.isUsed(later, at);
        at += RecordReader.restOfSector(at);
      }
    }
  }

  private static String nameOf(Header header) {
    return header.type() == RecordFormat.ENTRY ? " of entry " + header.index() : " of the record";
  }
}
