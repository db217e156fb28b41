package io.raftctl.lab.simulation.time;

import java.util.PriorityQueue;

/// The time of the simulated world: a queue of planned events. Nothing runs in parallel. Events of
/// the same microsecond run in the order in which they were planned. Actions from outside run after
/// all of them, so that a script which contains their times gives the same run.
public final class Schedule {
  private record PlannedAction(long micros, long order, Runnable action)
      implements Comparable<PlannedAction> {
    @Override
    public int compareTo(PlannedAction other) {
      return micros != other.micros
          ? Long.compare(micros, other.micros)
          : Long.compare(order, other.order);
    }
  }

  /// Added to the order of actions from outside.
  private static final long BEHIND_ALL = 1L << 62;

  private final PriorityQueue<PlannedAction> events = new PriorityQueue<>();
  private long nowMicros;
  private long planned;
  private long done;

  public long nowMicros() {
    return nowMicros;
  }

  /// The number of events so far.
  public long done() {
    return done;
  }

  /// Plans `action` for `delayMicros` from now.
  public void after(long delayMicros, Runnable action) {
    events.add(new PlannedAction(nowMicros + delayMicros, planned++, action));
  }

  /// Plans an action from outside the world.
  public void fromOutside(long delayMicros, Runnable action) {
    events.add(new PlannedAction(nowMicros + delayMicros, BEHIND_ALL + planned++, action));
  }

  /// Runs the next event.
  ///
  /// @return false if nothing is planned up to `untilMicros`
  public boolean runNext(long untilMicros) {
    if (events.isEmpty() || events.peek().micros > untilMicros) {
      nowMicros = Math.max(nowMicros, untilMicros);
      return false;
    }
    PlannedAction event = events.remove();
    nowMicros = event.micros;
    done++;
    event.action.run();
    return true;
  }
}
