package io.raftctl.cli.torture;

import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.PrivateFiles;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.format.HistoryLines;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A history file, to which each round is appended. After an error, nothing more is written.
final class HistoryFile implements AutoCloseable {
  private final Writer file;

  /// Kept until [#requireWritten], because the round may have found a failure, which matters more.
  private @Nullable IOException error;

  /// Creates the file, or empties an existing one.
  HistoryFile(Path path) throws IOException {
    file =
        new BufferedWriter(new OutputStreamWriter(PrivateFiles.open(path), StandardCharsets.UTF_8));
  }

  void add(History history) {
    if (error != null) {
      return;
    }
    try {
      for (Operation operation : history.operations()) {
        file.write(HistoryLines.line(operation) + "\n");
      }
      for (History.FaultPeriod fault : history.faults()) {
        file.write(HistoryLines.line(fault) + "\n");
      }
      file.flush();
    } catch (IOException e) {
      error = e;
    }
  }

  /// @throws UncheckedIOException if a round could not be written
  void requireWritten() {
    if (error != null) {
      throw new UncheckedIOException(FileErrors.reason(error), error);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      file.close();
    } catch (IOException e) {
      if (error == null) {
        throw e;
      }
    }
  }
}
