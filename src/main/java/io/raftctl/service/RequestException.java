package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.store.request.StoreException;
import io.raftctl.transport.RefusalKind;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The problem with which a request is answered. It is an answer, so it has no stack trace.
public final class RequestException extends RuntimeException {
  private static final int MESSAGE_CHARS_MAX = 1000;

  private final Problem problem;
  private final RefusalKind kind;

  public RequestException(ErrorCode code, String message, String hint) {
    this(new Problem(code, oneLine(message), hint));
  }

  public RequestException(EtcdError refusal) {
    this(refusal.problem());
  }

  public RequestException(Problem problem) {
    this(problem, RefusalKind.OTHER);
  }

  public RequestException(Problem problem, RefusalKind kind) {
    super(problem.message(), null, false, false);
    this.problem = problem;
    this.kind = kind;
  }

  /// Shortens a message and replaces control characters. A message may quote a client, and is sent
  /// in one line or in a header of gRPC.
  public static String oneLine(String message) {
    String front =
        message.length() <= MESSAGE_CHARS_MAX
            ? message
            : message.substring(0, MESSAGE_CHARS_MAX) + "...";
    return front.replaceAll("\\p{Cntrl}", "?");
  }

  public static RequestException invalid(String message) {
    return new RequestException(ErrorCode.INVALID, message, Problem.HINT_OF_INVALID);
  }

  /// Refuses a change of the members with the id of a removed node.
  public static RequestException excluded(String message, String hint) {
    return new RequestException(new Problem(ErrorCode.DENIED, message, hint), RefusalKind.EXCLUDED);
  }

  /// Makes a value from a client's text.
  ///
  /// @param parser throws an IllegalArgumentException, whose message the client then gets
  public static <T> T parse(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /// The answer to a request that was dropped, because its client had given up.
  public static RequestException dropped() {
    return new RequestException(
        ErrorCode.UNAVAILABLE, "the client has cancelled the request", "nothing was changed");
  }

  /// A request that a browser may have sent for a page of another web site.
  public static RequestException foreignPage() {
    return new RequestException(
        ErrorCode.DENIED,
        "refused, because a web page of another site may have sent this request",
        "use raftctl or curl");
  }

  /// The answer to a browser that uses a name which another site may control.
  public static RequestException unknownHost() {
    return new RequestException(
        ErrorCode.DENIED,
        "refused, because this host name may belong to another site (DNS rebinding)",
        "use the node's IP address, localhost, the host of a member, or TLS");
  }

  /// The answer to a client at the peer port of `raftctl etcd`.
  public static RequestException onlyMembers() {
    return new RequestException(
        ErrorCode.DENIED,
        "this peer port serves only members",
        "use a URL of --listen-client-urls");
  }

  /// The answer of a node that has not caught up ([io.raftctl.node.Node#hasCaughtUp]).
  public static RequestException notCaughtUp() {
    return new RequestException(
        ErrorCode.UNAVAILABLE, Problem.NOT_CAUGHT_UP, "try again, or ask another node");
  }

  /// @param known the existing nodes
  public static RequestException noNode(String id, Collection<NodeId> known) {
    return new RequestException(
        ErrorCode.NOT_FOUND, "there is no node " + id, "the nodes are " + list(known));
  }

  /// The nodes in a sentence: `1, 2, 3`.
  public static String list(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
  }

  /// @param route the method and the path
  public static RequestException noRoute(String route) {
    return new RequestException(
        ErrorCode.NOT_FOUND,
        "there is no route " + route,
        "docs/reference/http.md lists the routes");
  }

  /// @param leader null if this node knows no leader
  /// @param members the known addresses. A joining node may lack that of the leader
  public static RequestException notLeader(@Nullable NodeId leader, Map<NodeId, Address> members) {
    Address address = leader == null ? null : members.get(leader);
    String message = leader == null ? "this node knows no leader" : "node " + leader + " leads";
    String hint = address == null ? "try again, or ask another node" : "ask " + address;
    String id = leader == null ? null : leader.value();
    return new RequestException(Problem.notLeader(message, hint, id, address));
  }

  /// The problem of a request that the node has not done.
  ///
  /// @param members the known addresses
  public static RequestException of(Answer outcome, Map<NodeId, Address> members) {
    return switch (outcome) {
      case Answer.NotLeader(NodeId leader) -> notLeader(leader, members);
      case Answer.Unavailable(String why, _) ->
          new RequestException(ErrorCode.UNAVAILABLE, why, "nothing was changed; try again");
      case Answer.Denied(String why, String hint) ->
          new RequestException(ErrorCode.DENIED, why, hint);
      case Answer.Indeterminate(String why) ->
          new RequestException(
              ErrorCode.INDETERMINATE,
              why,
              "send it again with the same request id, or run 'raftctl outcome'");
      case Answer.Known(_, RequestState.Cancelled _) ->
          new RequestException(
              ErrorCode.CANCELLED,
              "the request was cancelled and will never be applied",
              "submit the command as a new request if you still want it");
      case Answer.Known(_, RequestState.Forgotten _) ->
          new RequestException(
              ErrorCode.EXPIRED,
              "the session of the request has expired; this attempt was not applied, but an earlier"
                  + " one may have been",
              "if this was the first attempt, submit it again in a new session");
      case Answer.Known _, Answer.Done _ -> throw new AssertionError("not a failure: " + outcome);
    };
  }

  /// The problem in the failure of a task or a future. Any other exception is a fault of this node,
  /// and is printed to its standard error.
  public static RequestException of(Throwable failure) {
    Throwable cause = unwrap(failure);
    return switch (cause) {
      case RequestException problem -> problem;
      case StoreException refusal -> new RequestException(refusal.refusal());
      case UnreadableValueException unreadable ->
          new RequestException(
              ErrorCode.UNAVAILABLE, String.valueOf(unreadable.getMessage()), "try again");
      case CancellationException _, InterruptedException _ ->
          new RequestException(ErrorCode.CANCELLED, "the request was cancelled", "");
      default -> {
        cause.printStackTrace();
        yield new RequestException(
            ErrorCode.FAILED,
            "the node could not answer: " + cause,
            "its standard error has the details");
      }
    };
  }

  /// The exception that a future has wrapped.
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /// The same problem with this request id.
  public RequestException about(RequestId id) {
    return new RequestException(problem.about(id));
  }

  public Problem problem() {
    return problem;
  }

  public ErrorCode code() {
    return problem.code();
  }

  /// Tells a joining node why it is refused.
  public RefusalKind kind() {
    return kind;
  }

  /// Whether the client was refused because of its identity or its permissions. An expired login
  /// does not count, because its client logs in again. Nor does a member that waits to rejoin.
  public boolean isDenial() {
    boolean isTemporary = refusal() == EtcdError.INVALID_LOGIN || kind() == RefusalKind.LOST_DISK;
    return (code() == ErrorCode.DENIED && !isTemporary) || refusal() == EtcdError.USER_EMPTY;
  }

  public String message() {
    return problem.message();
  }

  /// The advice for the user, or an empty text.
  public String hint() {
    return problem.hint();
  }

  /// The refusal that clients of etcd know for this problem; null if there is none.
  public @Nullable EtcdError refusal() {
    return problem.etcdError();
  }
}
