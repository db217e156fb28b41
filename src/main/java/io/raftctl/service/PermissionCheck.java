package io.raftctl.service;

/// Finds the permissions that the credentials of a client have now. Any thread may call.
@FunctionalInterface
public interface PermissionCheck {
  /// The uses of credentials. They differ only while Auth is on.
  enum Use {
    /// A request begins, or a stream gets a new watch. A login must be valid.
    NEW,

    /// A request goes on, or a lease is renewed. Its login may have expired.
    RUNNING
  }

  /// @throws RequestException if the credentials do not allow the request
  Permissions permissions(Use use);
}
