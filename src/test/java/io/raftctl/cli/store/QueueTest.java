package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.request.Bytes;
import io.raftctl.system.HostName;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `get --prefix --take` against a node. Each test has a queue of its own.
@Slow
class QueueTest {
  /// A job that runs until the test lets it succeed. Its value is in the names of both files.
  private static final String WAITING =
      "job=$(cat); touch $job.runs; until [ -e $job.ends ]; do sleep 0.05; done";

  @TempDir private static Path folder;
  private static OneNodeStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(folder);
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  private static Run run(String line) {
    return store.shell.run(line.split(" "));
  }

  private static OneNodeStore.End work(String queueAndOptions, String script) {
    Stream<String> own = Stream.of((queueAndOptions + " --prefix --take").split(" "));
    return store.run(
        GetCommand::new,
        Stream.concat(own, Stream.of("--", "sh", "-c", script)).toArray(String[]::new));
  }

  private static CompletableFuture<OneNodeStore.End> startWaiting(String queue, String value) {
    var worker =
        CompletableFuture.supplyAsync(() -> work(queue, WAITING), Thread::startVirtualThread);
    Await.until("the job runs", () -> Files.exists(folder.resolve(value + ".runs")));
    return worker;
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(folder.resolve(file));
  }

  /// The lock of a job that waits for a retry comes after the job's note.
  private static String waitingLock(String job) {
    return run("keys " + job + "/").out().lines().toList().getLast();
  }

  private static void endWait(String job) {
    run("del " + waitingLock(job));
  }

  @Test
  void jobThatSucceedsIsDeletedWithItsLock() throws IOException {
    run("put a/1 resize");

    var end = work("a/", "echo $(cat) $RAFTCTL_JOB_KEY $RAFTCTL_JOB_VALUE $RAFTCTL_JOB_ATTEMPT >a");

    assertThat(end).isEqualTo(new OneNodeStore.End(0, ""));
    assertThat(lines("a")).containsExactly("resize a/1 resize 1");
    assertThat(run("keys a/").out()).isEmpty();
    assertThat(work("a/", "true").code()).isEqualTo(1);
  }

  @Test
  void failedJobWaitsWhileOthersRunAndReturnsWithAHigherFence() throws IOException {
    run("put b/1 fails");
    run("put b/2 works");
    String script =
        "echo $RAFTCTL_JOB_VALUE $RAFTCTL_JOB_ATTEMPT >>b; echo $RAFTCTL_FENCE >>b.fences;"
            + " [ $(cat) = works ] || exit 7";

    assertThat(work("b/ --ttl 1h", script).code()).isEqualTo(7);
    assertThat(work("b/", script).code()).isZero();
    assertThat(work("b/", script).err()).contains("wait for a retry");
    endWait("b/1");
    assertThat(work("b/ --ttl 2s", script).code()).isEqualTo(7);
    assertThat(work("b/ --wait 1m", script).code()).isEqualTo(7);

    assertThat(lines("b")).containsExactly("fails 1", "works 1", "fails 2", "fails 3");
    assertThat(lines("b.fences").stream().map(Long::valueOf)).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void onlyRunsCountAsAttemptsAndAPutMakesANewJob() throws IOException {
    String script = "echo $RAFTCTL_JOB_ATTEMPT >>i; exit 1";
    for (int put = 0; put < 6; put++) {
      run("put i/1 x");
    }
    work("i/", script);
    endWait("i/1");
    assertThat(
            store.run(GetCommand::new, "i/", "--prefix", "--take", "--", "no-such-program").code())
        .isEqualTo(127);
    endWait("i/1");
    work("i/", script);
    endWait("i/1");
    run("put i/1 y");
    work("i/", script);

    assertThat(lines("i")).containsExactly("1", "2", "1");
  }

  @Test
  void failedJobWaitsLongerEachTimeAndThenHasItsPlaceAgain() throws IOException {
    run("put j/1 urgent");
    run("put j/2 other");
    List<Long> waits = new ArrayList<>();
    for (int attempt = 0; attempt < 3; attempt++) {
      work("j/ --backoff 100s", "echo $(cat) >>j; exit 3");
      waits.add(run("ttl " + waitingLock("j/1") + " -o json").json().getLong("ttlSeconds"));
      assertThat(run("get j/1/ --prefix").out()).contains("waiting for a retry", "exitCode\\\":3");
      endWait("j/1");
    }

    assertThat(waits).containsExactly(100L, 200L, 400L);
    assertThat(lines("j")).containsExactly("urgent", "urgent", "urgent");
  }

  @Test
  void lastingWorkerRunsAllJobsAndSetsAsideThoseThatKeepFailing() throws IOException {
    store.shell.run("put", "k/1", "");
    run("put k/2 works");

    var end =
        work(
            "k/ --until-empty --max-attempts 2",
            "echo $RAFTCTL_JOB_KEY >>k; [ -n \"$(cat)\" ] || exit 9");

    assertThat(end.code()).isZero();
    assertThat(end.err()).hasLineCount(2).contains("exit code 9", "moved to 'failed/k/1'");
    assertThat(lines("k")).containsExactly("k/1", "k/2", "k/1");
    assertThat(run("keys k/").out()).isEmpty();
    assertThat(run("get failed/k/ --prefix").out()).isEqualTo("failed/k/1 \"\"\n");
    assertThat(run("get failed/reasons/k/1").json())
        .containsEntry("attempts", 2)
        .containsEntry("exitCode", 9)
        .containsEntry("host", HostName.ofThisMachine());
  }

  @Test
  void attemptOfAWorkerThatIsGoneCounts() {
    run("put l/1 l");
    var worker = startWaiting("l/", "l");
    Await.until("the attempt is noted", () -> run("keys l/").out().contains(".attempts"));
    assertThat(run("get l/ --prefix").out()).contains("running on " + HostName.ofThisMachine());
    endWait("l/1");
    assertThat(worker.join().code()).isEqualTo(123);

    var end = work("l/ --until-empty --max-attempts 1 --dead-letter dead/", "touch l.again");

    assertThat(end.code()).isZero();
    assertThat(folder.resolve("l.again")).doesNotExist();
    assertThat(run("get dead/reasons/l/1").json()).containsEntry("exitCode", null);
  }

  @Test
  void lastingWorkerEndsIfItsCommandCannotBeRun() {
    run("put m/1 m");
    String line = "m/ --prefix --take --follow --max-attempts 1 -- no-such-program";

    assertThat(store.run(GetCommand::new, line.split(" ")).code()).isEqualTo(127);
    assertThat(run("get m/1").out()).isEqualTo("m\n");
  }

  @Test
  void runningJobGoesToNoOtherWorker() throws IOException {
    run("put c/1 c");
    var worker = startWaiting("c/", "c");

    assertThat(work("c/", "true").code()).isEqualTo(1);
    assertThat(run("get c/ --prefix --take").code()).isEqualTo(ExitCode.NEGATIVE);

    Files.createFile(folder.resolve("c.ends"));
    assertThat(worker.join().code()).isZero();
  }

  @Test
  void jobThatIsPutAgainWhileItRunsStaysInTheQueue() throws IOException {
    run("put d/1 d");
    var worker = startWaiting("d/", "d");
    Await.until("the attempt counts", () -> run("get d/ --prefix").out().contains(".attempts"));

    run("put d/1 newer");
    Files.createFile(folder.resolve("d.ends"));

    assertThat(worker.join().code()).isZero();
    assertThat(run("get d/ --prefix").out()).isEqualTo("d/1 newer\n");
  }

  @Test
  void lostLockKillsTheCommandAndKeepsTheJob() {
    run("put e/1 e --ttl 1h");
    var worker = startWaiting("e/", "e");

    run("del e/1/ --prefix");

    assertThat(worker.join().code()).isEqualTo(123);
    assertThat(run("get e/1").out()).isEqualTo("e\n");
    assertThat(run("ttl e/1").code()).as("the job keeps its lease").isEqualTo(ExitCode.DONE);
  }

  @Test
  void lockWithTheNameOfTheQueueIsNoJob() {
    run("put f/resize cat.png");
    StoreClient client = store.client();
    try (Candidate lock = new Candidate("f", Bytes.EMPTY, Duration.ofMinutes(1), client)) {
      assertThat(run("get f/ --prefix --take").out()).isEqualTo("cat.png\n");
      assertThat(run("get f/ --prefix --take").code()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(run("keys f/").out()).isEqualTo(lock.key() + "\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"g/1 --take", "g/ --prefix --take", "g/ --prefix --take -o json"})
  void keyThatCannotBePrintedIsPutBack(String arguments) {
    run("put g/1 g --ttl 1h");

    Run take = store.shell.runWithClosedOutput(("get " + arguments).split(" "));

    assertThat(take.code()).isEqualTo(ExitCode.FAILED);
    assertThat(take.err()).contains("it was put back");
    assertThat(run("get g/1").out()).isEqualTo("g\n");
    assertThat(run("ttl g/1").code()).isEqualTo(ExitCode.DONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "h/ --prefix -- true",
        "h/1 --take -- true",
        "h/ --prefix --take --ttl 5s",
        "h/ --prefix --take --follow",
        "h/ --prefix --take --follow --wait 1s -- true",
        "h/ --prefix --take --dead-letter d/ -- true",
        "fail --prefix --take --max-attempts 2 -- true",
        "h/ h/2"
      })
  void commandAndItsOptionsNeedAQueue(String arguments) {
    assertThat(run("get " + arguments).code()).isEqualTo(ExitCode.USAGE);
  }
}
