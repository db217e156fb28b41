package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A worker with real signals, standard input and outages.
@EnabledOnOs(OS.LINUX)
@EndToEnd
@LongRun
class WorkerEndToEndTest {
  private static final String WAITING = "touch runs; until [ -e ends ]; do sleep 0.05; done";

  @TempDir private Path folder;
  private final List<String> addresses = FreePorts.addresses(1);
  private NodeProcesses shell;
  private Process node;
  private Process worker;

  WorkerEndToEndTest() throws IOException {}

  @BeforeEach
  void startNode() throws Exception {
    shell = new NodeProcesses(folder, addresses);
    node = shell.startMember(1, addresses, "d1");
    shell.submit("put jobs/1 \"\"\nput jobs/2 b\n").assertExit(0);
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (worker != null) {
      worker.destroyForcibly();
    }
    shell.killAll();
  }

  private void startWorker(String options, String script) throws IOException {
    Files.writeString(folder.resolve("work"), script);
    worker =
        shell
            .script("exec $RAFTCTL get jobs/ --prefix --take " + options + " -- sh work")
            .inOwnSession()
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until("the job runs", () -> Files.exists(folder.resolve("runs")));
  }

  private List<String> jobs() throws Exception {
    return shell
        .run("keys", "jobs/")
        .out()
        .lines()
        .filter(key -> !key.contains(".attempts"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--follow", "--grace 1m"})
  void signalLetsTheRunningJobFinish(String options) throws Exception {
    startWorker(options, WAITING);

    worker.destroy();
    assertThat(jobs()).hasSize(3);
    Files.createFile(folder.resolve("ends"));

    assertThat(worker.waitFor()).isZero();
    assertThat(jobs()).containsExactly("jobs/2");
  }

  @Test
  void jobIsKilledAndFreeAfterTheGracePeriod() throws Exception {
    startWorker("--follow --grace 1s --ttl 1h", WAITING);

    worker.destroy();

    assertThat(worker.waitFor()).isZero();
    assertThat(jobs()).containsExactly("jobs/1", "jobs/2");
  }

  @Test
  void jobThatGetsTheSignalTooRunsAgainAlthoughItsTrapSucceeds() throws Exception {
    startWorker("--follow --ttl 1h", "trap 'exit 0' TERM; " + WAITING);

    shell.script("kill -TERM -" + worker.pid()).run().assertExit(0);

    assertThat(worker.waitFor()).isZero();
    assertThat(jobs()).containsExactly("jobs/1", "jobs/2");
  }

  @Test
  void killedWorkerEndsItsJobButNotTheDaemonOfAnEarlierOne() throws Exception {
    startWorker(
        "--follow",
        """
        sleep 600 &
        echo $! >"pid${RAFTCTL_JOB_KEY#jobs/}"
        [ "$RAFTCTL_JOB_KEY" = jobs/1 ] || { touch runs; wait; }
        """);
    ProcessHandle daemon = process("pid1");
    ProcessHandle child = process("pid2");

    worker.destroyForcibly();

    Await.until("the job has ended", () -> child.info().command().isEmpty());
    assertThat(daemon.info().command()).isPresent();
    daemon.destroy();
  }

  private ProcessHandle process(String file) throws IOException {
    long pid = Long.parseLong(Files.readString(folder.resolve(file)).strip());
    return ProcessHandle.of(pid).orElseThrow();
  }

  @Test
  void workerOutlastsAnOutage() throws Exception {
    startWorker("--follow --timeout 1s", "touch runs; echo $RAFTCTL_JOB_KEY >>done");
    Await.until("the queue is empty", () -> jobs().isEmpty());
    node.destroyForcibly().waitFor();
    Await.until(
        "the worker says so",
        () -> Files.readString(folder.resolve("err")).contains("waiting for the cluster"));

    shell.startMember(1, addresses, "d1");
    shell.assertOk("OK\n", "put", "jobs/3", "c", "--timeout=1m");

    Await.until(
        "the job is done", () -> Files.readString(folder.resolve("done")).contains("jobs/3"));
    worker.destroy();
    assertThat(worker.waitFor()).isZero();
  }

  @Test
  void commandCanCopyAnEmptyJob() throws Exception {
    startWorker("", "touch runs; exec $RAFTCTL put copy --file -");

    assertThat(worker.waitFor()).isZero();
    shell.assertOk("\n", "get", "copy");
  }
}
