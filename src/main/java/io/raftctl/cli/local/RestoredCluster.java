package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.snapshot.NewNode;
import io.raftctl.cli.snapshot.SnapshotFiles;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Creates the data directories of a new cluster from a snapshot, before its nodes start.
final class RestoredCluster implements ClusterPreparation {
  private final Path file;
  private final String name;
  private final RestoreOptions changes;
  private final Report report;

  /// @param name the name of the file in messages
  RestoredCluster(Path file, String name, RestoreOptions changes, Report report) {
    this.file = file;
    this.name = name;
    this.changes = changes;
    this.report = report;
  }

  @Override
  public void prepare(ClusterDescription cluster) {
    for (NodeDescription node : cluster.nodes()) {
      if (Files.exists(node.data())) {
        throw ClusterException.usage(
            "the cluster " + cluster.name() + " has data already, and --restore starts a new one",
            "choose another --name, or remove it: raftctl local-cluster rm " + cluster.name());
      }
    }
    // The snapshot is checked before the nodes get their directories.
    try (EtcdSnapshot.Content ofEtcd = SnapshotFiles.requireIntact(file, name)) {
      for (NodeDescription node : cluster.nodes()) {
        if (ofEtcd == null) {
          try (InputStream input = SnapshotFiles.open(file, name)) {
            newNode(cluster, node).createFrom(input, name);
          }
        } else {
          newNode(cluster, node).createFrom(ofEtcd);
        }
      }
      newNode(cluster, cluster.nodes().getFirst()).notes().warn(report);
    } catch (NoSuchFileException e) {
      throw ClusterException.local("there is no file " + name, "check the name after --restore");
    } catch (SnapshotDamagedException e) {
      throw ClusterException.local(String.valueOf(e.getMessage()), SnapshotFiles.DAMAGED_HINT);
    } catch (IOException e) {
      throw new ClusterException(FileErrors.problem(e));
    } catch (StorageException e) {
      throw ClusterException.local(e.finding(), e.hint(false));
    }
  }

  private NewNode newNode(ClusterDescription cluster, NodeDescription node) {
    return new NewNode(node.data(), cluster.cluster(), new NodeId(node.id()), changes);
  }
}
