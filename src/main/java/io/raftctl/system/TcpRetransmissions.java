package io.raftctl.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The share of this host's TCP segments that had to be sent again. Only Linux reports it. Any
/// thread may call.
public final class TcpRetransmissions {
  private static final Path COUNTERS = Path.of("/proc/net/snmp");
  private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

  private record Sample(long nanos, long sent, long retransmitted) {}

  /// The figure covers the time since `older`, which is one or two windows.
  private @Nullable Sample older;

  private @Nullable Sample newer;

  /// 0 if it is unknown.
  public synchronized long percent() {
    Sample now = read();
    if (now == null) {
      return 0;
    }
    if (newer == null || now.nanos - newer.nanos > WINDOW_NANOS) {
      older = newer;
      newer = now;
    }
    Sample first = older == null ? newer : older;
    long again = now.retransmitted - first.retransmitted;
    return 100 * again / Math.max(1, now.sent - first.sent + again);
  }

  /// The file has a line with the names of the counters, and then one with their values.
  private static @Nullable Sample read() {
    try {
      List<List<String>> lines =
          Files.readAllLines(COUNTERS).stream()
              .filter(line -> line.startsWith("Tcp: "))
              .map(line -> List.of(line.split(" ", -1)))
              .toList();
      List<String> names = lines.get(0);
      List<String> values = lines.get(1);
      return new Sample(
          System.nanoTime(),
          Long.parseLong(values.get(names.indexOf("OutSegs"))),
          Long.parseLong(values.get(names.indexOf("RetransSegs"))));
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException unknown) {
      return null;
    }
  }
}
