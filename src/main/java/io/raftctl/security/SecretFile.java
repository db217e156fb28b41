package io.raftctl.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The one file that each node and each administrator of a cluster has: the key of a CA, and the
/// certificates of all trusted CAs. A process issues its own certificate from it.
///
/// @param holder gives the current names for that certificate
public record SecretFile(Path path, Supplier<CertifiedName> holder) {
  private static final Duration VALIDITY = Duration.ofDays(90);

  /// A certificate is renewed when it has less time left. Other clocks may be ahead by this much.
  private static final Duration RESERVE = Duration.ofDays(60);

  /// An administrator has all roles, and is the user `root` while Auth is on.
  public static SecretFile ofAdministrator(Path path) {
    var names = new CertifiedName(List.of(), List.of("administrator"), List.of(), Set.of(), "root");
    return new SecretFile(path, () -> names);
  }

  /// @param hosts gives the names and IP addresses at which others reach the node
  public static SecretFile ofNode(Path path, String id, Supplier<List<String>> hosts) {
    return new SecretFile(
        path, () -> new CertifiedName(List.of(id), List.of(), hosts.get(), Set.of(), id));
  }

  /// @throws IOException if the file is unusable, with the reason in one line
  Issued issue(Instant now) throws IOException {
    CertificateAuthority authority = CertificateAuthority.ofSecret(path);
    if (!authority.maySign()) {
      throw new IOException(path + " has the key of a node or a client, and not that of a CA");
    }
    return issue(authority, now);
  }

  /// Renews a certificate without reading the file, which may be gone by now.
  ///
  /// @return null if the certificate is still good
  @Nullable Issued renew(Issued old, Instant now) throws IOException {
    boolean endsSoon = old.certificate.getNotAfter().toInstant().isBefore(now.plus(RESERVE));
    return endsSoon || !old.names.equals(holder.get()) ? issue(old.authority, now) : null;
  }

  private Issued issue(CertificateAuthority authority, Instant now) throws IOException {
    CertifiedName names = holder.get();
    KeyStore.PrivateKeyEntry entry = authority.issue(names, now.plus(VALIDITY));
    return new Issued(
        authority, names, (X509Certificate) entry.getCertificate(), entry.getPrivateKey());
  }

  record Issued(
      CertificateAuthority authority,
      CertifiedName names,
      X509Certificate certificate,
      PrivateKey key) {}
}
