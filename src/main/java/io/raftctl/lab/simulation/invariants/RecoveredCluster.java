package io.raftctl.lab.simulation.invariants;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.InlineApplier;
import io.raftctl.node.PendingRequests;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.storage.snapshot.Restore;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Checks the recovery of a cluster from one node's disk: the new cluster must have all data of
/// that node, and the same store after the last entry.
public final class RecoveredCluster {
  private static final String CLUSTER = "recovered";
  private static final NodeId NODE = new NodeId("1");
  private static final long INCARNATION = 7;

  private final LogOptions options;

  /// @param options the options of the new log
  public RecoveredCluster(LogOptions options) {
    this.options = options;
  }

  /// Recovers the data on `disk`, whose node is down, into `empty`.
  ///
  /// @param model the model of `disk`, without damaged entries
  /// @throws Violation if the new cluster lacks data of the node, or begins with a wrong term or
  ///   vote
  public void check(Disk disk, DurableModel model, Disk empty) {
    long torn = firstTornEntry(disk, model);
    long end = torn == 0 ? Long.MAX_VALUE : torn;
    EntryId base;
    try (Survivor survivor = Survivor.open(disk, torn)) {
      Violation.unless(
          survivor.last().index() >= model.lastIndex(),
          "durability: %s has entries up to %s, and %d were synced",
          disk,
          survivor.last(),
          model.lastIndex());
      survivor.recoverInto(
          new Restore(empty, CLUSTER, NODE, INCARNATION, RestoreOptions.NONE), options);
      base = survivor.base();
      try (LogStore log = DataDirectory.open(empty, CLUSTER, NODE, INCARNATION, options)) {
        checkHead(log, survivor);
        survivor.entries(entry -> checkEntry(log, entry));
      }
      Violation.unless(
          Arrays.equals(store(disk, base, end), store(empty, base, Long.MAX_VALUE)),
          "recovery: the new cluster has another store than %s",
          disk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    checkSnapshot(empty, base);
    if (base.index() > 1) {
      checkPointInTime(disk, base.index());
    }
  }

  /// A power loss may tear an unsynced entry within a sector. That looks like damage, so an
  /// operator has to give it up.
  ///
  /// @return its index; 0 if there is none
  private static long firstTornEntry(Disk disk, DurableModel model) {
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      return log.damaged().stream()
          .mapToLong(it -> it.id().index())
          .filter(index -> index > model.lastIndex())
          .min()
          .orElse(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Stops before the last entry of the newest snapshot, so that an older state has to be used.
  private void checkPointInTime(Disk disk, long before) {
    Disk empty = new SimulatedDisk("earlier", new SplittableRandom(before));
    try (Survivor survivor = openIfReachable(disk, before)) {
      if (survivor == null) {
        return;
      }
      EntryId base = survivor.base();
      Violation.unless(
          base.index() < before && survivor.last().index() == before - 1,
          "recovery: the state before entry %d has the snapshot at %s and the log up to %s",
          before,
          base,
          survivor.last());
      survivor.recoverInto(
          new Restore(empty, CLUSTER, NODE, INCARNATION, RestoreOptions.NONE), options);
      Violation.unless(
          hasCorruptConfiguration(disk, base)
              || Arrays.equals(store(disk, base, before), store(empty, base, Long.MAX_VALUE)),
          "recovery: the new cluster has another store than %s had before entry %d",
          disk,
          before);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A recovery does not need such an entry, but the old log cannot be replayed for a comparison.
  private static boolean hasCorruptConfiguration(Disk disk, EntryId after) throws IOException {
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      return log.damaged().stream()
          .anyMatch(it -> it.kind() == Entry.Kind.CONFIGURATION && it.id().index() > after.index());
    }
  }

  /// Null if the older state is gone or corrupt.
  private static @Nullable Survivor openIfReachable(Disk disk, long before) throws IOException {
    try {
      Survivor survivor = Survivor.open(disk, before);
      if (!survivor.hasCorruptValues()) {
        return survivor;
      }
      survivor.close();
      return null;
    } catch (StorageException refusal) {
      return null;
    }
  }

  /// Reads a whole snapshot, which verifies it.
  private static EntryId read(SnapshotReader reader) throws IOException {
    reader.sections((_, _) -> {});
    return reader.header().last();
  }

  private static void checkHead(LogStore log, Survivor survivor) {
    HardState head = log.hardState();
    Violation.unless(
        head.equals(new HardState(survivor.newTerm(), null))
            && log.terms().base().equals(survivor.base())
            && log.terms().last().equals(survivor.last()),
        "recovery: the new log is %s to %s with %s",
        log.terms().base(),
        log.terms().last(),
        head);
  }

  private static void checkEntry(LogStore log, Entry entry) {
    List<Entry> read = log.read(entry.index(), entry.index(), 0);
    Violation.unless(
        read.equals(List.of(entry)) && entry.kind() != Entry.Kind.CONFIGURATION,
        "recovery: %s became %s",
        entry,
        read);
  }

  /// The store after the snapshot up to `base` and the later entries before `end`, committed or
  /// not.
  private static byte[] store(Disk disk, EntryId base, long end) throws IOException {
    SessionMachine machine =
        new SessionMachine(new KeyValueStore(), new SessionTable(SessionLimits.DEFAULT));
    InlineApplier applier =
        new InlineApplier(machine, new PendingRequests(), NodeStorage.Recovered.NOTHING);
    DataDirectory.Identity identity = DataDirectory.identity(disk);
    for (String name : SnapshotNames.names(disk)) {
      if (SnapshotNames.index(name) == base.index()) {
        applier.restore(
            SnapshotStore.inspect(disk, identity.cluster(), name, AppliedState.loader(machine))
                .value());
      }
    }
    try (Inspection log = Inspection.open(disk, identity)) {
      Inspection.Walk walk = log.walk(base.index() + 1);
      for (Inspection.Found found = walk.next(); found != null; found = walk.next()) {
        if (!found.replaced() && found.id().index() < end && log.terms().contains(base)) {
          apply(found, applier);
        }
      }
    }
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    machine.state().machine().write(state);
    return state.toByteArray();
  }

  private static void apply(Inspection.Found found, InlineApplier applier) {
    byte[] data = Objects.requireNonNull(found.data(), "the disk is intact");
    applier.apply(List.of(new Entry(found.id(), found.kind(), data)));
    while (applier.more()) {
      applier.apply(List.of()); // A command may need several turns.
    }
  }

  private static void checkSnapshot(Disk disk, EntryId base) {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    SnapshotStore.Loaded<EntryId> loaded = store.load(base, RecoveredCluster::read);
    EntryId held = loaded == null ? EntryId.NONE : loaded.value();
    Violation.unless(
        held.equals(base),
        "recovery: the snapshot ends at %s, the log begins after %s",
        held,
        base);
  }
}
