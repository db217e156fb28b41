package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `dist/raftctl` with the real jar, and in a source tree with a fake `mvn`.
@EndToEnd
class LauncherEndToEndTest extends InstalledLauncher {
  @Nested
  class WithTheJar {
    @BeforeEach
    void install() throws IOException {
      installJar();
    }

    @Test
    void launcherRunsFromAnyDirectory() throws Exception {
      Path bin = Files.createDirectories(temp.resolve("bin"));
      Files.createSymbolicLink(bin.resolve("absolute"), launcher);
      Files.createSymbolicLink(bin.resolve("relative"), Path.of("../a tree/dist/raftctl"));
      Files.createSymbolicLink(bin.resolve("twice"), Path.of("relative"));
      for (String program :
          List.of("bin/absolute", "bin/relative", "bin/twice", "./a tree/dist/raftctl")) {
        Order order = Order.of(temp, "./" + program, "--version");
        assertPrintsVersion(inCleanEnvironment(order).run());
      }
      Order inside = Order.of(launcher.getParent(), "sh", "raftctl", "--version");
      assertPrintsVersion(inCleanEnvironment(inside).run());
    }

    @Test
    void exitCodeOfTheProgramIsPassedOn() throws Exception {
      ProcessRun run = raftctl("no such command", "*", "").run();
      run.assertExit(2);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).isNotEmpty();
    }

    /// The exit code of Java would be 1, which means that a key does not exist.
    @Test
    @LongRun
    void failedJavaIsNotANegativeAnswer() throws Exception {
      ProcessRun run = raftctl("get", "k").with("RAFTCTL_JAVA_OPTS", "-XX:+NoSuchOption").run();
      run.assertExit(6);
      assertThat(run.out()).isEmpty();
      assertThat(run.err())
          .contains("NoSuchOption")
          .endsWith(
              "raftctl: Java failed with exit code 1; the reason is above, or Java had too little"
                  + " memory\n");
    }

    /// Java would print a report of several lines there.
    @Test
    @LongRun
    void javaWithoutMemoryWritesNothingToStandardOutput() throws Exception {
      ProcessRun run =
          raftctl("check", "history").with("RAFTCTL_JAVA_OPTS", "-Xms9999999m -Xmx9999999m").run();
      run.assertExit(6);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("raftctl: Java failed with exit code 1");
    }

    @Test
    @LongRun
    void exitCodesOfJavaAreDistinguished() throws Exception {
      int[][] codes = {
        {0, 0}, {64, 0}, {65, 1}, {67, 3}, {70, 6}, {79, 15}, {1, 6}, {3, 6}, {134, 134}
      };
      for (int[] code : codes) {
        Path java = fakeJavaHome("exit " + code[0]);
        ProcessRun run = raftctl("get", "k").with("RAFTCTL_JAVA_HOME", java.toString()).run();
        assertThat(run.exit()).as("Java ends with %d", code[0]).isEqualTo(code[1]);
      }
    }

    @Test
    void signalReachesTheProgram() throws Exception {
      Path java =
          fakeJavaHome("trap 'echo ended; exit 143' TERM; kill -TERM $PPID; sleep 60 & wait");
      ProcessRun run = raftctl("get", "k").with("RAFTCTL_JAVA_HOME", java.toString()).run();
      assertThat(run.out()).isEqualTo("ended\n");
      run.assertExit(143);
    }

    @Test
    @LongRun
    void exhaustedMemoryIsReported() throws Exception {
      Path story = Files.writeString(temp.resolve("story"), "a".repeat(15_000_000));
      ProcessRun run =
          raftctl("scenario", "run", story.toString()).with("RAFTCTL_JAVA_OPTS", "-Xmx16m").run();
      run.assertExit(137);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("\nraftctl: out of memory: ");
    }

    @Test
    @LongRun
    void checkIsNotKilledIfItsMemoryIsExhausted() throws Exception {
      Path history = Files.writeString(temp.resolve("history"), "a".repeat(40_000_000));
      ProcessRun run =
          raftctl("check", history.toString()).with("RAFTCTL_JAVA_OPTS", "-Xmx16m").run();
      run.assertExit(6);
      assertThat(run.err())
          .isEqualTo(
              "raftctl: %s does not fit into memory; set RAFTCTL_JAVA_OPTS=-Xmx8g, or split it by"
                      .formatted(history)
                  + " keys\n");
    }

    /// Otherwise Java would replace the characters that it cannot decode.
    @Test
    @LongRun
    void argumentMustBeUtf8() throws Exception {
      String script = "exec \"$0\" get \"$(printf 'caf\\351')\" -e 127.0.0.1:1";
      Order order = Order.of(temp, "sh", "-c", script, launcher.toString());
      ProcessRun run = inCleanEnvironment(order).run();
      run.assertExit(2);
      assertThat(run.err())
          .isEqualTo(
              "raftctl: an argument is not UTF-8 text; for a value use 'raftctl put K --file FILE',"
                  + " and for a key 'raftctl txn' with putBase64, getBase64 or delBase64\n");
      String plainJava = "LC_ALL=C exec \"$0\" -jar \"$1\" get \u00e9 -e 127.0.0.1:1";
      ProcessRun ascii =
          Order.of(
                  temp,
                  "sh",
                  "-c",
                  plainJava,
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  launcher.resolveSibling("raftctl.jar").toString())
              .run();
      ascii.assertExit(2);
      assertThat(ascii.err())
          .isEqualTo(
              "raftctl: the locale does not allow all characters of the arguments;"
                  + " set LC_ALL=C.UTF-8\n");
      ProcessRun odd = raftctl("get", "\uFFFD", "-e", "127.0.0.1:1", "--timeout", "10ms").run();
      assertThat(odd.exit()).as("the text is accepted").isEqualTo(3);
    }

    @Test
    @LongRun
    void deletedDirectoryIsReported() throws Exception {
      String script = "mkdir gone && cd gone && rmdir ../gone && exec \"$0\" --version";
      Order order = Order.of(temp, "sh", "-c", script, launcher.toString());
      ProcessRun run = inCleanEnvironment(order).run();
      run.assertExit(6);
      // Some shells print a message of their own first.
      assertThat(run.err())
          .endsWith("raftctl: the current folder is gone: change to another one\n")
          .doesNotContain("java");
    }

    @Test
    @LongRun
    void launcherStartsOnlyJava() throws Exception {
      // PATH is empty, so the launcher can use only built-in commands of the shell.
      ProcessRun run = raftctl("--version").with("PATH", "/nonexistent").run();
      assertPrintsVersion(run);
    }

    @Test
    @LongRun
    void javaOptionsOverrideTheDefaults() throws Exception {
      ProcessRun run =
          raftctl("--version")
              .with("RAFTCTL_JAVA_OPTS", "-XX:+UseParallelGC -Xlog:gc:stderr -Dx=*")
              .run();
      assertThat(run.err()).contains("Using Parallel");
      run.assertExit(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    @LongRun
    void variablesOfJavaMayChooseTheCollector(String variable) throws Exception {
      ProcessRun run = raftctl("--version").with(variable, "-XX:+UseParallelGC").run();
      run.assertExit(0);
      assertThat(run.out()).startsWith("raftctl ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "get"})
    @LongRun
    void requestedGcLogIsWritten(String command) throws Exception {
      Path log = temp.resolve("gc.log");
      raftctl(command, "--help")
          .with("JAVA_TOOL_OPTIONS", "'-Xlog:gc:file=" + log + "'")
          .run()
          .assertExit(0);
      assertThat(log).content().contains("Using ");
    }

    @Test
    @LongRun
    void otherOptionsAreNotTakenForACollector() throws Exception {
      ProcessRun run =
          raftctl("node")
              .with("RAFTCTL_JAVA_HOME", fakeJavaHome("echo \"$@\"").toString())
              .with("RAFTCTL_JAVA_OPTS", "-XX:+UseContainerSupport -XX:MaxGCPauseMillis=50")
              .run();
      assertThat(run.out()).contains("-XX:+UseG1GC");
    }

    @Test
    @LongRun
    void javaOptionsAreSplitAtBlanks() throws Exception {
      Path java = fakeJavaHome("printf '%s\\n' \"$@\"");
      Files.createFile(temp.resolve("-Dx=would-match"));
      ProcessRun run =
          raftctl("--version", "a  b")
              .with("RAFTCTL_JAVA_HOME", java.toString())
              .with("RAFTCTL_JAVA_OPTS", "-Dx=*  -Dy=1")
              .run();
      assertThat(run.out().lines()).containsSequence("-Dx=*", "-Dy=1", "-jar");
      assertThat(run.out().lines()).endsWith("--version", "a  b");
    }

    @Test
    @LongRun
    void launcherOfThePromptIsReplacedByJava() throws Exception {
      Path java = fakeJavaHome("pwd; echo $PPID");
      Order order = Order.of(temp, "./a tree/dist/raftctl");
      ProcessRun run = inCleanEnvironment(order).with("RAFTCTL_JAVA_HOME", java.toString()).run();
      assertThat(run.out())
          .isEqualTo(temp.toRealPath() + "\n" + ProcessHandle.current().pid() + "\n");
    }

    @Test
    void compilerFitsTheCommand() throws Exception {
      Path java = fakeJavaHome("echo \"$@\"");
      for (String command : List.of("node", "bench")) {
        ProcessRun run = raftctl(command).with("RAFTCTL_JAVA_HOME", java.toString()).run();
        assertThat(run.out()).contains("+UseG1GC").doesNotContain("TieredStopAtLevel");
        assertThat(run.out().contains("+UseTransparentHugePages"))
            .isEqualTo(Files.isDirectory(Path.of("/sys/kernel/mm/transparent_hugepage")));
        assertThat(run.out().contains("TrimNativeHeapInterval"))
            .isEqualTo(Files.isDirectory(Path.of("/sys/kernel/mm")));
      }
      ProcessRun world = raftctl("simulate").with("RAFTCTL_JAVA_HOME", java.toString()).run();
      assertThat(world.out())
          .contains("+UseSerialGC", "FreqInlineSize")
          .doesNotContain("TieredStopAtLevel");
      ProcessRun hashes = raftctl("snapshot").with("RAFTCTL_JAVA_HOME", java.toString()).run();
      assertThat(hashes.out()).contains("+UseSerialGC").doesNotContain("TieredStopAtLevel");
      ProcessRun run = raftctl("get", "node").with("RAFTCTL_JAVA_HOME", java.toString()).run();
      assertThat(run.out()).contains("+UseSerialGC").contains("TieredStopAtLevel=1");
    }

    @Test
    @LongRun
    void userWhoSizesTheHeapGetsTheRulesOfJava() throws Exception {
      Order node =
          raftctl("node").with("RAFTCTL_JAVA_HOME", fakeJavaHome("echo \"$@\"").toString());
      assertThat(node.with("RAFTCTL_JAVA_OPTS", "-Xmx2g").run().out())
          .contains("sizeHeap", "MaxNewSize");
      for (String own : List.of("-Xms1g", "-XX:+UseZGC")) {
        assertThat(node.with("RAFTCTL_JAVA_OPTS", own).run().out())
            .doesNotContain("sizeHeap", "MaxNewSize");
      }
    }

    /// Java replaces some values without a warning, such as 0 for `GCTimeRatio`.
    @Test
    @LongRun
    void javaKeepsEachNumberThatTheLauncherSets() throws Exception {
      Order etcd = raftctl("etcd", "--help");
      String options =
          etcd.with("RAFTCTL_JAVA_HOME", fakeJavaHome("echo \"$@\"").toString()).run().out();
      String effective = etcd.with("RAFTCTL_JAVA_OPTS", "-XX:+PrintFlagsFinal").run().err();
      assertThat(Pattern.compile("-XX:(\\w+)=(\\d+) ").matcher(options).results())
          .isNotEmpty()
          .allSatisfy(option ->
              assertThat(effective)
                  .containsPattern(" %s += %s\\b".formatted(option.group(1), option.group(2))));
    }

    @Test
    @LongRun
    void newMembersAndNodesWithAProgramOptimizeTheirCodeLater() throws Exception {
      String java = fakeJavaHome("echo \"$@\"").toString();
      String later = "Tier2InvokeNotifyFreqLog=17";
      for (Order joining :
          List.of(
              raftctl("node", "--join", "127.0.0.1:1"),
              raftctl("node", "--exec", "cat"),
              raftctl("node").with("RAFTCTL_EXEC", "cat"),
              raftctl("etcd", "--initial-cluster-state=existing"),
              raftctl("etcd", "--initial-cluster-state", "existing"),
              raftctl("etcd").with("ETCD_INITIAL_CLUSTER_STATE", "existing"))) {
        assertThat(joining.with("RAFTCTL_JAVA_HOME", java).run().out()).contains(later);
      }
      Order founding = raftctl("etcd", "--initial-cluster-state=new");
      assertThat(founding.with("RAFTCTL_JAVA_HOME", java).run().out())
          .contains("+UseG1GC")
          .doesNotContain(later);
    }

    /// A Java refuses to start with an option that it does not know.
    @Test
    @LongRun
    void diagnosticOptionsAreOnlyForJava25() throws Exception {
      Path java = fakeJavaHome("echo \"$@\"");
      Order node = raftctl("etcd").with("RAFTCTL_JAVA_HOME", java.toString());
      Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
      assertThat(node.run().out()).contains("Tier2ProfileDelayFactor=1");
      Files.writeString(java.resolve("release"), "JAVA_VERSION=\"26\"\n");
      assertThat(node.run().out())
          .contains("+UseG1GC")
          .doesNotContain("Diagnostic", "Experimental", "Delay", "Refinement", "Expand");
      Files.writeString(java.resolve("release"), "JAVA_VERSION=\"27\"\n");
      assertThat(node.run().out()).contains("-XX:G1IHOP=80").doesNotContain("InitiatingHeap");
    }

    /// Otherwise the first file that Java opens gets the number of the closed stream.
    @Test
    @LongRun
    void closedInputIsReported() throws Exception {
      for (String command : List.of("submit -", "put k -")) {
        String line = "'%s' %s --endpoints 127.0.0.1:1 <&-".formatted(launcher, command);
        ProcessRun run = inCleanEnvironment(Order.of(temp, "sh", "-c", line)).run();
        assertThat(run.err()).startsWith("raftctl: cannot read standard input: ");
        run.assertExit(6);
      }
    }

    @Test
    @LongRun
    void invalidJavaHomeIsRefused() throws Exception {
      ProcessRun run = raftctl("--version").with("RAFTCTL_JAVA_HOME", "/nonexistent").run();
      run.assertExit(6);
      assertThat(run.out()).isEmpty();
      assertThat(run.err())
          .isEqualTo(
              "raftctl: RAFTCTL_JAVA_HOME=/nonexistent has no Java 25 or newer; set it to the"
                  + " folder of such a Java, or unset it\n");
    }

    @Test
    @LongRun
    void oldJavaIsRefused() throws Exception {
      Path old = fakeJavaHome("echo old java runs");
      Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.1\"\n");
      ProcessRun run = raftctl("--version").with("RAFTCTL_JAVA_HOME", old.toString()).run();
      run.assertExit(6);

      Files.writeString(old.resolve("release"), "A=\"b\"\nJAVA_VERSION=\"25\"\n");
      run = raftctl("--version").with("RAFTCTL_JAVA_HOME", old.toString()).run();
      assertThat(run.out()).isEqualTo("old java runs\n");
    }

    @Test
    @LongRun
    void oldJavaHomeIsSkipped() throws Exception {
      Path old = fakeJavaHome("echo old java runs");
      Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.1\"\n");
      ProcessRun run =
          raftctl("--version")
              .with("RAFTCTL_JAVA_HOME", "")
              .with("JAVA_HOME", old.toString())
              .with("PATH", JAVA_25 + "/bin:" + System.getenv("PATH"))
              .run();
      assertPrintsVersion(run);
    }

    @Test
    @LongRun
    void raftctlJavaHomeIsOptional() throws Exception {
      ProcessRun run =
          raftctl("--version").with("RAFTCTL_JAVA_HOME", "").with("JAVA_HOME", JAVA_25).run();
      assertPrintsVersion(run);
    }

    @Test
    @LongRun
    void homeIsNotNeeded() throws Exception {
      ProcessRun run =
          raftctl("--version")
              .with("HOME", "")
              .with("XDG_CACHE_HOME", "")
              .with("RAFTCTL_AOT", "")
              .run();
      assertPrintsVersion(run);
    }
  }

  /// A source tree without a jar, and a fake `mvn` that records each call and takes a moment.
  @Nested
  @LongRun
  class WithoutTheJar {
    private Path calls;

    @BeforeEach
    void writeFakeMaven() throws IOException {
      calls = temp.resolve("calls");
      Files.copy(JAR.resolveSibling("first-run.sh"), launcher.resolveSibling("first-run.sh"));
      mvn("echo call >>'" + calls + "'; sleep 0.5; cp '" + JAR + "' '" + launcher + ".jar'");
    }

    private void mvn(String script) throws IOException {
      program(temp.resolve("bin/mvn"), script);
    }

    private Order first() {
      return raftctl("--version").with("PATH", temp.resolve("bin") + ":" + System.getenv("PATH"));
    }

    @Test
    void jarThatIsOlderThanItsSourcesIsReported() throws Exception {
      first().run().assertExit(0);
      Path hash = Files.writeString(Path.of(launcher + ".jar.sha256"), "0");
      Path pom = Files.writeString(launcher.getParent().resolveSibling("pom.xml"), "");
      Files.setLastModifiedTime(pom, FileTime.from(Instant.EPOCH));
      assertPrintsVersion(first().run());

      Files.setLastModifiedTime(
          pom, FileTime.from(Files.getLastModifiedTime(hash).toInstant().plusSeconds(1)));
      ProcessRun stale = first().run();

      stale.assertExit(0);
      assertThat(stale.err())
          .startsWith("raftctl: the jar is older than pom.xml; to rebuild")
          .hasLineCount(1);
    }

    @Test
    void firstRunBuildsTheJar() throws Exception {
      ProcessRun run = first().run();
      assertThat(run.err()).isEqualTo("raftctl: building raftctl, once …\n");
      assertThat(run.out()).startsWith("raftctl ");
      assertPrintsVersion(first().run());
      assertThat(calls).hasContent("call\n");
      assertThat(launcher.resolveSibling("build.log")).doesNotExist();
    }

    @Test
    void laterJavaRunsTheJarButJdk25BuildsIt() throws Exception {
      Path later = fakeJavaHome("echo later java runs");
      Files.writeString(later.resolve("release"), "JAVA_VERSION=\"26\"\n");
      mvn("echo \"$JAVA25_HOME\" >'" + calls + "'; cp '" + JAR + "' '" + launcher + ".jar'");

      ProcessRun run =
          first()
              .with("RAFTCTL_JAVA_HOME", later.toString())
              .with("JAVA_HOME", JAVA_25)
              .with("JAVA25_HOME", "")
              .run();

      assertThat(run.out()).isEqualTo("later java runs\n");
      assertThat(calls).hasContent(JAVA_25);
    }

    @Test
    void wrapperBuildsTheJarWithoutMaven() throws Exception {
      Path wrapper =
          Files.move(temp.resolve("bin/mvn"), launcher.getParent().resolveSibling("mvnw"));
      assertThat(wrapper.toFile().setExecutable(false, false)).as("as in some downloads").isTrue();
      for (String tool : List.of("mkdir", "rm", "cp", "sleep")) {
        Files.createSymbolicLink(temp.resolve("bin").resolve(tool), Path.of("/bin", tool));
      }
      assertThat(first().with("PATH", temp.resolve("bin").toString()).run().out())
          .startsWith("raftctl ");
    }

    @Test
    void buildDoesNotReadStandardInput() throws Exception {
      mvn("cat >'" + calls + "'; cp '" + JAR + "' '" + launcher + ".jar'");
      first().reading("for the command\n").run().assertExit(0);
      assertThat(calls).isEmptyFile();
    }

    @Test
    void onlyOneOfManyRunsBuilds() throws Exception {
      List<ProcessRun> runs = ProcessRun.all(Collections.nCopies(4, first()));
      assertThat(runs).allMatch(run -> run.exit() == 0);
      assertThat(calls).hasContent("call\n");
    }

    @Test
    void logOfAFailedBuildIsKept() throws Exception {
      mvn("echo what went wrong; exit 1");
      ProcessRun run = first().run();
      run.assertExit(6);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("what went wrong\n").contains("build.log");
      assertThat(launcher.resolveSibling("build.log")).hasContent("what went wrong\n");
      assertThat(launcher.resolveSibling("build.lock")).doesNotExist();
    }

    @Test
    void lockOfAKilledBuildIsReplaced() throws Exception {
      Path lock = Files.createDirectory(launcher.resolveSibling("build.lock"));
      Process gone = new ProcessBuilder("true").start();
      gone.waitFor();
      Files.writeString(lock.resolve("owner"), gone.pid() + "\n");
      List<ProcessRun> runs = ProcessRun.all(Collections.nCopies(3, first()));
      assertThat(runs).allMatch(run -> run.exit() == 0);
      assertThat(calls).hasContent("call\n");
    }

    /// A run has taken over the lock of a killed build, and was killed before it wrote its own id.
    @Test
    void lockOfAKilledTakeoverIsReplaced() throws Exception {
      Path lock = Files.createDirectory(launcher.resolveSibling("build.lock"));
      Process gone = new ProcessBuilder("true").start();
      gone.waitFor();
      Files.writeString(lock.resolve("owner"), gone.pid() + "\n");
      Files.createDirectory(lock.resolve("after-" + gone.pid()));
      Files.setLastModifiedTime(lock, FileTime.from(Instant.now().minusSeconds(300)));
      List<ProcessRun> runs = ProcessRun.all(Collections.nCopies(3, first()));
      assertThat(runs).allMatch(run -> run.exit() == 0);
      assertThat(calls).hasContent("call\n");
    }

    /// After a power failure, the owner of the lock may be missing.
    @Test
    void oldLockWithoutAnOwnerIsReplaced() throws Exception {
      Path lock = Files.createDirectory(launcher.resolveSibling("build.lock"));
      Files.createFile(lock.resolve("owner"));
      Files.setLastModifiedTime(lock, FileTime.from(Instant.now().minusSeconds(300)));
      List<ProcessRun> runs = ProcessRun.all(Collections.nCopies(3, first()));
      assertThat(runs).allMatch(run -> run.exit() == 0);
      assertThat(calls).hasContent("call\n");
    }

    @Test
    void missingSourceTreeIsReported() throws Exception {
      Files.delete(launcher.resolveSibling("first-run.sh"));
      ProcessRun run = first().run();
      run.assertExit(6);
      assertThat(run.err()).hasLineCount(1).contains("no source tree");
    }
  }

  /// Runs the jar without the launcher.
  @Nested
  class TheJarItself {
    @Test
    void exhaustedMemoryEndsTheJarAsItEndsTheLauncher() throws Exception {
      Files.writeString(temp.resolve("story"), "a".repeat(15_000_000));
      Order order =
          Order.of(
              temp,
              JAVA_25 + "/bin/java",
              "-Xmx16m",
              "-jar",
              JAR.toString(),
              "scenario",
              "run",
              "story");
      ProcessRun run = inCleanEnvironment(order).run();
      run.assertExit(137);
      assertThat(run.err()).startsWith("raftctl: out of memory: ").hasLineCount(1);
    }

    @Test
    void jarRunsWithoutTheLauncher() throws Exception {
      Order order = Order.of(temp, JAVA_25 + "/bin/java", "-jar", JAR.toString(), "--version");
      assertPrintsVersion(inCleanEnvironment(order).run());
    }
  }
}
