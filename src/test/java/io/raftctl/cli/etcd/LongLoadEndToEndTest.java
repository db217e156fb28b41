package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.system.process.ProcessTable;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three members with 2 GB of data and 512 MB of memory each, for an hour, with a kill every few
/// minutes. `-Dload.minutes` and `-Dload.megabytes` change that. It needs root and cgroups.
@EndToEnd
@Soak
class LongLoadEndToEndTest {
  private static final int MINUTES = Integer.getInteger("load.minutes", 60);
  private static final long DATA_BYTES = Integer.getInteger("load.megabytes", 2048) * (1L << 20);
  private static final int KEYS = (int) (DATA_BYTES / SteadyClients.VALUE_BYTES_MEAN);
  private static final long MEMORY_BYTES = 512 << 20;

  /// Together they write 500 times a second.
  private static final int WRITERS = 32;

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(64);
  private static final int WRITES_PER_MINUTE = 30_000;

  /// The figure of docs/operate/capacity.md.
  private static final long DISK_BYTES_MAX = 4 * DATA_BYTES + (500 << 20);

  /// One for each value file, and some for the log, the sockets and Java.
  private static final long DESCRIPTORS_MAX = DISK_BYTES_MAX / (32 << 20) + 100;

  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(WRITERS + 8);
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<Path> groups = new ArrayList<>();

  @TempDir private Path folder;

  private interface Job {
    void run() throws Exception;
  }

  @AfterEach
  void stop() throws IOException {
    threads.shutdownNow();
    for (Path group : groups) {
      Files.delete(group);
    }
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void nothingIsLostAndNothingGrows() throws Exception {
    try (EtcdMembers members = new EtcdMembers(folder, "http");
        SteadyClients clients =
            new SteadyClients(
                IntStream.rangeClosed(1, 3).mapToObj(members::client).toList(), KEYS)) {
      members.javaOptions = "-XX:MaxRAMPercentage=60";
      members.flags = List.of("--quota-backend-bytes=8589934592");
      for (int member = 1; member <= 3; member++) {
        groups.add(limitedGroup(member));
        launch(members, member);
      }
      fill(clients);
      clients.beginWatchAtLastWrite();
      List<Future<?>> writes = startLoad(clients);

      Instant end = Instant.now().plus(Duration.ofMinutes(MINUTES));
      for (int round = 1; Instant.now().isBefore(end); round++) {
        runRound(members, clients, round);
        checkResources(members, "round " + round + ", revision " + clients.revision());
      }

      writes.forEach(it -> it.cancel(false));
      clients.readAllAtEachMember();
      Await.until("the watch has reported all writes", clients::hasWatchedAllWrites);
      Await.until("all leases have ended", () -> clients.leasedKeys() == 0);
      assertThat(failures).isEmpty();
    }
  }

  /// A cgroup of version 1 or 2 with the limit of the memory.
  private static Path limitedGroup(int member) throws IOException {
    String name = "raftctl-" + ProcessHandle.current().pid() + "-" + member;
    Optional<String> own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(":memory:"))
            .map(line -> line.substring(line.indexOf(":memory:") + ":memory:".length()))
            .findAny();
    Path group =
        Files.createDirectory(
            Path.of("/sys/fs/cgroup", own.map("memory"::concat).orElse(""), name));
    Files.writeString(
        group.resolve(own.isPresent() ? "memory.limit_in_bytes" : "memory.max"), "" + MEMORY_BYTES);
    return group;
  }

  private void launch(EtcdMembers members, int member) throws IOException {
    String enter = "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"";
    members.program =
        List.of("sh", "-c", enter, groups.get(member - 1).toString(), Launcher.PATH, "etcd");
    members.launch(member);
  }

  private void fill(SteadyClients clients) throws InterruptedException, ExecutionException {
    AtomicInteger next = new AtomicInteger();
    Callable<Void> writer =
        () -> {
          for (int key = next.getAndIncrement(); key < KEYS; key = next.getAndIncrement()) {
            clients.write(key);
          }
          return null;
        };
    for (Future<Void> done : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
      done.get();
    }
  }

  /// @return the jobs that write
  private List<Future<?>> startLoad(SteadyClients clients) {
    List<Future<?>> writes = new ArrayList<>();
    for (int writer = 0; writer < WRITERS; writer++) {
      int own = writer;
      writes.add(every(WRITE_INTERVAL, () -> clients.write(any(KEYS / WRITERS) * WRITERS + own)));
    }
    writes.add(every(Duration.ofMillis(500), clients::writeWithLease));
    writes.add(every(Duration.ofSeconds(30), clients::compact));
    var _ = every(Duration.ofSeconds(1), () -> clients.readPage(any(KEYS)));
    var _ = every(Duration.ofMillis(100), clients::watch);
    return writes;
  }

  private static int any(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  private Future<?> every(Duration pause, Job job) {
    Runnable checked =
        () -> {
          try {
            job.run();
          } catch (Exception | AssertionError e) {
            failures.add(e);
          }
        };
    return threads.scheduleWithFixedDelay(checked, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Kills a member. In every fourth round, it misses so many writes that it needs a snapshot.
  private void runRound(EtcdMembers members, SteadyClients clients, int round) throws Exception {
    int victim = 1 + round % 3;
    members.kill(victim);
    awaitWrites(clients, round % 4 == 2 ? 3 * WRITES_PER_MINUTE : WRITES_PER_MINUTE / 10);
    launch(members, victim);
    awaitWrites(clients, 3 * WRITES_PER_MINUTE / 2);
  }

  private void awaitWrites(SteadyClients clients, int count) {
    long wanted = clients.revision() + count;
    Await.until(
        "the clients have written revision " + wanted,
        Duration.ofMinutes(15),
        () -> clients.revision() >= wanted || !failures.isEmpty());
    assertThat(failures).isEmpty();
  }

  private void checkResources(EtcdMembers members, String when) throws Exception {
    for (int member = 1; member <= 3; member++) {
      Path process = Path.of("/proc/" + members.pid(member));
      assertThat(process).as("%s", members.log(member)).exists();
      String used = ProcessRun.Order.of(folder, "du", "-sb", "data" + member).run().out();
      long diskBytes = Long.parseLong(used.substring(0, used.indexOf('\t')));
      long descriptors;
      try (Stream<Path> open = Files.list(process.resolve("fd"))) {
        descriptors = open.count();
      }
      System.out.printf(
          "%s, member %d: memory %d MiB, disk %d MiB, %d descriptors, %d snapshots received%n",
          when,
          member,
          ProcessTable.residentBytes(members.pid(member)).orElseThrow() >> 20,
          diskBytes >> 20,
          descriptors,
          members.log(member).lines().filter(it -> it.contains("received the snapshot")).count());
      assertThat(diskBytes).isLessThan(DISK_BYTES_MAX);
      assertThat(descriptors).isLessThan(DESCRIPTORS_MAX);
    }
  }
}
