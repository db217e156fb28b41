package io.raftctl.transport.grpc;

import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.raftctl.api.Address;
import io.raftctl.health.LinkFailure;
import io.raftctl.raft.NodeId;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Logs that a peer cannot be reached, and that it is back.
///
/// A node tries to connect several times a second. So each reason is logged once until the peer is
/// back, and a failure that ends within [#GRACE] is not logged at all. The [IoThread] owns it.
final class PeerContact {
  static final Duration GRACE = Duration.ofSeconds(2);

  private final NodeId peer;
  private final Consumer<String> log;

  /// The lines that were logged since the last answer.
  private final Set<String> logged = new HashSet<>();

  /// The line for the latest failure; null if the peer has answered since.
  private @Nullable String failure;

  /// The time of the first failure since the last answer.
  private long failingSinceNanos;

  PeerContact(NodeId peer, Consumer<String> log) {
    this.peer = peer;
    this.log = log;
  }

  /// Why a call has failed, as one of a few fixed texts.
  static LinkFailure reason(Throwable error) {
    return switch (Status.fromThrowable(error).getCause()) {
      case ConnectTimeoutException _ ->
          new LinkFailure(LinkFailure.Cause.TIMEOUT, "it does not take connections");
      case ConnectException _ ->
          new LinkFailure(LinkFailure.Cause.REFUSED, "it refuses connections");
      case NoRouteToHostException _ ->
          new LinkFailure(LinkFailure.Cause.TIMEOUT, "there is no route to its host");
      case null, default -> new LinkFailure(LinkFailure.Cause.BROKEN, "the connection fails");
    };
  }

  void failed(Address address, String reason, long nowNanos) {
    if (failure == null) {
      failingSinceNanos = nowNanos;
    }
    failure = "node %s at %s cannot be reached: %s".formatted(peer, address, reason);
  }

  /// The peer was reached, but has refused this node. Refusals have lines of their own.
  void refused() {
    failure = null;
  }

  void answered(Address address) {
    failure = null;
    if (!logged.isEmpty()) {
      logged.clear();
      log.accept("node %s at %s can be reached now".formatted(peer, address));
    }
  }

  /// Logs a failure that has lasted long enough.
  void check(long nowNanos) {
    if (failure != null && nowNanos - failingSinceNanos >= GRACE.toNanos() && logged.add(failure)) {
      log.accept(failure);
    }
  }
}
