package io.raftctl.server;

import io.raftctl.api.ClusterException;
import io.raftctl.node.Node;
import io.raftctl.node.NodeListener;
import io.raftctl.node.NodeThreads;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.service.fault.FaultyDisk;
import io.raftctl.service.fault.MachineFaults;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.transport.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the production node on its data directory.
final class DiskNodeStarter implements NodeServer.NodeStarter {
  private final Node node;
  private final NodeSettings settings;
  private final @Nullable MachineFaults faults;
  private final StateMachine machine;

  /// @param faults the faults of the disk and the clock, if the node was started with `--faults`
  DiskNodeStarter(
      Node node, NodeSettings settings, @Nullable MachineFaults faults, StateMachine machine) {
    this.node = node;
    this.settings = settings;
    this.faults = faults;
    this.machine = machine;
  }

  @Override
  public void start(Transport transport, NodeListener listener, Consumer<Runnable> taken) {
    try {
      NodeDirectory.Options options =
          new NodeDirectory.Options(
              settings.cluster(),
              settings.id(),
              settings.rejoins(),
              machine instanceof ExternalMachine);
      requireNoOtherOwner(options);
      FileDisk files = FileDisk.open(settings.data());
      taken.accept(files::close);
      ExecutorService background =
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().name("prepare-" + settings.id()).daemon().factory());
      taken.accept(background::close); // The directory stays locked until the last write.
      Disk disk = faults == null ? files : new FaultyDisk(files, faults.disk());
      NodeDirectory directory = new NodeDirectory(disk, options, listener.log());
      SplittableRandom random = new SplittableRandom();
      LogStore store =
          directory.open(
              NodeIncarnation.draw(random),
              new LogOptions(LogOptions.SEGMENT_BYTES_DEFAULT, background));
      DataDirectory.Identity identity = DataDirectory.identity(disk);
      SnapshotStore snapshots = SnapshotStore.open(disk, settings.cluster());
      NodeThreads running =
          new NodeThreads(
              node,
              settings.raft(
                  identity.incarnation(),
                  NodeDirectory.restored(identity.origin(), NodeClock.SYSTEM.wallNanos())),
              new NodeStorage(store, snapshots, settings.snapshotBytes()),
              transport,
              machine,
              settings.tick(),
              random,
              listener);
      taken.accept(running::close);
      settings.ofPeers().requireFit(running.raft(), settings.data().toString());
      directory.recordStateMachine();
      running.start();
    } catch (IOException e) {
      throw failed(StorageException.failed(e));
    } catch (StorageException e) {
      throw failed(e);
    }
  }

  /// Opening a directory writes to its file `LOCK`. The directory of another node must stay
  /// untouched.
  private void requireNoOtherOwner(NodeDirectory.Options options) throws IOException {
    if (Files.isRegularFile(settings.data().resolve(DataDirectory.IDENTITY))) {
      try (FileDisk disk = FileDisk.openForReading(settings.data())) {
        NodeDirectory.requireNoOtherOwner(disk, options);
      }
    }
  }

  private static ClusterException failed(StorageException e) {
    return ClusterException.local(e.finding(), e.hint(true));
  }
}
