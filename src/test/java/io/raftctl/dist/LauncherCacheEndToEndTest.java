package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how `dist/raftctl` creates and uses its AOT caches.
@Timeout(300)
@EndToEnd
@LongRun
class LauncherCacheEndToEndTest extends InstalledLauncher {
  private static final Duration TRAINING_MAX = Duration.ofMinutes(2);

  @BeforeEach
  void addJar() throws IOException {
    installJar();
  }

  private Order traced() {
    return traced(temp);
  }

  private Order traced(Path folder) {
    Order order = Order.of(folder, "sh", "-x", launcher.toString(), "--version");
    return inCleanEnvironment(order)
        .with("XDG_CACHE_HOME", cache.toString())
        .with("RAFTCTL_AOT", "");
  }

  private List<Path> caches() throws IOException {
    if (!Files.exists(cache)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(cache)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private void awaitOneCache() {
    Await.until(
        "one AOT cache is left",
        TRAINING_MAX,
        () -> caches().size() == 1 && caches().getFirst().toString().endsWith(".aot"));
    Await.until("the training's lock is gone", () -> !Files.exists(lock()));
  }

  /// Copies the cache of another launcher, which is seconds faster than a training. Only the name
  /// of the file matters here.
  private Path addCache() throws IOException {
    Path folder = Path.of(cache + "/raftctl/aot" + launcher.getParent().toRealPath());
    Path trained = Launcher.commandCache();
    return Files.copy(
        trained, Files.createDirectories(folder).resolve(trained.getFileName().toString()));
  }

  /// Makes a Java home that adds the arguments of each run to [#calls()]. Its training only copies
  /// a cache.
  private Path recordingJava() throws IOException {
    return fakeJavaHome(
        """
        echo "$*" >>'%s'
        for cache; do :; done
        case $* in *train-cache*) cp '%s' "$cache" && exec rmdir "$cache.lock" ;; esac
        exec '%s/bin/java' "$@"
        """
            .formatted(calls(), Launcher.commandCache(), JAVA_25));
  }

  private Path calls() {
    return temp.resolve("calls");
  }

  /// The number of trainings that [#recordingJava()] has run, after the end of all of them.
  private long trainings() throws IOException {
    awaitTrainings();
    return Files.readAllLines(calls()).stream().filter(it -> it.contains("train-cache")).count();
  }

  private Path lock() throws IOException {
    return Path.of(caches().getFirst() + ".lock");
  }

  /// The training goes on even if the folder in which it began is removed. It ignores
  /// `RAFTCTL_BASE_PORT`, because a user's first cluster may start at these ports meanwhile.
  @Test
  void firstRunTrainsTheCache() throws Exception {
    Files.createDirectories(
        cache.resolve("raftctl")); // Created with wider permissions than the launcher uses.
    Path folder = Files.createDirectory(temp.resolve("removed"));
    assertThat(
            traced(folder)
                .with("RAFTCTL_AOT", "quick")
                .with("RAFTCTL_BASE_PORT", "no port")
                .run()
                .err())
        .doesNotContain("-XX:AOTCache=");
    Files.delete(folder);
    awaitOneCache();
    assertThat(Files.getPosixFilePermissions(cache.resolve("raftctl")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));

    ProcessRun run = traced().with("RAFTCTL_JAVA_HOME", recordingJava().toString()).run();
    assertThat(run.err()).contains("-XX:AOTCache=" + caches().getFirst());
    assertThat(run.out()).hasLineCount(1);
    assertThat(trainings()).isZero();
  }

  /// Java would run the machine code of a cache on any processor, also on one that lacks some of
  /// the instructions. A home directory may be shared by many machines.
  @Test
  void cacheHasNoMachineCode() throws Exception {
    ProcessRun run =
        Order.of(temp, Launcher.PATH, "--version")
            .with(Launcher.environment())
            .with("RAFTCTL_JAVA_OPTS", "-Xlog:aot:stderr")
            .run();
    assertThat(run.err()).contains("Mapped static  region", "(Bitmap)").doesNotContain("(Code)");
  }

  /// Nodes and streams of commands have a cache of their own, because they use gRPC, whose classes
  /// would double the start time of all other commands. Commands that use TLS have a third cache.
  @Test
  void eachCommandUsesTheCacheWithItsClasses() throws Exception {
    Map<String, Path> caches =
        Map.of(
            "submit -", Launcher.nodeCache(),
            "node", Launcher.nodeCache(),
            "get x --tls-ca=file", Launcher.tlsCache(),
            "submit x", Launcher.commandCache(),
            "check -", Launcher.commandCache());
    for (Map.Entry<String, Path> each : caches.entrySet()) {
      Order order =
          Order.of(
              temp, "sh", "-c", "exec sh -x '" + Launcher.PATH + "' " + each.getKey() + " --help");
      assertThat(order.with(Launcher.environment()).run().err())
          .as(each.getKey())
          .contains("-XX:AOTCache=" + each.getValue());
    }
  }

  @Test
  void onlyOneOfManyRunsTrains() throws Exception {
    Order order = traced().with("RAFTCTL_JAVA_HOME", recordingJava().toString());
    List<ProcessRun> runs = ProcessRun.all(Collections.nCopies(6, order));
    assertThat(runs).allMatch(run -> run.exit() == 0);
    assertThat(runs).allMatch(run -> run.out().lines().count() == 1);
    awaitOneCache();
    assertThat(trainings()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "quick, false"})
  void onlyTheFullTrainingHasTheLowestPriority(String mode, boolean isLowest) throws Exception {
    Path home =
        fakeJavaHome("case $* in *train-cache*) echo \"$(nice) $*\" >'" + calls() + "';; esac");
    raftctl("node").with("RAFTCTL_AOT", mode).with("RAFTCTL_JAVA_HOME", home.toString()).run();

    assertThat(trainings()).isOne();
    assertThat(calls()).content().contains(" train-cache node --cache " + cache);
    assertThat(Files.readString(calls()).startsWith("19 ")).isEqualTo(isLowest);
  }

  @Test
  void failedTrainingIsNotRepeatedAtOnce() throws Exception {
    Path home = fakeJavaHome("echo \"$*\" >>'" + calls() + "'; exit 1");
    Order order = traced().with("RAFTCTL_JAVA_HOME", home.toString());
    order.run();
    Await.until("the training was tried", () -> Files.readString(calls()).contains("train-cache"));
    for (int i = 0; i < 3; i++) {
      order.run();
    }
    assertThat(trainings()).isEqualTo(1);
  }

  /// As in `value=$(raftctl get key)`.
  @Test
  void readerOfTheOutputDoesNotWaitForTheTraining() throws Exception {
    Path begun = temp.resolve("begun");
    Path busy = Files.createFile(temp.resolve("busy"));
    Path home =
        fakeJavaHome(
            "case $* in *train-cache*) : >'%s'; while [ -e '%s' ]; do sleep 0.1; done;; esac"
                .formatted(begun, busy));
    Order order =
        inCleanEnvironment(Order.of(temp, "sh", "-c", "'" + launcher + "' --version | cat"))
            .with("XDG_CACHE_HOME", cache.toString())
            .with("RAFTCTL_AOT", "")
            .with("RAFTCTL_JAVA_HOME", home.toString());
    try {
      assertThat(order.run().exit()).isZero();
      Await.until("the training has begun", () -> Files.exists(begun));
      assertThat(caches()).isEmpty();
    } finally {
      Files.delete(busy);
    }
  }

  @Test
  void newJarGetsANewCache() throws Exception {
    Path old = addCache();
    assertThat(traced().run().err()).contains("-XX:AOTCache=" + old);
    // A build writes both files, the hash last.
    Instant later = Instant.now().plusSeconds(1);
    Path hash = launcher.resolveSibling("raftctl.jar.sha256");
    Files.writeString(hash, "0".repeat(64) + " *raftctl.jar\n");
    Files.setLastModifiedTime(launcher.resolveSibling("raftctl.jar"), FileTime.from(later));
    Files.setLastModifiedTime(hash, FileTime.from(later));

    Order order = traced().with("RAFTCTL_JAVA_HOME", recordingJava().toString());
    assertThat(order.run().err()).doesNotContain("-XX:AOTCache=");
    assertThat(trainings()).isOne();
    assertThat(caches()).anyMatch(it -> it.getFileName().toString().startsWith("0".repeat(64)));
  }

  @Test
  void trainingIsRepeatedAfterAPowerFailure() throws Exception {
    Path empty = Files.write(addCache(), new byte[0]);
    Path killed = Files.createDirectories(Path.of(empty + ".lock", "7", "raftctl-train-1"));
    for (Path left = killed; !left.equals(empty.getParent()); left = left.getParent()) {
      Files.setLastModifiedTime(left, FileTime.from(Instant.now().minusSeconds(600)));
    }

    traced().with("RAFTCTL_JAVA_HOME", recordingJava().toString()).run();

    assertThat(trainings()).isOne();
    assertThat(empty).isNotEmptyFile();
    assertThat(killed).doesNotExist();
  }

  @Test
  void outdatedHashIsIgnored() throws Exception {
    addCache();
    Instant later = Instant.now().plusSeconds(1);
    Files.setLastModifiedTime(launcher.resolveSibling("raftctl.jar"), FileTime.from(later));
    Order order = traced().with("RAFTCTL_JAVA_HOME", recordingJava().toString());
    assertThat(order.run().err()).doesNotContain("-XX:AOTCache=");
    assertThat(trainings()).isZero();
  }

  @Test
  void unusableCacheDirectoryIsIgnored() throws Exception {
    Files.writeString(cache, "a file where the folder should be");
    assertPrintsVersion(raftctl("--version").with("RAFTCTL_AOT", "").run());
  }

  @Test
  void damagedCacheIsIgnored() throws Exception {
    Files.writeString(addCache(), "rotten");
    assertPrintsVersion(raftctl("--version").with("RAFTCTL_AOT", "").run());
  }
}
