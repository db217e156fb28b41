package io.raftctl.server.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.store.keyspace.StoreException;
import io.raftctl.transport.grpc.NodeRefusal;

/// The errors of etcd that raftctl returns. Clients recognize them by their codes and texts, so
/// both are exactly those of etcd 3.4, except where a comment says otherwise.
enum EtcdError {
  EMPTY_KEY(Status.Code.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPERATIONS(Status.Code.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
  /// From etcd 3.5; version 3.4 does not check the option.
  INVALID_SORT_OPTION(Status.Code.INVALID_ARGUMENT, "invalid sort option"),
  /// Etcd itself treats an unknown comparison as true.
  UNKNOWN_COMPARISON(Status.Code.UNIMPLEMENTED, "unknown comparison"),
  /// Etcd itself has no [WriteId].
  WRITE_ID_USED(
      Status.Code.INVALID_ARGUMENT,
      "this raftctl-seq was used for another call; give each call of a session its own number"),
  REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "request is too large"),
  /// Etcd itself sends replies of any size.
  REPLY_TOO_LARGE(Status.Code.RESOURCE_EXHAUSTED, "reply is too large"),
  COMPACTED(Status.Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  FUTURE_REVISION(Status.Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "requested lease not found"),
  LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "lease already exists"),
  LEASE_TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "too large lease TTL"),
  WATCH_CANCELED(Status.Code.CANCELLED, "watch canceled"),
  MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, "member not found"),
  MEMBER_URLS_INVALID(Status.Code.INVALID_ARGUMENT, "given member URLs are invalid"),
  MEMBER_URLS_EXIST(Status.Code.FAILED_PRECONDITION, "Peer URLs already exists"),
  /// Etcd itself takes a new URL for a member that still runs at the old one.
  MEMBER_RUNS(Status.Code.FAILED_PRECONDITION, "cannot update a running member"),
  /// Any change of the members that would endanger the cluster.
  MEMBERS_NOT_READY(
      Status.Code.UNKNOWN, "re-configuration failed due to not enough started members"),
  TOO_MANY_LEARNERS(Status.Code.FAILED_PRECONDITION, "too many learner members in cluster"),
  NOT_A_LEARNER(Status.Code.FAILED_PRECONDITION, "can only promote a learner member"),
  LEARNER_NOT_READY(
      Status.Code.FAILED_PRECONDITION,
      "can only promote a learner member which is in sync with leader"),
  NOT_FOR_LEARNERS(Status.Code.UNAVAILABLE, "rpc not supported for learner"),
  NO_LEADER(Status.Code.UNAVAILABLE, "no leader"),
  NOT_LEADER(Status.Code.FAILED_PRECONDITION, "not leader"),
  BAD_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "bad leader transferee"),
  PERMISSION_DENIED(Status.Code.PERMISSION_DENIED, "permission denied"),
  STOPPED(Status.Code.UNAVAILABLE, "server stopped"),
  TIMED_OUT(Status.Code.UNAVAILABLE, "request timed out"),
  CONNECTION_LOST(Status.Code.UNAVAILABLE, "request timed out, possibly due to connection lost"),
  NOT_CAPABLE(Status.Code.UNAVAILABLE, "not capable");

  /// The advice for [#NO_SPACE], which does not say what is full. A full disk refuses deletions
  /// too.
  static final String NO_SPACE_ADVICE =
      "'raftctl status' shows what is full: a disk needs free space on its file system, and memory"
          + " or the quota needs deletions and a compaction (docs/operate/full-disk.md)";

  /// The code in [NodeRefusal], which shows that a node has answered.
  private static final String MARK = "etcd";

  private final Status.Code code;
  private final String text;

  EtcdError(Status.Code code, String text) {
    this.code = code;
    this.text = "etcdserver: " + text;
  }

  StatusRuntimeException toException() {
    return exception(text);
  }

  /// Whether a refusal is this error.
  boolean is(StatusRuntimeException refusal) {
    String description = refusal.getStatus().getDescription();
    return refusal.getStatus().getCode() == code
        && description != null
        && (description.equals(text) || description.startsWith(text + ": "));
  }

  /// The same error with more information.
  StatusRuntimeException toException(String more) {
    return exception(text + ": " + more);
  }

  private StatusRuntimeException exception(String description) {
    return NodeRefusal.refusal(code.toStatus().withDescription(description), MARK);
  }

  static EtcdError of(StoreException.Code code) {
    return switch (code) {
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
