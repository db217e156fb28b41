package io.raftctl.testing;

import io.raftctl.api.Deadline;
import io.raftctl.lab.cluster.directory.NodeTimes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The launcher for the end-to-end tests. As for users, it has AOT caches, but in the build's
/// folder and not in the home directory.
public final class Launcher {
  /// The path of the launcher.
  public static final String PATH = System.getProperty("raftctl.launcher", "raftctl");

  /// Options for processes that end after seconds. Java compiles little, verifies no classes, and
  /// maps its cache at a fixed address. That saves a third of their CPU time. At full [Depth],
  /// processes have the options that users get.
  public static final String SHORT_LIVED =
      Depth.IS_FULL
          ? ""
          : "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5 -XX:+UnlockDiagnosticVMOptions"
              + " -XX:ArchiveRelocationMode=0 -XX:-AOTReplayTraining"
              + " -XX:-BytecodeVerificationRemote";

  /// The same for the nodes of local clusters, which also skip their first collections.
  public static final String LOCAL_NODES =
      Depth.IS_FULL ? "" : SHORT_LIVED + " -XX:CompileThresholdScaling=15 -Xms64m";

  /// Slower than the defaults, which full [Depth] uses. That halves the CPU time of an idle node,
  /// and a busy machine causes fewer elections.
  public static final String HEARTBEAT = Depth.count(200, NodeTimes.HEARTBEAT_MILLIS) + "ms";

  private static final String ELECTION_TIMEOUT = Depth.count(600, NodeTimes.ELECTION_MILLIS) + "ms";

  private static final Path CACHES =
      Path.of(System.getProperty("raftctl.basedir", "."), "target", "launcher-caches");

  /// For each kind of cache, a command that uses it.
  private static final Map<String, List<String>> USERS =
      Map.of(
          "node", List.of("node", "--help"),
          "command", List.of("get", "--help"),
          "command-tls", List.of("get", "--tls-ca=file", "--help"));

  /// The caches that tests have requested, by their kind.
  private static final Map<String, Path> CACHE_FILES = new ConcurrentHashMap<>();

  private static final Duration TRAINING_MAX = Duration.ofMinutes(10);
  private static final Duration COMMAND_INTERVAL = Duration.ofMinutes(1);

  private Launcher() {}

  /// The environment of every command: the Java of the tests, its options, and existing caches.
  ///
  /// If the tests run with `RAFTCTL_AOT=off`, commands use no caches. A test that requests one, as
  /// with [#nodeCache], then fails unless an earlier run has created it.
  public static Map<String, String> environment() {
    return Trained.ENVIRONMENT;
  }

  /// The cache for nodes.
  public static Path nodeCache() {
    return CACHE_FILES.computeIfAbsent("node", Trained::train);
  }

  /// The cache for commands that use TLS.
  public static Path tlsCache() {
    return CACHE_FILES.computeIfAbsent("command-tls", Trained::train);
  }

  /// The cache for all other commands.
  public static Path commandCache() {
    return CACHE_FILES.computeIfAbsent("command", Trained::train);
  }

  /// Loaded by [CacheTraining], or when the first command needs a cache.
  private static final class Trained {
    static final Map<String, String> ENVIRONMENT =
        Map.of(
            "RAFTCTL_JAVA_HOME",
            System.getProperty("java.home"),
            "RAFTCTL_ELECTION_TIMEOUT",
            ELECTION_TIMEOUT,
            "RAFTCTL_HEARTBEAT",
            HEARTBEAT,
            "RAFTCTL_JAVA_OPTS",
            SHORT_LIVED,
            "RAFTCTL_NODE_JAVA_OPTS",
            LOCAL_NODES,
            "XDG_CACHE_HOME",
            CACHES.toString());

    static {
      if (!"off".equals(System.getenv("RAFTCTL_AOT"))) {
        // Otherwise the first command of a test would start the training, with the lowest priority.
        startTraining("command");
        if (!"long".equals(System.getProperty("raftctl.excludedTag"))) {
          startTraining("command-tls"); // Only long tests use TLS.
        }
        train("node");
        train("command");
      }
    }

    /// Runs a command, so that the launcher creates the cache in the background.
    private static void startTraining(String kind) {
      ProcessBuilder builder =
          new ProcessBuilder(Stream.concat(Stream.of(PATH), USERS.get(kind).stream()).toList())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD);
      builder.environment().putAll(ENVIRONMENT);
      builder.environment().put("RAFTCTL_AOT", "quick");
      try {
        builder.start().waitFor();
      } catch (IOException e) {
        throw new ExceptionInInitializerError(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ExceptionInInitializerError(e);
      }
    }

    /// Trains a cache, and waits for it. If a training fails, as when another one takes its ports,
    /// the launcher begins the next one with the first command after five minutes.
    private static Path train(String kind) {
      startTraining(kind);
      try {
        Path folder = Path.of(CACHES + "/raftctl/aot" + Path.of(PATH).toRealPath().getParent());
        String jar = Files.readString(Path.of(PATH + ".jar.sha256")).split(" ", 2)[0];
        Deadline[] nextCommand = {Deadline.after(COMMAND_INTERVAL)};
        Await.until(
            "there is a cache for " + kind,
            TRAINING_MAX,
            () -> {
              if (nextCommand[0].isOver()) {
                startTraining(kind);
                nextCommand[0] = Deadline.after(COMMAND_INTERVAL);
              }
              return cache(folder, jar, kind).isPresent();
            });
        return cache(folder, jar, kind).orElseThrow();
      } catch (IOException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    private static Optional<Path> cache(Path folder, String jar, String kind) throws IOException {
      try (Stream<Path> files = Files.exists(folder) ? Files.list(folder) : Stream.of()) {
        return files
            .filter(it -> it.getFileName().toString().startsWith(jar))
            .filter(it -> it.toString().endsWith("-" + kind + ".aot"))
            // The launcher replaces a cache that is older than the jar.
            .filter(it -> it.toFile().lastModified() >= new File(PATH + ".jar").lastModified())
            .findFirst();
      }
    }
  }
}
