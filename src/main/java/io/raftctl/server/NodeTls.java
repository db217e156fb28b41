package io.raftctl.server;

import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;

/// The use of TLS by a node.
///
/// @param identity the certificate that the node shows on its port
/// @param outgoing the certificate that it shows when it connects to another node
/// @param lowest the lowest version that the node accepts
public record NodeTls(TlsIdentity identity, TlsIdentity outgoing, Mode mode, TlsVersion lowest) {
  /// For a node with one certificate.
  public NodeTls(TlsIdentity identity, Mode mode, TlsVersion lowest) {
    this(identity, identity, mode, lowest);
  }

  /// For a node that also accepts all supported versions.
  public NodeTls(TlsIdentity identity, Mode mode) {
    this(identity, mode, TlsVersion.TLS_1_2);
  }

  /// Whether this node expects that other nodes connect with a certificate for clients only.
  boolean hasTwoCertificates() {
    return !outgoing.equals(identity);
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
