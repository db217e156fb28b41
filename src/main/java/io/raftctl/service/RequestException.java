package io.raftctl.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.grpc.NodeRefusal;
import java.util.Collection;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The error with which a request is answered: what happened and what to do next, in one line each.
public final class RequestException extends Exception {
  private static final long serialVersionUID = 1;

  private static final int MESSAGE_CHARS_MAX = 1000;

  private final ErrorCode code;
  private final String hint;
  private final transient @Nullable RequestId requestId;
  private final transient @Nullable NodeId leader;
  private final transient @Nullable Address leaderAddress;

  public RequestException(ErrorCode code, String message, String hint) {
    this(code, message, hint, null, null, null);
  }

  private RequestException(
      ErrorCode code,
      String message,
      String hint,
      @Nullable RequestId requestId,
      @Nullable NodeId leader,
      @Nullable Address leaderAddress) {
    super(line(message), null, false, false); // This is an answer, so a stack trace is of no use.
    this.code = code;
    this.hint = hint;
    this.requestId = requestId;
    this.leader = leader;
    this.leaderAddress = leaderAddress;
  }

  public static RequestException invalid(String message) {
    return new RequestException(
        ErrorCode.INVALID, message, "docs/use/http.md lists the requests and their fields");
  }

  /// Shortens a message and replaces control characters. A message may quote a client, and is sent
  /// in one line or in a header of gRPC.
  private static String line(String message) {
    String front =
        message.length() <= MESSAGE_CHARS_MAX
            ? message
            : message.substring(0, MESSAGE_CHARS_MAX) + "...";
    return front.replaceAll("\\p{Cntrl}", "?");
  }

  /// A request that a browser may have sent for a page of another web site.
  public static RequestException foreignPage() {
    return new RequestException(
        ErrorCode.DENIED,
        "refused, because a web page of another site may have sent this request",
        "use raftctl or curl");
  }

  /// The answer of a node that has not caught up ([io.raftctl.node.Node#hasCaughtUp]).
  public static RequestException mayLackTokens() {
    return new RequestException(
        ErrorCode.UNAVAILABLE,
        "this node may lack the latest entries, so it may not know all tokens",
        "try again, or ask another node");
  }

  /// The answer to a request on which the node itself has failed.
  public static RequestException failed(RuntimeException cause) {
    return new RequestException(
        ErrorCode.FAILED,
        "the node could not answer: " + cause,
        "its standard error has the details");
  }

  /// @param known the existing nodes
  public static RequestException noNode(String id, Collection<NodeId> known) {
    return new RequestException(
        ErrorCode.NOT_FOUND, "there is no node " + id, "the nodes are " + list(known));
  }

  /// The nodes in a sentence: `1, 2, 3`.
  static String list(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
  }

  /// @param route the method and the path
  public static RequestException noRoute(String route) {
    return new RequestException(
        ErrorCode.NOT_FOUND, "there is no route " + route, "docs/use/http.md lists the routes");
  }

  public static RequestException tooLarge() {
    return new RequestException(
        ErrorCode.TOO_LARGE,
        "the command is larger than " + CommandSize.BYTES_MAX + " bytes (1 MiB)",
        "split it into smaller commands");
  }

  /// @param leader null if this node knows no leader
  /// @param address null if it is unknown, as on a joining node whose log does not have it yet
  public static RequestException notLeader(@Nullable NodeId leader, @Nullable Address address) {
    String message = leader == null ? "this node knows no leader" : "node " + leader + " leads";
    String hint = address == null ? "try again, or ask another node" : "ask " + address;
    return new RequestException(ErrorCode.NOT_LEADER, message, hint, null, leader, address);
  }

  public RequestException about(RequestId id) {
    return new RequestException(code, message(), hint, id, leader, leaderAddress);
  }

  public ErrorCode code() {
    return code;
  }

  public String message() {
    return String.valueOf(getMessage());
  }

  /// The advice for the user, or an empty text.
  public String hint() {
    return hint;
  }

  /// The request's id, or null.
  public @Nullable RequestId requestId() {
    return requestId;
  }

  /// The leader, or null.
  public @Nullable NodeId leader() {
    return leader;
  }

  /// The address of the leader, or null.
  public @Nullable Address leaderAddress() {
    return leaderAddress;
  }

  /// The status of the answer in HTTP.
  public int httpStatus() {
    return status().http;
  }

  /// The statuses that stand for the code in HTTP and gRPC.
  private record WireStatus(int http, Status.Code grpc) {}

  private WireStatus status() {
    return switch (code) {
      case INVALID, USAGE -> new WireStatus(400, Status.Code.INVALID_ARGUMENT);
      case DENIED -> new WireStatus(403, Status.Code.PERMISSION_DENIED);
      case NOT_FOUND -> new WireStatus(404, Status.Code.NOT_FOUND);
      case CANCELLED, NEGATIVE -> new WireStatus(409, Status.Code.ABORTED);
      case EXPIRED -> new WireStatus(410, Status.Code.OUT_OF_RANGE);
      case TOO_LARGE -> new WireStatus(413, Status.Code.RESOURCE_EXHAUSTED);
      case NOT_LEADER -> new WireStatus(421, Status.Code.FAILED_PRECONDITION);
      case UNAVAILABLE -> new WireStatus(503, Status.Code.UNAVAILABLE);
      case INDETERMINATE -> new WireStatus(504, Status.Code.UNKNOWN);
      case FAILED -> new WireStatus(500, Status.Code.INTERNAL);
    };
  }

  /// The message and, after a semicolon, the hint.
  public String line() {
    return hint.isEmpty() ? message() : message() + "; " + hint;
  }

  /// The same answer for gRPC.
  public StatusRuntimeException toException() {
    Status status = status().grpc.toStatus().withDescription(line());
    return NodeRefusal.refusal(status, code.text());
  }

  /// Reads an answer that another node made by [#toException]. The hint follows the last semicolon.
  static RequestException of(StatusRuntimeException refusal) {
    String description = String.valueOf(refusal.getStatus().getDescription());
    int end = description.lastIndexOf("; ");
    String message = end < 0 ? description : description.substring(0, end);
    String hint = end < 0 ? "" : description.substring(end + 2);
    return new RequestException(ErrorCode.of(NodeRefusal.code(refusal)), message, hint);
  }
}
