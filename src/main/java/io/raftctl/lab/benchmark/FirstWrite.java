package io.raftctl.lab.benchmark;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Writes until the cluster accepts one write.
final class FirstWrite {
  private static final byte[] COMMAND = "put bench first".getBytes(StandardCharsets.US_ASCII);

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The problems that may end by themselves, for example with an election.
  private static final Set<ErrorCode> PASSING =
      EnumSet.of(ErrorCode.UNAVAILABLE, ErrorCode.INDETERMINATE);

  private FirstWrite() {}

  static void awaitAccepted(Endpoints endpoints) throws InterruptedException {
    try (StreamClient client = new StreamClient(endpoints, TIMEOUT)) {
      awaitAccepted(client);
    }
  }

  /// Repeats a write until it is accepted.
  ///
  /// @throws ClusterException if the cluster refuses the write, or accepts none in time
  static void awaitAccepted(StreamClient client) throws InterruptedException {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (true) {
      Problem problem;
      switch (attempt(Connection.of(client), COMMAND)) {
        case Outcome.Done _ -> {
          return;
        }
        case Outcome.NotApplied refused -> problem = refused.problem();
        case Outcome.Indeterminate unknown -> problem = unknown.problem();
      }
      if (!PASSING.contains(problem.code())) {
        throw new ClusterException(problem);
      }
      if (deadline.isOver()) {
        throw ClusterException.unavailable(
            "the cluster accepted no write within %ds: %s"
                .formatted(TIMEOUT.toSeconds(), problem.message()),
            "see 'raftctl status'");
      }
    }
  }

  static Outcome attempt(Connection connection, byte[] command) throws InterruptedException {
    BlockingQueue<Outcome> outcome = new ArrayBlockingQueue<>(1);
    connection.write(command, outcome::add);
    return outcome.take();
  }
}
