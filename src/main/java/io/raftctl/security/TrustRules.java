package io.raftctl.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules with which the flags of etcd change the trust in the certificates of others.
///
/// @param trustsAll whether any certificate is accepted, so that TLS only encrypts
/// @param commonNames a client needs one of them, unless the list is empty
/// @param hosts a client needs one of them, unless the list is empty
/// @param revocations a file with revocation lists, or null. As in etcd, it is read for each
///   connection
public record TrustRules(
    boolean trustsAll, List<String> commonNames, List<String> hosts, @Nullable Path revocations) {
  /// Each certificate of a trusted authority is accepted.
  public static final TrustRules USUAL = new TrustRules(false, List.of(), List.of(), null);

  /// @param chain the certificate of the client first
  void checkClient(X509Certificate[] chain) throws CertificateException {
    CertifiedName holder = CertifiedName.of(chain[0]);
    if ((!commonNames.isEmpty() && !commonNames.contains(holder.commonName()))
        || (!hosts.isEmpty() && hosts.stream().noneMatch(holder::namesHost))) {
      throw new CertificateException(
          "the certificate of %s lacks the allowed name".formatted(holder));
    }
    if (revocations != null && isRevoked(chain, revocations)) {
      throw new CertificateException("the certificate of %s is revoked".formatted(holder));
    }
  }

  private static boolean isRevoked(X509Certificate[] chain, Path file) throws CertificateException {
    try (InputStream input = Files.newInputStream(file)) {
      List<CRL> lists = List.copyOf(CertificateFactory.getInstance("X.509").generateCRLs(input));
      if (lists.isEmpty()) {
        throw new IOException("it has no revocation list");
      }
      return lists.stream().anyMatch(list -> Stream.of(chain).anyMatch(list::isRevoked));
    } catch (IOException | GeneralSecurityException e) {
      throw new CertificateException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
