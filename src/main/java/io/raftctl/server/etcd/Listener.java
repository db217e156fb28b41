package io.raftctl.server.etcd;

import io.raftctl.api.Address;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.security.TlsVersion;
import org.jspecify.annotations.Nullable;

/// An address on which a node listens only for clients, or only for monitoring.
///
/// @param identity the certificate to present; null for plain text
/// @param needsCertificate whether each client needs a certificate or a token
public record Listener(
    Address address,
    @Nullable TlsIdentity identity,
    boolean needsCertificate,
    TlsProtocols protocols) {
  public Listener {
    if (needsCertificate && identity == null) {
      throw new IllegalArgumentException("clients show certificates only over TLS");
    }
  }

  /// A port that accepts all supported versions of TLS, if it has a certificate.
  public Listener(Address address, @Nullable TlsIdentity identity, boolean needsCertificate) {
    this(address, identity, needsCertificate, TlsProtocols.from(TlsVersion.TLS_1_2));
  }
}
