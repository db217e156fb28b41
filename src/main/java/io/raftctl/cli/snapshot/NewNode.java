package io.raftctl.cli.snapshot;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.SalvagedState;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.server.AccessFile;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.etcd.file.RestoredDirectory;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.service.admin.ReservedIds;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.storage.snapshot.Restore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A node of a new cluster that begins with the data of another cluster.
///
/// @param directory its data directory, which each `createFrom` creates
public record NewNode(Path directory, String cluster, NodeId id, RestoreOptions changes) {
  /// The log of a cluster that begins with the keys of etcd continues after this entry.
  private static final EntryId LAST = new EntryId(1, 1);

  /// The name that the command line gives to a new cluster.
  public static String parseCluster(String text) {
    if (!text.matches("[A-Za-z0-9._-]{1,64}")) {
      throw ClusterException.usage(
          "'" + text + "' is not a cluster id", "use 1 to 64 letters, digits, '.', '_' or '-'");
    }
    return text;
  }

  /// The id that the command line gives to a new node.
  public static NodeId parseId(String text) {
    NodeId id = Options.read(() -> new NodeId(text));
    if (ReservedIds.contain(id)) {
      throw new ClusterException(ReservedIds.refusal(id));
    }
    return id;
  }

  /// @param name of the snapshot in messages
  public Snapshot createFrom(InputStream snapshot, String name) throws IOException {
    try (FileDisk disk = FileDisk.open(directory)) {
      NodeDirectory.releaseIfUnbound(disk);
      return restoreOn(disk).from(snapshot, name);
    }
  }

  public Snapshot createFrom(EtcdSnapshot.Content content) throws IOException {
    var state =
        new SessionMachine.State(
            content.keys(), new SessionTable(SessionLimits.DEFAULT), content.access(LAST.index()));
    try (FileDisk disk = FileDisk.open(directory)) {
      NodeDirectory.releaseIfUnbound(disk);
      return restoreOn(disk)
          .from(
              LAST,
              RestoredDirectory.fingerprint(content),
              new AppliedState(LAST, new byte[0], state)::write);
    }
  }

  /// @param access the tokens and users in the survivor's data
  /// @param salvaged replaces the data if they have corrupt values; otherwise null
  public void createFrom(Survivor survivor, AccessTable access, @Nullable SalvagedState salvaged)
      throws IOException {
    try (FileDisk disk = FileDisk.open(directory)) {
      NodeDirectory.releaseIfUnbound(disk);
      if (salvaged == null) {
        survivor.recoverInto(restoreOn(disk), LogOptions.OFFLINE);
      } else {
        survivor.recoverInto(restoreOn(disk), LogOptions.OFFLINE, salvaged.state()::write);
      }
    }
    if (access.users().isUsed()) {
      // The users may be only in the log, which the node does not apply before it has a leader.
      long next = survivor.last().index() + 1;
      new AccessFile(directory).write(access.restoredAt(next, changes.dropsTokens()));
    }
  }

  private Restore restoreOn(FileDisk disk) {
    return new Restore(disk, cluster, id, NodeIncarnation.draw(new SplittableRandom()), changes);
  }

  /// The notes about the directory, which was just created.
  public RestoreNotes notes() throws IOException {
    try (FileDisk disk = FileDisk.openForReading(directory);
        Survivor data = Survivor.open(disk, 0)) {
      return RestoreNotes.of(data, changes);
    }
  }

  /// The default name of a recovered cluster. All nodes that are recovered from the same data get
  /// the same name, and other data give another one.
  public static String derivedCluster(Survivor survivor) {
    String old = survivor.identity().cluster();
    String node = survivor.identity().node().value();
    String history = old + "/" + node + "/" + survivor.last() + "/" + survivor.newTerm();
    String base = old.replaceFirst("-[0-9a-f]{16}$", "");
    String suffix = HexFormat.of().toHexDigits(CallHeaders.hash(history));
    return base.substring(0, Math.min(base.length(), 47)) + "-" + suffix;
  }
}
