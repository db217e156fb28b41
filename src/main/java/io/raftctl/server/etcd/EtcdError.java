package io.raftctl.server.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.server.grpc.GrpcProblems;

/// The errors of etcd that only its protocol has; [io.raftctl.service.Refusal] has the others.
/// Codes and texts are exactly those of etcd 3.4, except where a comment says otherwise.
enum EtcdError {
  /// From etcd 3.5; version 3.4 does not check the option.
  INVALID_SORT_OPTION(Status.Code.INVALID_ARGUMENT, "invalid sort option"),

  /// Etcd itself treats an unknown comparison as true.
  UNKNOWN_COMPARISON(Status.Code.UNIMPLEMENTED, "unknown comparison"),
  PERMISSION_NOT_GIVEN(Status.Code.INVALID_ARGUMENT, "permission not given"),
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
  NOT_LEADER(Status.Code.FAILED_PRECONDITION, "not leader"),
  BAD_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "bad leader transferee");

  private final Status.Code code;
  private final String text;

  EtcdError(Status.Code code, String text) {
    this.code = code;
    this.text = text;
  }

  StatusRuntimeException toException() {
    return GrpcProblems.ofEtcd(code, text);
  }

  /// The same error with more information.
  StatusRuntimeException toException(String more) {
    return GrpcProblems.ofEtcd(code, text + ": " + more);
  }
}
