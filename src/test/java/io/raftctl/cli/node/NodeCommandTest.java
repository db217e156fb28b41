package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Problem;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.NodeTls;
import io.raftctl.server.NodeTls.Mode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class NodeCommandTest {
  private static final Address HERE = Address.parse("127.0.0.1:8080");
  private static final Address EVERYWHERE = Address.parse("0.0.0.0:8080");
  private static final Address OPERATORS = Address.parse("10.0.0.1:9090");

  @TempDir private Path folder;

  @BeforeEach
  void certify() {
    run("cert init");
    run("cert issue 1 --host db1");
  }

  private Run run(String line) {
    return new Shell(InputStream.nullInputStream(), Map.of(), folder).run(line.split(" "));
  }

  private NodeTls tls(Mode mode) throws IOException {
    Path certs = folder.resolve("certs");
    TlsFiles files =
        new TlsFiles(certs.resolve("1.crt"), certs.resolve("1.key"), certs.resolve("ca.crt"));
    return new NodeTls(TlsIdentity.load(files, _ -> {}), mode);
  }

  @Test
  void hintOfTheClusterReplacesTheUsualAdvice() {
    NodeId node = new NodeId("4");
    assertThat(
            ForegroundNode.refusal(
                node, new Problem(ErrorCode.DENIED, "it was removed", ""), "do this"))
        .isEqualTo(
            new Problem(
                ErrorCode.DENIED,
                "node 4 does not belong to the cluster: it was removed",
                "do this"));
    assertThat(
            ForegroundNode.refusal(
                    node, new Problem(ErrorCode.DENIED, "nobody reaches it", "do that"), "do this")
                .hint())
        .isEqualTo("do that");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--listen 0.0.0.0:0", "--http 0.0.0.0:0", "--peers 1=10.0.0.1:8080"})
  void portBeyondLoopbackIsRefusedWithoutTls(String option) {
    Run run = run("node " + option);

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).hasLineCount(1).contains("without TLS", "--secret-file", "--insecure");
    assertThat(folder.resolve("raftctl-data")).doesNotExist();
  }

  @Test
  void onlyANodeOnItsWayToTlsGetsAWarning() throws Exception {
    List<String> log = new ArrayList<>();
    NodeCommand.requireProtection(null, List.of(HERE, Address.parse("localhost:1")), log::add);
    NodeCommand.requireProtection(tls(Mode.REQUIRE), List.of(EVERYWHERE), log::add);
    assertThat(log).isEmpty();

    NodeCommand.requireProtection(tls(Mode.ACCEPT), List.of(HERE, OPERATORS), log::add);
    NodeCommand.requireProtection(tls(Mode.PREFER), List.of(OPERATORS), log::add);
    assertThat(log)
        .hasSize(2)
        .allMatch(line -> line.startsWith("everybody who reaches 10.0.0.1:9090 can"));
  }

  @Test
  void ownCertificateNamesTheAdvertisedAddressOfANodeOnAllInterfaces() {
    NodeHosts hosts = new NodeHosts(List.of(EVERYWHERE, OPERATORS), List.of("service"));
    assertThat(hosts.get()).contains("10.0.0.1", "service", "localhost").doesNotContain("0.0.0.0");

    hosts.follow(() -> Address.parse("db4:8080"));
    assertThat(hosts.get()).contains("service", "db4");
  }

  @Test
  void certificateOfAnotherNodeCausesAWarning() throws Exception {
    assertThat(NodeCommand.otherHolder(null, "2", HERE)).isEmpty();
    assertThat(NodeCommand.otherHolder(tls(Mode.REQUIRE), "1", HERE)).isEmpty();
    assertThat(NodeCommand.otherHolder(tls(Mode.REQUIRE), "2", HERE))
        .isEqualTo("other nodes will refuse this one, because its certificate is that of node 1");
  }

  /// For example, `--exec "$PROGRAM"` without a value for `PROGRAM`.
  @Test
  void emptyProgramIsTheBuiltInStore() throws Exception {
    NodeOptions options = new NodeOptions();
    new CommandLine(options.syntax.spec()).parseArgs("--exec=");
    assertThat(options.exec(Map.of("RAFTCTL_EXEC", "cat"))).isNull();
  }

  @Test
  void modeOfTlsWithoutCertificatesIsRefused() {
    Run run = run("node --tls-mode require");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: --tls-mode needs certificates; add --secret-file");
  }

  @Test
  void unknownModeOfTlsIsRefused() {
    Run run =
        run(
            "node --tls-ca certs/ca.crt --tls-cert certs/1.crt --tls-key certs/1.key --tls-mode"
                + " no");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .hasLineCount(1)
        .contains("--tls-mode: 'no' is not accept, prefer or require");
  }

  @Test
  void lowestVersionOfTlsCanBeRaised(@TempDir Path certificates) throws Exception {
    CertificateAuthority.create(certificates)
        .issue("1", CertifiedName.ofNode("1", List.of("db1")), Duration.ofDays(1));
    Map<String, String> env =
        new TreeMap<>(
            Map.of(
                "RAFTCTL_TLS_CA",
                "ca.crt",
                "RAFTCTL_TLS_CERT",
                "1.crt",
                "RAFTCTL_TLS_KEY",
                "1.key"));
    assertThat(
            new NodeOptions()
                .tls(env, certificates, new NodeHosts(List.of(), List.of()), _ -> {})
                .lowest())
        .isEqualTo(TlsVersion.TLS_1_2);
    env.put("RAFTCTL_TLS_MIN_VERSION", "TLS1.3");
    assertThat(
            new NodeOptions()
                .tls(env, certificates, new NodeHosts(List.of(), List.of()), _ -> {})
                .lowest())
        .isEqualTo(TlsVersion.TLS_1_3);
  }
}
