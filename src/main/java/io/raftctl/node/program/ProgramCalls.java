package io.raftctl.node.program;

import io.raftctl.api.Amounts;
import io.raftctl.health.Duty;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.duties.DutyState;
import io.raftctl.statemachine.MachineCall;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.NoStateException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ends a program whose call takes too long, and reports the failures of calls as duties.
///
/// The worker runs the calls, and the loop counts their time in ticks.
public final class ProgramCalls implements MachineCall.Runner {
  private static final Duration START_TIME = Duration.ofMinutes(1);

  /// After this time, a command or a query is reported as late.
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final int DOUBLINGS_MAX = 20;

  /// A call that has cost the program its state.
  ///
  /// @param reason contains no data
  public record Failure(MachineCall kind, String reason) {}

  private final long ticksMax;
  private final Duration tickTime;
  private final Runnable endProgram;
  private final DutyState running;
  private final DutyState saving;

  private long tick;
  private @Nullable MachineCall current;
  private long begunTick;
  private boolean isOverdue;

  /// The starts and commands that were too slow since the last new entry. The node cannot go on
  /// without them, so each one doubles their limits, and a slow program succeeds in the end.
  private int doublings;

  private @Nullable Failure failure;

  /// @param ticksMax `--exec-timeout`; 0 for no limit
  /// @param endProgram makes the current or the next call fail. It must not block
  public ProgramCalls(long ticksMax, Duration tickTime, Runnable endProgram, Duties duties) {
    this.ticksMax = ticksMax;
    this.tickTime = tickTime;
    this.endProgram = endProgram;
    this.running = duties.add(Duty.RUN_PROGRAM);
    this.saving = duties.add(Duty.SAVE_SNAPSHOTS);
  }

  /// Called in each turn of the loop.
  public synchronized void turn(long now) {
    tick = now;
    MachineCall kind = current;
    if (kind == null || isOverdue) {
      return;
    }
    Duration waited = tickTime.multipliedBy(tick - begunTick);
    if (isAwaitedByClients(kind) && waited.compareTo(SILENCE) > 0) {
      running.waits(waited);
    }
    if (ticksMax > 0 && tick - begunTick > ticksMax(kind)) {
      isOverdue = true;
      endProgram.run();
    }
  }

  private static boolean isAwaitedByClients(MachineCall kind) {
    return kind == MachineCall.COMMAND || kind == MachineCall.QUERY;
  }

  private long ticksMax(MachineCall kind) {
    return switch (kind) {
      case START -> (START_TIME.dividedBy(tickTime) + ticksMax) << doublings;
      case COMMAND -> (2 * ticksMax) << doublings;
      case QUERY, SNAPSHOT -> ticksMax;
    };
  }

  /// The time by the loop's last turn.
  public synchronized Duration now() {
    return Duration.ofNanos(tickTime.toNanos() * tick);
  }

  @Override
  public <T> T run(MachineCall kind, Supplier<T> call) {
    begin(kind);
    try {
      T result = call.get();
      succeeded(kind);
      return result;
    } catch (MachineLostException e) {
      failed(Objects.requireNonNull(e.getMessage()));
      throw e;
    } catch (NoStateException e) {
      refusedState(Objects.requireNonNull(e.getMessage()));
      throw e;
    }
  }

  /// A simulated call that hangs leaves its step without a result, and stays the current one.
  private synchronized void begin(MachineCall kind) {
    if (current == null) {
      current = kind;
      begunTick = tick;
    }
  }

  private synchronized void succeeded(MachineCall kind) {
    current = null;
    isOverdue = false;
    (kind == MachineCall.SNAPSHOT ? saving : running).succeeded();
  }

  private synchronized void refusedState(String reason) {
    current = null;
    isOverdue = false;
    saving.failed("the program has failed: " + reason);
  }

  private synchronized void failed(String why) {
    MachineCall kind = Objects.requireNonNull(current);
    String reason = why;
    if (isOverdue) {
      long millis = tickTime.multipliedBy(ticksMax(kind)).toMillis();
      reason = "it gave no answer within " + Amounts.millis(millis);
      boolean isRepeated = kind == MachineCall.START || kind == MachineCall.COMMAND;
      doublings = Math.min(doublings + (isRepeated ? 1 : 0), DOUBLINGS_MAX);
    }
    current = null;
    isOverdue = false;
    failure = new Failure(kind, reason);
    running.failed(reason);
    if (kind == MachineCall.SNAPSHOT) {
      saving.failed("the program has failed: " + reason);
    }
  }

  /// The last failed call, once; null if the state was lost in another way.
  public synchronized @Nullable Failure takeFailure() {
    Failure taken = failure;
    failure = null;
    return taken;
  }

  /// The program has applied an entry for the first time.
  public synchronized void advanced() {
    doublings = 0;
  }
}
