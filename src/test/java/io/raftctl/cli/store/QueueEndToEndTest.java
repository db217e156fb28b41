package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Several lasting workers, while they and the leaders are killed.
@EnabledOnOs(OS.LINUX)
@EndToEnd
@Soak
class QueueEndToEndTest {
  private static final int JOBS = 10_000;
  private static final int WORKERS = 6;
  private static final int JOBS_PER_KILL = 250;
  private static final int JOBS_PER_FAILOVER = 1000;

  /// Each tenth job fails at its first attempt, and each hundredth always. The file lock shows two
  /// runs at the same time.
  private static final String WORK =
      """
      read -r job
      exec 9>"locks/$job"
      flock -n 9 || echo "$job" >>overlaps
      case $job.$RAFTCTL_JOB_ATTEMPT in *0.1 | *00.*) exit 1 ;; esac
      echo "$job" >>done
      """;

  private static final int FAILING_JOBS = JOBS / 100;

  private static final String WORKER =
      "exec $RAFTCTL get jobs/ --prefix --take --follow --max-attempts 4 -- sh work";

  @TempDir private Path folder;
  private NodeProcesses shell;
  private final List<Process> workers = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    workers.forEach(QueueEndToEndTest::kill);
    shell.killAll();
  }

  private static void kill(Process worker) {
    List<ProcessHandle> children = worker.children().toList();
    worker.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  private Process startWorker() throws IOException {
    return shell.script(WORKER).inOwnSession().start(folder.resolve("out"), folder.resolve("err"));
  }

  private long done() throws IOException {
    return Files.readAllLines(folder.resolve("done")).stream().distinct().count();
  }

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void allJobsSucceedOrAreSetAsideWhileWorkersAndLeadersAreKilled() throws Exception {
    List<String> addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
    List<Process> nodes = new ArrayList<>();
    for (int id = 1; id <= addresses.size(); id++) {
      nodes.add(shell.startMember(id, addresses, "d" + id));
    }
    Files.writeString(folder.resolve("work"), WORK);
    Files.createFile(folder.resolve("done"));
    Files.createDirectory(folder.resolve("locks"));
    shell
        .submit(
            IntStream.rangeClosed(1, JOBS)
                .mapToObj("put jobs/%1$05d %1$d\n"::formatted)
                .collect(Collectors.joining()))
        .assertExit(0);
    for (int i = 0; i < WORKERS; i++) {
      workers.add(startWorker());
    }

    for (int count = JOBS_PER_KILL; count < JOBS; count += JOBS_PER_KILL) {
      int wanted = count;
      Await.until(wanted + " jobs have succeeded", () -> done() >= wanted);
      kill(workers.removeFirst());
      workers.add(startWorker());
      if (count % JOBS_PER_FAILOVER == 0) {
        int leader = Integer.parseInt(shell.awaitLeader());
        nodes.get(leader - 1).destroyForcibly().waitFor();
        nodes.set(leader - 1, shell.startMember(leader, addresses, "d" + leader));
      }
    }

    Await.until(
        "the queue is empty",
        () -> shell.run("du", "jobs/", "-o", "json").out().contains("\"count\":0"));
    assertThat(done()).isEqualTo(JOBS - FAILING_JOBS);
    assertThat(shell.run("keys", "failed/jobs/").out().lines())
        .hasSize(FAILING_JOBS)
        .allMatch(key -> key.endsWith("00"));
    assertThat(folder.resolve("overlaps")).doesNotExist();
  }
}
