package io.raftctl.lab.cluster.directory;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The list of this user's local clusters: one small file for each, which contains the path of the
/// cluster's directory.
///
/// The state of a cluster is only in its own `cluster.json`. If the cluster is gone, its entry is
/// deleted when the list is next read. A running cluster is found without an entry, too, by its
/// processes ([RunningCluster]).
public final class ClusterRegistry {
  // The file lock excludes other processes, and this lock excludes other threads of this process.
  private static final ReentrantLock IN_PROCESS = new ReentrantLock();

  private static final String FOLDER_HINT = "set XDG_STATE_HOME to a directory that can be written";

  private final Path folder;

  public ClusterRegistry(Path folder) {
    this.folder = folder;
  }

  /// The registry in `$XDG_STATE_HOME/raftctl/clusters`, by default below `~/.local/state`, and on
  /// Windows below `%LOCALAPPDATA%`.
  public static ClusterRegistry ofUser(Map<String, String> environment) {
    return new ClusterRegistry(stateFolder(environment).resolve("clusters"));
  }

  /// The folder for the registry and the history of the prompt.
  public static Path stateFolder(Map<String, String> environment) {
    return LocalFiles.stateHome(environment).resolve("raftctl");
  }

  /// Runs `work` under the lock of the registry, which all processes of this user share.
  public <T extends @Nullable Object> T locked(Supplier<T> work) {
    IN_PROCESS.lock();
    try {
      Files.createDirectories(folder);
      try (FileChannel file =
              FileChannel.open(
                  folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = file.lock()) {
        return work.get();
      }
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw ClusterException.unavailable("interrupted", "");
      }
      throw FileErrors.failed("cannot use " + folder, e, FOLDER_HINT);
    } finally {
      IN_PROCESS.unlock();
    }
  }

  /// All existing clusters, by name. Deletes entries that are out of date, and restores missing
  /// entries of detached clusters.
  public List<ClusterDescription> list() {
    List<ClusterDescription> clusters = new ArrayList<>();
    for (Path entry : entries()) {
      Optional<ClusterDescription> cluster = resolve(entry);
      if (cluster.filter(it -> !hasOtherName(it, entry)).isPresent()) {
        clusters.add(cluster.get());
      } else {
        drop(entry);
      }
    }
    for (RunningCluster running : RunningCluster.all()) {
      ClusterDescription cluster = running.description();
      if (cluster.detached()
          && isRegistryOf(running)
          && clusters.stream().noneMatch(it -> it.cluster().equals(cluster.cluster()))) {
        remember(cluster);
        clusters.add(cluster);
      }
    }
    clusters.sort(
        Comparator.comparing(ClusterDescription::name)
            .thenComparing(ClusterDescription::directory));
    return clusters;
  }

  /// Whether the cluster has a newer entry, under another name.
  private boolean hasOtherName(ClusterDescription cluster, Path entry) {
    Path now = entry(cluster.name(), cluster.directory());
    return !now.equals(entry) && Files.exists(now);
  }

  private void remember(ClusterDescription cluster) {
    if (new ClusterDirectory(cluster.directory()).holdsCluster()) {
      add(cluster.name(), cluster.directory());
    }
  }

  /// Finds clusters by name or directory. Several clusters can have the same name, in different
  /// directories. If the list has no match, this looks for a `cluster.json` in the directory, and
  /// then for running nodes.
  public List<ClusterDescription> find(String nameOrDirectory) {
    Path directory = Path.of(nameOrDirectory).toAbsolutePath().normalize();
    List<ClusterDescription> found = new ArrayList<>();
    for (ClusterDescription cluster : list()) {
      if (cluster.name().equals(nameOrDirectory) || cluster.directory().equals(directory)) {
        found.add(cluster);
      }
    }
    if (found.isEmpty() && new ClusterDirectory(directory).holdsCluster()) {
      new ClusterDirectory(directory).read().ifPresent(found::add);
    }
    if (found.isEmpty()) {
      for (RunningCluster running : RunningCluster.all()) {
        boolean isNamed = running.description().name().equals(nameOrDirectory);
        if (running.startedIn().equals(directory) || (isNamed && isRegistryOf(running))) {
          found.add(running.description());
        }
      }
    }
    found.forEach(this::remember);
    return found;
  }

  /// Deletes ephemeral clusters in the system's temporary folder whose supervisor was killed.
  ///
  /// Most of them have an entry, and are deleted by [#list]. This method also finds those of other
  /// registries. The start of a new cluster holds the same lock until its `cluster.json` names its
  /// supervisor, so a new cluster is not deleted.
  ///
  /// @return the number of deleted clusters
  public int deleteAbandoned(Path temporary) {
    return locked(() -> {
      try {
        UserPrincipal us = Files.getOwner(folder);
        List<ClusterDirectory> found = ClusterDirectory.temporaries(temporary, us);
        return (int) found.stream().filter(ClusterRegistry::clearIfAbandoned).count();
      } catch (IOException e) {
        return 0; // The next call tries again.
      }
    });
  }

  private boolean isRegistryOf(RunningCluster running) {
    return running.registry().folder.equals(folder);
  }

  private static boolean clearIfAbandoned(ClusterDirectory directory) {
    try {
      if (directory.read().filter(ClusterRegistry::abandoned).isEmpty()) {
        return false;
      }
      directory.delete();
      return true;
    } catch (ClusterException e) {
      return false; // An unreadable cluster stays.
    }
  }

  /// Deletes a stopped cluster with all its data.
  public void delete(ClusterDescription cluster) {
    if (cluster.running()) {
      throw ClusterException.usage(
          "the cluster " + cluster.name() + " is still running",
          "end it with: raftctl local-cluster stop " + cluster.name());
    }
    new ClusterDirectory(cluster.directory()).delete();
    remove(cluster.name(), cluster.directory());
  }

  public void add(String name, Path directory) {
    try {
      Files.createDirectories(folder);
      Files.writeString(entry(name, directory), directory + "\n");
    } catch (IOException e) {
      throw FileErrors.failed("cannot write to " + folder, e, FOLDER_HINT);
    }
  }

  public void remove(String name, Path directory) {
    drop(entry(name, directory));
  }

  private List<Path> entries() {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".cluster")).sorted().toList();
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + folder, e);
    }
  }

  /// The cluster of an entry, or nothing if it is gone. An ephemeral cluster whose supervisor was
  /// killed is deleted.
  private static Optional<ClusterDescription> resolve(Path entry) {
    try {
      ClusterDirectory directory = new ClusterDirectory(Path.of(Files.readString(entry).strip()));
      Optional<ClusterDescription> cluster = directory.read();
      if (cluster.filter(ClusterRegistry::abandoned).isPresent()) {
        directory.delete();
        return Optional.empty();
      }
      return cluster;
    } catch (IOException | InvalidPathException | ClusterException e) {
      // An unreadable cluster counts as gone.
      return Optional.empty();
    }
  }

  /// Whether the cluster has ended without the deletion of its directory.
  ///
  /// The user may have killed all nodes of a detached cluster, and may start them again. Their
  /// processes are then missing in `cluster.json`. After a crash, the file still has them.
  private static boolean abandoned(ClusterDescription cluster) {
    boolean downOnPurpose =
        cluster.detached()
            && cluster.supervisor() == null
            && cluster.nodes().stream().allMatch(node -> node.process() == null);
    return cluster.ephemeral() && !cluster.running() && !downOnPurpose;
  }

  private static void drop(Path entry) {
    boolean _ = entry.toFile().delete(); // If it fails, the next call tries again.
  }

  private Path entry(String name, Path directory) {
    String place = HexFormat.of().toHexDigits(directory.toString().hashCode());
    return folder.resolve(name + "-" + place + ".cluster");
  }
}
