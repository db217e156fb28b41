package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.system.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Facts about running processes. Linux shows all of them in `/proc`. Each method says what it
/// returns on other systems.
public final class ProcessTable {
  private ProcessTable() {}

  /// The arguments of a process; empty on Windows, and if this user may not see them.
  public static List<String> arguments(ProcessHandle process) {
    // On Linux, Java returns no arguments if they are longer than 4 KiB.
    List<String> line = strings(process.pid(), "cmdline");
    return line.isEmpty()
        ? process.info().arguments().map(List::of).orElse(List.of())
        : line.subList(1, line.size());
  }

  /// The variables that a process was started with; empty on other systems than Linux.
  public static Map<String, String> environment(ProcessHandle process) {
    Map<String, String> environment = new TreeMap<>();
    for (String variable : strings(process.pid(), "environ")) {
      int end = variable.indexOf('=');
      environment.put(variable.substring(0, Math.max(end, 0)), variable.substring(end + 1));
    }
    return environment;
  }

  /// Empty on other systems than Linux.
  public static Optional<Path> workingDirectory(ProcessHandle process) {
    try {
      return Optional.of(Files.readSymbolicLink(ProcFiles.path(process.pid() + "/cwd")));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// Whether a signal has stopped the process; empty on other systems than Linux.
  public static Optional<Boolean> isStopped(long pid) {
    return ProcessStat.of(pid).map(stat -> stat.state() == 'T');
  }

  /// Whether a terminal sends Ctrl-C to this process and its children. On other systems than Linux
  /// this is assumed.
  public static boolean isInForeground() {
    return ProcessStat.of(ProcessHandle.current().pid())
        .map(ProcessStat::isInForeground)
        .orElse(true);
  }

  /// The resident memory of a process; empty on other systems than Linux.
  public static OptionalLong residentBytes(long pid) {
    String kibibytes = ProcessStat.status(pid, "VmRSS:").replace(" kB", "");
    return kibibytes.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseLong(kibibytes) * 1024);
  }

  private static List<String> strings(long pid, String name) {
    try {
      return List.of(
          new String(Files.readAllBytes(ProcFiles.path(pid + "/" + name)), UTF_8).split("\0"));
    } catch (IOException e) {
      return List.of(); // The process has ended, or belongs to another user.
    }
  }
}
