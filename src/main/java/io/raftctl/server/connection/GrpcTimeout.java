package io.raftctl.server.connection;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the header `grpc-timeout`: a number and the letter of its unit.
public final class GrpcTimeout {
  /// A longer time sets no deadline, which could overflow in nanoseconds.
  private static final long NANOS_MAX = TimeUnit.DAYS.toNanos(36_500);

  private GrpcTimeout() {}

  /// @return null if the client has set no valid timeout
  public static @Nullable Duration parse(@Nullable String timeout) {
    if (timeout == null || timeout.isEmpty()) {
      return null;
    }
    TimeUnit unit =
        switch (timeout.charAt(timeout.length() - 1)) {
          case 'n' -> TimeUnit.NANOSECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'S' -> TimeUnit.SECONDS;
          case 'M' -> TimeUnit.MINUTES;
          case 'H' -> TimeUnit.HOURS;
          default -> null;
        };
    try {
      long number = Long.parseLong(timeout, 0, timeout.length() - 1, 10);
      return unit == null || number < 0 || unit.toNanos(number) > NANOS_MAX
          ? null
          : Duration.ofNanos(unit.toNanos(number));
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
