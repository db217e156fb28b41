package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeLog;
import io.raftctl.api.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `state-machine` of a data directory, which says whether the commands in the log are for
/// the built-in store or for a program. A directory without it takes the choice of its next start.
final class StateMachineFile {
  private static final String STORE = "store";
  private static final String PROGRAM = "program";

  private final Path directory;
  private final Path file;
  private final String wanted;

  StateMachineFile(Path directory, boolean hasProgram) {
    this.directory = directory;
    this.file = directory.resolve("state-machine");
    this.wanted = hasProgram ? PROGRAM : STORE;
  }

  /// @throws ClusterException if the log belongs to the other kind of state machine
  void requireSame() throws IOException {
    String found = read();
    if (found.equals(STORE) && wanted.equals(PROGRAM)) {
      throw ClusterException.usage(
          directory + " holds the data of the built-in store, not those of a program",
          "leave out --exec, or choose another --data-dir");
    }
    if (found.equals(PROGRAM) && wanted.equals(STORE)) {
      throw ClusterException.usage(
          directory + " holds the data of a program, not those of the built-in store",
          "start 'raftctl node' with its --exec, or choose another --data-dir");
    }
  }

  /// A node must start on a full disk too, so a failure is only logged.
  void write(NodeLog log) {
    try {
      if (!read().equals(wanted)) {
        try (FileReplacement replacement = FileReplacement.of(file)) {
          replacement.content().write((wanted + "\n").getBytes(UTF_8));
          replacement.finishDurably();
        }
      }
    } catch (IOException e) {
      log.warn("cannot write " + file + ": " + e.getMessage());
    }
  }

  private String read() throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8).strip() : "";
  }
}
