package io.raftctl.cli.etcd;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.snapshot.NewNode;
import io.raftctl.cli.snapshot.RestoreNotes;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.etcd.file.RestoredDirectory;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `--data-dir` of a member, and the place of the node's data in it.
///
/// | the directory | the data |
/// |---|---|
/// | is new | `member`, as in etcd |
/// | was made by another command of raftctl | the directory itself |
/// | has a snapshot that etcd has restored | a copy in `member/raftctl`, with the link `raftctl` |
/// | had such a snapshot under release 0.3.0 | a copy in `raftctl` |
///
/// The copy is inside `member`, because operators remove or replace that folder to reset a member.
record MemberDirectory(RestoredDirectory ofEtcd) {
  private static final String COPY = "raftctl";

  /// The endings of the folders that `--force-new-cluster` writes, and leaves behind.
  private static final String FORCED = ".forced";

  private static final String REPLACED = ".replaced";

  Path root() {
    return ofEtcd.directory();
  }

  private Path member() {
    return root().resolve(DataDirectory.MEMBER);
  }

  /// The folder of the node's data.
  Path data() {
    Path beside = root().resolve(COPY);
    if (!Files.isSymbolicLink(beside) && isUsed(beside)) {
      return beside;
    }
    if (ofEtcd.exists() || isUsed(member().resolve(COPY))) {
      return member().resolve(COPY);
    }
    return isBegun(root()) && !isUsed(member()) ? root() : member();
  }

  /// The file with the first members. It is removed together with a copy.
  Path membersFile() {
    return (data().equals(member().resolve(COPY)) ? member() : root()).resolve("initial-cluster");
  }

  /// Adds etcd's folder `member/snap`, because start scripts delete a directory that lacks it. The
  /// node must have started, since its first start needs an empty folder.
  static void markAsUsed(Path data, Consumer<String> log) {
    if (data.endsWith(DataDirectory.MEMBER)) {
      try {
        Files.createDirectories(data.resolve("snap"));
      } catch (IOException e) {
        log.accept("cannot create the folder snap in " + data + ": " + e.getMessage());
      }
    }
  }

  private static boolean isUsed(Path folder) {
    return isBegun(folder) || isFinished(sibling(folder, FORCED));
  }

  static boolean isBegun(Path folder) {
    return DataDirectory.isBegun(name -> Files.exists(folder.resolve(name)));
  }

  private static boolean isFinished(Path folder) {
    return Files.exists(folder.resolve(DataDirectory.IDENTITY));
  }

  private static Path sibling(Path folder, String ending) {
    return folder.resolveSibling(folder.getFileName() + ending);
  }

  /// Whether etcd's snapshot is still to be copied. An interrupted copy is made again.
  boolean needsCopy() {
    return ofEtcd.exists() && !isFinished(data());
  }

  /// The node whose data are here; null if no cluster has admitted the directory yet.
  DataDirectory.@Nullable Identity owner() throws IOException {
    Path forced = sibling(data(), FORCED);
    if (!Files.exists(data()) && isFinished(forced)) {
      rename(forced, data()); // The process has ended between the two renames of `force`.
    }
    if (needsCopy() || !isBegun(data())) {
      return null;
    }
    try (FileDisk disk = FileDisk.openForReading(data())) {
      return NodeDirectory.owner(disk);
    }
  }

  /// Copies the keys and users of etcd. The name of the cluster depends on them, so that members
  /// which were restored from different snapshots refuse each other.
  void copy(String token, NodeId id) throws IOException {
    try (EtcdSnapshot.Content content = ofEtcd.content()) {
      String cluster = MemberStart.legalName(token + "-" + RestoredDirectory.fingerprint(content));
      var _ = new NewNode(data(), cluster, id, RestoreOptions.NONE).createFrom(content);
    }
    if (!Files.exists(root().resolve(COPY), LinkOption.NOFOLLOW_LINKS)) {
      Files.createSymbolicLink(root().resolve(COPY), root().relativize(data()));
    }
  }

  /// Refuses a snapshot that was restored beside the copy of another one. The times of the files
  /// alone do not show that, because copying a directory changes them.
  void requireNoNewerSnapshot(String cluster, Consumer<String> log) throws IOException {
    Path identity = data().resolve(DataDirectory.IDENTITY);
    if (!Files.exists(ofEtcd.database())
        || Files.getLastModifiedTime(ofEtcd.database())
                .compareTo(Files.getLastModifiedTime(identity))
            <= 0) {
      return;
    }
    String problem = "%s is newer than the data in %s".formatted(ofEtcd.database(), data());
    String hint = "to start from that snapshot, restore it into an empty --data-dir";
    try (EtcdSnapshot.Content content = ofEtcd.content()) {
      if (!cluster.contains(RestoredDirectory.fingerprint(content))) {
        throw ClusterException.local(problem, hint);
      }
    }
    log.accept(problem + ", which are used; " + hint);
  }

  /// Replaces the data by those of a new cluster, as `raftctl recover` makes them. The revision and
  /// the tokens stay the same.
  ///
  /// @return the folder that keeps the old data
  Path force(NodeId id) throws IOException {
    Path old = data();
    if (old.equals(root())) {
      throw ClusterException.usage(
          "--force-new-cluster cannot replace the whole --data-dir", "use 'raftctl recover'");
    }
    Path forced = sibling(old, FORCED);
    Path replaced = sibling(old, REPLACED);
    ClusterDirectory.deleteTree(forced);
    try (FileDisk disk = FileDisk.openForReading(old)) {
      disk.lockAgainstNodes();
      try (Survivor survivor = Survivor.open(disk, 0)) {
        NewNode node =
            new NewNode(forced, NewNode.derivedCluster(survivor), id, RestoreOptions.NONE);
        node.createFrom(survivor, RestoreNotes.of(survivor, node.changes()).access(), null);
      }
    }
    ClusterDirectory.deleteTree(replaced);
    rename(old, replaced);
    rename(forced, old);
    return replaced;
  }

  private static void rename(Path from, Path to) throws IOException {
    LocalFiles.rename(from, to);
    LocalFiles.syncDirectory(to.toAbsolutePath().resolveSibling("."));
  }

  /// Refuses the parent of a data directory, in which the node would start without data.
  void requireNoNodesInside() throws IOException {
    if (!Files.isDirectory(root())) {
      return;
    }
    try (Stream<Path> folders = Files.list(root())) {
      for (Path folder : folders.sorted().toList()) {
        if (!folder.equals(member()) && !folder.toString().endsWith(REPLACED) && isBegun(folder)) {
          throw ClusterException.local(
              "%s holds the data directory %s".formatted(root(), folder.getFileName()),
              "give --data-dir " + folder + ", or an empty directory");
        }
      }
    }
  }
}
