package io.raftctl.api;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The errors of etcd's protocol, each with its code for raftctl's own clients. Nodes encode a
/// [Problem] by this table, and clients decode it by the same table ([#find]).
///
/// Clients of etcd recognize an error by its status and its text. So both are exactly those of etcd
/// 3.4, except where a comment says otherwise.
public enum EtcdError {
  EMPTY_KEY(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPERATIONS(
      ErrorCode.INVALID, Status.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "duplicate key given in txn request"),

  /// Etcd itself has no ids for writes.
  WRITE_ID_USED(
      ErrorCode.INVALID,
      Status.INVALID_ARGUMENT,
      "this raftctl-seq was used for another call; give each call of a session its own number"),
  REQUEST_TOO_LARGE(
      ErrorCode.TOO_LARGE, Status.INVALID_ARGUMENT, "request is too large", "split the value"),
  COMPACTED(
      ErrorCode.EXPIRED,
      Status.OUT_OF_RANGE,
      "mvcc: required revision has been compacted",
      "use another revision"),
  FUTURE_REVISION(
      ErrorCode.EXPIRED,
      Status.OUT_OF_RANGE,
      "mvcc: required revision is a future revision",
      "use another revision"),

  NO_SPACE(
      ErrorCode.UNAVAILABLE,
      Status.RESOURCE_EXHAUSTED,
      "mvcc: database space exceeded",
      "'raftctl status' shows what is full: a disk, the memory or the quota. Delete keys and"
          + " compact the history, or add space (docs/operate/capacity.md)"),
  LEASE_NOT_FOUND(
      ErrorCode.NOT_FOUND, Status.NOT_FOUND, "requested lease not found", "grant a new lease"),
  LEASE_EXISTS(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "lease already exists"),
  LEASE_TTL_TOO_LARGE(ErrorCode.INVALID, Status.OUT_OF_RANGE, "too large lease TTL"),
  WATCH_CANCELED(ErrorCode.CANCELLED, Status.CANCELLED, "watch canceled"),
  PERMISSION_DENIED(
      ErrorCode.DENIED,
      Status.PERMISSION_DENIED,
      "permission denied",
      "use another token (docs/operate/security.md)"),
  USER_EMPTY(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "user name is empty"),
  INVALID_LOGIN(
      ErrorCode.DENIED,
      Status.UNAUTHENTICATED,
      "invalid auth token",
      "log in again; if a new login fails too, compare the clocks of the nodes"),
  WRONG_PASSWORD(
      ErrorCode.DENIED,
      Status.INVALID_ARGUMENT,
      "authentication failed, invalid user ID or password"),

  /// After exactly this answer, clients with a password go on without one.
  AUTH_OFF(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "authentication is not enabled"),

  /// The permissions of a client have changed during its request. Etcd itself lets a watch go on.
  /// Its clients open their watches again only after this status.
  OLD_PERMISSIONS(
      ErrorCode.UNAVAILABLE, Status.UNAVAILABLE, "revision of auth store is old", "try again"),

  USER_EXISTS(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "user name already exists"),
  USER_NOT_FOUND(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "user name not found"),
  ROLE_EMPTY(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "role name is empty"),
  ROLE_EXISTS(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "role name already exists"),
  ROLE_NOT_FOUND(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "role name not found"),
  ROLE_NOT_GRANTED(
      ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "role is not granted to the user"),
  PERMISSION_NOT_GRANTED(
      ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "permission is not granted to the role"),
  ROOT_MISSING(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "root user does not exist"),
  ROOT_WITHOUT_ROLE(
      ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "root user does not have root role"),
  INVALID_USER_CHANGE(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "invalid auth management"),

  /// Etcd itself has no such limits.
  TOO_MANY_USERS(
      ErrorCode.NEGATIVE,
      Status.FAILED_PRECONDITION,
      "the limits are "
          + UserLimits.NAMES_MAX
          + " users and as many roles, "
          + UserLimits.ROLES_OF_USER_MAX
          + " roles of a user, and "
          + UserLimits.GRANTS_OF_ROLE_MAX
          + " permissions of a role"),

  NOT_FOR_LEARNERS(
      ErrorCode.UNAVAILABLE, Status.UNAVAILABLE, "rpc not supported for learner", "ask a voter"),
  NO_LEADER(ErrorCode.UNAVAILABLE, Status.UNAVAILABLE, "no leader", "try again"),
  STOPPED(ErrorCode.UNAVAILABLE, Status.UNAVAILABLE, "server stopped", "try again"),

  /// A member runs a release without revisions.
  NOT_CAPABLE(ErrorCode.UNAVAILABLE, Status.UNAVAILABLE, "not capable", "try again"),
  TIMED_OUT(
      ErrorCode.INDETERMINATE,
      Status.UNAVAILABLE,
      "request timed out",
      "GET shows whether the key was changed"),
  CONNECTION_LOST(
      ErrorCode.INDETERMINATE,
      Status.UNAVAILABLE,
      "request timed out, possibly due to connection lost",
      "GET shows whether the key was changed"),
  /// From etcd 3.5; version 3.4 does not check the option.
  INVALID_SORT_OPTION(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "invalid sort option"),
  /// Etcd itself treats an unknown comparison as true.
  UNKNOWN_COMPARISON(ErrorCode.INVALID, Status.UNIMPLEMENTED, "unknown comparison"),
  PERMISSION_NOT_GIVEN(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "permission not given"),
  MEMBER_NOT_FOUND(ErrorCode.NOT_FOUND, Status.NOT_FOUND, "member not found"),
  MEMBER_URLS_INVALID(ErrorCode.INVALID, Status.INVALID_ARGUMENT, "given member URLs are invalid"),
  MEMBER_URLS_EXIST(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "Peer URLs already exists"),
  /// Etcd itself takes a new URL for a member that still runs at the old one.
  MEMBER_RUNS(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "cannot update a running member"),
  /// Any change of the members that would endanger the cluster.
  MEMBERS_NOT_READY(
      ErrorCode.NEGATIVE,
      Status.UNKNOWN,
      "re-configuration failed due to not enough started members"),
  TOO_MANY_LEARNERS(
      ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "too many learner members in cluster"),
  NOT_A_LEARNER(
      ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "can only promote a learner member"),
  LEARNER_NOT_READY(
      ErrorCode.NEGATIVE,
      Status.FAILED_PRECONDITION,
      "can only promote a learner member which is in sync with leader"),
  /// Only for a transfer of the leadership, which no node passes on.
  NOT_LEADER(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "not leader"),
  BAD_TRANSFEREE(ErrorCode.NEGATIVE, Status.FAILED_PRECONDITION, "bad leader transferee");

  /// The status codes of gRPC that raftctl sends. One-shot commands load no class of gRPC.
  public enum Status {
    CANCELLED,
    UNKNOWN,
    INVALID_ARGUMENT,
    NOT_FOUND,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    FAILED_PRECONDITION,
    ABORTED,
    OUT_OF_RANGE,
    UNIMPLEMENTED,
    INTERNAL,
    UNAVAILABLE,
    UNAUTHENTICATED
  }

  /// Joining nodes recognize this message, so it must not change.
  private static final String WITHOUT_USER = "Auth is on, and the request has no user";

  private final ErrorCode code;
  private final Status status;
  private final String text;
  private final String hint;

  EtcdError(ErrorCode code, Status status, String text) {
    this(code, status, text, code == ErrorCode.INVALID ? Problem.HINT_OF_INVALID : "");
  }

  EtcdError(ErrorCode code, Status status, String text, String hint) {
    this.code = code;
    this.status = status;
    this.text = text;
    this.hint = hint;
  }

  public Status status() {
    return status;
  }

  /// The name in the field `reason` of an error in JSON, such as `invalid-login`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// @return null for an unknown word, such as one of a later release
  public static @Nullable EtcdError ofWord(String word) {
    for (EtcdError refusal : values()) {
      if (refusal.word().equals(word)) {
        return refusal;
      }
    }
    return null;
  }

  public String text() {
    return text;
  }

  public Problem problem() {
    return new Problem(code, text, hint).knownAs(this, text);
  }

  /// @param detail follows the text after a colon
  public Problem problem(String detail) {
    String whole = text + ": " + detail;
    return new Problem(code, whole, hint).knownAs(this, whole);
  }

  public static Problem withoutUser() {
    return USER_EMPTY
        .problem()
        .explainedAs(
            ErrorCode.DENIED, WITHOUT_USER, "give --user and --password-file, or --token-file");
  }

  /// The refusal with this text, for etcd's protocol and the relay; null if it is another problem.
  public static @Nullable EtcdError find(String message) {
    for (EtcdError refusal : values()) {
      if (message.equals(refusal.text) || message.startsWith(refusal.text + ": ")) {
        return refusal;
      }
    }
    return message.equals(WITHOUT_USER) ? USER_EMPTY : null;
  }
}
