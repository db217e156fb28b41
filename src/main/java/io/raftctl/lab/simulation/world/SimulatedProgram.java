package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.TurnWork;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.MachineCall;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.NoStateException;
import io.raftctl.statemachine.Reply;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A store that stands in for a program. While there are faults, it ends, hangs or answers wrongly
/// in each kind of call.
public final class SimulatedProgram extends ObservedMachine implements ExternalMachine {
  /// One in this many commands fails, and one in this many other calls.
  private static final int COMMAND_RARITY = 300;

  private static final int CALL_RARITY = 30;

  /// After a loss, the machine runs the log again. The next loss may come at most this many entries
  /// before the place of the previous one. Otherwise the machine would never reach the end of a
  /// long log.
  private static final int LOST_AGAIN_ENTRIES = 50;

  /// The most crashes of the machine on one command. After three, all nodes may skip the command.
  private static final int LOSSES_AT_ONE_MAX = 6;

  public enum Fault {
    END,
    HANG,
    /// Only a start and a snapshot can fail so. Any answer to a command or a query is its reply.
    WRONG_ANSWER
  }

  /// Leaves a step of the applier as a call that has not returned. The step is repeated afterwards.
  static final class Hangs extends RuntimeException {
    private Hangs() {
      super(null, null, false, false);
    }
  }

  private final SimulatedNode node;
  private final World world;

  /// The faults of a script, which occur at each call.
  private final Map<MachineCall, @Nullable Fault> lasting = new EnumMap<>(MachineCall.class);

  private boolean failsAtRandom = true;
  private boolean isStarting;
  private boolean isStarted;
  private boolean isHanging;
  private boolean isGivenUp;
  private long keepsStateTo;
  private long lostAt;
  private int lossesLeft;

  SimulatedProgram(SimulatedNode node, TurnWork work) {
    super(node, work);
    this.node = node;
    this.world = node.world();
  }

  /// Makes each further call of a kind fail; null ends that.
  public void failAlways(MachineCall kind, @Nullable Fault fault) {
    lasting.put(kind, fault);
  }

  /// Ends the faults of [#failAlways], and the random ones.
  public void repair() {
    lasting.clear();
    failsAtRandom = false;
    isHanging = false;
  }

  /// Whether a call has not returned. It returns once the node gives up, or the faults end.
  boolean isHanging() {
    isHanging &= !isGivenUp && !world.isSettling();
    return isHanging;
  }

  /// Whether a start has failed since the last call.
  boolean takeFailedStart() {
    boolean hasFailed = isStarting;
    isStarting = false;
    return hasFailed;
  }

  @Override
  public void awaitReady() {
    isStarting = !isStarted;
    call(MachineCall.START, !isStarted && isDrawn(CALL_RARITY / 10));
    isStarting = false;
    isStarted = true;
  }

  @Override
  public Reply apply(long index, byte[] command) {
    if (index == lostAt && lossesLeft > 0) {
      lossesLeft--;
      throw end("lost again at " + index);
    }
    boolean fails = index > keepsStateTo && isDrawn(COMMAND_RARITY);
    if (fails) {
      lostAt = index;
      lossesLeft = node.random().nextInt(LOSSES_AT_ONE_MAX);
      keepsStateTo = Math.max(keepsStateTo, index - LOST_AGAIN_ENTRIES);
    }
    call(MachineCall.COMMAND, fails);
    return super.apply(index, command);
  }

  @Override
  public Reply query(byte[] command) {
    call(MachineCall.QUERY, isDrawn(10 * CALL_RARITY));
    return super.query(command);
  }

  @Override
  public State state() {
    if (isStarted) { // Before, the node only asks for the state that it has restored.
      call(MachineCall.SNAPSHOT, isDrawn(CALL_RARITY));
    }
    return super.state();
  }

  private boolean isDrawn(int rarity) {
    return failsAtRandom && !world.isSettling() && node.random().nextInt(rarity) == 0;
  }

  private void call(MachineCall kind, boolean failsOnce) {
    if (isGivenUp) {
      throw end("this node ended it");
    }
    Fault fault = kind == MachineCall.START && isStarted ? null : lasting.get(kind);
    if (failsOnce) {
      fault = Fault.values()[node.random().nextInt(Fault.values().length)];
    }
    if (fault == Fault.HANG) {
      world.note(node.id(), node.id() + " has a program that hangs in a " + kind);
      world.coverage().reach(Mark.MACHINE_HUNG);
      isHanging = true;
      throw new Hangs();
    }
    if (fault == Fault.WRONG_ANSWER && kind == MachineCall.SNAPSHOT) {
      world.coverage().reach(Mark.MACHINE_REFUSED_STATE);
      throw new NoStateException("its answer is no JSON object");
    }
    if (fault != null) {
      world.note(node.id(), node.id() + " loses its state machine in a " + kind);
      world.coverage().reach(Mark.MACHINE_LOST);
      throw end("it ended with exit code 1");
    }
  }

  private MachineLostException end(String reason) {
    loseState();
    isStarted = false;
    isGivenUp = false;
    return new MachineLostException(reason);
  }

  @Override
  public void discardState() {
    isGivenUp = true;
  }

  @Override
  public boolean savable() {
    return true;
  }

  @Override
  public Duration replyTimeout() {
    throw new AssertionError("the simulator gives the limit in ticks");
  }

  @Override
  public void termBegins(long term) {}

  @Override
  public void idle() {}

  @Override
  public void close() {}
}
