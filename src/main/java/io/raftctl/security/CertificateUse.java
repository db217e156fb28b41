package io.raftctl.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/// The two sides of a connection, as the extended key usage of a certificate names them (RFC 5280,
/// §4.2.1.12). A node with one certificate needs both.
public enum CertificateUse {
  SERVER("1.3.6.1.5.5.7.3.1"),
  CLIENT("1.3.6.1.5.5.7.3.2");

  private static final String ANY = "2.5.29.37.0";

  private final String id;

  CertificateUse(String id) {
    this.id = id;
  }

  /// Whether a certificate may be used on this side. One without the extension allows each use.
  public boolean isAllowedBy(X509Certificate certificate) {
    try {
      List<String> uses = certificate.getExtendedKeyUsage();
      return uses == null || uses.contains(id) || uses.contains(ANY);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
