package io.raftctl.server.connection;

import io.raftctl.api.Latencies;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Answer;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.Permissions;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestLog;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Counts and times the requests of all ports, and logs denials and the acts of operators. Any
/// thread may call.
public final class RequestReports {
  /// The most different lines about denied requests in ten seconds.
  private static final int DENIALS_MAX = 10;

  private final NodeLog log;
  private final RateLimitedLog denials;
  private final ExpensiveRequests expensive;
  private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

  /// A method of gRPC or a route, with its requests since the start.
  ///
  /// @param type the type of a method as etcd's metrics name it, such as `unary`; empty for a route
  /// @param ended the number of requests by their status: a code of gRPC such as `NotFound`, or one
  ///   of HTTP
  /// @param times of the requests that are not streams
  public record Kind(
      String name, String type, LongAdder started, Map<String, LongAdder> ended, Latencies times) {
    public boolean isStream() {
      return type.endsWith("stream");
    }
  }

  /// @param indexOfDeletion by its revision; it may wait
  public RequestReports(NodeLog log, LongFunction<OptionalLong> indexOfDeletion) {
    this.log = log;
    this.expensive =
        new ExpensiveRequests(log, System::nanoTime, Thread::startVirtualThread, indexOfDeletion);
    this.denials = new RateLimitedLog(log::warn, DENIALS_MAX);
  }

  public Collection<Kind> kinds() {
    return kinds.values();
  }

  /// @param name from a table of methods or routes, so that clients cannot add kinds
  public Running begin(String name, String type, Credentials client) {
    Kind kind =
        kinds.computeIfAbsent(
            name,
            _ -> new Kind(name, type, new LongAdder(), new ConcurrentHashMap<>(), new Latencies()));
    kind.started.increment();
    return new Running(kind, client);
  }

  /// One request.
  public final class Running implements RequestLog {
    private final Kind kind;
    private final Credentials client;
    private final long begunNanos = System.nanoTime();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile Permissions permissions = Permissions.NONE;

    private Running(Kind kind, Credentials client) {
      this.kind = kind;
      this.client = client;
    }

    /// Notes the identity of the client for the log.
    public Caller admitted(Caller caller) {
      permissions = caller.permissions();
      return caller.withLog(this);
    }

    /// Logs an act of an operator with an identity.
    ///
    /// @param request the route or the method
    /// @param details the members, tokens or links that it concerns, in one line; may be empty
    public void logAct(String request, String details) {
      boolean isNamed =
          !permissions.equals(Permissions.ALL)
              && !permissions.equals(Permissions.NODE)
              && client.onBehalfOf() == null;
      if (isNamed && !isOfNode(request)) {
        log.accept(
            (permissions.holder()
                    + " requests "
                    + request
                    + " "
                    + RequestException.oneLine(details))
                .strip());
      }
    }

    /// Requests of nodes are not logged: a joining node sends several a second, and a node that
    /// passes on a request has already logged it.
    private boolean isOfNode(String request) {
      CertifiedName certificate = client.certificate();
      return !client.hasAccessToken()
          && certificate != null
          && certificate.clients().isEmpty()
          && (!certificate.nodes().isEmpty() || request.equals("raftctl.v1.Admin/ChangeMembers"));
    }

    /// Only the first call counts.
    public void end(String status, @Nullable Throwable failure) {
      if (hasEnded.getAndSet(true)) {
        return;
      }
      long nanos = System.nanoTime() - begunNanos;
      kind.ended.computeIfAbsent(status, _ -> new LongAdder()).increment();
      if (!kind.isStream()) {
        kind.times.add(nanos);
      }
      if (failure != null && RequestException.unwrap(failure) instanceof RequestException problem) {
        denied(problem);
      }
      if (log.showsDebug()) {
        log.debug("%s: %s after %d ms".formatted(description(), status, nanos / 1_000_000));
      }
    }

    @Override
    public void observe(Request request, CompletableFuture<? extends Result> result) {
      expensive.observe(this::description, request, result);
    }

    @Override
    public Consumer<Answer> observe(byte[] command, Consumer<Answer> done) {
      return expensive.observe(this::description, command, done);
    }

    @Override
    public void denied(RequestException problem) {
      if (problem.isDenial()) {
        denials.log("denied %s: %s".formatted(description(), problem.message()));
      }
    }

    private String description() {
      return "%s for %s at %s".formatted(kind.name, permissions.holder(), client.host());
    }
  }
}
