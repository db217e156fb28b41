package io.raftctl.system;

/// The kind of system that this process runs on.
public enum OperatingSystem {
  LINUX,
  MAC,
  WINDOWS,
  /// Treated like macOS where POSIX is enough.
  OTHER;

  public static final OperatingSystem CURRENT = named(System.getProperty("os.name"));

  private static OperatingSystem named(String name) {
    if (name.startsWith("Windows")) {
      return WINDOWS;
    }
    if (name.startsWith("Mac")) {
      return MAC;
    }
    return name.equals("Linux") ? LINUX : OTHER;
  }

  public boolean isCurrent() {
    return this == CURRENT;
  }
}
