package io.raftctl.lab.testraft.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.system.file.MalformedTextException;
import io.raftctl.system.process.CommandMark;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One process of the tested program. Each of its streams has a thread, so that the program can
/// block none of the other nodes.
final class ProgramProcess {
  private static final int LINE_CHARS_MAX = 1 << 20;
  private static final int LINES_A_SECOND_MAX = 10_000;

  /// The limit of all output of a run. A short line needs more memory than its length.
  private static final long RUN_CHARS_MAX = 256 << 20;

  private static final int ERROR_CHARS_MAX = 64 << 10;
  private static final int LINE_CHARS_MIN = 512;
  private static final long UNREAD_CHARS_MAX = 16 << 20;
  private static final long LOG_BYTES_MAX = 32 << 20;

  record Line(ProgramProcess source, long printedNanos, Reading output) {}

  /// Gives a line, or throws the finding with which the output has ended.
  interface Reading {
    Output get() throws InterruptedException;
  }

  private interface Pump {
    void run() throws IOException, InterruptedException;
  }

  private final String node;
  private final Path log;
  private final LogLines logLines;
  private final Object logLock = new Object();
  private final CommandMark mark = new CommandMark();
  private final Process process;
  private final LinkedBlockingQueue<String> input = new LinkedBlockingQueue<>();
  private final AtomicLong unreadChars = new AtomicLong();
  private final Thread writer;

  /// The lines of all nodes, and their total size.
  private final Deque<Line> lines;

  private final AtomicLong printedChars;
  private long lineCount;
  private long rateSinceNanos = System.nanoTime();

  private volatile String lastErrors = "";
  private volatile @Nullable IOException logFailure;

  ProgramProcess(
      String node,
      UserProgram program,
      Processes.Stdout stdout,
      Path folder,
      Deque<Line> lines,
      AtomicLong printedChars,
      LogLines logLines)
      throws IOException {
    this.logLines = logLines;
    this.node = node;
    this.lines = lines;
    this.printedChars = printedChars;
    this.log = folder.resolve(node + ".log");
    Path data = Files.createDirectories(folder.resolve(node).toAbsolutePath());
    Map<String, String> own = new TreeMap<>(program.variables());
    own.put("RAFTCTL_DATA_DIR", data.toString());
    Map<String, String> variables = mark.addedTo(own);
    process = new UserProgram(program.words(), variables, program.directory()).startWithPipes();
    writer = start("input", this::writeInput);
    start("output", stdout == Processes.Stdout.MESSAGES ? this::readMessages : this::logOutput);
    start("errors", () -> log(process.getErrorStream()));
  }

  private Thread start(String stream, Pump pump) {
    Runnable task =
        () -> {
          try {
            pump.run();
          } catch (IOException | InterruptedException e) {
            // The process has ended or was killed. The end of its output reports that.
          }
        };
    return Thread.ofPlatform().daemon().name(node + "-" + stream).start(task);
  }

  void write(String line) {
    IOException failure = logFailure;
    if (failure != null) {
      throw FileErrors.failed("cannot write " + log, failure);
    }
    if (unreadChars.addAndGet(line.length()) > UNREAD_CHARS_MAX) {
      throw Finding.ofProtocol(node, "has left 16 MiB unread", "read standard input all the time");
    }
    input.add(line);
  }

  private void writeInput() throws IOException, InterruptedException {
    while (true) {
      String line = input.take();
      process.getOutputStream().write((line + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      unreadChars.addAndGet(-line.length());
    }
  }

  private void readMessages() throws IOException {
    LineReader stream = new LineReader(process.getInputStream(), LINE_CHARS_MAX);
    try {
      for (String text = stream.read(); text != null; text = stream.read()) {
        if (!print(text)) {
          return;
        }
      }
      reportEnd();
    } catch (MalformedTextException e) {
      String fault = "printed invalid text: " + e.getMessage();
      Finding invalid = Finding.ofProtocol(node, fault, "write messages in UTF-8");
      lines.add(new Line(this, System.nanoTime(), () -> fail(invalid)));
    }
  }

  private void logOutput() {
    log(process.getInputStream());
    process.onExit().join();
    reportEnd();
  }

  private void reportEnd() {
    lines.add(new Line(this, System.nanoTime(), () -> fail(awaitEnd())));
  }

  /// Adds a line to the messages of the run.
  ///
  /// @return false if it exceeds a limit, which ends the run
  synchronized boolean print(String text) {
    Output line = new Output(node, ++lineCount, text.strip());
    String limit = text.length() > LINE_CHARS_MAX ? "1 MiB" : "";
    if (printedChars.addAndGet(Math.max(text.length(), LINE_CHARS_MIN)) > RUN_CHARS_MAX) {
      limit = "256 MiB in a run";
    } else if (lineCount % LINES_A_SECOND_MAX == 0) {
      limit = System.nanoTime() - rateSinceNanos < 1_000_000_000 ? "10,000 lines a second" : limit;
      rateSinceNanos = System.nanoTime();
    }
    if (!limit.isEmpty()) {
      Finding flood = line.refusal("exceeds " + limit, "send fewer and shorter lines");
      lines.addFirst(new Line(this, System.nanoTime(), () -> fail(flood)));
      return false;
    }
    lines.add(new Line(this, System.nanoTime(), () -> line));
    return true;
  }

  private static Output fail(Finding finding) {
    throw finding;
  }

  private void log(InputStream stream) {
    try (stream) {
      byte[] buffer = new byte[1 << 16];
      LogLines.Source source = logLines.source(node);
      for (int count = 0; count >= 0; count = stream.read(buffer)) {
        source.add(buffer, count);
        appendToLog(Arrays.copyOf(buffer, count));
      }
    } catch (IOException e) {
      logFailure = e;
    }
  }

  /// The end of the log explains a failure, so a full log is renamed instead of cut off.
  private void appendToLog(byte[] bytes) throws IOException {
    synchronized (logLock) {
      Files.write(log, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      String text = lastErrors + new String(bytes, UTF_8);
      lastErrors = text.substring(Math.max(0, text.length() - ERROR_CHARS_MAX));
      if (Files.size(log) > LOG_BYTES_MAX) {
        Files.move(log, Path.of(log + ".old"), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /// The finding about a program whose output has ended.
  private Finding awaitEnd() throws InterruptedException {
    Thread.sleep(300); // Its last errors arrive later, and so does a Ctrl-C that has ended it.
    String end = process.isAlive() ? "closed its output" : "ended with code " + process.exitValue();
    String words = LastError.in(lastErrors).map(error -> " after " + error).orElse("");
    return Finding.ofProtocol(node, end + words, "a node must run until it is killed");
  }

  Duration cpuTime() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .flatMap(each -> each.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /// Returns when the process can no longer write to its data directory.
  void kill() {
    mark.kill(process);
    process.destroyForcibly().onExit().join();
    writer.interrupt();
  }
}
