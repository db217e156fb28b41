package io.raftctl.cli.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.cli.page.PageFile;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The optional files of a run: the trace and the page of a single seed, and the history of the
/// clients of all seeds.
///
/// In the history of several seeds, each key begins with `SEED/`, and the times continue from one
/// seed to the next.
final class RunFiles implements AutoCloseable {
  private final @Nullable Path traceFile;
  private final @Nullable Path historyFile;
  private final @Nullable PrintWriter trace;
  private final @Nullable PrintWriter history;
  private final @Nullable PageFile page;
  private final boolean alone;

  /// @param traceFile null for no trace
  /// @param historyFile null for no history
  /// @param page null for no page
  /// @param alone whether there is one seed only
  /// @throws IOException if a file cannot be written
  RunFiles(
      @Nullable Path traceFile, @Nullable Path historyFile, @Nullable PageFile page, boolean alone)
      throws IOException {
    this.page = page;
    this.traceFile = traceFile;
    this.historyFile = historyFile;
    this.alone = alone;
    trace = open(traceFile);
    history = open(historyFile);
  }

  private static @Nullable PrintWriter open(@Nullable Path file) throws IOException {
    try {
      return file == null ? null : new PrintWriter(Files.newBufferedWriter(file, UTF_8));
    } catch (IOException e) {
      throw PageFile.unwritable(Objects.requireNonNull(file), e);
    }
  }

  /// The observers of the next seed.
  RunObservers observers(Coverage coverage) {
    return new RunObservers(
        coverage,
        trace == null ? null : trace::println,
        new ClientHistory(),
        PageFile.events(page));
  }

  /// Writes the files of a seed that has ended.
  ///
  /// @param startMicros the simulated time of all seeds before it
  /// @param endMicros the simulated time of all seeds including it
  /// @throws IOException if a file cannot be written
  void ended(long seed, RunObservers observers, long startMicros, long endMicros)
      throws IOException {
    if (history != null) {
      String prefix = alone ? "" : seed + "/";
      observers.history().lines(prefix, startMicros, endMicros).forEach(history::println);
    }
    check(trace, traceFile);
    check(history, historyFile);
    if (page != null) {
      page.write("Simulated cluster, seed " + seed);
    }
  }

  private static void check(@Nullable PrintWriter writer, @Nullable Path file) throws IOException {
    if (writer != null && writer.checkError()) {
      throw new IOException("cannot write " + file + ": the disk may be full; choose another file");
    }
  }

  @Override
  public void close() {
    if (trace != null) {
      trace.close();
    }
    if (history != null) {
      history.close();
    }
  }
}
