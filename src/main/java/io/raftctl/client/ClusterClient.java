package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.status.NodeReport;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.logic.LeaderSearch.Found;
import io.raftctl.client.logic.Retries;
import io.raftctl.client.logic.Retries.Kind;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client of the whole cluster: finds the leader, sends requests to it, and repeats them.
///
/// A command is repeated under the same request id until its outcome is known or the time is over.
/// The cluster applies it once, and gives each attempt the first reply. The outcome is
/// [Outcome.NotApplied] only if no attempt can have been accepted, or if the cluster reports that
/// the command can never be applied. Otherwise it is [Outcome.Indeterminate]. All other calls throw
/// a [ClusterException] if they fail. The timeout limits each request with its repetitions. Any
/// thread may call.
public final class ClusterClient {
  /// The number of times that an expired session is renewed for one command. If all of the new
  /// sessions have expired as well, another one would not help.
  private static final int RENEWALS_MAX = 3;

  private final Endpoints endpoints;
  private final Duration timeout;
  private final AtomicReference<ClientSession> session;
  private final boolean isSeries;

  /// In a series, the node that has answered the last call.
  private volatile @Nullable Found answered;

  public ClusterClient(Endpoints endpoints, Duration timeout) {
    this(endpoints, timeout, new ClientSession());
  }

  public ClusterClient(Endpoints endpoints, Duration timeout, ClientSession session) {
    this(endpoints, timeout, new AtomicReference<>(session), false);
  }

  private ClusterClient(
      Endpoints endpoints,
      Duration timeout,
      AtomicReference<ClientSession> session,
      boolean isSeries) {
    this.endpoints = endpoints;
    this.timeout = timeout;
    this.session = session;
    this.isSeries = isSeries;
  }

  /// A client with the same session, for calls that follow each other at once. It searches for the
  /// leader again only after a failure. After a longer time, a search is safer: the leader may hang
  /// by then.
  public ClusterClient series() {
    return isSeries ? this : new ClusterClient(endpoints, timeout, session, true);
  }

  public Endpoints endpoints() {
    return endpoints;
  }

  public Duration timeout() {
    return timeout;
  }

  /// The deadline of a request that begins now.
  public Deadline deadline() {
    return Deadline.after(timeout);
  }

  /// Submits a command and waits until it is committed and applied.
  public Outcome submit(String command) {
    return submit(command.getBytes(UTF_8).length, "command", command);
  }

  /// Submits a command that is not text.
  public Outcome submit(byte[] command) {
    return submit(command.length, "commandBase64", Base64.getEncoder().encodeToString(command));
  }

  /// The refusal of a command that is too large for every node. It names the leader's limit, or the
  /// highest possible one if there is no leader.
  public Problem tooLarge() {
    try {
      NodeReport leader = callLeader(Kind.READ, deadline(), NodeClient::status);
      return Problem.tooLarge(leader.details().commandBytesMax());
    } catch (ClusterException e) {
      return Problem.tooLarge(CommandSize.BYTES_MAX);
    }
  }

  private Outcome submit(int bytes, String field, String command) {
    if (bytes > CommandSize.BYTES_MAX) {
      return new Outcome.NotApplied(RequestId.NONE, tooLarge());
    }

    Deadline deadline = deadline();
    for (int renewals = 0; ; renewals++) {
      ClientSession mine = Objects.requireNonNull(session.get());
      RequestId id = mine.next();
      Retries retries = new Retries(Kind.COMMAND, timeout, deadline.nanos(), bytes);
      Function<NodeClient, Done> call =
          node -> {
            mine.learn(retries.commitIndex());
            JsonObject request = NodeClient.timed(node.deadline(), Map.of(field, command));
            request.put("requestId", id.toString());
            request.put("since", mine.since());
            request.put("settledBelow", mine.settledBelow());
            return node.change("/v1/submit", request, json -> Done.of(id, json));
          };
      try {
        Done done = run(retries, cluster -> searchLeader(cluster, deadline), call);
        mine.settle(id);
        return done;
      } catch (ClusterException e) {
        Outcome outcome = mine.giveUp(id, e.problem());
        if (!e.is(ErrorCode.EXPIRED) || renewals == RENEWALS_MAX || deadline.isOver()) {
          return outcome;
        }
        session.set(new ClientSession()); // Nothing of the old session can be applied any more.
      }
    }
  }

  /// Reads linearizably.
  public ReadReply read(String command) {
    return read(command, "linearizable");
  }

  /// @param consistency `linearizable`, `lease`, or `stale` for the state of the first node that
  ///   answers, however old it is
  public ReadReply read(String command, String consistency) {
    Deadline deadline = deadline();
    Function<NodeClient, ReadReply> query = node -> node.query(command, consistency);
    return consistency.equals("stale")
        ? callAnyNode(deadline, query)
        : callLeader(Kind.READ, deadline, query);
  }

  /// Finds out linearizably whether a request was applied.
  ///
  /// @param since the index in [Outcome.Indeterminate], or 0 if it is not known: the answer may be
  ///   [RequestStatus.Forgotten] then, although the request never was in a log
  /// @param cancel whether to ensure that the request can no longer be applied, unless it was
  ///   applied before
  public RequestStatus outcome(RequestId id, long since, boolean cancel) {
    Map<String, Object> query =
        Map.of("requestId", id.toString(), "since", since, "cancel", cancel);
    try {
      return callLeader(
          cancel ? Kind.CHANGE : Kind.READ,
          deadline(),
          node ->
              node.change(
                  "/v1/outcome",
                  NodeClient.timed(node.deadline(), query),
                  json -> RequestStatus.of(id, json)));
    } catch (ClusterException e) {
      throw new ClusterException(
          e.ifUnknown("whether the request is cancelled", "run it again, which is safe")
              .problem()
              .about(id));
    }
  }

  /// Reads from the first endpoint that answers, also if no leader is known. If the node refuses
  /// for the moment, because it is busy or has just started, the read is repeated.
  public <T> T callAnyNode(Deadline deadline, Function<NodeClient, T> call) {
    Retries retries = new Retries(Kind.READ, timeout, deadline.nanos(), 0);
    return run(retries, _ -> new Found(Survey.first(endpoints, _ -> true, deadline), "", -1), call);
  }

  /// Finds the leader and calls it, and repeats this until the call is answered or given up.
  public <T> T callLeader(Kind kind, Deadline deadline, Function<NodeClient, T> call) {
    Retries retries = new Retries(kind, timeout, deadline.nanos(), 0);
    return run(retries, cluster -> searchLeader(cluster, deadline), call);
  }

  private <T> T run(
      Retries retries, Function<String, LeaderSearch.Result> search, Function<NodeClient, T> call) {
    Retries.Step step = retries.begin(answered, System.nanoTime());
    answered = null;
    while (true) {
      // A switch over types makes Java generate a class, which would delay each command.
      if (step instanceof Retries.Search(String cluster)) {
        step = retries.searched(search.apply(cluster), System.nanoTime());
      } else if (step instanceof Retries.Send(Found to, long limit)) {
        try {
          T result =
              call.apply(
                  new NodeClient(
                      to.node(),
                      endpoints.credentials(),
                      new Deadline(limit),
                      new Deadline(retries.deadlineNanos())));
          answered = isSeries ? to : null;
          return result;
        } catch (AttemptException e) {
          step = retries.failed(e.failure(), System.nanoTime());
        }
      } else if (step instanceof Retries.Pause(Duration time)) {
        if (!pause(time)) {
          throw new ClusterException(retries.interrupted().problem());
        }
        step = retries.paused(System.nanoTime());
      } else {
        Problem problem = ((Retries.GiveUp) step).problem();
        boolean doubtsEndpoints =
            problem.code() == ErrorCode.UNAVAILABLE || problem.code() == ErrorCode.USAGE;
        throw new ClusterException(doubtsEndpoints ? endpoints.helped(problem) : problem);
      }
    }
  }

  /// Runs one search for the leader.
  ///
  /// @param cluster the id of the cluster; empty if it is not known
  public LeaderSearch.Result searchLeader(String cluster, Deadline deadline) {
    return Survey.leader(endpoints, cluster, deadline);
  }

  /// False if this thread is interrupted.
  public static boolean pause(Duration time) {
    try {
      Thread.sleep(time);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
