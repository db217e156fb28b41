package io.raftctl.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.raftctl.health.Duty;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.duties.DutyState;
import io.raftctl.server.connection.Connections;
import io.raftctl.service.Background;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Keeps the connections from taking the file descriptors that the node needs for its data and its
/// peers, and reports when clients are turned away. The system's limit may change at any time.
final class ConnectionLimit {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// A quarter of the descriptors is kept from the connections, and at least this many.
  private static final int RESERVED_MIN = 64;

  private static final int CONNECTIONS_MIN = 16;

  private final Connections connections;
  private final DutyState duty;
  private final Background background;

  ConnectionLimit(Connections connections, Duties duties, Background background) {
    this.connections = connections;
    this.duty = duties.add(Duty.ACCEPT_CONNECTIONS);
    this.background = background;
  }

  void start() {
    background.after(
        INTERVAL,
        () -> {
          long files = openFilesMax();
          background.brieflyAfter(Duration.ZERO, () -> check(files));
          start();
        });
  }

  private static long openFilesMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            && system.getMaxFileDescriptorCount() > 0
        ? system.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }

  private void check(long files) {
    long allowed = Math.max(CONNECTIONS_MIN, files - Math.max(RESERVED_MIN, files / 4));
    connections.limitTo((int) Math.min(allowed, Integer.MAX_VALUE));
    String problem = connections.recentProblem();
    if (problem.isEmpty()) {
      duty.succeeded();
    } else if (allowed > 2L * Connections.CLIENTS_MAX) {
      duty.failed(problem);
    } else {
      duty.failed("%s; the process may open %d files".formatted(problem, files));
    }
  }
}
