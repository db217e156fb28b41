package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.config.RotConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.EntryRot;
import io.raftctl.lab.simulation.disk.MisdirectedWrite;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.HardStateFile;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.values.ValueFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Damages data on a node's disk during a power loss, as drawn from the seed.
final class DiskRot {
  /// The size of two copies of one sector each. On a full disk a file may be smaller.
  private static final int HARD_STATE_BYTES = 2 * SimulatedDisk.SECTOR;

  private final NodeId id;
  private final World world;
  private final SimulatedDisk disk;
  private final RandomGenerator random;

  /// @param random draws the damaged parts
  DiskRot(NodeId id, World world, SimulatedDisk disk, RandomGenerator random) {
    this.id = id;
    this.world = world;
    this.disk = disk;
    this.random = random;
  }

  /// Damages the newest snapshot if there is an older one: the older one and the log after it still
  /// hold everything.
  void newestSnapshot() {
    List<String> names = disk.contents().stream().filter(SnapshotNames::isName).toList();
    if (names.size() > 1) {
      changeByte(names.getLast());
      world.coverage().reach(Mark.SNAPSHOT_FALLBACK);
    }
  }

  /// May damage all snapshots that reach the log, usually one or two. Then only another node has
  /// their content.
  void allSnapshots() {
    EntryId base = base();
    Safety safety = world.safety();
    // While a snapshot replaces the log, the old log counts until the change is durable.
    boolean settled = safety.disk(id).base().index() <= base.index();
    if (base.index() == 0
        || !settled
        || safety.disk(id).lacksSnapshot()
        || !world.mayLoseSnapshot(id, base)) {
      return;
    }
    if (random.nextInt(3) > 0) {
      disk.contents().stream()
          .filter(SnapshotNames::isName)
          .filter(name -> SnapshotNames.index(name) >= base.index())
          .forEach(this::changeByte);
      safety.disk(id).lostSnapshotUpTo(base);
    }
  }

  /// May change a byte of some value files, or remove them.
  ///
  /// @param checkpoint the last entry of the newest snapshot
  /// @return whether it has done so
  boolean values(EntryId checkpoint) {
    List<String> names =
        disk.contents().stream()
            .filter(name -> ValueFiles.isName(name) && disk.contents(name).length > 0)
            .toList();
    if (names.isEmpty() || !world.mayLoseValues(id, checkpoint)) {
      return false;
    }
    // Many files have only compacted values, so about half of all files are hit.
    int certain = random.nextInt(names.size());
    for (String name : names) {
      if (!name.equals(names.get(certain)) && random.nextBoolean()) {
        continue;
      }
      if (random.nextInt(4) == 0) {
        world.note(id, name + " of " + id + " is lost");
        disk.lose(name);
      } else {
        changeByte(name);
      }
    }
    return true;
  }

  private void changeByte(String name) {
    world.note(id, name + " of " + id + " rots");
    byte[] bytes = disk.contents(name);
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 + random.nextInt(255));
    disk.rot(name, bytes);
  }

  /// The entry before the first one of the log, as the node will find it when it starts.
  private EntryId base() {
    // Reads are not counted as operations of the disk.
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      return log.terms().base();
    } catch (StorageException e) {
      return EntryId.NONE; // The power failed before the log was created.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Damages one or both copies of the term and vote, removes the file, or does nothing.
  ///
  /// @param ran whether the node has read the file since it was last damaged
  /// @return whether the file was damaged or removed
  boolean hardState(boolean ran) {
    if (!world.config().disks().damagesVotes()
        || !world.mayForget(id)
        || !disk.contents().containsAll(List.of(DataDirectory.IDENTITY, HardStateFile.NAME))
        || disk.contents(HardStateFile.NAME).length < HARD_STATE_BYTES) {
      return false;
    }
    // 0 removes the file, 1 and 2 damage the first or second copy, 3 damages both, 4 does nothing.
    int damage = random.nextInt(5);
    boolean damages = damage <= 3;
    if (damage == 0) {
      disk.lose(HardStateFile.NAME);
    } else if (damages) {
      byte[] bytes = disk.contents(HardStateFile.NAME);
      int half = bytes.length / 2;
      for (int copy = 0; copy < 2; copy++) {
        if (damage == 3 || damage == copy + 1) {
          bytes[copy * half + random.nextInt(64)] ^= (byte) (1 + random.nextInt(255));
        }
      }
      disk.rot(HardStateFile.NAME, bytes);
    }
    if (damages || ran) {
      world.safety().mayForget(id, damages);
    }
    return damages;
  }

  /// Damages the data of some synced entries, by flipped bits or by a write to the wrong place.
  void entries() {
    WorldConfig config = world.config();
    boolean isRepairable = config.disks().rot() == RotConfig.SPARED;
    boolean rots = config.disks().rot() != RotConfig.NONE;
    // Entries may be the only source of a value that is corrupt in the checkpoint of another node.
    boolean areValuesIntact =
        world.machines().stream()
            .filter(other -> !other.id().equals(id))
            .noneMatch(SimulatedNode::mayHaveCorruptValues);
    if (!rots || !areValuesIntact || !disk.contents().contains(DataDirectory.IDENTITY)) {
      return;
    }
    Safety safety = world.safety();
    Predicate<EntryId> mayRot =
        entry ->
            safety.disk(id).holdsWhole(entry)
                && (!isRepairable || safety.isIntactElsewhere(id, entry));
    int misdirected = config.disks().misdirects() ? random.nextInt(3) : 0;
    for (int i = 0; i < misdirected; i++) {
      misdirect(mayRot);
    }
    for (int strikes = random.nextInt(3); strikes > 0; strikes--) {
      EntryId hit = EntryRot.inject(disk, random, mayRot);
      if (hit != null) {
        world.note(id, hit + " is corrupt on the disk of " + id);
        safety.disk(id).rots(hit);
      }
    }
  }

  /// Makes one write to the log overwrite another part of the log.
  private void misdirect(Predicate<EntryId> mayRot) {
    MisdirectedWrite write = MisdirectedWrite.inject(disk, random, mayRot);
    if (write != null) {
      world.note(
          id,
          "a write to %s of %s went to %s and overwrote %s"
              .formatted(write.from(), id, write.to(), write.lost()));
      world.safety().disk(id).misdirected(write.lost());
      world.coverage().reach(Mark.WRITE_MISDIRECTED, write.lost().isEmpty() ? 0 : 1);
    }
  }
}
