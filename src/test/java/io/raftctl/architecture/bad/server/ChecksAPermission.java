package io.raftctl.architecture.bad.server;

import io.raftctl.service.Caller;

/// Breaks a rule: the server may not decide about permissions.
public interface ChecksAPermission {
  static void check(Caller caller) {
    caller.permissions().requireRootIfUser();
  }
}
