package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.RunningCluster;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.system.process.BackgroundProcess;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.ProcessTable;
import io.raftctl.system.process.Signal;
import io.raftctl.system.process.Watchdog;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// One node of a local cluster, and its process if it runs.
///
/// The standard input of an attached process is a pipe from its parent. The process ends when that
/// pipe closes, so it does not outlive a parent that is killed. Any thread may call.
public final class NodeProcess {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  /// The exit code of a node that its cluster does not accept as a member.
  private static final int EXPELLED = 5;

  /// The `--exec-timeout` of the nodes, unless the user's environment has another one. After this
  /// time without a reply from the state machine's program, the nodes skip the command.
  private static final String EXEC_TIMEOUT = "10s";

  /// The settings of `raftctl node` that the user may have set for another node. Nodes of a local
  /// cluster get theirs by their command lines only. Other settings, such as
  /// `RAFTCTL_SNAPSHOT_BYTES`, count for all nodes that this process starts.
  private static final Set<String> SETTINGS =
      Set.of(
          "RAFTCTL_BLOCK",
          "RAFTCTL_CLUSTER",
          "RAFTCTL_DATA_DIR",
          "RAFTCTL_EXEC",
          "RAFTCTL_EXEC_PROTOCOL",
          "RAFTCTL_FAULTS",
          "RAFTCTL_HTTP",
          "RAFTCTL_ID",
          "RAFTCTL_INSECURE",
          "RAFTCTL_JOIN",
          "RAFTCTL_REJOIN",
          "RAFTCTL_LISTEN",
          "RAFTCTL_MESSAGE_DELAY",
          "RAFTCTL_PEERS",
          "RAFTCTL_READY_FILE",
          "RAFTCTL_SECRET_FILE",
          "RAFTCTL_TLS_CA",
          "RAFTCTL_TLS_CERT",
          "RAFTCTL_TLS_HOST",
          "RAFTCTL_BOOTSTRAP_MAJORITY",
          "RAFTCTL_TLS_KEY",
          "RAFTCTL_TLS_MIN_VERSION",
          "RAFTCTL_TLS_MODE");

  /// The state of the process.
  public enum State {
    RUNNING,
    PAUSED,
    DOWN
  }

  private static final class Running {
    final ProcessIdentity identity;
    final CompletableFuture<OptionalInt> exit;

    /// Null if another session has started the process.
    final @Nullable Process child;

    volatile boolean endExpected;

    /// Whether this session has paused the process.
    volatile boolean paused;

    volatile @Nullable Watchdog guard;

    /// The requests to send when the pause ends, in their order. Guarded by itself, also while they
    /// are sent.
    final List<Runnable> delayed = new ArrayList<>();

    Running(
        ProcessIdentity identity, CompletableFuture<OptionalInt> exit, @Nullable Process child) {
      this.identity = identity;
      this.exit = exit;
      this.child = child;
    }

    /// Java reports the end of a process that is no child up to five seconds late.
    boolean hasEnded() {
      if (child == null && !exit.isDone() && !identity.alive()) {
        exit.complete(OptionalInt.empty());
      }
      return exit.isDone();
    }

    /// Java delays its exit by 0.3 s while a thread reads standard input.
    void closeInput() {
      try {
        if (child != null) {
          child.getOutputStream().close();
        }
      } catch (IOException e) {
        // The process has ended already.
      }
    }

    void releaseGuard() {
      Watchdog known = guard;
      guard = null;
      if (known != null) {
        known.close();
      }
    }
  }

  private final NodeDescription node;
  private final ClusterDirectory directory;
  private final LocalCluster cluster;
  private final boolean detached;
  private volatile @Nullable Running running;
  private volatile long logStart;
  private volatile boolean logNamed;

  NodeProcess(NodeDescription node, LocalCluster cluster, boolean detached) {
    this.node = node;
    this.directory = cluster.directory();
    this.cluster = cluster;
    this.detached = detached;
    takeOver(node.process());
  }

  public String id() {
    return node.id();
  }

  /// Injects faults into the node's disk and clock.
  public MachineFaultsClient machine() {
    return new MachineFaultsClient(node.id(), node.http(), cluster.credentials());
  }

  public String address() {
    return node.address();
  }

  public Path log() {
    return node.log();
  }

  /// Whether an error has named the log. The user may then read it after the end of the cluster.
  boolean logNamed() {
    return logNamed;
  }

  private String logHint() {
    logNamed = true;
    return "its log is " + log();
  }

  /// The process, or null if it has ended or never started.
  private @Nullable Running alive() {
    Running now = running;
    return now == null || now.hasEnded() ? null : now;
  }

  public State state() {
    return state(running);
  }

  /// Any session may have paused or resumed the process. Linux reports its state. On other systems,
  /// a file of the cluster does.
  private State state(@Nullable Running process) {
    if (process == null || process.hasEnded()) {
      return State.DOWN;
    }
    long pid = process.identity.pid();
    boolean paused =
        ProcessTable.isStopped(pid).orElseGet(() -> Files.exists(directory.pausedFile(id())));
    return paused ? State.PAUSED : State.RUNNING;
  }

  /// Whether the process has ended because the cluster does not accept the node as a member.
  boolean expelled() {
    Running now = running;
    return now != null && now.exit.isDone() && now.exit.join().equals(OptionalInt.of(EXPELLED));
  }

  public NodeDescription description() {
    Running now = alive();
    return node.withProcess(now == null ? null : now.identity);
  }

  /// Starts the process; `awaitReady` waits until it serves.
  synchronized void start(ClusterDescription now) {
    assert state() == State.DOWN : "one process a node";
    List<String> words = cluster.command(node, now, !detached);
    try {
      Files.deleteIfExists(directory.readyFile(id()));
      Files.deleteIfExists(directory.pausedFile(id()));
      TimedFaults.forget(directory, id());
      logStart = Files.exists(node.log()) ? Files.size(node.log()) : 0;
      ProcessBuilder builder =
          (detached ? BackgroundProcess.detached(words) : BackgroundProcess.attached(words))
              .directory(directory.path().toFile())
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(node.log().toFile()));
      replaceSettings(builder.environment());
      builder.environment().put(RunningCluster.NAME_VARIABLE, now.name());
      Process process = builder.start();
      var exit = process.onExit().thenApply(ended -> OptionalInt.of(ended.exitValue()));
      watch(new Running(ProcessIdentity.of(process.toHandle()), exit, process));
    } catch (IOException e) {
      throw FileErrors.failed("cannot start node " + id(), e);
    }
  }

  /// Removes the settings of another node. Other settings count unless the command line has them.
  static void replaceSettings(Map<String, String> environment) {
    environment.keySet().removeAll(SETTINGS);
    environment.putIfAbsent("RAFTCTL_EXEC_TIMEOUT", EXEC_TIMEOUT);
  }

  /// Waits until the node serves. If the process ends before, the error quotes its last output.
  void awaitReady(Deadline deadline) {
    while (!Files.exists(directory.readyFile(id()))) {
      Running now = alive();
      if (now == null) {
        throw ClusterException.local(
            "node " + id() + " failed to start: " + lastOutput(), logHint());
      }
      if (deadline.isOver()) {
        throw ClusterException.unavailable(
            "node " + id() + " is not ready in time: " + lastOutput(), logHint());
      }
      if (!waitForEnd(now, Duration.ofMillis(10)) && Thread.currentThread().isInterrupted()) {
        throw ClusterException.unavailable("interrupted while node " + id() + " starts", "");
      }
    }
  }

  /// Kills the process, as in a crash. Returns false if there was none, or if it has not ended in
  /// time.
  public boolean kill() {
    return end(Signal.KILL, KILL_TIMEOUT);
  }

  /// Asks the process to end, and kills it if it does not. Returns false if there was none, or if
  /// it has not ended in time.
  public boolean stop() {
    Running now = send(Signal.TERM);
    if (now == null) {
      return false;
    }
    now.closeInput();
    return waitForEnd(now, STOP_TIMEOUT) || kill();
  }

  /// Sends SIGTERM and nothing else. Returns false if there was no process, or if it has not ended
  /// in time.
  boolean terminate(Duration atMost) {
    return end(Signal.TERM, atMost);
  }

  /// From now on, an end of the process is not reported.
  public void expectEnd() {
    Running now = running;
    if (now != null) {
      now.endExpected = true;
    }
  }

  /// From now on, an end of the process is reported again.
  public void reportEnd() {
    Running now = alive();
    if (now != null) {
      now.endExpected = false;
    }
  }

  /// Fails with the last output of the process if it has ended.
  void requireRunning() {
    if (state() == State.DOWN) {
      throw ClusterException.local("node " + id() + " ended: " + lastOutput(), logHint());
    }
  }

  /// Freezes the process. Its connections stay open, but nothing answers.
  public boolean pause() {
    Running now = running;
    if (state() != State.RUNNING || now == null) {
      return false;
    }
    now.releaseGuard(); // Somebody else may have ended an earlier pause.
    // A frozen process cannot detect the end of its parent, so a guard does.
    now.guard = detached ? null : guard(now.identity);
    now.paused = Signal.STOP.sendTo(now.identity);
    if (now.paused && ProcessTable.isStopped(now.identity.pid()).isEmpty()) {
      notePause(true);
    }
    // The process sends nothing once the signal has taken effect.
    var _ = Polling.untilOrFail(KILL_TIMEOUT, () -> state(now) != State.RUNNING);
    if (now.exit.isDone()) {
      now.releaseGuard(); // The process has ended in the meantime, and its pid may be reused.
    }
    return now.paused;
  }

  private static Watchdog guard(ProcessIdentity process) {
    try {
      Watchdog guard = Watchdog.sending(Signal.KILL);
      guard.guard(process.pid());
      return guard;
    } catch (IOException e) {
      throw ClusterException.local(
          "cannot pause the node, because its watchdog does not start: " + e.getMessage(),
          Watchdog.START_HINT);
    }
  }

  private void notePause(boolean isPaused) {
    Path file = directory.pausedFile(id());
    try {
      if (isPaused) {
        Files.createDirectories(directory.faults());
        Files.write(file, new byte[0]);
      } else {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot record the pause of node " + id(), e);
    }
  }

  /// Makes the clock of the node jump ahead, now or at the end of a pause. Returns false if the
  /// node is down.
  public boolean jumpClock(Duration by) {
    if (state() == State.DOWN) {
      return false;
    }
    AtomicBoolean mayHaveJumped = new AtomicBoolean();
    request(() -> {
      // A delayed request that fails is sent again. The clock would jump a second time if only
      // the answer was lost.
      if (mayHaveJumped.get()) {
        return;
      }
      try {
        machine().jumpClock(by);
      } catch (ClusterException e) {
        mayHaveJumped.set(e.is(ErrorCode.INDETERMINATE));
        throw e;
      }
    });
    return true;
  }

  /// Sends a request now, or at the end of a pause. A node that is down gets none.
  void request(Runnable request) {
    Running now = alive();
    if (now == null) {
      return;
    }
    // A node may still be starting, at the end of a timed kill or for another session.
    var _ =
        Polling.untilOrFail(
            START_TIMEOUT,
            () -> Files.exists(directory.readyFile(id())) || state(now) != State.RUNNING);
    synchronized (now.delayed) {
      sendDelayed();
      if (state(now) == State.PAUSED) {
        now.delayed.add(request);
      } else {
        request.run();
      }
    }
  }

  /// Sends the requests that waited for the end of a pause, if it has ended. Another session may
  /// have ended it.
  ///
  /// @throws ClusterException if the node does not answer, and the rest is sent later; or if it has
  ///   refused a request, which is not sent again
  void sendDelayed() {
    Running now = running;
    if (now == null) {
      return;
    }
    ClusterException refusal = null;
    synchronized (now.delayed) {
      while (!now.delayed.isEmpty() && state(now) == State.RUNNING) {
        try {
          now.delayed.getFirst().run();
        } catch (ClusterException e) {
          if (e.is(ErrorCode.UNAVAILABLE) || e.is(ErrorCode.INDETERMINATE)) {
            throw e;
          }
          refusal = e;
        }
        now.delayed.removeFirst();
      }
    }
    if (refusal != null) {
      throw refusal;
    }
  }

  /// Ends a pause. Returns false if there was none, or if the signal could not be sent. A pause
  /// that this session began may have ended already.
  public boolean resume() {
    Running now = running;
    if (now == null || !(now.paused || state(now) == State.PAUSED)) {
      return false;
    }
    TimedFaults.forget(directory, id());
    boolean sent = Signal.CONT.sendTo(now.identity);
    now.paused = false;
    now.releaseGuard();
    notePause(false);
    sendDelayed();
    return sent;
  }

  private boolean end(Signal signal, Duration timeout) {
    Running now = send(signal);
    return now != null && waitForEnd(now, timeout);
  }

  /// Sends a signal that ends the process, and returns that process; null if there is none.
  private @Nullable Running send(Signal signal) {
    Running now = alive();
    if (now == null) {
      return null;
    }
    TimedFaults.forget(directory, id());
    now.endExpected = true;
    signal.sendTo(now.identity);
    if (signal == Signal.TERM) {
      Signal.CONT.sendTo(now.identity); // A frozen process must run again to be able to end.
    }
    return now;
  }

  /// Uses a process that another session has started, if it still runs.
  ///
  /// @param listed the process in `cluster.json`, which this object may already use
  void takeOver(@Nullable ProcessIdentity listed) {
    Running now = alive();
    if (listed == null || (now != null && now.identity.pid() == listed.pid())) {
      return;
    }
    Optional<ProcessHandle> process = listed.running();
    if (process.isPresent()) {
      var exit = process.get().onExit().thenApply(ended -> OptionalInt.empty());
      watch(new Running(listed, exit, null));
    }
  }

  private void watch(Running started) {
    running = started;
    var _ =
        started.exit.thenAccept(code -> {
          started.releaseGuard();
          if (!started.endExpected) {
            cluster.onUnexpectedEnd(this, code);
          }
        });
  }

  /// Returns false after the timeout. An interrupt does not end the wait, because the next step may
  /// be to kill the process.
  private static boolean waitForEnd(Running process, Duration timeout) {
    Deadline deadline = Deadline.after(timeout);
    while (!process.hasEnded() && !deadline.isOver()) {
      process.exit.thenApply(_ -> true).completeOnTimeout(false, 10, TimeUnit.MILLISECONDS).join();
    }
    return process.hasEnded();
  }

  /// The last lines that the process has printed since its start.
  private String lastOutput() {
    try {
      byte[] all = Files.readAllBytes(node.log());
      int from = (int) Math.min(logStart, all.length);
      String text = new String(all, from, all.length - from, StandardCharsets.UTF_8);
      List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
      return lines.isEmpty()
          ? "it printed nothing"
          : String.join(" / ", lines.subList(Math.max(0, lines.size() - 3), lines.size()))
              .replace("raftctl: ", "");
    } catch (IOException e) {
      return "it printed nothing that can be read";
    }
  }
}
