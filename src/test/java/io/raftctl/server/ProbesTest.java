package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.api.SingleRequest;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The health checks of the image and of the manifest for Kubernetes, on nodes with and without
/// TLS.
@LongRun
class ProbesTest {
  private static final Path DIST = Path.of(System.getProperty("raftctl.basedir", "."), "dist");

  @TempDir private Path folder;

  private NodeTls tls() throws IOException {
    CertificateAuthority.create(folder)
        .issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), Duration.ofDays(365));
    TlsFiles files =
        new TlsFiles(folder.resolve("1.crt"), folder.resolve("1.key"), folder.resolve("ca.crt"));
    return new NodeTls(TlsIdentity.load(files, _ -> {}), NodeTls.Mode.REQUIRE);
  }

  /// The exit code of the image's HEALTHCHECK.
  private int imageCheck(String http, String certificate) throws Exception {
    List<MatchResult> checks =
        Pattern.compile("HEALTHCHECK .* CMD (\\[.*\\])\n")
            .matcher(Files.readString(DIST.resolve("docker/Dockerfile")).replace("\\\n", ""))
            .results()
            .toList();
    assertThat(checks).hasSize(1);
    String[] command =
        JsonParser.array().from(checks.getFirst().group(1)).stream()
            .map(String::valueOf)
            .toArray(String[]::new);
    return Order.of(folder, command)
        .with("RAFTCTL_HTTP", http)
        .with("RAFTCTL_TLS_CERT", certificate)
        .run()
        .exit();
  }

  @Test
  void imageIsHealthyWhileItsNodeServes() throws Exception {
    TestServer server = TestServer.single();
    String http = server.server.http().toString();
    assertThat(imageCheck(http, "")).isZero();
    server.node.halted = "broken";
    assertThat(imageCheck(http, "")).isNotZero();
    server.close();
    assertThat(imageCheck(http, "")).isNotZero();
  }

  @Test
  void imageIsHealthyWhileItsNodeServesTls() throws Exception {
    TestServer server =
        new TestServer(TestSettings.withTls(TestServer.settings("1", Map.of()), tls()));
    String http = server.server.http().toString();
    assertThat(imageCheck(http, "1.crt")).isZero();
    server.close();
    assertThat(imageCheck(http, "1.crt")).isNotZero();
    assertThat(server.log).isEmpty();
  }

  /// Kubernetes shows no certificate, and does not check that of the node.
  @Test
  void probesOfKubernetesNeedNoCertificate() throws Exception {
    List<String> paths =
        Pattern.compile("httpGet: \\{path: (\\S+), port: http, scheme: HTTPS\\}")
            .matcher(Files.readString(DIST.resolve("kubernetes/raftctl.yaml")))
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(paths).containsOnly("/livez", "/readyz");
    try (TestServer server =
        new TestServer(TestSettings.withTls(TestServer.settings("1", Map.of()), tls()))) {
      TlsIdentity anonymous =
          TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
      for (String path : paths) {
        assertThat(
                SingleRequest.open(
                        server.server.http().toString(), ClientCredentials.of(anonymous), path)
                    .getResponseCode())
            .as(path)
            .isEqualTo(200);
      }
      assertThat(server.log).isEmpty();
    }
  }
}
