package io.raftctl.cli.child;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftctl.process.InheritedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// Finds all processes that a command has started, also those whose parents have ended. They
/// inherit a variable of the command. Only Linux shows it to other processes.
final class CommandMark {
  private static final String VARIABLE = "RAFTCTL_COMMAND";

  private final String mark = UUID.randomUUID().toString();

  /// The variables of a command, with the mark. The marks of outer commands stay.
  Map<String, String> addedTo(Map<String, String> variables) {
    String outer = InheritedState.CURRENT.variable(VARIABLE);
    Map<String, String> marked = new TreeMap<>(variables);
    marked.put(VARIABLE, outer.isEmpty() ? mark : outer + "," + mark);
    return marked;
  }

  /// The text that the environment of each marked process contains.
  String text() {
    return mark;
  }

  /// The running processes that have the mark.
  Stream<ProcessHandle> processes() {
    return ProcessHandle.allProcesses().filter(this::isMarked);
  }

  private boolean isMarked(ProcessHandle process) {
    Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
    try {
      return Files.readString(environment, ISO_8859_1).contains(mark);
    } catch (IOException e) {
      return false; // It has ended, or belongs to another user.
    }
  }
}
