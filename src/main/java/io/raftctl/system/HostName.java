package io.raftctl.system;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/// The name of a machine, for people.
public final class HostName {
  private HostName() {}

  public static String ofThisMachine() {
    try {
      // Java's own way asks DNS, which may take seconds or not know the name.
      return OperatingSystem.LINUX.isCurrent()
          ? Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      return "unknown";
    }
  }
}
