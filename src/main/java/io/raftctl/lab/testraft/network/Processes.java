package io.raftctl.lab.testraft.network;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.file.AtExit;
import io.raftctl.api.file.FileErrors;
import io.raftctl.system.process.StartFailure;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The nodes as processes of this machine. All of them are killed when raftctl ends.
public final class Processes implements Programs {
  /// The use of a node's standard output.
  public enum Stdout {
    MESSAGES,
    LOG
  }

  private final Function<String, UserProgram> programs;
  private final Set<Feature> features;
  private final Stdout stdout;
  private final Path folder;
  private final long startNanos = System.nanoTime();
  private final Map<String, ProgramProcess> running = new ConcurrentHashMap<>();
  private final LinkedBlockingDeque<ProgramProcess.Line> lines = new LinkedBlockingDeque<>();
  private final AtomicLong printedChars = new AtomicLong();
  private final LogLines logLines = new LogLines(this::micros);
  private final AtExit atExit = new AtExit("end-nodes", this::killAll);
  private volatile boolean isEnding;

  /// @param programs gives the command of each node
  /// @param folder gets a data directory and a file with the standard error of each node
  public Processes(
      Function<String, UserProgram> programs, Set<Feature> features, Stdout stdout, Path folder) {
    this.programs = programs;
    this.features = features;
    this.stdout = stdout;
    this.folder = folder;
    this.isEnding = !atExit.set();
  }

  @Override
  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  @Override
  public synchronized void start(String node) {
    requireNoSignal();
    UserProgram program = programs.apply(node);
    try {
      running.put(
          node, new ProgramProcess(node, program, stdout, folder, lines, printedChars, logLines));
    } catch (StartFailure e) {
      throw ClusterException.unavailable(
          "cannot run '%s': %s".formatted(program.words().getFirst(), e.getMessage()),
          "check that the program exists and may be run");
    } catch (IOException e) {
      throw FileErrors.failed("cannot start " + node + " in " + folder, e);
    }
  }

  @Override
  public synchronized void kill(String node) {
    ProgramProcess process = running.remove(node);
    if (process != null) {
      process.kill();
    }
  }

  @Override
  public void write(String node, String line) {
    ProgramProcess process = running.get(node);
    if (process != null) {
      process.write(line);
    }
  }

  /// Adds a line to the messages of a running node, as if it had printed it. Any thread may call
  /// this.
  public void print(String node, String line) {
    ProgramProcess process = running.get(node);
    if (process != null) {
      var _ = process.print(line);
    }
  }

  @Override
  public @Nullable Output read(long untilMicros) {
    try {
      ProgramProcess.Line line = lines.poll(untilMicros - micros(), TimeUnit.MICROSECONDS);
      return line != null && running.containsValue(line.source()) ? line.output().get() : null;
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    } finally {
      requireNoSignal(); // A signal may have ended the nodes too, which is not their fault.
    }
  }

  @Override
  public long backlogMicros() {
    ProgramProcess.Line oldest = lines.peek();
    return oldest == null ? 0 : (System.nanoTime() - oldest.printedNanos()) / 1_000;
  }

  @Override
  public Duration cpuTime(String node) {
    ProgramProcess process = running.get(node);
    return process == null ? Duration.ZERO : process.cpuTime();
  }

  @Override
  public List<LogLines.Line> logLines() {
    return logLines.all();
  }

  private void requireNoSignal() {
    if (isEnding) {
      throw ClusterException.local("interrupted", "");
    }
  }

  @Override
  public long micros() {
    return (System.nanoTime() - startNanos) / 1_000;
  }

  private synchronized void killAll() {
    isEnding = true;
    running.keySet().forEach(this::kill);
  }

  @Override
  public void close() {
    killAll();
    atExit.unset();
  }
}
