package io.raftctl.lab.simulation.disk;

import static io.raftctl.lab.simulation.disk.SimulatedDisk.SECTOR;

import io.raftctl.lab.simulation.disk.MisdirectedWrite.Place;
import io.raftctl.raft.EntryId;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.Inspection.Found;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Determines the damage of a write that went to the wrong place, by comparing the bytes of both
/// places before and after it.
final class WriteDamage {
  /// The size of a header, and of its copy.
  private static final int HEADER = 48;

  private final Log log;
  private final List<Change> changes;

  /// The log before the damage.
  ///
  /// @param files the content of each segment
  /// @param records in the order in which they were written
  /// @param endAt the position in `endFile` at which the next record would begin
  /// @param torn whether a crash has left a torn tail there
  record Log(
      SortedMap<String, byte[]> files,
      List<Inspection.Place> records,
      String endFile,
      int endAt,
      boolean torn) {
    byte[] bytes(String file) {
      byte[] bytes = files.get(file);
      if (bytes == null) {
        throw new IllegalArgumentException("no segment " + file);
      }
      return bytes;
    }

    byte[] sector(Place place) {
      int at = place.sector() * SECTOR;
      return Arrays.copyOfRange(bytes(place.file()), at, at + SECTOR);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Change(Place place, byte[] before, byte[] after) {
    /// Whether any byte from `start` to `end` of the file changes.
    boolean touches(String file, int start, int end) {
      int base = place.sector() * SECTOR;
      int from = Math.max(start, base) - base;
      int to = Math.min(end, base + SECTOR) - base;
      return place.file().equals(file)
          && from < to
          && !Arrays.equals(before, from, to, after, from, to);
    }
  }

  /// @param from the right place of the write
  /// @param to the place to which it went
  /// @param old the previous content of the right place
  WriteDamage(Log log, Place from, Place to, byte[] old) {
    this.log = log;
    byte[] written = log.sector(from);
    changes = List.of(new Change(from, written, old), new Change(to, log.sector(to), written));
  }

  /// The entries that lose their data; null if `mayRot` excludes one of them, or if a start could
  /// not cope with the damage.
  ///
  /// A start can cope if all of these conditions hold:
  /// - Of each affected record, the header or its copy is intact, and both were intact before.
  /// - Of each affected segment, the same holds for its own header.
  /// - The bytes where the header of the next record will be do not change.
  /// - No part of a torn tail is moved or overwritten.
  /// - If the data of an entry are damaged already, the copy of its header does not change. Only
  ///   this copy proves that the data were synced; without it, zeros could look like a torn tail.
  ///
  /// @param mayRot whether an entry may lose its data
  @Nullable List<EntryId> lost(Predicate<EntryId> mayRot) {
    boolean tooMuch =
        touches(log.endFile, log.endAt, log.endAt + HEADER)
            || spreadsTornTail()
            || changes.stream().anyMatch(change -> losesSegment(change.place.file()));
    if (tooMuch) {
      return null;
    }
    List<EntryId> lost = new ArrayList<>();
    for (Inspection.Place record : log.records) {
      boolean hit = touches(record.file(), record.at(), record.end());
      boolean copyHit = touches(record.file(), record.copyAt(), record.copyAt() + HEADER);
      Found entry = record.entry();
      boolean losesHeader = (hit || copyHit) && (!record.twice() || (hit && copyHit));
      boolean losesProof = copyHit && entry != null && entry.data() == null;
      if (losesHeader || losesProof) {
        return null;
      }
      if (entry != null && losesData(record, entry)) {
        if (!mayRot.test(entry.id())) {
          return null;
        }
        lost.add(entry.id());
      }
    }
    return lost;
  }

  private boolean touches(String file, int start, int end) {
    return changes.stream().anyMatch(change -> change.touches(file, start, end));
  }

  private boolean losesData(Inspection.Place record, Found entry) {
    return !entry.replaced()
        && entry.data() != null
        && touches(record.file(), entry.dataAt(), record.end());
  }

  /// Whether the write moves or overwrites a part of a torn tail. Records after the end of the log
  /// were not synced, and a start removes them. At another place they could be taken for copies of
  /// headers and prove something false, or form a pattern that no crash can leave.
  private boolean spreadsTornTail() {
    Change right = changes.getFirst();
    int from = endIn(right.place);
    return !Arrays.equals(right.before, from, SECTOR, new byte[SECTOR], from, SECTOR)
        || (log.torn && endIn(changes.getLast().place) < SECTOR);
  }

  /// The position in a sector at which the end of the log is; the size of the sector if the log
  /// continues after it, or if the sector contains copies of headers.
  private int endIn(Place place) {
    int sector = place.sector() * SECTOR;
    int order = place.file().compareTo(log.endFile);
    int copies =
        log.records.stream()
            .filter(record -> record.file().equals(place.file()))
            .mapToInt(Inspection.Place::copyAt)
            .min()
            .orElse(log.bytes(place.file()).length - SECTOR);
    if (order < 0 || sector >= copies - copies % SECTOR) {
      return SECTOR;
    }
    return order > 0 ? 0 : Math.clamp(log.endAt - sector, 0, SECTOR);
  }

  /// Whether a segment may lose both copies of its header.
  private boolean losesSegment(String file) {
    byte[] bytes = log.bytes(file);
    int copy = bytes.length - SECTOR;
    boolean hit = touches(file, 0, SECTOR);
    boolean copyHit = touches(file, copy, bytes.length);
    boolean differ = !Arrays.equals(bytes, 0, SECTOR, bytes, copy, bytes.length);
    return (hit || copyHit) && (differ || (hit && copyHit));
  }
}
