package io.raftctl.server;

import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;

/// The use of TLS by a node.
///
/// @param lowest the lowest version that the node accepts
public record NodeTls(TlsIdentity identity, Mode mode, TlsVersion lowest) {
  /// For a node that accepts all supported versions.
  public NodeTls(TlsIdentity identity, Mode mode) {
    this(identity, mode, TlsVersion.TLS_1_2);
  }

  /// The steps from plain text to TLS. A cluster takes each step node by node, without downtime:
  /// nodes that are one step apart can communicate.
  public enum Mode {
    /// The node accepts plain text and TLS, and sends plain text.
    ACCEPT,
    /// The node accepts plain text and TLS, and sends TLS.
    PREFER,
    /// The node accepts and sends TLS only. Each client needs a certificate or a token.
    REQUIRE
  }
}
