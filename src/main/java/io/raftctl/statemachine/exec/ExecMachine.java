package io.raftctl.statemachine.exec;

import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.Reply;
import io.raftctl.system.process.StartFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A program as the replicated state machine.
///
/// The program gets one request at a time. The package `node.program` has the time limits, and
/// `node.reply` decides for all nodes which command is skipped. When the program ends, its state is
/// lost. The next call starts it again, and the caller applies the commands again. The pause before
/// a start doubles, up to 10 seconds. After a run of at least 10 seconds that applied new entries,
/// there is no pause.
///
/// One thread calls the methods of [ExternalMachine], except those that any thread may call.
public final class ExecMachine implements ExternalMachine {
  /// The time for which the start of a node waits for the program. One that cannot run usually ends
  /// within this time.
  private static final long BEGIN_NANOS_MAX = 5_000_000_000L;

  private static final long PAUSE_MILLIS_FIRST = 100;
  private static final long PAUSE_MILLIS_MAX = 10_000;

  /// After this time with progress, the pause before the next start is reset.
  private static final long CALM_NANOS = 10_000_000_000L;

  private final ExecSettings settings;
  private final Consumer<String> log;
  private final boolean isJsonl;
  private final Replies replies = new Replies();
  private final Health health = new Health();
  private final CountDownLatch closing = new CountDownLatch(1);

  /// A started program that has received nothing yet.
  private volatile @Nullable Program begun;

  private volatile @Nullable Program program;
  private volatile JsonlDialect.Features features = new JsonlDialect.Features(false, false);
  private volatile boolean greeted;
  private volatile boolean closed;

  // The following fields belong to the applying thread.
  private @Nullable ExecState base;
  private boolean changed;
  private long term;
  private long highest;
  private long highestAtLastEnd;
  private long startedNanos;
  private int failures;

  /// @param log takes lines for the operator, on any thread
  public ExecMachine(ExecSettings settings, Consumer<String> log) {
    this.settings = settings;
    this.log = log;
    this.isJsonl = settings.protocol() == Protocol.JSONL;
  }

  /// Starts the program ahead of its first use.
  ///
  /// @return null if the program runs; otherwise one line with the reason why it cannot
  public @Nullable String begin() {
    EarlyLog early = new EarlyLog(log);
    Program first = null;
    try {
      first = Program.start(settings, early);
      first.awaitReady(BEGIN_NANOS_MAX);
      begun = first;
      early.release();
      return null;
    } catch (ProgramEndedException e) {
      if (first != null) {
        first.close();
      }
      String complaint = StartFailure.correctShellError(early.last(), Path.of(""));
      return "the program '%s' cannot run: %s%s"
          .formatted(
              settings.command(),
              e.getMessage(),
              complaint.isEmpty() ? "" : " (" + complaint + ")");
    }
  }

  /// Keeps the first lines of a program until it is known whether it can run. Any thread may call
  /// it.
  private static final class EarlyLog implements Consumer<String> {
    private final Consumer<String> log;
    private final List<String> kept = new ArrayList<>();
    private boolean released;

    EarlyLog(Consumer<String> log) {
      this.log = log;
    }

    @Override
    public synchronized void accept(String line) {
      if (released) {
        log.accept(line);
      } else {
        kept.add(line);
      }
    }

    synchronized void release() {
      released = true;
      kept.forEach(log);
      kept.clear();
    }

    /// The last kept line, or an empty text.
    synchronized String last() {
      return kept.isEmpty() ? "" : kept.getLast();
    }
  }

  @FunctionalInterface
  private interface Question<T> {
    T put(Program program) throws ProgramEndedException;
  }

  @Override
  public Duration replyTimeout() {
    return settings.replyTimeout();
  }

  @Override
  public void discardState() {
    Program running = program;
    if (running != null) {
      running.giveUp();
    }
  }

  @Override
  public boolean savable() {
    return features.snapshots();
  }

  /// Whether the program has not yet said what it supports, in its answer to `hello`. Until then,
  /// [#savable] and [#readable] are false.
  public boolean starting() {
    return isJsonl && !greeted;
  }

  /// Whether the program answers reads.
  public boolean readable() {
    return features.queries();
  }

  /// The program's replies, for comparison with those of other nodes.
  public Replies replies() {
    return replies;
  }

  /// The condition of the program.
  public Health health() {
    return health;
  }

  @Override
  public void termBegins(long begun) {
    term = begun;
  }

  @Override
  public void awaitReady() {
    Program running = started();
    if (running.ended()) {
      throw stateLost(running, new ProgramEndedException(running.howItEnded()), " between calls");
    }
  }

  @Override
  public Reply apply(long index, byte[] command) {
    Reply reply =
        isJsonl
            ? ask(index, running -> JsonlDialect.apply(running, term, index, command))
            : ask(index, running -> LinesDialect.apply(running, index, command));
    changed = true;
    highest = Math.max(highest, index);
    health.reached(index);
    String before = replies.put(index, reply);
    if (before != null) {
      health.differs(
          log,
          "its reply to entry %d has changed in a replay".formatted(index),
          "in a replay, it replied '%s' to entry %d, but '%s' the first time"
              .formatted(replies.text(index), index, before));
    }
    return reply;
  }

  @Override
  public Reply query(byte[] command) {
    return features.queries()
        ? ask(0, running -> JsonlDialect.query(running, command))
        : Reply.no("the program that is the state machine answers no reads; submit the command");
  }

  @Override
  public void idle() {
    health.idle();
  }

  @Override
  public State state() {
    assert isJsonl : "the protocol 'lines' has no snapshots";
    if (!changed && base != null) {
      return base;
    }
    Program running = started();
    try {
      return new ExecState(JsonlDialect.save(running));
    } catch (ProgramEndedException e) {
      throw stateLost(running, e, ", at a snapshot");
    }
  }

  @Override
  public State read(InputStream written) throws IOException {
    if (!isJsonl) {
      throw new IOException("--exec-protocol lines has no snapshots; use --exec-protocol jsonl");
    }
    return ExecState.read(written);
  }

  /// Only a new program can restore a state, so the running one is ended.
  @Override
  public void restore(State state) {
    base = (ExecState) state;
    changed = false;
    Program running = program;
    if (running != null) {
      running.close();
      program = null;
    }
  }

  @Override
  public void close() {
    closed = true;
    closing.countDown();
    for (Program running : new Program[] {begun, program}) {
      if (running != null) {
        running.close();
      }
    }
  }

  private <T> T ask(long index, Question<T> question) {
    Program running = started();
    health.asked(index);
    try {
      return question.put(running);
    } catch (ProgramEndedException e) {
      throw stateLost(running, e, index == 0 ? "" : ", at entry " + index);
    } finally {
      health.answered();
    }
  }

  /// The running program. If there is none, it makes one attempt to start it.
  private Program started() {
    Program running = program;
    if (running != null) {
      return running;
    }
    pause();
    Program fresh = begun;
    begun = null;
    try {
      fresh = fresh == null ? Program.start(settings, log) : fresh;
      program = fresh;
      startedNanos = System.nanoTime();
      if (closed) {
        throw new ProgramEndedException("the node stops");
      }
      fresh.awaitReady(); // The start does not count as the time of a command.
      if (isJsonl) {
        greet(fresh);
      }
      health.started(fresh::pid);
      return fresh;
    } catch (ProgramEndedException e) {
      throw stateLost(fresh, e, "");
    }
  }

  private void greet(Program fresh) throws ProgramEndedException {
    features = JsonlDialect.greet(fresh, settings);
    greeted = true;
    if (base != null) {
      JsonlDialect.restore(fresh, base.text());
    }
  }

  /// @param when follows the reason
  private MachineLostException stateLost(
      @Nullable Program ended, ProgramEndedException cause, String when) {
    recordEnd(ended, cause.getMessage() + when);
    changed = false;
    return new MachineLostException(cause.reason() + when);
  }

  /// Records the end of a program, and plans the pause before the next start.
  private void recordEnd(@Nullable Program ended, String why) {
    if (ended != null) {
      ended.close();
    }
    program = null;
    boolean calm = highest > highestAtLastEnd && System.nanoTime() - startedNanos >= CALM_NANOS;
    highestAtLastEnd = highest;
    failures = calm ? 0 : failures + 1;
    if (!closed) {
      health.ended(why);
      log.accept(
          "the program failed: %s; it starts again%s, and its state is restored"
              .formatted(why, pauseMillis() == 0 ? "" : " in " + pauseMillis() + " ms"));
    }
  }

  private long pauseMillis() {
    return failures == 0
        ? 0
        : Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_FIRST << Math.min(20, failures - 1));
  }

  private void pause() {
    try {
      var _ = closing.await(pauseMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
    if (closed) {
      throw new MachineLostException("the node stops");
    }
  }
}
