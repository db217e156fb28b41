package io.raftctl.lab.simulation.disk;

import io.raftctl.raft.EntryId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.Inspection.Found;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Damages the data of entries on the disk of a node that is down.
public final class EntryRot {
  private EntryRot() {}

  /// Flips bits in one entry, if there is one that may be damaged.
  ///
  /// @return the entry, or null
  public static @Nullable EntryId inject(
      SimulatedDisk disk, RandomGenerator random, Predicate<EntryId> mayRot) {
    List<Found> candidates =
        entries(disk).stream()
            .filter(it -> it.data() != null && it.data().length > 0 && mayRot.test(it.id()))
            .toList();
    if (candidates.isEmpty()) {
      return null;
    }
    Found found = candidates.get(random.nextInt(candidates.size()));
    flip(disk, found, random);
    return found.id();
  }

  /// The entries of a log, without the replaced ones; empty if there is no log yet.
  public static List<Found> entries(SimulatedDisk disk) {
    List<Found> entries = new ArrayList<>();
    // Reads are not counted as operations of the disk.
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      Inspection.Walk walk = log.walk(1);
      for (Found found = walk.next(); found != null; found = walk.next()) {
        if (!found.replaced()) {
          entries.add(found);
        }
      }
    } catch (StorageException e) {
      // The power failed before the log was created.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return entries;
  }

  private static void flip(SimulatedDisk disk, Found found, RandomGenerator random) {
    byte[] bytes = disk.contents(found.file());
    byte[] data = found.data();
    int at = found.dataAt() + random.nextInt(data == null ? 1 : data.length);
    byte before = bytes[at];
    while (bytes[at] == before || bytes[at] == 0) {
      bytes[at] = (byte) random.nextInt();
    }
    disk.rot(found.file(), bytes);
  }
}
