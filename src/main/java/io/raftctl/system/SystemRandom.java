package io.raftctl.system;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/// Random numbers of the system, for commands that must start quickly.
public final class SystemRandom {
  private SystemRandom() {}

  /// Reads from the system directly if possible, because the setup of [SecureRandom] would delay
  /// each command that is started from a shell.
  public static long nextLong() {
    if (!OperatingSystem.WINDOWS.isCurrent()) {
      try (InputStream system = new FileInputStream("/dev/urandom")) {
        byte[] bytes = system.readNBytes(Long.BYTES);
        if (bytes.length == Long.BYTES) {
          return ByteBuffer.wrap(bytes).getLong();
        }
      } catch (IOException e) {
        // A container may lack the device.
      }
    }
    return new SecureRandom().nextLong();
  }
}
