package io.raftctl.storage.log;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.DataDirectory.Identity;
import io.raftctl.storage.Disk;
import io.raftctl.storage.HardStateFile;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.RecordFormat.Header;
import io.raftctl.storage.log.RecordFormat.Position;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the log and the hard state of a directory and checks them as a start would, without
/// changing anything. Owned by one thread.
///
/// A node may use the directory meanwhile. The result then shows the log as it was at some moment.
/// A write in progress may look like damage, and the node may remove a file that is being read. So
/// the caller has to check damage again before it reports it.
public final class Inspection implements Closeable {
  private final SegmentChain chain;
  private final Recovery recovery;
  private final List<String> rot;
  private final NavigableMap<Long, Long> replacements;

  /// One record of an entry.
  ///
  /// @param position its position in the log
  /// @param replaced whether a later record replaced it, so that it does not count
  /// @param data the data of the entry; null if they are damaged
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Found(
      EntryId id, Entry.Kind kind, long position, boolean replaced, byte @Nullable [] data) {
    /// The file and the position in it, for error messages.
    public String where() {
      return Position.toString(position);
    }

    public String file() {
      return SegmentName.of(Position.segment(position));
    }

    /// The position of its data in the file.
    public int dataAt() {
      return Position.at(position) + RecordFormat.HEADER;
    }
  }

  /// The position of a record of any type and of the copy of its header.
  ///
  /// @param at the first byte of the record in the file
  /// @param end the byte after it
  /// @param copyAt the first byte of the copy, which is as long as a header
  /// @param twice whether the header and its copy are intact and equal
  /// @param entry the entry in it; null if it holds none
  public record Place(
      String file, int at, int end, int copyAt, boolean twice, @Nullable Found entry) {}

  private Inspection(
      SegmentChain chain,
      Recovery recovery,
      List<String> rot,
      NavigableMap<Long, Long> replacements) {
    this.chain = chain;
    this.recovery = recovery;
    this.rot = rot;
    this.replacements = replacements;
  }

  /// Reads the whole log of a stopped node.
  ///
  /// @throws StorageException if the log is damaged so that the rest cannot be read; damage that a
  ///   start repairs or tolerates is in [#rot()]
  public static Inspection open(Disk disk, Identity identity) throws IOException {
    return open(disk, identity, false);
  }

  /// The same for any node.
  ///
  /// @param inUse whether a node may be using the directory
  public static Inspection open(Disk disk, Identity identity, boolean inUse) throws IOException {
    List<String> rot = new ArrayList<>();
    TreeMap<Long, Long> replacements = new TreeMap<>();
    Recovery.Observer observer =
        new Recovery.Observer() {
          @Override
          public void damaged(Segment home, Header entry) {
            add(
                home,
                Position.at(entry.position()),
                "the checksum of entry %d of term %d does not match; a peer's copy can repair it"
                    .formatted(entry.index(), entry.term()));
          }

          @Override
          public void repairable(Segment home, int at, String what) {
            add(home, at, what + "; the next start repairs it");
          }

          @Override
          public void replaced(long position, long index) {
            replacements.put(position, index);
          }

          private void add(Segment home, int at, String what) {
            rot.add("%s/%s: %s".formatted(disk, Position.toString(Position.of(home, at)), what));
          }
        };
    SegmentChain chain = SegmentChain.open(disk, identity.owner(), LogOptions.OFFLINE);
    Inspection inspection = null;
    try {
      for (int copy : LogStart.damagedCopies(disk, identity.owner())) {
        rot.add(
            "%s/%s: copy %d of the start of the log is not intact; the next start repairs it"
                .formatted(disk, LogStart.NAME, copy));
      }
      for (Segment segment : chain.all()) {
        if (segment.isHeaderDamaged()) {
          observer.repairable(segment, 0, "a copy of the header of the segment is not intact");
        }
      }
      Recovery recovery = Recovery.scan(chain, observer, inUse);
      inspection = new Inspection(chain, recovery, rot, lowestFromHere(replacements));
      return inspection;
    } finally {
      if (inspection == null) {
        chain.close();
      }
    }
  }

  /// Reads the term and the vote. They are [lost][HardState#lost] if no copy is intact, or if the
  /// file is missing.
  public static HardState hardStateOrLost(Disk disk, Identity identity) throws IOException {
    if (!disk.list().contains(HardStateFile.NAME)) {
      return HardState.LOST;
    }
    HardStateFile file = HardStateFile.open(disk, identity.owner());
    try {
      return file.state();
    } finally {
      file.close();
    }
  }

  /// The damaged copies of the hard state, one line for each.
  ///
  /// @throws StorageException if no copy is intact, or if the file is missing
  public static List<String> hardStateRot(Disk disk, Identity identity) throws IOException {
    if (!disk.list().contains(HardStateFile.NAME)) {
      throw StorageException.damaged(disk, HardStateFile.NAME, "the file is missing");
    }
    if (hardStateOrLost(disk, identity).lost()) {
      throw new StorageException(
          "%s/%s: neither copy of the term and vote is intact".formatted(disk, HardStateFile.NAME),
          "a node that starts on it asks the others for their terms before it votes again");
    }
    return HardStateFile.damagedCopies(disk, identity.owner()).stream()
        .map(copy ->
            "%s/%s: copy %d of the term and vote is not intact; the next start repairs it"
                .formatted(disk, HardStateFile.NAME, copy))
        .toList();
  }

  /// The entries in the log.
  public TermRuns terms() {
    return recovery.index().terms();
  }

  /// All damage in a log that can still be opened, one line each: first that of `log-start` and of
  /// the headers of segments, then that of records, in the order of the log. Replaced entries are
  /// included.
  public List<String> rot() {
    return rot;
  }

  /// The damaged entries, in the order of their indexes.
  public List<DamagedEntry> damaged() {
    return recovery.damaged();
  }

  /// The start of a torn tail, which a crash has left and the next start removes; or null. In a
  /// directory that is in use there is none.
  public @Nullable String tornAt() {
    return recovery.isTorn()
        ? Position.toString(Position.of(recovery.segment(), recovery.end()))
        : null;
  }

  /// Iterates over the records of entries from `index` on, in the order in which they were written.
  public Walk walk(long index) {
    return new Walk(index);
  }

  /// The positions of all records, in the order in which they were written.
  public List<Place> places() throws IOException {
    List<Place> places = new ArrayList<>();
    Walk walk = walk(1);
    for (Header header = walk.nextHeader(); header != null; header = walk.nextHeader()) {
      places.add(walk.place(header));
    }
    return places;
  }

  /// The position in [#endFile()] at which the next record would begin.
  public int endAt() {
    return RecordFormat.start(recovery.end());
  }

  /// The file in which the log continues.
  public String endFile() {
    return recovery.segment().name();
  }

  @Override
  public void close() throws IOException {
    chain.close();
  }

  /// For each replacement, the lowest index that it or a later one replaces.
  private static NavigableMap<Long, Long> lowestFromHere(NavigableMap<Long, Long> replacements) {
    TreeMap<Long, Long> lowest = new TreeMap<>();
    long index = Long.MAX_VALUE;
    for (var replacement : replacements.descendingMap().entrySet()) {
      index = Math.min(index, replacement.getValue());
      lowest.put(replacement.getKey(), index);
    }
    return lowest;
  }

  /// Iterates over the log, up to its end at the time of opening.
  public final class Walk {
    private final long first;
    private final RecordReader reader = new RecordReader(chain.disk(), chain.first().bytes());
    private Segment segment = chain.first();
    private int at = Segment.FIRST;
    private int ordinal;

    /// The segment of the last record that was read.
    private Segment home = segment;

    private int ordinalAtHome;

    private Walk(long first) {
      this.first = first;
    }

    /// The next record of an entry; null at the end.
    public @Nullable Found next() throws IOException {
      for (Header header = nextHeader(); header != null; header = nextHeader()) {
        if (header.type() == RecordFormat.ENTRY && header.index() >= first) {
          return found(header);
        }
      }
      return null;
    }

    private @Nullable Header nextHeader() throws IOException {
      if (isAtEnd()) {
        return null;
      }
      Header header = reader.header(segment, ordinal, RecordFormat.start(at));
      home = segment;
      ordinalAtHome = ordinal;
      ordinal++;
      at = header.end();
      if (header.type() == RecordFormat.ROLL) {
        segment = chain.get(segment.number() + 1);
        at = Segment.FIRST;
        ordinal = 0;
      }
      return header;
    }

    /// @param header the last header that was read
    private Place place(Header header) throws IOException {
      int begin = Position.at(header.position());
      Header copy = reader.headerCopy(home, ordinalAtHome);
      boolean twice = header.equals(reader.headerIfIntact(home, begin)) && header.equals(copy);
      return new Place(
          home.name(),
          begin,
          header.end(),
          RecordFormat.copyAt(home, ordinalAtHome),
          twice,
          header.type() == RecordFormat.ENTRY ? found(header) : null);
    }

    private boolean isAtEnd() {
      return segment.number() == recovery.segment().number() && at >= recovery.end();
    }

    private Found found(Header header) throws IOException {
      return new Found(
          header.id(),
          Entry.Kind.of(header.kind()),
          header.position(),
          isReplaced(header),
          reader.dataIfIntact(home, header));
    }

    private boolean isReplaced(Header header) {
      var later = replacements.higherEntry(header.position());
      return later != null && later.getValue() <= header.index();
    }
  }
}
