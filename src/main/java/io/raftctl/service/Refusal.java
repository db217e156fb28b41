package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.UserRefusal;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.keyspace.StoreException;

/// The reasons for which a request to the store fails. The texts are those of etcd 3.4, because its
/// clients recognize errors by them, except where a comment says otherwise.
public enum Refusal {
  EMPTY_KEY(ErrorCode.INVALID, "key is not provided"),
  KEY_NOT_FOUND(ErrorCode.INVALID, "key not found"),
  VALUE_PROVIDED(ErrorCode.INVALID, "value is provided"),
  LEASE_PROVIDED(ErrorCode.INVALID, "lease is provided"),
  TOO_MANY_OPERATIONS(ErrorCode.INVALID, "too many operations in txn request"),
  DUPLICATE_KEY(ErrorCode.INVALID, "duplicate key given in txn request"),

  /// Etcd itself has no ids for writes.
  WRITE_ID_USED(
      ErrorCode.INVALID,
      "this raftctl-seq was used for another call; give each call of a session its own number"),
  REQUEST_TOO_LARGE(ErrorCode.TOO_LARGE, "request is too large", "split the value"),
  COMPACTED(
      ErrorCode.EXPIRED, "mvcc: required revision has been compacted", "use another revision"),
  FUTURE_REVISION(
      ErrorCode.EXPIRED, "mvcc: required revision is a future revision", "use another revision"),

  /// A full disk refuses deletions too.
  NO_SPACE(
      ErrorCode.UNAVAILABLE,
      "mvcc: database space exceeded",
      "'raftctl status' shows what is full: a disk needs free space on its file system, and memory"
          + " or the quota needs deletions and a compaction (docs/operate/full-disk.md)"),
  LEASE_NOT_FOUND(ErrorCode.NOT_FOUND, "requested lease not found", ""),
  LEASE_EXISTS(ErrorCode.NEGATIVE, "lease already exists", ""),
  LEASE_TTL_TOO_LARGE(ErrorCode.INVALID, "too large lease TTL"),
  WATCH_CANCELED(ErrorCode.CANCELLED, "watch canceled", ""),
  PERMISSION_DENIED(
      ErrorCode.DENIED, "permission denied", "use another token (docs/operate/security.md)"),
  USER_EMPTY(ErrorCode.INVALID, "user name is empty"),
  INVALID_LOGIN(ErrorCode.DENIED, Tokens.INVALID_LOGIN, "log in again, with the current password"),
  WRONG_PASSWORD(ErrorCode.DENIED, "authentication failed, invalid user ID or password", ""),

  /// After exactly this answer, clients with a password go on without one.
  AUTH_OFF(ErrorCode.NEGATIVE, "authentication is not enabled", ""),

  /// The permissions of a client have changed during its request. Etcd itself lets a watch go on.
  OLD_PERMISSIONS(ErrorCode.UNAVAILABLE, "revision of auth store is old", "try again"),

  USER_EXISTS(ErrorCode.NEGATIVE, "user name already exists", ""),
  USER_NOT_FOUND(ErrorCode.NEGATIVE, "user name not found", ""),
  ROLE_EMPTY(ErrorCode.INVALID, "role name is empty"),
  ROLE_EXISTS(ErrorCode.NEGATIVE, "role name already exists", ""),
  ROLE_NOT_FOUND(ErrorCode.NEGATIVE, "role name not found", ""),
  ROLE_NOT_GRANTED(ErrorCode.NEGATIVE, "role is not granted to the user", ""),
  PERMISSION_NOT_GRANTED(ErrorCode.NEGATIVE, "permission is not granted to the role", ""),
  ROOT_MISSING(ErrorCode.NEGATIVE, "root user does not exist", ""),
  ROOT_WITHOUT_ROLE(ErrorCode.NEGATIVE, "root user does not have root role", ""),
  INVALID_USER_CHANGE(ErrorCode.INVALID, "invalid auth management"),

  /// Etcd itself has no such limits.
  TOO_MANY_USERS(
      ErrorCode.NEGATIVE,
      "the limits are "
          + UserTable.NAMES_MAX
          + " users and as many roles, "
          + UserTable.ROLES_OF_USER_MAX
          + " roles of a user, and "
          + UserTable.GRANTS_OF_ROLE_MAX
          + " permissions of a role",
      ""),

  NOT_FOR_LEARNERS(ErrorCode.UNAVAILABLE, "rpc not supported for learner", "ask a voter"),
  NO_LEADER(ErrorCode.UNAVAILABLE, "no leader", "try again"),
  STOPPED(ErrorCode.UNAVAILABLE, "server stopped", "try again"),

  /// A member runs a release without revisions.
  NOT_CAPABLE(ErrorCode.UNAVAILABLE, "not capable", "try again"),
  TIMED_OUT(ErrorCode.INDETERMINATE, "request timed out", "GET shows whether the key was changed"),
  CONNECTION_LOST(
      ErrorCode.INDETERMINATE,
      "request timed out, possibly due to connection lost",
      "GET shows whether the key was changed");

  private final ErrorCode code;
  private final String text;
  private final String hint;

  Refusal(ErrorCode code, String text) {
    this(code, text, RequestException.HINT_OF_INVALID);
  }

  Refusal(ErrorCode code, String text, String hint) {
    this.code = code;
    this.text = text;
    this.hint = hint;
  }

  public String text() {
    return text;
  }

  public String hint() {
    return hint;
  }

  public RequestException exception() {
    return exception(text);
  }

  /// @param reason the text of this refusal, perhaps with more information after a colon
  public RequestException exception(String reason) {
    return new RequestException(new Problem(code, reason, hint), this, reason);
  }

  /// The same refusal, which raftctl's own clients get in other words.
  public RequestException explainedAs(ErrorCode ownCode, String message, String ownHint) {
    return new RequestException(new Problem(ownCode, message, ownHint), this, text);
  }

  /// A joining node compares the message that it gets with this one, so it must not change.
  public static RequestException withoutUser() {
    return USER_EMPTY.explainedAs(
        ErrorCode.DENIED,
        "Auth is on, and the request has no user",
        "give --user and --password-file, or --token-file");
  }

  public static Refusal of(UserRefusal refusal) {
    return switch (refusal) {
      case USER_EMPTY -> USER_EMPTY;
      case USER_EXISTS -> USER_EXISTS;
      case USER_NOT_FOUND -> USER_NOT_FOUND;
      case ROLE_EMPTY -> ROLE_EMPTY;
      case ROLE_EXISTS -> ROLE_EXISTS;
      case ROLE_NOT_FOUND -> ROLE_NOT_FOUND;
      case ROLE_NOT_GRANTED -> ROLE_NOT_GRANTED;
      case PERMISSION_NOT_GRANTED -> PERMISSION_NOT_GRANTED;
      case ROOT_MISSING -> ROOT_MISSING;
      case ROOT_WITHOUT_ROLE -> ROOT_WITHOUT_ROLE;
      case INVALID -> INVALID_USER_CHANGE;
      case TOO_MANY -> TOO_MANY_USERS;
    };
  }

  public static Refusal of(StoreException refusal) {
    return switch (refusal.code()) {
      case EMPTY_KEY -> EMPTY_KEY;
      case VALUE_PROVIDED -> VALUE_PROVIDED;
      case LEASE_PROVIDED -> LEASE_PROVIDED;
      case TOO_MANY_OPERATIONS -> TOO_MANY_OPERATIONS;
      case DUPLICATE_KEY -> DUPLICATE_KEY;
      case KEY_NOT_FOUND -> KEY_NOT_FOUND;
      case COMPACTED -> COMPACTED;
      case FUTURE_REVISION -> FUTURE_REVISION;
      case LEASE_NOT_FOUND -> LEASE_NOT_FOUND;
      case LEASE_EXISTS -> LEASE_EXISTS;
      case LEASE_TTL_TOO_LARGE -> LEASE_TTL_TOO_LARGE;
      case RESULT_TOO_LARGE -> REQUEST_TOO_LARGE;
    };
  }
}
