package io.raftctl.system.terminal;

import io.raftctl.system.OperatingSystem;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// The text that a user types into a shell: a POSIX shell, or on Windows `cmd.exe`.
public final class UserShell {
  private UserShell() {}

  /// The command that sets variables for later commands.
  public static String setting(SequencedMap<String, String> variables) {
    var all = variables.entrySet().stream();
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return all.map(it -> "set \"" + it.getKey() + "=" + it.getValue() + '"')
          .collect(Collectors.joining(" & "));
    }
    return all.map(it -> it.getKey() + "=" + quoted(it.getValue()))
        .collect(Collectors.joining(" ", "export ", ""));
  }

  private static String quoted(String value) {
    return value.matches("[\\w.,:/-]+") ? value : "'" + value.replace("'", "'\\''") + "'";
  }
}
