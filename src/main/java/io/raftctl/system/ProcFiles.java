package io.raftctl.system;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The files of Linux's `/proc`. Another system may have a folder of this name with other content:
/// under Wine it is that of the host.
public final class ProcFiles {
  private ProcFiles() {}

  /// @param name such as `self/cmdline`
  /// @throws NoSuchFileException on other systems than Linux
  public static Path path(String name) throws NoSuchFileException {
    if (!OperatingSystem.LINUX.isCurrent()) {
      throw new NoSuchFileException(name);
    }
    return Path.of("/proc/" + name);
  }
}
