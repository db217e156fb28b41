package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Address;
import io.raftctl.api.SingleRequest;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFailure;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import io.raftctl.testing.Await;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The end and the use of certificates, and the versions of TLS.
class NodeCertificatesTest {
  private static final String MODERN = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

  @TempDir private Path folder;
  private final List<String> log = new ArrayList<>();
  private CertificateAuthority authority;

  @BeforeEach
  void create() throws IOException {
    authority = CertificateAuthority.create(folder);
  }

  private TlsIdentity identity(String name) throws IOException {
    Path certificate = folder.resolve(name + ".crt");
    return TlsIdentity.load(
        new TlsFiles(certificate, folder.resolve(name + ".key"), folder.resolve("ca.crt")),
        _ -> {});
  }

  private TlsIdentity node(int days) throws IOException {
    authority.issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), Duration.ofDays(days));
    return identity("1");
  }

  /// A certificate for the host of the node, as other authorities issue them.
  private TlsIdentity only(String use) throws Exception {
    String script =
        """
        openssl req -x509 -CA ca.crt -CAkey ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 \\
          -nodes -keyout "$0.key" -out "$0.crt" -subj /CN=app -days 100 \\
          -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1 \\
          -addext "extendedKeyUsage=$0"
        """;
    Order.of(folder, "sh", "-c", script, use).run().assertExit(0);
    return identity(use);
  }

  private static NodeSettings settings(TlsIdentity identity, TlsVersion lowest) {
    return TestSettings.withTls(
        TestServer.settings("1", Map.of()), new NodeTls(identity, NodeTls.Mode.REQUIRE, lowest));
  }

  private static void awaitLine(TestServer server, String text) {
    Await.until(text, () -> server.log.stream().anyMatch(line -> line.contains(text)));
  }

  @Test
  void certificateThatEndsSoonIsInTheLogAndTheMetrics() throws Exception {
    TlsIdentity identity = node(29);
    Instant end = identity.certificate().getNotAfter().toInstant();
    try (TestServer server = new TestServer(settings(identity, TlsVersion.TLS_1_2))) {
      awaitLine(server, "1.crt expires on " + end);
      try (InputStream metrics =
          SingleRequest.open(
                  server.server.http().toString(), ClientCredentials.of(identity), "/metrics")
              .getInputStream()) {
        Matcher gauge =
            Pattern.compile("raftctl_certificate_expiry_time_seconds\\{file=.*1.crt\"} (.*)")
                .matcher(new String(metrics.readAllBytes(), UTF_8));
        assertThat(gauge.find()).isTrue();
        assertThat((long) Double.parseDouble(gauge.group(1))).isEqualTo(end.getEpochSecond());
      }
    }
  }

  @Test
  void runningNodeWarnsDailyFromThirtyDaysBeforeTheEndUntilTheRenewal() throws Exception {
    TlsIdentity identity = node(365);
    NodeCertificates certificates = new NodeCertificates(settings(identity, TlsVersion.TLS_1_2));
    Instant end = identity.certificate().getNotAfter().toInstant();
    for (int hours = 365 * 24; hours > 27 * 24; hours--) {
      certificates.check(end.minus(Duration.ofHours(hours)), log::add);
    }
    assertThat(log).hasSize(3).allMatch(line -> line.contains("1.crt expires on " + end));

    node(800);
    Await.until("the node has the new files", () -> identity.version() > 1);
    certificates.check(end, log::add);
    assertThat(log).hasSize(3);
  }

  @Test
  void authorityThatEndsFirstIsNamed() throws Exception {
    new NodeCertificates(settings(node(5000), TlsVersion.TLS_1_2))
        .check(Instant.now().plus(CertificateAuthority.LIFE).plusSeconds(60), log::add);
    assertThat(log).singleElement().asString().contains("the CA 'CN=raftctl", "expired on");
  }

  @Test
  void certificateForClientsOnlyIsAClientAndNoNode() throws Exception {
    TlsIdentity client = only("clientAuth");
    assertThat(CertifiedName.of(client.certificate()).isNode("9", "127.0.0.1")).isFalse();
    assertThat(
            CertifiedName.of(only("clientAuth,serverAuth").certificate()).isNode("9", "127.0.0.1"))
        .isTrue();
    try (TestServer server = new TestServer(settings(node(100), TlsVersion.TLS_1_2))) {
      assertThat(
              SingleRequest.open(
                      server.address().toString(), ClientCredentials.of(client), "/v1/status")
                  .getResponseCode())
          .isEqualTo(200);
    }
  }

  @Test
  void certificateForServersOnlyIsNoClient() throws Exception {
    TlsIdentity client = only("serverAuth");
    try (TestServer server = new TestServer(settings(node(100), TlsVersion.TLS_1_2))) {
      assertThatThrownBy(() ->
              SingleRequest.open(
                      server.address().toString(), ClientCredentials.of(client), "/v1/status")
                  .getResponseCode())
          .isInstanceOf(IOException.class);
      awaitLine(server, "lacks clientAuth");
      assertThat(TlsFailure.ownCertificate(client)).contains("lacks clientAuth");
    }
    new NodeCertificates(settings(client, TlsVersion.TLS_1_2)).check(Instant.now(), log::add);
    assertThat(log).singleElement().asString().contains("needs clientAuth");
  }

  private static SSLSocket connect(TlsIdentity client, Address port, String suite)
      throws IOException {
    SSLSocket socket =
        (SSLSocket) client.context().getSocketFactory().createSocket(port.host(), port.port());
    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
    socket.setEnabledCipherSuites(new String[] {suite});
    return socket;
  }

  private static String statusLine(SSLSocket socket) throws IOException {
    try (socket) {
      String request = "GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes(12), UTF_8);
    }
  }

  @Test
  void tls12IsServedWithModernSuitesOnly() throws Exception {
    TlsIdentity identity = node(100);
    try (TestServer server = new TestServer(settings(identity, TlsVersion.TLS_1_2))) {
      for (Address port : List.of(server.address(), server.server.http())) {
        assertThat(statusLine(connect(identity, port, MODERN))).isEqualTo("HTTP/1.1 200");
      }
      String old = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256";
      assertThatThrownBy(() -> statusLine(connect(identity, server.address(), old)))
          .isInstanceOf(IOException.class);
      awaitLine(server, "offers no cipher suite");
    }
  }

  @Test
  void refusedVersionIsExplained() throws Exception {
    TlsIdentity identity = node(100);
    try (TestServer server = new TestServer(settings(identity, TlsVersion.TLS_1_3))) {
      assertThatThrownBy(() -> statusLine(connect(identity, server.address(), MODERN)))
          .isInstanceOf(IOException.class);
      awaitLine(server, "version of TLS is too old");
    }
  }
}
