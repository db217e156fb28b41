package io.raftctl.cli.submit;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.Indeterminate;
import io.raftctl.client.Outcome.NotApplied;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// `submit -`: submits one command per line of standard input, many at once and in order.
///
/// One thread reads and submits, and the caller's thread prints the replies in the order of the
/// lines. So a reply appears at once, even while the next line is awaited. Negative replies do not
/// stop the stream.
///
/// After the first line that is not done, nothing more is submitted, because later lines may build
/// on it. The commands that were already sent are awaited. **No later reply is printed**, even if
/// its line was done, because a script would take it for the reply to an earlier line. The error
/// message gives the number of these replies.
///
/// A caller may write all lines before it reads the first reply. So replies wait in memory until
/// they are printed, and do not keep later lines from being submitted. Only if they take half of
/// the memory, no more lines are read until the caller reads replies.
///
/// If the output is closed, nothing more is submitted, either. If lines are left out for this
/// reason, the command fails.
final class StreamSubmission {
  /// The most bytes of commands without an outcome. The time limit of a command begins when it is
  /// submitted, so it must not wait long behind others.
  private static final int UNDER_WAY_BYTES_MAX = 4 << 20;

  /// A shorter command counts as so many bytes. So 1024 commands are under way at most.
  private static final int COMMAND_BYTES_MIN = UNDER_WAY_BYTES_MAX / 1024;

  /// At the limit, the next commands wait for this much room, so that they share their messages and
  /// their fsync.
  private static final int REFILL_BYTES = UNDER_WAY_BYTES_MAX / 4;

  /// The most bytes of memory for outcomes that are not printed yet.
  private static final long UNPRINTED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 2;

  /// The memory for a line and its outcome, without the text of the reply.
  private static final int OUTCOME_BYTES = 256;

  /// @param number the number of the line; 0 for the end of the input
  /// @param bytes its part of [#UNDER_WAY_BYTES_MAX]
  /// @param command null if it is a put, whose reply needs no second look
  /// @param failure the error that ended the reading; null in all other cases
  @SuppressWarnings("ArrayRecordComponent") // Lines are never compared.
  private record Line(
      long number,
      int bytes,
      byte @Nullable [] command,
      CompletableFuture<Outcome> outcome,
      @Nullable IOException failure) {}

  private final StreamClient client;
  private final ClusterClient cluster;
  private final StoreClient store;
  private final Report report;
  private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(UNDER_WAY_BYTES_MAX);
  private volatile boolean stopped;

  /// The memory for outcomes that are not printed yet. Guarded by this object.
  private long unprinted;

  /// The first line for each warning.
  private final Map<String, Long> warnings = new ConcurrentSkipListMap<>();

  /// Whether every line was submitted.
  private volatile boolean ended;

  // The following fields belong to the thread that prints.
  private ExitCode code = ExitCode.DONE;
  private final List<Line> notApplied = new ArrayList<>();
  private final List<Line> unknown = new ArrayList<>();
  private long done;

  /// The number of lines that were done after a line that was not.
  private int notPrinted;

  private boolean closed;

  /// @param cluster for the requests besides the stream
  StreamSubmission(StreamClient client, ClusterClient cluster, Report report) {
    this.cluster = cluster;
    this.store = new StoreClient(cluster);
    this.client = client;
    this.report = report;
  }

  ExitCode run() throws IOException {
    Thread.ofPlatform().daemon().name("standard input").start(this::read);
    try {
      print();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return conclude();
  }

  private void read() {
    IOException failure = null;
    try {
      InputLines input = new InputLines(report.console().in());
      byte[] line = input.next();
      while (line != null && submitUnlessEmpty(line, input.number())) {
        line = input.next();
      }
      ended = line == null;
    } catch (IOException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    lines.add(new Line(0, 0, null, CompletableFuture.completedFuture(null), failure));
  }

  /// Submits a line, unless it is empty, once there is room for it among the commands under way.
  ///
  /// @return false if the submission has stopped
  private boolean submitUnlessEmpty(byte[] command, long number) throws InterruptedException {
    if (command.length == 0) {
      return !stopped;
    }
    if (command.length > CommandSize.BYTES_MAX) {
      return refuse(number, cluster.tooLarge());
    }
    CommandAdvice.Pitfall pitfall = CommandAdvice.pitfall(command);
    try {
      if (pitfall != null && !pitfall.isFatal()) {
        warnings.putIfAbsent(pitfall.problem().line(), number);
      } else if (pitfall != null && store.exists()) {
        return refuse(number, pitfall.problem());
      }
    } catch (ClusterException e) {
      return refuse(number, e.problem());
    }
    int bytes = Math.clamp(command.length, COMMAND_BYTES_MIN, UNDER_WAY_BYTES_MAX);
    awaitMemory();
    takeRoom(bytes);
    return submit(
        command,
        new Line(
            number,
            bytes,
            CommandText.isPut(command) ? null : command,
            new CompletableFuture<>(),
            null));
  }

  private void takeRoom(int bytes) throws InterruptedException {
    if (!room.tryAcquire(bytes)) {
      int awaited = Math.max(bytes, REFILL_BYTES);
      room.acquire(awaited);
      room.release(awaited - bytes);
    }
  }

  private synchronized boolean refuse(long number, Problem problem) {
    if (!stopped) {
      Outcome refused = new Outcome.NotApplied(RequestId.NONE, problem);
      addUnprinted(memory(refused));
      lines.add(new Line(number, 0, null, CompletableFuture.completedFuture(refused), null));
      stopped = true;
    }
    return false;
  }

  private synchronized void awaitMemory() throws InterruptedException {
    while (unprinted > UNPRINTED_BYTES_MAX) {
      wait();
    }
  }

  private synchronized void addUnprinted(long bytes) {
    unprinted += bytes;
    notifyAll();
  }

  private static long memory(Outcome outcome) {
    return OUTCOME_BYTES + (outcome instanceof Done done ? 2L * done.reply().length() : 0);
  }

  /// Synchronized, so that no line is submitted after [#stop] has returned.
  private synchronized boolean submit(byte[] command, Line line) {
    if (stopped) {
      return false;
    }
    lines.add(line);
    client.submit(
        command,
        outcome -> {
          if (!(outcome instanceof Done)) {
            stopped = true; // With |=, this thread could undo stop().
          }
          addUnprinted(memory(outcome));
          line.outcome().complete(outcome);
          room.release(line.bytes());
        });
    return true;
  }

  /// Prints replies until the input has ended, or, after a failure, until all sent commands have
  /// their outcome. The thread that reads may still wait for a line then.
  private void print() throws IOException, InterruptedException {
    while (!(stopped && lines.isEmpty()) && !closed) {
      Line line = next();
      if (line.failure != null) {
        throw line.failure;
      }
      if (line.number() == 0) {
        return;
      }
      print(line);
    }
    stop();
    for (Line line = lines.poll(); line != null && line.number() > 0; line = lines.poll()) {
      print(line);
    }
  }

  /// Waits for the next line. Its sender may be waiting for the replies so far.
  private Line next() throws InterruptedException {
    Line line = lines.poll();
    if (line != null) {
      return line;
    }
    flush();
    return lines.take();
  }

  private void flush() {
    closed |= report.console().isClosed(); // Also flushes.
  }

  private synchronized void stop() {
    stopped = true;
  }

  private void print(Line line) {
    if (!line.outcome().isDone()) {
      flush();
    }
    Outcome outcome = line.outcome().join();
    switch (outcome) {
      case Done _ when !notApplied.isEmpty() || !unknown.isEmpty() -> notPrinted++;
      case Done reply -> print(line, reply);
      case NotApplied _ -> notApplied.add(line);
      case Indeterminate _ -> unknown.add(line);
    }
    addUnprinted(-memory(outcome));
  }

  private void print(Line line, Done answer) {
    Bytes reply;
    try {
      reply =
          line.command == null
              ? Bytes.of(answer.reply())
              : ExactReply.of(line.command, answer.reply(), cluster);
    } catch (ClusterException e) {
      stop();
      Outcome unread = new NotApplied(answer.requestId(), e.problem());
      notApplied.add(
          new Line(line.number, 0, null, CompletableFuture.completedFuture(unread), null));
      return;
    }
    if (report.json()) {
      JsonObject json = JsonData.of("line", line.number);
      json.putAll(Submission.json(answer, reply));
      report.line(json);
    } else if (!ExactReply.print(reply, report)) {
      report.line("");
    }
    code = answer.ok() ? code : ExitCode.NEGATIVE;
    done++;
    warnings.forEach((warning, number) -> {
      if (number == line.number) {
        report.warn(WarningCode.AMBIGUOUS, "line " + number + ": " + warning);
      }
    });
  }

  private ExitCode leftOut() {
    return report.failed(
        "standard output failed after " + done + " commands were done, and no more were submitted",
        "redirect it to /dev/null if you need no replies");
  }

  /// Reports the first unknown outcome, or else the first command that was not applied. The number
  /// of other lines is that of lines with the same kind of outcome.
  private ExitCode conclude() {
    List<Line> alike = unknown.isEmpty() ? notApplied : unknown;
    if (alike.isEmpty()) {
      return closed && !ended ? leftOut() : code;
    }
    Line worst = alike.getFirst();
    String more =
        switch (alike.size()) {
          case 1 -> "";
          case 2 -> " (and another line)";
          default -> " (and " + (alike.size() - 1) + " other lines)";
        };
    String where = "line " + worst.number() + more + ": ";
    String left =
        notPrinted == 0
            ? ""
            : "; " + notPrinted + " later lines were done, but their replies are not printed";
    return switch (worst.outcome().join()) {
      case Done _ -> code;
      case NotApplied(var _, Problem problem) ->
          report.fail(
              new Problem(problem.code(), where + problem.message() + left, problem.hint()));
      case Indeterminate(var id, long since, String reason) ->
          report.fail(new Indeterminate(id, since, where + reason + left).problem());
    };
  }
}
