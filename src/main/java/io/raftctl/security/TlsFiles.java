package io.raftctl.security;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The PEM files of an identity.
///
/// @param certificate the certificate, followed by those of intermediate authorities; null for a
///   client that shows none
/// @param key the private key of the certificate; null without a certificate
/// @param authorities the certificates of the trusted authorities
public record TlsFiles(
    @Nullable Path certificate, @Nullable Path key, Path authorities, TrustRules rules) {
  public TlsFiles(@Nullable Path certificate, @Nullable Path key, Path authorities) {
    this(certificate, key, authorities, TrustRules.USUAL);
  }
}
