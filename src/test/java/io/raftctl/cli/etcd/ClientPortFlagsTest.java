package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeServer;
import io.raftctl.server.TestNodes;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.RawHttp2;
import java.io.EOFException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The client port of `raftctl etcd`, as proxies and browsers use it.
@LongRun
class ClientPortFlagsTest {
  private static final String RANGE = "{\"key\":\"aw==\"}";

  @TempDir private Path folder;
  private NodeServer server;
  private TlsIdentity identity;
  private HttpClient client;
  private int port;
  private String url;

  /// @param given names and values of flags, in turn
  private void start(String scheme, String... given) throws Exception {
    CertificateAuthority.create(folder)
        .issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), Duration.ofDays(1));
    identity = TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
    client = HttpClient.newBuilder().sslContext(identity.context()).build();
    port = FreePorts.choose();
    url = scheme + "://127.0.0.1:" + port;
    List<String> all = new ArrayList<>(List.of(given));
    all.addAll(List.of("listen-client-urls", url, "advertise-client-urls", url));
    all.addAll(List.of("cert-file", "1.crt", "key-file", "1.key"));
    all.addAll(List.of("listen-peer-urls", "http://" + FreePorts.address()));
    all.addAll(List.of("heartbeat-interval", "20", "election-timeout", "100"));
    Map<String, FlagValues.Setting> flags = new TreeMap<>();
    for (int i = 0; i < all.size(); i += 2) {
      flags.put(all.get(i), new FlagValues.Setting("--" + all.get(i), all.get(i + 1)));
    }
    server =
        TestNodes.start(FlagSettings.of(new FlagValues(flags, _ -> {}), folder, _ -> {}), _ -> {});
    server.ready().join();
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    server.close();
  }

  private HttpRequest.Builder request(String method, String path, String body) {
    return HttpRequest.newBuilder(URI.create(url + path))
        .method(method, HttpRequest.BodyPublishers.ofString(body));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void clientThatOffersBothProtocolsGetsAllRoutesOverHttp2() throws Exception {
    start("https");
    String large = "x".repeat(1 << 20);

    assertThat(send(request("PUT", "/kv/k", large)))
        .returns(200, HttpResponse::statusCode)
        .returns(HttpClient.Version.HTTP_2, HttpResponse::version);
    assertThat(send(request("GET", "/kv/k", "")).body().equals(large)).isTrue();
    assertThat(send(request("HEAD", "/kv/k", "")).headers().firstValue("content-length"))
        .contains("1048576");
    assertThat(send(request("GET", "/health", "")).body()).contains("\"true\"");
    assertThat(send(request("POST", "/v3/kv/range", RANGE)).body()).hasSizeGreaterThan(1 << 20);
    assertThat(send(request("PUT", "/kv/k", large.repeat(7))).statusCode()).isEqualTo(413);

    var watch =
        client.send(request("GET", "/kv/w?watch", "").build(), HttpResponse.BodyHandlers.ofLines());
    var _ = send(request("PUT", "/kv/w", "new"));
    try (Stream<String> lines = watch.body()) {
      assertThat(lines.filter(line -> line.startsWith("data:")).findFirst().orElseThrow())
          .contains("new");
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = HttpClient.Version.class,
      names = {"HTTP_1_1", "HTTP_2"})
  void headersOfAProxyAreIgnored(HttpClient.Version version) throws Exception {
    start("https");
    HttpRequest.Builder range =
        request("POST", "/v3/kv/range", RANGE)
            .version(version)
            .header("baggage", "a".repeat(40_000));

    assertThat(send(range.setHeader("Authorization", "Bearer aaa.bbb.ccc")).statusCode())
        .isEqualTo(200);
    assertThat(send(range.setHeader("Authorization", "Bearer raftctl_cut")).statusCode())
        .isEqualTo(403);
  }

  @Test
  void onlyTheOriginsOfCorsMayUseTheGateway() throws Exception {
    start("https", "cors", "https://a.example");
    String allowed = "Access-Control-Allow-Origin";

    for (String method : List.of("OPTIONS", "POST")) {
      var answer =
          send(request(method, "/v3/kv/range", RANGE).header("Origin", "https://a.example"));
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.headers().firstValue(allowed)).contains("https://a.example");
    }
    var other = send(request("POST", "/v3/kv/range", RANGE).header("Origin", "https://b.example"));
    assertThat(other.statusCode()).isEqualTo(403);
    assertThat(other.headers().firstValue(allowed)).isEmpty();
    assertThat(send(request("PUT", "/kv/k", "").header("Origin", "https://a.example")).statusCode())
        .isEqualTo(403);
  }

  @Test
  void gatewayCanBeTurnedOff() throws Exception {
    start("https", "enable-grpc-gateway", "false");

    assertThat(send(request("POST", "/v3/kv/range", RANGE)).statusCode()).isEqualTo(404);
    assertThat(send(request("GET", "/health", "")).statusCode()).isEqualTo(200);
  }

  @Test
  void flagsLimitTheVersionAndTheSuitesOfTls() throws Exception {
    String suite = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305";
    start(
        "https", "tls-max-version", "TLS1.2", "cipher-suites", "TLS_RSA_WITH_RC4_128_SHA," + suite);

    try (SSLSocket socket =
        (SSLSocket) identity.context().getSocketFactory().createSocket("127.0.0.1", port)) {
      assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.2");
      assertThat(socket.getSession().getCipherSuite()).isEqualTo(suite + "_SHA256");
    }
  }

  @Test
  void flagsSetTheStreamsAndThePingsOfAConnection() throws Exception {
    start(
        "http",
        "max-concurrent-streams",
        "7",
        "grpc-keepalive-interval",
        "1s",
        "grpc-keepalive-timeout",
        "100ms",
        "grpc-keepalive-min-time",
        "0");

    try (RawHttp2 silent = new RawHttp2(port)) {
      assertThat(silent.read().content()).containsSequence(0, 3, 0, 0, 0, 7);
      for (int round = 0; round < 3; round++) {
        assertThat(silent.readUpToPing())
            .noneMatch(frame -> frame.type() == Http2FrameTypes.GO_AWAY);
      }

      assertThat(silent.read().type()).isEqualTo(Http2FrameTypes.PING);
      long pinged = System.nanoTime();
      assertThatThrownBy(
              () -> {
                while (true) {
                  var _ = silent.read();
                }
              })
          .isInstanceOf(EOFException.class);
      assertThat(Duration.ofNanos(System.nanoTime() - pinged))
          .as("not the default of 20 s")
          .isLessThan(Duration.ofSeconds(19));
    }
  }
}
