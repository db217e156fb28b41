package io.raftctl.security;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Accepts certificates of the authorities that an identity trusts. A refusal names the
/// certificate, and the name or the date that does not fit.
final class TrustedAuthorities extends X509ExtendedTrustManager {
  private final TlsIdentity identity;

  /// The JDK's trust manager for one version of the identity's files.
  private record Checks(int version, X509ExtendedTrustManager manager) {}

  private volatile @Nullable Checks checks;

  TrustedAuthorities(TlsIdentity identity) {
    this.identity = identity;
  }

  private TrustRules rules() {
    return identity.files().rules();
  }

  private interface Check {
    void run(X509ExtendedTrustManager manager) throws CertificateException;
  }

  private void checkServer(X509Certificate[] chain, String type, @Nullable String host, Check check)
      throws CertificateException {
    if (rules().trustsAll()) {
      return;
    }
    try {
      if (host != null && (hasName(chain[0], host) || isFellowNode(chain[0]))) {
        manager().checkServerTrusted(chain, type);
      } else {
        check.run(manager());
      }
      if (!expired().isEmpty()) {
        requireAuthority(chain); // The JDK also trusts authorities that have expired.
      }
    } catch (CertificateException e) {
      // These throw a clearer error if the date or the authority is wrong.
      requireValidNow(chain[0]);
      requireAuthority(chain);
      CertifiedName names = CertifiedName.of(chain[0]);
      throw host == null || names.hosts().contains(host)
          ? e
          : new CertificateException(
              "its certificate is for %s, and not for %s"
                  .formatted(
                      names.hosts().isEmpty() ? names : String.join(", ", names.hosts()), host),
              e);
    }
  }

  /// Whether the JDK need not compare the host. It finds no name with an underscore in any
  /// certificate, and reads all public authorities first, which would delay each command.
  private static boolean hasName(X509Certificate certificate, String host) {
    return host.contains("_")
        ? CertifiedName.of(certificate).covers(host)
        : CertifiedName.listsExactly(certificate, host);
  }

  /// Holders of the secret file reach a node by any name, since each node could certify any name.
  private boolean isFellowNode(X509Certificate certificate) {
    return identity.hasSecret() && !CertifiedName.of(certificate).nodes().isEmpty();
  }

  private static void requireValidNow(X509Certificate certificate) throws CertificateException {
    String problem = TlsFailure.dateProblem(certificate);
    if (problem != null) {
      throw refusal(certificate, problem, null);
    }
  }

  private static boolean isValidNow(X509Certificate authority) {
    return TlsFailure.dateProblem(authority) == null;
  }

  /// The trusted authorities that are not valid now.
  private List<X509Certificate> expired() {
    return identity.current().authorities().stream().filter(it -> !isValidNow(it)).toList();
  }

  /// Requires a trusted authority that is valid now.
  private void requireAuthority(X509Certificate[] chain) throws CertificateException {
    try {
      findPath(
          chain,
          identity.current().authorities().stream().filter(TrustedAuthorities::isValidNow),
          Date.from(Instant.now()));
    } catch (GeneralSecurityException e) {
      var top = chain[chain.length - 1].getIssuerX500Principal();
      List<X509Certificate> issuers = new ArrayList<>(Arrays.asList(chain));
      expired().stream()
          .filter(it -> top.equals(it.getSubjectX500Principal()))
          .forEach(issuers::add);
      String invalid = TlsFailure.authorityProblem(issuers);
      if (invalid != null) {
        throw refusal(chain[0], "is invalid, because its " + invalid, e);
      }
      throw foreign(chain[0], e);
    }
  }

  /// Requires a trusted authority, but ignores that a certificate or an authority has expired since
  /// the connection was opened.
  void requireAuthorityOfConnection(X509Certificate[] chain) throws CertificateException {
    if (rules().trustsAll()) {
      return;
    }
    // All certificates were valid when the connection was opened, so they were also valid when the
    // last one of them began.
    Date begin =
        Stream.of(chain).map(X509Certificate::getNotBefore).max(Date::compareTo).orElseThrow();
    try {
      findPath(chain, identity.current().authorities().stream(), begin);
    } catch (GeneralSecurityException e) {
      throw foreign(chain[0], e);
    }
  }

  /// @throws GeneralSecurityException if none of the authorities has issued the first certificate
  private static void findPath(
      X509Certificate[] chain, Stream<X509Certificate> authorities, Date when)
      throws GeneralSecurityException {
    Set<TrustAnchor> anchors =
        authorities.map(it -> new TrustAnchor(it, null)).collect(Collectors.toSet());
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain[0]);
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
    parameters.setRevocationEnabled(false);
    parameters.setDate(when);
    parameters.addCertStore(
        CertStore.getInstance(
            "Collection", new CollectionCertStoreParameters(Arrays.asList(chain))));
    var _ = CertPathBuilder.getInstance("PKIX").build(parameters);
  }

  private CertificateException foreign(X509Certificate certificate, Exception cause) {
    String issuer = certificate.getIssuerX500Principal().getName();
    String trusted = "a CA in " + identity.files().authorities();
    return refusal(certificate, "is from '" + issuer + "', and not from " + trusted, cause);
  }

  private static CertificateException refusal(
      X509Certificate certificate, String fault, @Nullable Exception cause) {
    return new CertificateException(
        "the certificate of " + CertifiedName.of(certificate) + " " + fault, cause);
  }

  private X509ExtendedTrustManager manager() throws CertificateException {
    TlsIdentity.Content content = identity.current();
    Checks known = checks;
    if (known != null && known.version == content.version()) {
      return known.manager;
    }
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (X509Certificate authority : content.authorities()) {
        trusted.setCertificateEntry(String.valueOf(trusted.size()), authority);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trusted);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager extended) {
          checks = new Checks(content.version(), extended);
          return extended;
        }
      }
      throw new CertificateException("this Java cannot check certificates");
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException(e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    rules().checkClient(chain);
    if (rules().trustsAll()) {
      return;
    }
    requireValidNow(chain[0]);
    requireAuthority(chain);
    if (!CertificateUse.CLIENT.isAllowedBy(chain[0])) {
      throw refusal(chain[0], TlsFailure.NOT_FOR_CLIENTS, null);
    }
  }

  private static @Nullable String host(@Nullable SSLSession session) {
    return session == null ? null : session.getPeerHost();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    String host = socket instanceof SSLSocket tls ? host(tls.getHandshakeSession()) : null;
    checkServer(chain, type, host, manager -> manager.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    String host = host(engine.getHandshakeSession());
    checkServer(chain, type, host, manager -> manager.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkServer(chain, type, null, manager -> manager.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  /// None: clients choose their certificate without a list.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
