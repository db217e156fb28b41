package io.raftctl.statemachine.exec;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The condition of a program, for the operator. Any thread may call it.
public final class Health {
  /// If an answer takes longer than this, the program is reported as silent.
  private static final long SILENCE_NANOS_MAX = 2_000_000_000L;

  private static final long SECOND = 1_000_000_000L;

  private boolean asking;
  private long askedNanos;
  private long askedIndex;

  /// Determined late, because a shell starts the answering process a moment after its own start.
  private LongSupplier process = () -> 0;

  private long reached;
  private long highest;
  private int ends;
  private String lastEnd = "";
  private boolean down = true;
  private boolean silenceReported;
  private String difference = "";
  private String differenceWithoutReplies = "";

  /// @param process supplies the id of the process that answers
  synchronized void started(LongSupplier process) {
    this.process = process;
    down = false;
  }

  synchronized void asked(long index) {
    asking = true;
    askedNanos = System.nanoTime();
    askedIndex = index;
  }

  synchronized void answered() {
    asking = false;
  }

  synchronized void reached(long index) {
    reached = index;
    highest = Math.max(highest, index);
  }

  /// The program has received all commands.
  synchronized void idle() {
    reached = highest;
  }

  synchronized void ended(String why) {
    down = true;
    ends++;
    lastEnd = why;
    reached = 0;
  }

  /// Records that replies differ. Only the first difference counts, because the later ones follow
  /// from it.
  ///
  /// @param summary quotes no reply
  public void differs(Consumer<String> log, String summary, String what) {
    synchronized (this) {
      if (!difference.isEmpty()) {
        return;
      }
      difference = what;
      differenceWithoutReplies = summary;
    }
    log.accept("replies differ: " + what + "; the program is not deterministic");
  }

  /// The summary of the first difference; empty if there is none.
  public synchronized String difference() {
    return differenceWithoutReplies;
  }

  /// Whether the program has ended and does not run again yet, or has not answered for too long.
  public synchronized boolean fails() {
    return (down && ends > 0) || silent();
  }

  /// Logs once that the program does not answer, or that it answers again.
  public void reportSilence(Consumer<String> log) {
    String line = "";
    synchronized (this) {
      boolean silent = silent();
      if (silent && !silenceReported) {
        line = "the program gives " + silence() + "; the node applies no commands until it replies";
      } else if (!silent && silenceReported) {
        line = "the program answers again";
      }
      silenceReported = silent;
    }
    if (!line.isEmpty()) {
      log.accept(line);
    }
  }

  private boolean silent() {
    return asking && System.nanoTime() - askedNanos > SILENCE_NANOS_MAX;
  }

  private String silence() {
    String what = askedIndex == 0 ? "" : " to entry " + askedIndex;
    return "no reply" + what + " for " + (System.nanoTime() - askedNanos) / SECOND + "s";
  }

  /// One line with the program's activity and problems.
  public String text() {
    String text;
    LongSupplier id;
    synchronized (this) {
      text = difference.isEmpty() ? "" : "replies differ: " + difference + "; ";
      if (silent()) {
        text += silence() + " by";
      } else if (down) {
        String restarting = "restarting; failures: " + ends + ", last: " + lastEnd;
        return text + (lastEnd.isEmpty() ? "starting" : restarting);
      } else if (reached < highest) {
        return text + "replaying, at entry " + reached + " of " + highest;
      } else {
        text += "runs as";
      }
      id = process;
    }
    // Without the lock, because this can take long, and the node's loop calls `fails` in each turn.
    return text + " process " + id.getAsLong();
  }
}
