package io.raftctl.cli.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.cli.page.PageFile;
import io.raftctl.lab.simulation.SimulationFailure;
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
final class RunFiles {
  /// A file that remembers a failed write for a later check.
  static final class Lines extends PrintWriter {
    private final Path file;

    private Lines(Path file) throws IOException {
      super(Files.newBufferedWriter(file, UTF_8));
      this.file = file;
    }

    static @Nullable Lines open(@Nullable Path file) throws IOException {
      try {
        return file == null ? null : new Lines(file);
      } catch (IOException e) {
        throw PageFile.unwritable(Objects.requireNonNull(file), e);
      }
    }
  }

  private final @Nullable Lines trace;
  private final @Nullable Lines history;
  private final @Nullable PageFile page;
  private final boolean alone;

  /// @param alone whether there is one seed only
  RunFiles(@Nullable Lines trace, @Nullable Lines history, @Nullable PageFile page, boolean alone) {
    this.trace = trace;
    this.history = history;
    this.page = page;
    this.alone = alone;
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
  /// @param failure null if the seed has passed
  /// @throws IOException if a file cannot be written
  void ended(
      long seed,
      RunObservers observers,
      long startMicros,
      long endMicros,
      @Nullable SimulationFailure failure)
      throws IOException {
    if (history != null) {
      String prefix = alone ? "" : seed + "/";
      observers.history().lines(prefix, startMicros, endMicros).forEach(history::println);
    }
    check(trace);
    check(history);
    if (page != null) {
      page.write("Simulated cluster, seed " + seed, failure == null ? null : failure.violation());
    }
  }

  private static void check(@Nullable Lines lines) throws IOException {
    if (lines != null && lines.checkError()) {
      throw new IOException(
          "cannot write " + lines.file + ": the disk may be full; choose another file");
    }
  }
}
