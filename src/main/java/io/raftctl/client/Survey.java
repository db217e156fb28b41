package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Problem;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import io.raftctl.client.wire.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Queries the endpoints until a deadline.
final class Survey {
  /// A node gets this long to answer before another one is asked as well.
  private static final Duration HEDGE = Duration.ofMillis(300);

  /// The maximum wait for a better view than the first one, once all endpoints are asked. A node
  /// that is 400 ms away answers up to 2 s later than a near one: a new connection with TLS takes
  /// three round trips, and its own requests to other nodes take another one.
  private static final Duration BETTER_VIEW_MAX = Duration.ofMillis(2500);

  private final Endpoints endpoints;
  private final Deadline deadline;

  /// The problem of each endpoint whose request has failed.
  private final List<Problem> reasons = new ArrayList<>();

  Survey(Endpoints endpoints, Deadline deadline) {
    this.endpoints = endpoints;
    this.deadline = deadline;
  }

  /// The first conclusive view, or else the best one by the deadline or an interrupt, or after a
  /// shorter wait for the other endpoints.
  ///
  /// Queries one node, whose answer is usually enough, and another one whenever an answer is late,
  /// not conclusive, or from release 0.1.0.
  ClusterView view() throws ClusterException {
    ClusterView best = null;
    Deadline end = deadline;
    List<Endpoint> rest = new ArrayList<>(endpoints.all());
    try (Poll poll = new Poll("/v1/cluster", deadline)) {
      poll.ask(rest.removeFirst());
      while (poll.pending() > 0 && !end.isOver()) {
        boolean isEnough = best != null && best.isConclusive();
        Poll.Reply reply = poll.next(rest.isEmpty() && !isEnough ? end.remaining() : HEDGE);
        if (reply == null && Thread.currentThread().isInterrupted()) {
          break;
        }
        ClusterView view = reply == null ? null : viewOf(reply);
        if (view != null && view.isConclusive() && !view.isOfFirstRelease()) {
          return view;
        }
        if (reply == null && isEnough && rest.isEmpty()) {
          break;
        }
        best = view != null && (best == null || view.isBetterThan(best)) ? view : best;
        if (!rest.isEmpty()) {
          poll.ask(rest.removeFirst());
        }
        if (rest.isEmpty() && best != null && end.equals(deadline)) {
          end = deadline.atMost(BETTER_VIEW_MAX);
        }
      }
    }
    if (best == null) {
      throw unanswered();
    }
    return best;
  }

  /// The answering endpoint with the highest commit index, or null. Usually no node has a higher
  /// one than the leader, so the leader's answer shortens the wait for the others.
  ///
  /// @param failed endpoints that are not asked
  @Nullable Endpoint furthest(Set<Endpoint> failed) {
    Endpoint furthest = null;
    long most = -1;
    boolean led = false;
    try (Poll poll = new Poll("/v1/status", deadline)) {
      endpoints.all().stream().filter(it -> !failed.contains(it)).forEach(poll::ask);
      while (poll.pending() > 0) {
        Poll.Reply reply = poll.next(led ? HEDGE : deadline.remaining());
        if (reply == null) {
          break;
        }
        NodeView node = nodeOf(reply);
        Long commitIndex = node == null ? null : node.commitIndex();
        if (commitIndex != null && commitIndex > most) {
          most = commitIndex;
          furthest = reply.endpoint();
        }
        led |= node != null && node.hasRole("leader");
      }
    }
    return furthest;
  }

  /// The first endpoint whose node is `wanted`.
  Endpoint find(Predicate<NodeView> wanted) throws ClusterException {
    try (Poll poll = new Poll("/v1/status", deadline)) {
      endpoints.all().forEach(poll::ask);
      while (poll.pending() > 0) {
        Poll.Reply reply = poll.next(deadline.remaining());
        if (reply == null) {
          break;
        }
        NodeView node = nodeOf(reply);
        if (node != null && wanted.test(node)) {
          return reply.endpoint();
        }
      }
    }
    throw unanswered();
  }

  private ClusterException unanswered() {
    return Thread.currentThread().isInterrupted()
        ? ClusterException.unavailable("interrupted", "")
        : new ClusterException(endpoints.unanswered(reasons));
  }

  private @Nullable ClusterView viewOf(Poll.Reply reply) {
    return value(reply, ClusterView::of);
  }

  private @Nullable NodeView nodeOf(Poll.Reply reply) {
    return value(reply, HttpNodeClient::nodeOf);
  }

  private <T> @Nullable T value(
      Poll.Reply reply, Function<@Nullable JsonObject, @Nullable T> parse) {
    try {
      return new HttpNodeClient(reply.endpoint()).object(reply.result(), parse);
    } catch (ClusterException e) {
      reasons.add(e.problem());
      return null;
    }
  }
}
