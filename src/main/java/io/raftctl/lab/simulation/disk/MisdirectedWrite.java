package io.raftctl.lab.simulation.disk;

import static io.raftctl.lab.simulation.disk.SimulatedDisk.SECTOR;

import io.raftctl.raft.EntryId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.SegmentName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A write to a sector of the log that went to another place of the log and overwrote it. The right
/// place keeps its previous content.
///
/// @param from the right place
/// @param to the wrong place
/// @param lost the entries that lost their data, in the order of the log
public record MisdirectedWrite(Place from, Place to, List<EntryId> lost) {
  private static final int ATTEMPTS = 40;

  /// A sector of a file.
  ///
  /// @param moment the moment of its last write, which grows with time; 0 if this was not between
  ///   the last two power losses
  public record Place(String file, int sector, long moment) {
    @Override
    public String toString() {
      return file + " sector " + sector;
    }
  }

  /// Turns one of the writes between the last two power losses into a misdirected one, if the log
  /// format guarantees that a start can cope with it.
  ///
  /// @param disk a disk that remembers writes, after a power loss
  /// @param mayRot whether an entry may lose its data
  public static @Nullable MisdirectedWrite inject(
      SimulatedDisk disk, RandomGenerator random, Predicate<EntryId> mayRot) {
    // Reads are not counted as operations of the disk.
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      MisdirectedWrite write = draw(disk, log, random, mayRot);
      if (write != null) {
        disk.misdirect(write.from.file, write.from.sector, write.to.file, write.to.sector);
      }
      return write;
    } catch (StorageException e) {
      return null; // The power failed before the log was created.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable MisdirectedWrite draw(
      SimulatedDisk disk, Inspection log, RandomGenerator random, Predicate<EntryId> mayRot)
      throws IOException {
    TreeMap<String, byte[]> files = new TreeMap<>();
    Sectors written = new Sectors();
    Sectors all = new Sectors();
    for (String file : disk.contents().stream().filter(SegmentName::is).toList()) {
      byte[] bytes = disk.contents(file);
      NavigableMap<Integer, Long> lastWrites = disk.lastWrites(file);
      files.put(file, bytes);
      for (int sector = 0; sector < bytes.length / SECTOR; sector++) {
        Place place = new Place(file, sector, lastWrites.getOrDefault(sector, 0L));
        all.add(place, bytes);
        if (lastWrites.containsKey(sector)) {
          written.add(place, bytes);
        }
      }
    }
    if (written.used.isEmpty()) {
      return null;
    }
    WriteDamage.Log records =
        new WriteDamage.Log(files, log.places(), log.endFile(), log.endAt(), log.tornAt() != null);
    boolean aims = random.nextInt(4) > 0; // Otherwise most writes would damage no entry.
    MisdirectedWrite harmless = null;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Place from = written.pick(random, 8);
      Place to = all.pick(random, 4);
      List<EntryId> lost = lost(disk, records, from, to, mayRot);
      if (lost != null && (!aims || !lost.isEmpty())) {
        return new MisdirectedWrite(from, to, lost);
      }
      harmless = lost == null ? harmless : new MisdirectedWrite(from, to, lost);
    }
    return harmless;
  }

  /// @return null if `from` cannot have been written to `to`, if a start could not cope with it, or
  ///   if `mayRot` excludes an entry that would lose its data
  private static @Nullable List<EntryId> lost(
      SimulatedDisk disk, WriteDamage.Log log, Place from, Place to, Predicate<EntryId> mayRot) {
    if (to.moment > from.moment || to.equals(from)) {
      return null;
    }
    return new WriteDamage(log, from, to, disk.before(from.file, from.sector)).lost(mayRot);
  }

  /// Sectors to pick from. Most of a log is zeros, so these are picked less often.
  private static final class Sectors {
    private final List<Place> used = new ArrayList<>();
    private final List<Place> blank = new ArrayList<>();

    void add(Place place, byte[] file) {
      int at = place.sector * SECTOR;
      boolean isBlank = Arrays.equals(file, at, at + SECTOR, new byte[SECTOR], 0, SECTOR);
      (isBlank ? blank : used).add(place);
    }

    Place pick(RandomGenerator random, int blankOneOf) {
      List<Place> from = random.nextInt(blankOneOf) == 0 && !blank.isEmpty() ? blank : used;
      return from.get(random.nextInt(from.size()));
    }
  }
}
