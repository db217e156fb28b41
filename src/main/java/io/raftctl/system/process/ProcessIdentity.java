package io.raftctl.system.process;

import io.raftctl.system.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// One process. Its start distinguishes it from a later process with the same pid.
///
/// @param startedMillis since 1970, as the operating system reports it. Linux reports another time
///   after the system's clock was set
/// @param bootStart the same time as Linux stores it: the id of the system's boot, and the clock
///   ticks since then. It never changes. Empty on other systems, and if release 0.1.0 wrote
///   `cluster.json`
public record ProcessIdentity(long pid, long startedMillis, String bootStart) {
  // For identities without a `bootStart`. Linux knows the time of the boot to about a second.
  private static final Duration CLOCK_SLACK = Duration.ofSeconds(2);

  private static final String BOOT_ID = bootId();

  /// The identity of a running process. If the system does not report its start time, the current
  /// time is used.
  public static ProcessIdentity of(ProcessHandle process) {
    Instant started = process.info().startInstant().orElseGet(Instant::now);
    return new ProcessIdentity(process.pid(), started.toEpochMilli(), bootStart(process.pid()));
  }

  /// The running process, or nothing if it has ended, even if its pid is in use again.
  public Optional<ProcessHandle> running() {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::sameProcess);
  }

  public boolean alive() {
    return running().isPresent();
  }

  private boolean sameProcess(ProcessHandle process) {
    ProcessHandle.Info info = process.info();
    // A zombie still has a pid and a start time, but no command.
    return info.command().isPresent() && info.startInstant().filter(this::sameStart).isPresent();
  }

  private boolean sameStart(Instant start) {
    String found = bootStart(pid);
    boolean isComparable = !bootStart.isEmpty() && !found.isEmpty();
    return isComparable
        ? bootStart.equals(found)
        : Math.abs(start.toEpochMilli() - startedMillis) <= CLOCK_SLACK.toMillis();
  }

  private static String bootStart(long pid) {
    return BOOT_ID.isEmpty()
        ? ""
        : ProcessStat.of(pid).map(stat -> BOOT_ID + "/" + stat.startTicks()).orElse("");
  }

  private static String bootId() {
    try {
      return Files.readString(ProcFiles.path("sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
