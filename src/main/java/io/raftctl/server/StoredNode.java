package io.raftctl.server;

import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.node.NodeListener;
import io.raftctl.node.RunningNode;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.service.fault.FaultyDisk;
import io.raftctl.service.fault.MachineFaults;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.transport.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the production node on its data directory.
final class StoredNode implements NodeServer.NodeStarter {
  /// The year 2020. A clock that was never set still gives a high revision.
  private static final long CLOCK_SECONDS_MIN = 1_600_000_000;

  /// The year 2223. Revisions stay below 2^53, up to which jq and JavaScript read numbers exactly.
  private static final long CLOCK_SECONDS_MAX = 8_000_000_000L;

  private final Node node;
  private final NodeSettings settings;
  private final @Nullable MachineFaults faults;
  private final StateMachine machine;

  /// @param faults the faults of the disk and the clock, if the node was started with `--faults`
  StoredNode(
      Node node, NodeSettings settings, @Nullable MachineFaults faults, StateMachine machine) {
    this.node = node;
    this.settings = settings;
    this.faults = faults;
    this.machine = machine;
  }

  @Override
  public void start(Transport transport, NodeListener listener, Consumer<Runnable> taken) {
    try {
      ExecutorService background =
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().name("prepare-" + settings.id()).daemon().factory());
      taken.accept(background::shutdown);
      requireNoOtherOwner();
      FileDisk directory = FileDisk.open(settings.data());
      taken.accept(directory::close);
      setAsideIfOutdated(directory, listener.log());
      Disk disk = faults == null ? directory : new FaultyDisk(directory, faults.disk());
      LogOptions options = new LogOptions(LogOptions.SEGMENT_BYTES_DEFAULT, background);
      SplittableRandom random = new SplittableRandom();
      LogStore store =
          DataDirectory.open(
              disk, settings.cluster(), settings.id(), NodeIncarnation.draw(random), options);
      StateMachineFile kind =
          new StateMachineFile(settings.data(), machine instanceof ExternalMachine);
      if (store.last().index() > 0) {
        kind.requireSame();
      }
      SnapshotStore snapshots = SnapshotStore.open(disk, settings.cluster());
      RunningNode running =
          new RunningNode(
              node,
              raft(DataDirectory.identity(disk)),
              new NodeStorage(store, snapshots, settings.snapshotBytes()),
              transport,
              machine,
              settings.tick(),
              random,
              listener);
      taken.accept(running::close);
      if (!settings
          .etcd()
          .isOfEtcdCommand()) { // As in etcd, its flags count only at the first start.
        settings.ofPeers().requireFit(running.raft(), settings.data().toString());
      }
      kind.write(listener.log());
      running.start();
    } catch (IOException e) {
      throw failed(StorageException.failed(e));
    } catch (StorageException e) {
      throw failed(e);
    }
  }

  private void setAsideIfOutdated(FileDisk directory, NodeLog log) throws IOException {
    OutdatedDirectory outdated = new OutdatedDirectory(settings.data());
    if (!outdated.isMarked()) {
      return;
    }
    if (!settings.rejoins()) {
      throw ClusterException.denied(
          "%s is an old copy of the data directory of node %s"
              .formatted(settings.data(), settings.id()),
          OutdatedDirectory.ADVICE);
    }
    log.warn(
        "keeps its old files in " + outdated.setAside(directory) + ", and rejoins without them");
  }

  private RaftConfig raft(DataDirectory.Identity identity) {

    RestoreOptions changes = identity.origin().options();
    if (identity.origin().equals(DataDirectory.Origin.NONE)) {
      return settings.raft(identity.incarnation(), null);
    }
    long revision = changes.raisesRevision() ? revisionAt(Instant.now()) : 0;
    RestoreEntry entry = new RestoreEntry(revision, changes.dropsTokens());
    DataDirectory.Origin origin = identity.origin();
    // Earlier releases have stored no fingerprint.
    long fingerprint = origin.fingerprint() == 0 ? origin.lastIndex() : origin.fingerprint();
    return settings.raft(
        identity.incarnation(), new RaftConfig.Restored(origin.lastIndex(), fingerprint, entry));
  }

  /// The revision of a cluster that is restored at this time: the microseconds since 1970. No
  /// cluster makes a million revisions a second. So this is above all revisions of earlier
  /// clusters, even of those that were restored from the same backup.
  static long revisionAt(Instant now) {
    long seconds = Math.clamp(now.getEpochSecond(), CLOCK_SECONDS_MIN, CLOCK_SECONDS_MAX);
    return seconds * 1_000_000 + now.getNano() / 1000;
  }

  /// Opening a directory writes to its file `LOCK`. The directory of another node must stay
  /// untouched.
  private void requireNoOtherOwner() throws IOException {
    if (Files.isRegularFile(settings.data().resolve(DataDirectory.IDENTITY))) {
      try (FileDisk disk = FileDisk.openForReading(settings.data())) {
        DataDirectory.requireNoOtherOwner(disk, settings.cluster(), settings.id());
      }
    }
  }

  private static ClusterException failed(StorageException e) {
    return ClusterException.local(e.finding(), e.hint(true));
  }
}
