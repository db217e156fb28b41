package io.raftctl.statemachine.exec;

import io.raftctl.system.process.Activity;
import io.raftctl.system.process.ProcessTree;
import io.raftctl.system.process.UserProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of the program: a process that receives lines and answers each with one line.
///
/// An answer is complete when the program reads its input again ([ProcessTree]). So a second line
/// belongs to the same command however late it comes, and a program that writes no line is not
/// waited for. If a program waits in another way, as one with several threads does, its answer is
/// complete when it has written a line and all of its threads sleep.
///
/// Processes and threads in the background may go on. Once the answer has a line and the program
/// reads its input again, they delay the answer for a moment at most.
///
/// One thread sends requests. It never blocks in a read, so neither a dying process nor children
/// that keep its pipes open can hold it up. Any thread may close it.
final class Program implements AutoCloseable {
  /// The longest line that is kept. A longer one gets the same replacement reply on every node.
  static final int LINE_BYTES_MAX = 64 << 20;

  /// The size that certainly fits into an empty pipe.
  private static final int PIPE_BYTES = 4096;

  private static final long END_MILLIS_MAX = 1_000;

  private static final long ENDING_MILLIS_MAX = 100;

  /// The longest time from the start until the program is ready for its first command. After that,
  /// it gets the command anyway: a program whose threads never rest does not look ready.
  private static final long START_NANOS_MAX = 60_000_000_000L;

  /// If a program sleeps for longer than this after a line, its answer is complete.
  private static final long SLEEP_NANOS_MAX = 2_000_000_000L;

  /// The longest time without output for which the background can delay an answer, or the first
  /// command.
  private static final long BACKGROUND_NANOS_MAX = 50_000_000;

  private static final int YIELDS = 50;
  private static final long PAUSE_NANOS_MAX = 1_000_000;

  private final Process process;
  private final OutputStream toProgram;
  private final InputStream fromProgram;
  private final ProcessTree tree;
  private final Thread errorReader;
  private final Consumer<String> log;
  private final long startedNanos = System.nanoTime();
  private volatile boolean closed;
  private volatile boolean inputClosed;

  // The following fields belong to the asking thread.
  private ByteArrayOutputStream line = new ByteArrayOutputStream();
  private boolean tooLong;
  private byte @Nullable [] first;
  private int lines;
  private boolean ready;

  /// Halved each time that the background went on for this long. Otherwise, a helper that never
  /// sleeps would delay each command of a replay.
  private long backgroundNanos = BACKGROUND_NANOS_MAX;

  private Program(Process process, Consumer<String> log) {
    this.process = process;
    this.log = log;
    this.toProgram = process.getOutputStream();
    this.fromProgram = process.getInputStream();
    this.tree = new ProcessTree(process.pid());
    this.errorReader =
        thread("program-err-", new ProgramErrorLog(process.getErrorStream(), log)::run);
  }

  /// Starts the program.
  ///
  /// @param log takes the program's standard error, line by line
  static Program start(ExecSettings settings, Consumer<String> log) throws ProgramEndedException {
    UserProgram script =
        UserProgram.ofScript(settings.command(), Map.of("RAFTCTL_NODE", settings.node()));
    try {
      return new Program(script.startWithPipes(), log);
    } catch (IOException e) {
      throw new ProgramEndedException("the shell cannot be started: " + e.getMessage());
    }
  }

  private Thread thread(String prefix, Runnable action) {
    return Thread.ofPlatform().daemon().name(prefix + process.pid()).start(action);
  }

  /// The process that answers, as far as this can be determined. The search starts at the shell and
  /// continues with the child, as long as a process has exactly one. The shell ends with the
  /// process that it started, but ending only the shell would leave that process running.
  long pid() {
    ProcessHandle at = process.toHandle();
    for (List<ProcessHandle> next = at.children().toList();
        next.size() == 1;
        next = at.children().toList()) {
      at = next.getFirst();
    }
    return at.pid();
  }

  /// Waits until the program is ready for a command. Lines that it wrote earlier are not part of an
  /// answer.
  void awaitReady() throws ProgramEndedException {
    awaitReady(START_NANOS_MAX);
    ready = true;
  }

  /// The same, but returns when the program has run for this long.
  void awaitReady(long nanosMax) throws ProgramEndedException {
    for (int turn = 0; !ready && System.nanoTime() - startedNanos < nanosMax; turn++) {
      boolean ended = !process.isAlive() || closed;
      Activity now = activity(startedNanos);
      if (ended || (!continues(now) && now != Activity.READS && endsSoon())) {
        throw new ProgramEndedException(howItEnded());
      }
      if (continues(now)) {
        pause(turn);
      } else {
        read();
        discardUnfinishedLine(now);
        ready = true;
      }
    }
  }

  /// Writes a line and waits for its answer. [#awaitReady()] comes first.
  ProgramOutput ask(byte[] question) throws ProgramEndedException {
    read();
    if (lines > 0) {
      String count = lines == 1 ? "1 line" : lines + " lines";
      log.accept("the program wrote " + count + " without a command");
      first = null;
      lines = 0;
    }
    Thread writer = null;
    if (question.length < PIPE_BYTES) {
      write(question);
    } else {
      // The program may answer before it has read everything, and then both sides would wait for
      // each other.
      writer = thread("program-in-", () -> write(question));
    }
    int idle = 0;
    long slept = 0;
    long lastOutput = System.nanoTime();
    while (true) {
      boolean ended = !process.isAlive() || inputClosed || closed;
      boolean written = writer == null || !writer.isAlive();
      // An inspection costs more than a quick program needs for its line.
      boolean mayBeOver = written && !ended && (lines > 0 || idle >= YIELDS);
      Activity now = mayBeOver ? activity(lastOutput) : Activity.BUSY;
      boolean wrote = read();
      if (isOver(now, slept)) {
        return answer(now);
      }
      if (ended) {
        throw new ProgramEndedException(howItEnded());
      }
      long before = System.nanoTime();
      idle = wrote ? 0 : idle + 1;
      lastOutput = wrote ? before : lastOutput;
      pause(idle);
      slept = now == Activity.SLEEPS && !wrote ? slept + System.nanoTime() - before : 0;
    }
  }

  /// The program's activity. The background does not count if it has gone on for long enough since
  /// the last output. It counts while an answer has no line, because it may still write that line.
  private Activity activity(long lastOutput) {
    Activity now = tree.activity();
    if (!continues(now)) {
      backgroundNanos = BACKGROUND_NANOS_MAX;
      return now;
    }
    boolean lacksLine = ready && lines == 0;
    if (lacksLine || System.nanoTime() - lastOutput < backgroundNanos) {
      return now;
    }
    Activity foreground = tree.foreground();
    if (continues(foreground)) {
      return now;
    }
    backgroundNanos /= 2;
    return foreground;
  }

  /// Whether a program with this activity goes on without a new command.
  private static boolean continues(Activity now) {
    return now == Activity.BUSY || now == Activity.SLEEPS;
  }

  /// A process that is just ending looks like one that waits, until Java has learned of its end.
  private boolean endsSoon() {
    try {
      return process.waitFor(ENDING_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Whether the answer is complete.
  private boolean isOver(Activity now, long slept) {
    return switch (now) {
      case READS -> true;
      case WAITS, UNKNOWN -> lines > 0;
      case SLEEPS -> lines > 0 && slept > SLEEP_NANOS_MAX;
      case BUSY -> false;
    };
  }

  private ProgramOutput answer(Activity now) {
    discardUnfinishedLine(now);
    ProgramOutput answer = new ProgramOutput(first, lines);
    first = null;
    lines = 0;
    return answer;
  }

  /// Discards the line that the program has begun, such as a prompt. It does not belong to the next
  /// answer: the next request may be a query, which the other nodes do not get.
  private void discardUnfinishedLine(Activity now) {
    if (now != Activity.UNKNOWN) { // Otherwise the program may still be writing the line.
      beginLine();
    }
  }

  private void beginLine() {
    line = new ByteArrayOutputStream();
    tooLong = false;
  }

  private void write(byte[] question) {
    try {
      toProgram.write(question);
      toProgram.write('\n');
      toProgram.flush();
    } catch (IOException e) {
      inputClosed = true;
    }
  }

  @SuppressWarnings("ThreadPriorityCheck") // Yielding affects only the speed.
  private static void pause(int turn) {
    if (turn < YIELDS) {
      Thread.yield();
    } else {
      LockSupport.parkNanos(Math.min(PAUSE_NANOS_MAX, (turn - YIELDS + 1L) * 10_000));
    }
  }

  String howItEnded() {
    if (closed) {
      return "this node ended it";
    }
    try {
      errorReader.join(END_MILLIS_MAX); // Its last error lines may give the reason.
      return process.waitFor(END_MILLIS_MAX, TimeUnit.MILLISECONDS)
          ? "it ended with exit code " + process.exitValue()
          : "it closed its standard input";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "it ended";
    }
  }

  /// Whether the process is gone, or was given up.
  boolean ended() {
    return closed || !process.isAlive();
  }

  /// Reads the output that is available now.
  ///
  /// @return whether there was any output
  private boolean read() {
    try {
      int count = fromProgram.available();
      if (count > 0) {
        for (byte next : fromProgram.readNBytes(count)) {
          take(next);
        }
      }
      return count > 0;
    } catch (IOException e) {
      return false; // Closed by us.
    }
  }

  private void take(byte next) {
    if (next == '\n') {
      lines++;
      first = lines > 1 ? first : tooLong ? null : line.toByteArray();
      beginLine();
    } else if (line.size() < LINE_BYTES_MAX) {
      line.write(next);
    } else {
      tooLong = true;
    }
  }

  /// Makes the current or next request fail, as if the program had ended.
  void giveUp() {
    closed = true;
  }

  /// Kills the process and its descendants at once. Their state can be restored from the log and
  /// the last snapshot.
  @Override
  public void close() {
    closed = true;
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    tree.close();
  }
}
