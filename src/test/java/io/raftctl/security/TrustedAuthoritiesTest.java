package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedAuthoritiesTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path folder;
  private CertificateAuthority authority;

  @BeforeEach
  void create() throws IOException {
    authority = CertificateAuthority.create(folder);
  }

  private TlsIdentity identity(String name, Path trusted) throws IOException {
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve(name + ".crt"),
            folder.resolve(name + ".key"),
            trusted.resolve("ca.crt")),
        _ -> {});
  }

  private static X509Certificate[] chain(TlsIdentity identity) {
    return new X509Certificate[] {identity.certificate()};
  }

  @Test
  void endOfACertificateIsNamed() throws Exception {
    authority.issue("1", CertifiedName.ofNode("1", List.of("db1")), Duration.ZERO);
    TlsIdentity expired = identity("1", folder);
    assertThatThrownBy(() -> expired.trust().checkClientTrusted(chain(expired), "EC"))
        .isInstanceOf(CertificateException.class)
        .hasMessageMatching("the certificate of node 1 expired on 20.*Z");
  }

  /// The certificate of node 2 stands for that of an intermediate authority.
  @Test
  void endOfAnAuthorityIsNamed(@TempDir Path other) throws Exception {
    CertificateAuthority.create(other);
    authority.issue("1", CertifiedName.ofNode("1", List.of("db1")), DAY);
    authority.issue("2", CertifiedName.ofNode("2", List.of("db2")), Duration.ZERO);
    Path chain = folder.resolve("1.crt");
    Files.writeString(chain, Files.readString(chain) + Files.readString(folder.resolve("2.crt")));
    TlsIdentity node = identity("1", other);
    X509Certificate[] shown = node.current().chain().toArray(X509Certificate[]::new);
    assertThatThrownBy(() -> node.trust().checkClientTrusted(shown, "EC"))
        .hasMessageMatching(
            "the certificate of node 1 is invalid, because its CA 'CN=2' expired on 20.*Z");
    assertThat(TlsFailure.ownCertificate(node))
        .matches("the certificate of node 1, whose CA 'CN=2' expired on 20.*Z");
  }

  @Test
  void expiredAuthorityIsNotTrusted(@TempDir Path other) throws Exception {
    CertificateAuthority expired = CertificateAuthority.create(other, Duration.ZERO);
    expired.issue("1", CertifiedName.ofNode("1", List.of("db1")), DAY);
    Files.copy(other.resolve("1.crt"), folder.resolve("1.crt"));
    Files.copy(other.resolve("1.key"), folder.resolve("1.key"));
    TlsIdentity node = identity("1", other);
    String problem =
        "the certificate of node 1 is invalid, because its CA 'CN=raftctl authority of .*'"
            + " expired on 20.*Z";
    assertThatThrownBy(() -> node.trust().checkClientTrusted(chain(node), "EC"))
        .hasMessageMatching(problem);
    assertThatThrownBy(() -> node.trust().checkServerTrusted(chain(node), "ECDHE_ECDSA"))
        .hasMessageMatching(problem);
  }

  /// A change of the trusted authorities must not close the connections of a cluster whose
  /// certificates have expired, because it could not open new ones.
  @Test
  void openConnectionNeedsItsAuthorityButNoValidDates(@TempDir Path other) throws Exception {
    CertificateAuthority expired = CertificateAuthority.create(other, Duration.ZERO);
    expired.issue("1", CertifiedName.ofNode("1", List.of("db1")), Duration.ZERO);
    Files.copy(other.resolve("1.crt"), folder.resolve("1.crt"));
    Files.copy(other.resolve("1.key"), folder.resolve("1.key"));
    TlsIdentity trusting = identity("1", other);
    assertThat(trusting.problem(chain(trusting))).isNull();
    TlsIdentity distrusting = identity("1", folder);
    assertThat(distrusting.problem(chain(distrusting)))
        .startsWith("the certificate of node 1 is from 'CN=raftctl authority of ");
  }

  @Test
  void foreignAuthorityIsNamed(@TempDir Path other) throws Exception {
    CertificateAuthority.create(other);
    authority.issue("1", CertifiedName.ofNode("1", List.of("db1")), DAY);
    TlsIdentity foreign = identity("1", other);
    assertThatThrownBy(() -> foreign.trust().checkServerTrusted(chain(foreign), "ECDHE_ECDSA"))
        .isInstanceOf(CertificateException.class)
        .hasMessageMatching(
            "the certificate of node 1 is from 'CN=raftctl authority of 20.*Z', and not from a"
                + " CA in .*");
  }

  @Test
  void wrongHostIsNamed() throws Exception {
    authority.issue("1", CertifiedName.ofNode("1", List.of("db1", "db2")), DAY);
    TlsIdentity node = identity("1", folder);
    InetAddress here = InetAddress.getLoopbackAddress();
    try (SSLServerSocket server =
            (SSLServerSocket)
                node.context().getServerSocketFactory().createServerSocket(0, 1, here);
        SSLSocket client =
            (SSLSocket)
                node.context()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", server.getLocalPort())) {
      CompletableFuture<Void> served =
          CompletableFuture.runAsync(() -> {
            try (SSLSocket accepted = (SSLSocket) server.accept()) {
              accepted.startHandshake();
            } catch (IOException refused) {
              // The client ends the handshake.
            }
          });
      SSLParameters parameters = client.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      client.setSSLParameters(parameters);
      assertThatThrownBy(client::startHandshake)
          .extracting(TlsFailure::certificateProblem)
          .isEqualTo("its certificate is for db1, db2, and not for 127.0.0.1");
      served.join();
    }
  }

  @Test
  void rulesOfEtcdRefuseOtherNamesAndRevokedCertificates() throws Exception {
    authority.issue("1", CertifiedName.ofNode("1", List.of("db1")), DAY);
    authority.issue("2", CertifiedName.ofNode("2", List.of("db2")), DAY);
    String revoke =
        """
        printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\ndefault_md=sha256\\n' >settings
        : >index
        openssl ca -config settings -cert ca.crt -keyfile ca.key -revoke 2.crt
        openssl ca -config settings -cert ca.crt -keyfile ca.key -gencrl -crldays 1 -out revoked
        """;
    ProcessRun.Order.of(folder, "sh", "-ec", revoke).run().assertExit(0);
    Map<TrustRules, String> refusals =
        Map.of(
            new TrustRules(false, List.of("1"), List.of(), null), "lacks the allowed name",
            new TrustRules(false, List.of(), List.of("db1"), null), "lacks the allowed name",
            new TrustRules(false, List.of(), List.of(), folder.resolve("revoked")), "is revoked");

    for (var refusal : refusals.entrySet()) {
      TlsFiles files = new TlsFiles(null, null, folder.resolve("ca.crt"), refusal.getKey());
      var trust = TlsIdentity.load(files, _ -> {}).trust();
      trust.checkClientTrusted(chain(identity("1", folder)), "EC");
      assertThatThrownBy(() -> trust.checkClientTrusted(chain(identity("2", folder)), "EC"))
          .hasMessage("the certificate of node 2 " + refusal.getValue());
    }
  }
}
