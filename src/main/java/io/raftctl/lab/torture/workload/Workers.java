package io.raftctl.lab.torture.workload;

import io.raftctl.api.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.torture.watch.Watchers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The clients of a round's workload. Each has a thread and runs one operation at a time.
public final class Workers implements AutoCloseable {
  private static final int CLIENTS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The timeout of some clients. It is short, so that the history has operations with unknown
  /// outcomes.
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  /// Attempts to create an object, and to read it back.
  private static final int TRIES = 3;

  private final Workload workload;
  private final List<String> keys;
  private final FencingTokens tokens = new FencingTokens();

  /// Null unless the workload is [Workload#WATCH].
  private final @Nullable Watchers watchers;

  private Optional<String> brokenByWatch = Optional.empty();
  private final RecordingClient first;
  private final Routine reader;
  private final List<Routine> routines = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final long nanosBetween;
  private volatile boolean stopped;

  /// The first unexpected error of a client. Its last operation is then missing in the history.
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /// @param prefix of the objects' keys
  /// @param rate the largest number of calls of [Routine#runOnce] a second, by all clients together
  public Workers(
      Workload workload,
      String prefix,
      int rate,
      Endpoints endpoints,
      Recorder recorder,
      Random random) {
    this.workload = workload;
    this.nanosBetween = 1_000_000_000L * CLIENTS / Math.max(1, rate);
    this.keys =
        IntStream.rangeClosed(1, workload.keys())
            .mapToObj(it -> prefix + workload.prefix() + it)
            .toList();
    this.watchers =
        workload == Workload.WATCH
            ? new Watchers(endpoints, prefix + workload.prefix(), keys.getFirst(), keys.getLast())
            : null;
    this.first = new RecordingClient(endpoints, recorder, TIMEOUT);
    this.reader = routine(first, new Random(0));
    for (int i = 0; i < CLIENTS; i++) {
      Duration timeout = i % 2 == 0 ? TIMEOUT : SHORT_TIMEOUT;
      RecordingClient client = new RecordingClient(endpoints, recorder, timeout);

      routines.add(routine(client, new Random(random.nextLong())));
    }
  }

  private Routine routine(RecordingClient client, Random random) {
    return switch (workload) {
      case REGISTER -> new RegisterRoutine(client, keys, random);
      case APPEND -> new AppendRoutine(client, keys, random);
      case LOCK -> new LockRoutine(client, keys, random);
      case LEASE_LOCK -> new LeaseLockRoutine(client, keys, random, tokens);
      case BANK -> new BankRoutine(client, keys, random);
      case WATCH ->
          new WatchRoutine(
              client, keys.subList(0, keys.size() - 1), random, Objects.requireNonNull(watchers));
    };
  }

  public List<String> keys() {
    return keys;
  }

  /// Creates the objects and starts the clients.
  ///
  /// @throws ClusterException if an object cannot be created
  public void start() throws InterruptedException {
    if (watchers != null) {
      watchers.begin();
    }
    for (String key : keys.reversed()) { // The compaction needs changes after the quiet key's.
      switch (workload) {
        case REGISTER -> {} // Registers begin without a value.
        case APPEND -> {
          String item = first.newValue();
          long call = first.now();
          make(key, AppendRoutine.begunWith(item));
          first.record(Function.APPEND, key, Value.of(item), Value.ABSENT, call, Result.DONE);
        }
        case LOCK -> make(key, LockRoutine.FREE);
        case LEASE_LOCK -> makeRegister(key, LeaseLockRoutine.UNWRITTEN);
        case BANK -> makeRegister(key, BankRoutine.OPENED);
        case WATCH -> makeRegister(key, first.newValue());
      }
    }
    if (watchers != null) {
      watchers.startCompactions();
    }
    for (Routine routine : routines) {
      threads.add(Thread.ofPlatform().daemon().name("worker").start(() -> work(routine)));
    }
  }

  /// Creates a register, and records its first value.
  private void makeRegister(String key, String value) throws InterruptedException {
    long call = first.now();
    make(key, value);
    first.record(Function.PUT, key, Value.of(value), Value.ABSENT, call, Result.DONE);
  }

  private void make(String key, String value) throws InterruptedException {
    for (int i = 0; i < TRIES; i++) {
      if (first.submitAndResolve("put " + key + " " + value).done()) {
        return;
      }
    }
    throw ClusterException.negative(
        "the cluster did not accept 'put " + key + " " + value + "'", "see 'raftctl status'");
  }

  private void work(Routine routine) {
    try {
      while (!stopped) {
        routine.runOnce();
        LockSupport.parkNanos(nanosBetween);
      }
      routine.end();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The run has been closed.
    } catch (RuntimeException | Error e) {
      failure.compareAndSet(null, e);
    }
  }

  /// Stops the clients, and waits until all their operations have ended.
  ///
  /// @throws ClusterException if the quiet key of the watches cannot be written
  public void finish() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    if (watchers != null) {
      makeRegister(keys.getLast(), first.newValue());
    }
  }

  /// Reads every object once more for the history, after the clients have finished. Also waits for
  /// the last events of the watches.
  ///
  /// @throws ClusterException if an object cannot be read
  public void readBack() throws InterruptedException {
    for (String key : keys) {
      readBack(key);
    }
    if (watchers != null) {
      brokenByWatch = watchers.violation();
    }
  }

  private void readBack(String key) throws InterruptedException {
    for (int i = 0; i < TRIES; i++) {
      if (reader.readObject(key)) {
        return;
      }
    }
    throw ClusterException.negative(
        "the cluster did not answer a read of " + key, "see 'raftctl status'");
  }

  /// A violation that a client found, and that the history alone would not show.
  public Optional<String> broken() {
    Throwable error = failure.get();
    if (error != null) {
      return Optional.of("a client of the workload failed: " + error);
    }
    return Stream.concat(Stream.of(reader), routines.stream())
        .flatMap(it -> it.broken().stream())
        .findFirst()
        .or(tokens::broken)
        .or(() -> brokenByWatch);
  }

  @Override
  public void close() {
    stopped = true;
    threads.forEach(Thread::interrupt);
    routines.forEach(routine -> routine.client.close());
    first.close();
    if (watchers != null) {
      watchers.close();
    }
  }
}
