package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftctl.system.ProcFiles;
import io.raftctl.system.SystemRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds all processes that a command has started, also those whose parents have ended. They
/// inherit a variable of the command. Only Linux shows it to other processes.
public final class CommandMark {
  private static final String VARIABLE = "RAFTCTL_COMMAND";

  /// The maximum number of times that [#kill] looks for processes that were started meanwhile.
  private static final int KILL_ROUNDS_MAX = 10;

  private final String mark = HexFormat.of().toHexDigits(SystemRandom.nextLong());

  /// The variables of a command, with the mark. The marks of outer commands stay.
  public Map<String, String> addedTo(Map<String, String> variables) {
    String outer = InheritedState.CURRENT.variable(VARIABLE);
    Map<String, String> marked = new TreeMap<>(variables);
    marked.put(VARIABLE, outer.isEmpty() ? mark : outer + "," + mark);
    return marked;
  }

  /// The text that the environment of each marked process contains.
  String text() {
    return mark;
  }

  /// The command and all running processes that it has started. Parents come before their children.
  public List<ProcessHandle> processes(@Nullable Process command) {
    Stream<ProcessHandle> tree =
        command == null || !command.isAlive()
            ? Stream.empty()
            : Stream.concat(Stream.of(command.toHandle()), command.descendants());
    return Stream.concat(tree, ProcessHandle.allProcesses().filter(this::isMarked))
        .distinct()
        .toList();
  }

  /// Kills the command and all that it has started.
  public void kill(@Nullable Process command) {
    boolean isLeft = true;
    for (int round = 0; isLeft && round < KILL_ROUNDS_MAX; round++) {
      List<ProcessHandle> all = processes(command);
      all.forEach(ProcessHandle::destroyForcibly);
      isLeft = !all.isEmpty();
    }
  }

  private boolean isMarked(ProcessHandle process) {

    try {
      return Files.readString(ProcFiles.path(process.pid() + "/environ"), ISO_8859_1)
          .contains(mark);
    } catch (IOException e) {
      return false; // It has ended, or belongs to another user.
    }
  }
}
