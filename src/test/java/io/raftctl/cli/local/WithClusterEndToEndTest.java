package io.raftctl.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `with-cluster` as a process. After each test, neither a node nor its data may be left.
@EndToEnd
@LongRun
class WithClusterEndToEndTest {
  @TempDir private Path folder;
  private Path temporary;

  @BeforeEach
  void createTemporaryFolder() throws Exception {
    temporary = Files.createDirectory(folder.resolve("tmp"));
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    assertThat(nodes()).isEmpty();
    assertThat(clusters()).isEmpty();
  }

  private Order order(String... arguments) {
    List<String> words =
        Stream.concat(Stream.of(Launcher.PATH, "with-cluster"), Stream.of(arguments)).toList();
    return Order.of(folder, words.toArray(String[]::new))
        .with(Launcher.environment())
        .with("RAFTCTL", Launcher.PATH)
        .with("RAFTCTL_JAVA_OPTS", Launcher.SHORT_LIVED + " -Djava.io.tmpdir=" + temporary)
        .with("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  /// The processes whose data is in the folder of this test.
  private List<ProcessHandle> nodes() {
    return ProcessHandle.allProcesses()
        .filter(it -> it.info().commandLine().orElse("").contains("--data-dir " + temporary))
        .toList();
  }

  private List<Path> clusters() throws Exception {
    try (Stream<Path> all = Files.list(temporary)) {
      return all.filter(it -> it.getFileName().toString().startsWith("raftctl-")).toList();
    }
  }

  @Test
  void commandUsesTheClusterAndItsExitCodeIsReturned() throws Exception {
    ProcessRun run =
        order(
                "--",
                "sh",
                "-c",
                "\"$RAFTCTL\" put k v; \"$RAFTCTL\" status | grep -c yes; cat; echo"
                    + " $ETCDCTL_ENDPOINTS; [ $RAFTCTL_ENDPOINTS = $ETCDCTL_ENDPOINTS ] && exit 7")
            .with("RAFTCTL_TLS_CA", "/no/such/authority")
            .reading("input\n")
            .run();

    run.assertExit(7);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).matches("OK\n3\ninput\n(127\\.0\\.0\\.1:[0-9]+,?){3}\n");
  }

  @Test
  void clusterWithAuthIsControlledWithoutAUser() throws Exception {
    String script =
        """
        auth() { curl -sf -o /dev/null -d "$2" "http://${RAFTCTL_ENDPOINTS%%,*}/v3/auth/$1"; }
        auth user/add '{"name":"root","password":"secret"}'
        auth user/grant '{"user":"root","role":"root"}'
        auth enable '{}'
        "$RAFTCTL" kill leader >/dev/null
        "$RAFTCTL" put k v || echo $?
        echo secret | "$RAFTCTL" put k v --user root --password-file -
        """;
    ProcessRun run = order("--", "sh", "-ec", script).run();

    run.assertExit(0);
    assertThat(run.out()).isEqualTo("5\nOK\n");
  }

  @Test
  void nodesRunIfAVariableOfJavaChoosesTheCollector() throws Exception {
    order("-n", "1", "--", "true")
        .with("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC")
        .run()
        .assertExit(0);
  }

  @Test
  void nodesTakeTheirOwnOptionsForJava() throws Exception {
    Path log = folder.resolve("gc.log");
    order("-n", "1", "--", "true")
        .with("RAFTCTL_NODE_JAVA_OPTS", " -Xmx1g  -XX:+UseSerialGC -Xlog:gc*:file=" + log)
        .run()
        .assertExit(0);
    assertThat(log).content().contains("Using Serial", "Heap Max Capacity: 1G");
  }

  @Test
  void commandThatCannotRunHasTheExitCodesOfShells() throws Exception {
    ProcessRun missing = order("-n", "1", "--", "no-such-program").run();
    missing.assertExit(127);
    assertThat(missing.err())
        .isEqualTo(
            "raftctl: cannot run 'no-such-program': there is no such program; check that the"
                + " program exists and may be run\n");

    ProcessRun directory = order("-n", "1", "--", folder.toString()).run();
    directory.assertExit(126);
    assertThat(directory.err()).contains("': Permission denied; check that the program exists");
  }

  /// A command may release its locks when it gets a signal, so the cluster ends after the command.
  @ParameterizedTest
  @ValueSource(strings = {"TERM", "INT", "HUP"})
  void signalEndsTheCommandAndThenTheCluster(String signal) throws Exception {
    String script =
        "trap '\"$RAFTCTL\" put k v >late; exit 9' INT TERM; sleep 600 & echo $! >child; wait";
    Process process =
        order("-n", "1", "--", "sh", "-c", script)
            .start(folder.resolve("out"), folder.resolve("err"));
    Path child = folder.resolve("child");
    Await.until("the command runs", () -> !Files.readString(child).isBlank());
    NodeProcesses.signal(process.pid(), signal);

    assertThat(process.waitFor()).isEqualTo(9);
    assertThat(folder.resolve("late")).hasContent("OK\n");
    assertThat(folder.resolve("err")).isEmptyFile();
    ProcessHandle.of(Long.parseLong(Files.readString(child).strip()))
        .ifPresent(ProcessHandle::destroy); // An interrupt of the command does not end its child.
  }

  /// The signal ends the shell at once, but not the program that it runs.
  @Test
  void clusterEndsAfterAllProcessesOfTheCommand() throws Exception {
    String program =
        "exec 2>/dev/null; trap '\"$RAFTCTL\" put k v >late; exit' TERM; touch ready;"
            + " while :; do sleep 0.1; done";
    Process process =
        order("-n", "1", "--", "sh", "-c", "sh -c \"$PROGRAM\"; true")
            .with("PROGRAM", program)
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until("the program runs", () -> Files.exists(folder.resolve("ready")));
    NodeProcesses.signal(process.pid(), "TERM");

    assertThat(process.waitFor()).isEqualTo(143);
    assertThat(folder.resolve("late")).hasContent("OK\n");
    assertThat(folder.resolve("err")).isEmptyFile();
  }

  @Test
  void failedCommandKeepsTheDataOnRequest() throws Exception {
    ProcessRun fine = order("-n", "1", "--keep-on-failure", "--", "true").run();
    assertThat(fine).isEqualTo(new ProcessRun(0, "", ""));
    assertThat(clusters()).isEmpty();

    ProcessRun failed = order("-n", "1", "--keep-on-failure", "--", "false").run();
    failed.assertExit(1);
    Path kept = clusters().getFirst();
    assertThat(failed.err())
        .isEqualTo(
            "raftctl: the command failed with exit code 1; the data and logs of the nodes are in "
                + kept
                + "\n");
    assertThat(kept.resolve("node-1.log")).isNotEmptyFile();

    List<String> rm = List.of(Launcher.PATH, "local-cluster", "rm", kept.toString());
    Order.of(folder, rm.toArray(String[]::new))
        .with(Launcher.environment())
        .with("XDG_STATE_HOME", folder.resolve("state").toString())
        .run()
        .assertExit(0);
  }

  @Test
  void scriptOfFaultsRunsBesideTheCommandAndEndsWithIt() throws Exception {
    Files.writeString(
        folder.resolve("faults"),
        """
        kill leader --for 100ms
        wait converged 1m
        put done yes
        sleep 1h
        # Too late:
        kill 1
        """);
    ProcessRun run =
        order(
                "--faults",
                "faults",
                "--",
                "sh",
                "-c",
                "until \"$RAFTCTL\" get done 2>/dev/null; do sleep 1; done; \"$RAFTCTL\" pause all"
                    + " >/dev/null")
            .run();

    run.assertExit(0);
    assertThat(run.out()).isEqualTo("yes\n");
    assertThat(run.err())
        .matches(
            "faults: killed . for 100ms\n"
                + "faults: converged .*\n"
                + "faults: OK\n"
                + "faults: the command ended during line 4 of faults, so 1 later line did not"
                + " run\n");
  }

  @Test
  void failedScriptOfFaultsFailsACommandThatSucceeds() throws Exception {
    Files.writeString(folder.resolve("faults"), "start 1\n");
    Process process =
        order("-n", "1", "--faults", "faults", "--", "cat")
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until(
        "the script fails",
        () -> Files.readString(folder.resolve("err")).contains("faults, line 1 ended"));
    process.getOutputStream().close();

    assertThat(process.waitFor()).isEqualTo(6);
  }

  @Test
  void nodesThatTheCommandHasStartedOrPausedEndWithAKilledSupervisor() throws Exception {
    String script =
        "\"$RAFTCTL\" kill all && \"$RAFTCTL\" start all && \"$RAFTCTL\" pause 1 --for 1h && cat";
    Process process =
        order("-n", "2", "--", "sh", "-c", script)
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until(
        "a node is paused", () -> Files.readString(folder.resolve("out")).contains("paused"));
    assertThat(nodes()).hasSize(2);
    process.destroyForcibly().waitFor();

    Await.until("the nodes end", () -> nodes().isEmpty());
    order("-n", "1", "--", "true").run().assertExit(0); // Deletes their data.
  }

  /// Each cluster has its own registry, as on a build server where each job has its own home.
  @Test
  void clustersThatStartAtOnceGetDifferentPorts() throws Exception {
    List<Order> orders =
        Stream.of("a", "b", "c", "d")
            .map(it ->
                order(
                        "-n",
                        "1",
                        "--",
                        "sh",
                        "-c",
                        "\"$RAFTCTL\" put k " + it + "; \"$RAFTCTL\" get k")
                    .with("XDG_STATE_HOME", folder.resolve(it).toString())
                    .with("RAFTCTL_BASE_PORT", ""))
            .toList();

    assertThat(ProcessRun.all(orders))
        .extracting(ProcessRun::out)
        .containsExactly("OK\na\n", "OK\nb\n", "OK\nc\n", "OK\nd\n");
  }
}
