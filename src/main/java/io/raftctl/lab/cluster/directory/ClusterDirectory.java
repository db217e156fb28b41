package io.raftctl.lab.cluster.directory;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.PrivateFiles;
import io.raftctl.client.Endpoints;
import io.raftctl.security.ClientCredentials;
import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The directory of one local cluster.
///
/// ```
/// cluster.json     the description of the cluster; replaced as a whole at each change
/// node-1/          the data directory of node 1
/// node-1.log       the output of its processes
/// node-1.ready     written by the process once it serves
/// cluster.lock     locked while cluster.json is changed
/// program          `store`, or --exec-protocol and, from the second line on, --exec
/// tls/             certificates and keys, with --tls
/// faults/          requests to the FaultKeeper, the ends of timed faults, and marks of pauses
/// ```
public record ClusterDirectory(Path path) {
  private static final String TEMPORARY = "raftctl-";
  private static final String DESCRIPTION = Endpoints.CLUSTER_FILE;
  private static final String PROGRAM = "program";

  /// The content of the file `program` for the built-in store. A directory of release 0.1.0 has no
  /// file for the store.
  private static final String STORE = "store";

  private static final String TLS = "tls";
  private static final String LOCK = "cluster.lock";

  /// The ending of a file that is being written, and then replaces the one without it.
  private static final String NEW = ".new";

  // The file lock excludes other processes, and this lock excludes other threads of this process.
  private static final ReentrantLock IN_PROCESS = new ReentrantLock();

  private static final Pattern OURS =
      Pattern.compile(
          "node-([0-9]{1,9})(\\.log|\\.ready)?|cluster\\.json\\.new|cluster\\.lock"
              + "|program(\\.new)?|tls|faults");

  public ClusterDirectory {
    path = path.toAbsolutePath().normalize();
  }

  /// Creates a directory in the system's temporary folder.
  public static ClusterDirectory temporary(String name) {
    try {
      return new ClusterDirectory(Files.createTempDirectory(TEMPORARY + name + "-"));
    } catch (IOException e) {
      throw FileErrors.failed("cannot make a temporary directory", e);
    }
  }

  /// The directories in `folder` that `temporary` may have created for `owner`.
  static List<ClusterDirectory> temporaries(Path folder, UserPrincipal owner) throws IOException {
    List<ClusterDirectory> found = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder, TEMPORARY + "*")) {
      for (Path path : paths) {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
            && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
          found.add(new ClusterDirectory(path));
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return found;
  }

  public Path data(String node) {
    return path.resolve("node-" + node);
  }

  /// The credentials of the process that runs the nodes. It can control them also while Auth is on.
  public ClientCredentials credentials() {
    return ClientCredentials.of(new ClusterCertificates(path).client()).withToken(this::nodeToken);
  }

  private @Nullable String nodeToken() {
    try (Stream<Path> folders = Files.list(path)) {
      Optional<Path> newest =
          folders
              .map(folder -> folder.resolve("node-token"))
              .filter(Files::exists)
              .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
      String token = newest.isPresent() ? Files.readString(newest.get()) : "";
      return token.isEmpty() ? null : token;
    } catch (IOException | UncheckedIOException gone) {
      return null;
    }
  }

  public Path log(String node) {
    return path.resolve("node-" + node + ".log");
  }

  /// Makes the nodes use this program as their state machine from their next start on.
  ///
  /// @param protocol in the form of --exec-protocol
  public void writeProgram(String command, String protocol) {
    replace(PROGRAM, protocol + "\n" + command);
  }

  /// Makes the nodes keep the built-in store, whatever `RAFTCTL_EXEC` is at later starts.
  public void writeStore() {
    replace(PROGRAM, STORE);
  }

  /// Whether an earlier start has chosen the state machine.
  public boolean remembersProgram() {
    return Files.exists(path.resolve(PROGRAM));
  }

  /// The program that an earlier start has chosen as the state machine; null if there is none.
  public @Nullable String program() {
    List<String> options = programOptions();
    return options.isEmpty() ? null : options.get(1);
  }

  /// The options of `raftctl node` for the program that is the state machine.
  public List<String> programOptions() {
    String program = choices().program();
    if (program == null || program.equals(STORE)) {
      return List.of();
    }
    String[] parts = program.split("\n", 2);
    if (parts.length < 2) {
      throw ClusterException.local(
          path.resolve(PROGRAM) + " is corrupt",
          "name the program with --exec, or delete the file to use the built-in store");
    }
    return List.of("--exec", parts[1], "--exec-protocol", parts[0]);
  }

  /// The choices of one start that count for later ones, too.
  ///
  /// @param program the content of the file `program`; null if it is missing
  /// @param tls whether the folder `tls` exists
  public record Choices(@Nullable String program, boolean tls) {}

  public Choices choices() {
    Path file = path.resolve(PROGRAM);
    boolean tls = Files.exists(path.resolve(TLS));
    try {
      return new Choices(Files.readString(file), tls);
    } catch (NoSuchFileException e) {
      return new Choices(null, tls);
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + file, e);
    }
  }

  /// Returns to earlier choices after a failed start.
  public void restore(Choices earlier) {
    Choices now = choices();
    String program = earlier.program();
    if (program != null && !program.equals(now.program())) {
      replace(PROGRAM, program);
    }
    try {
      if (program == null) {
        Files.deleteIfExists(path.resolve(PROGRAM));
      }
      if (now.tls() && !earlier.tls()) {
        deleteTree(path.resolve(TLS));
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot remove files from " + path, e);
    }
  }

  public Path faults() {
    return path.resolve("faults");
  }

  /// Exists while a node is paused, for systems that do not show that.
  public Path pausedFile(String node) {
    return faults().resolve(node + ".paused");
  }

  /// Deletes the requests and timed faults of an earlier run.
  public void clearFaults() {
    try {
      deleteTree(faults());
    } catch (IOException e) {
      throw FileErrors.failed("cannot remove " + faults(), e);
    }
  }

  public Path readyFile(String node) {
    return path.resolve("node-" + node + ".ready");
  }

  /// Creates the directory if it is missing. A directory that has files but no `cluster.json` is
  /// refused, and stays as it is.
  ///
  /// @return whether it was missing
  public boolean prepare() {
    boolean missing = Files.notExists(path);
    try {
      PrivateFiles.createDirectory(path);
      // The first write of `cluster.json` may have been interrupted.
      if (!Files.exists(path.resolve(DESCRIPTION))
          && !list(path).stream()
              .allMatch(file -> file.endsWith(DESCRIPTION + NEW) || isClutter(file))) {
        throw ClusterException.local(
            path + " contains files that do not belong to a cluster",
            "choose another directory with --data");
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot use the directory " + path, e, "choose another with --data");
    }
    if (!Files.isWritable(path)) {
      throw ClusterException.local(
          "cannot write to the directory " + path, "choose another with --data");
    }
    return missing;
  }

  private static boolean isClutter(Path file) {
    return LocalFiles.isClutter(file.getFileName().toString());
  }

  /// Deletes the directory if it is empty. A directory that another process uses is not empty.
  public void removeIfEmpty() {
    try {
      LocalFiles.deleteIfUnused(path);
    } catch (IOException e) {
      // The reason of the failed start matters more.
    }
  }

  /// The content of `cluster.json`, or nothing if the file is missing.
  public Optional<ClusterDescription> read() {
    Path file = path.resolve(DESCRIPTION);
    try {
      String text = Files.readString(file);
      Endpoints.requireOwn(file);
      ClusterDescription saved = ClusterJson.read(text, path);
      // A copy keeps its ports: at others, its nodes would mix with those of the original, whose
      // addresses can be in the log.
      return Optional.of(isCopy(text, saved) ? saved.stopped().withFounders() : saved);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw ClusterException.local(
          file + " is corrupt: " + e.getMessage(), "the data of the nodes are not affected");
    }
  }

  /// Whether `cluster.json` was copied from another directory. The processes that it names then
  /// belong to the original. If the directory was moved instead, there is no original.
  private boolean isCopy(String text, ClusterDescription saved) {
    Path original = ClusterJson.writtenIn(text);
    if (original == null || original.equals(path)) {
      return false;
    }
    try {
      String originalText = Files.readString(original.resolve(DESCRIPTION));
      return !Files.isSameFile(original, path)
          && !Collections.disjoint(
              ClusterJson.read(originalText, original).processes(), saved.processes());
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }

  /// Whether there is a readable `cluster.json`.
  public boolean holdsCluster() {
    try {
      return read().isPresent();
    } catch (ClusterException e) {
      return false;
    }
  }

  public void write(ClusterDescription description) {
    replace(DESCRIPTION, ClusterJson.write(description));
  }

  /// Replaces a file in one step, so that readers never see a part of it. The new content is synced
  /// first. A power failure thus leaves the old or the new content.
  private void replace(String name, String content) {
    Path file = path.resolve(name);
    Path fresh = path.resolve(name + NEW);
    try {
      LocalFiles.sync(Files.writeString(fresh, content));
      LocalFiles.rename(fresh, file);
    } catch (IOException e) {
      boolean _ = fresh.toFile().delete(); // It may have been written only in part.
      throw FileErrors.failed("cannot write " + file, e);
    }
  }

  /// Changes the description under a lock. This runs on a thread of its own, because Ctrl-C
  /// interrupts the caller, and an interrupt would close the file during the write.
  ///
  /// @param missing the current description if the file is missing
  public ClusterDescription update(
      UnaryOperator<ClusterDescription> change, ClusterDescription missing) {
    Executor thread = task -> Thread.ofPlatform().name("change of cluster.json").start(task);
    try {
      return CompletableFuture.supplyAsync(() -> updated(change, missing), thread).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ClusterException failure ? failure : e;
    }
  }

  private ClusterDescription updated(
      UnaryOperator<ClusterDescription> change, ClusterDescription missing) {
    IN_PROCESS.lock();
    try (FileChannel file = FileChannel.open(path.resolve(LOCK), CREATE, WRITE);
        FileLock _ = file.lock()) {
      ClusterDescription changed = change.apply(read().orElse(missing));
      write(changed);
      return changed;
    } catch (IOException e) {
      throw FileErrors.failed("cannot write to " + path, e);
    } finally {
      IN_PROCESS.unlock();
    }
  }

  /// The ids of the nodes with data in this directory.
  public List<String> ids() {
    try {
      List<String> ids = new ArrayList<>();
      for (Path file : list(path)) {
        Matcher ours = OURS.matcher(file.getFileName().toString());
        if (ours.matches() && ours.group(1) != null && ours.group(2) == null) {
          ids.add(ours.group(1));
        }
      }
      return ids;
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + path, e);
    }
  }

  /// Deletes the data of a node whose addition or restoration was undone. Its log file stays.
  public void forget(String node) {
    try {
      Files.deleteIfExists(readyFile(node));
      deleteTree(data(node));
    } catch (IOException e) {
      throw FileErrors.failed("cannot remove " + data(node), e);
    }
  }

  /// Deletes all files of the cluster, and the directory if it is empty then. Other files stay.
  public void delete() {
    delete(_ -> true);
  }

  /// Deletes all files of the cluster except the output of its nodes.
  public void deleteExceptLogs() {
    delete(file -> !file.endsWith(".log"));
  }

  private void delete(Predicate<String> chosen) {
    clear(chosen);
    try {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        LocalFiles.deleteIfUnused(path);
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot remove " + path, e);
    }
  }

  /// Deletes all files of the cluster. The directory stays.
  public void clear() {
    clear(_ -> true);
  }

  private void clear(Predicate<String> chosen) {
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      for (Path ours : list(path)) {
        String name = ours.getFileName().toString();
        if (OURS.matcher(name).matches() && chosen.test(name)) {
          deleteTree(ours);
        }
      }
      // The description is deleted last, so that an interrupted removal can be repeated.
      Files.deleteIfExists(path.resolve(DESCRIPTION));
      var _ = LocalFiles.clearIfUnused(path);
    } catch (IOException e) {
      throw FileErrors.failed("cannot remove " + path, e);
    }
  }

  /// Deletes a file or a folder, if it exists. Another process may delete it at the same time.
  public static void deleteTree(Path root) throws IOException {
    if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      for (Path file : list(root)) {
        deleteTree(file);
      }
    }
    try {
      LocalFiles.delete(root);
    } catch (NoSuchFileException e) {
      // It is gone already.
    }
  }

  /// The files in a folder; none if it is missing.
  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
