package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Problem;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.Tokens;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The messages of commands at the prompt: their advice can be typed there.
class PromptCommandLineTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final PromptCommandLine prompt = prompt(Map.of());

  /// Refuses connections: the port is taken, but nothing listens there.
  private final Socket closed = new Socket();

  private String unreachable;

  @BeforeEach
  void takePort() throws IOException {
    closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    unreachable = "127.0.0.1:" + closed.getLocalPort();
  }

  @AfterEach
  void releasePort() throws IOException {
    closed.close();
  }

  private PromptCommandLine prompt(Map<String, String> env) {
    return new PromptCommandLine(
        new Report(
            new Console(
                InputStream.nullInputStream(),
                new PrintStream(out, false, UTF_8),
                new PrintStream(err, true, UTF_8),
                env,
                Path.of("/")),
            false));
  }

  private int run(String line, String endpoint) {
    return prompt.run(List.of(line.split(" ")), List.of(endpoint), 1, null);
  }

  private String said() {
    return err.toString(UTF_8);
  }

  /// The prompt uses the addresses of its own cluster, not `RAFTCTL_ENDPOINTS`.
  @ParameterizedTest
  @ValueSource(strings = {"status", "log", "get k", "put k v", "member ls", "leader transfer"})
  void hintsDoNotMentionTheEndpointsVariable(String line) {
    assertThat(run(line + " --timeout 100ms", unreachable)).isEqualTo(ExitCode.UNAVAILABLE.code());
    assertThat(said())
        .contains("; ")
        .doesNotContain("RAFTCTL_ENDPOINTS", "raftctl status")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "get                      | see 'get --help'",
        "status --verbose         | see 'status --help'",
        "get --verbose            | put -- before arguments that start with '-', or see 'get"
            + " --help'",
        "outcome x            | see 'outcome --help'",
        "member add 5            | see 'member --help'",
        "block                    | see 'block --help'",
        "log verify               | see 'log --help'",
        "snapshot verify nowhere  | save one: snapshot save nowhere",
        "recover                  | for example: recover --from raftctl-data/2 --as 1 --dry-run",
      })
  void hintsFitThePrompt(String line, String hint) {
    assertThat(run(line, unreachable)).isNotZero();
    assertThat(said()).endsWith("; " + hint + "\n").hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put k -", "put k - --timeout 5s", "cas k - new", "cas k - -"})
  void dashIsAnOrdinaryValue(String line) throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> ScriptedNode.done("OK"))) {
      assertThat(run(line, node.endpoint().toString())).as(said()).isZero();
      assertThat(node.requests().getLast().body().getString("command"))
          .isEqualTo(line.replace(" --timeout 5s", ""));
    }
  }

  @Test
  void commandsCannotBeSubmittedFromStandardInput() {
    assertThat(run("submit -", unreachable)).isEqualTo(ExitCode.USAGE.code());
    assertThat(said())
        .isEqualTo(
            "raftctl: '-' means standard input, which commands cannot read here; run the command"
                + " from a shell\n");
  }

  @Test
  void choicesAreThoseOfTheFirstArgument() {
    assertThat(prompt.choices("member"))
        .containsExactly("ls", "add", "promote", "remove", "replace");
    assertThat(prompt.choices("get")).isEmpty();
    assertThat(prompt.choices("status")).isEmpty();
  }

  @Test
  void checkRefusesWrongArgumentsWithoutOutput() {
    prompt.check(List.of("block", "1", "--for", "1s"));

    ClusterException refusal =
        catchThrowableOfType(ClusterException.class, () -> prompt.check(List.of("status", "x")));

    assertThat(refusal.problem())
        .isEqualTo(
            new Problem(ErrorCode.USAGE, "status: unexpected argument 'x'", "see 'status --help'"));
    assertThat(said()).isEmpty();
  }

  @Test
  void hintsOfANodeFitThePrompt() throws IOException {
    Reply refusal =
        new Reply.Json(
            404,
            "{\"code\":\"not-found\",\"message\":\"node 9 is not a member\","
                + "\"hint\":\"add it first: raftctl member add 9=HOST:PORT\"}");
    try (ScriptedNode node = ScriptedNode.leader(_ -> refusal)) {
      assertThat(run("member promote 9", node.endpoint().toString()))
          .isEqualTo(ExitCode.USAGE.code());
    }
    assertThat(said())
        .isEqualTo("raftctl: node 9 is not a member; add it first: member add 9=HOST:PORT\n");
  }

  @Test
  void adviceAfterAnUnknownOutcomeFitsThePrompt() throws IOException {
    Reply doubt =
        new Reply.Json(504, "{\"code\":\"indeterminate\",\"message\":\"no\",\"hint\":\"none\"}");
    try (ScriptedNode node = ScriptedNode.leader(_ -> doubt)) {
      assertThat(run("put k v --timeout 1s", node.endpoint().toString()))
          .isEqualTo(ExitCode.INDETERMINATE.code());
    }
    assertThat(said()).containsPattern("; to settle it: outcome [0-9a-f]{16}-1 --since ");
  }

  @Test
  void certificatesAndTokenOfACommandEndWithIt(@TempDir Path folder) throws IOException {
    CertificateAuthority.create(folder);
    Path token = Files.writeString(folder.resolve("token"), Tokens.create());
    String elsewhere =
        "get k --timeout 100ms -e %s --tls-ca %s --token-file %s"
            .formatted(unreachable, folder.resolve("ca.crt"), token);
    assertThat(run(elsewhere, unreachable)).isEqualTo(ExitCode.UNAVAILABLE.code());

    try (ScriptedNode plain =
        ScriptedNode.leader(
            _ -> new Reply.Json(200, "{\"index\":1,\"term\":1,\"ok\":true,\"reply\":\"OK\"}"))) {
      // The node speaks plain text, and a token would not be sent to this address.
      assertThat(run("put k v", "0.0.0.0:" + plain.endpoint().port())).as(said()).isZero();
    }
  }

  @Test
  void variablesOfAnotherClusterHaveNoEffect() throws IOException {
    Map<String, String> other =
        Map.of("RAFTCTL_TLS_CA", "/no/such/authority", "RAFTCTL_TOKEN_FILE", "/no/such/token");
    try (ScriptedNode node = ScriptedNode.leader(_ -> ScriptedNode.done("OK"))) {
      List<String> endpoints = List.of(node.endpoint().toString());
      assertThat(prompt(other).run(List.of("put", "a", "1"), endpoints, 1, null))
          .as(said())
          .isZero();
    }
  }

  @Test
  void certificatesOfACommandAreNotThoseOfTheNextOne(@TempDir Path folder) throws IOException {
    CertificateAuthority.create(folder);
    try (ScriptedNode plain = ScriptedNode.leader(_ -> ScriptedNode.done("OK"))) {
      String endpoint = plain.endpoint().toString();
      String withTls = " --timeout 1s -e " + endpoint + " --tls-ca " + folder.resolve("ca.crt");

      assertThat(run("put a 1" + withTls, endpoint)).isNotZero();
      assertThat(run("put a 1", endpoint)).as(said()).isZero();
      assertThat(plain.count("POST /v1/submit")).isEqualTo(1);
    }
  }

  /// The node reads a request only from a client that presents a certificate of its authority.
  @Test
  void benchUsesTheCertificatesOfThePromptsCluster(@TempDir Path folder) throws IOException {
    CertifiedName names = CertifiedName.ofNode("1", List.of("127.0.0.1"));
    CertificateAuthority.create(folder).issue("1", names, Duration.ofDays(1));
    TlsFiles files =
        new TlsFiles(folder.resolve("1.crt"), folder.resolve("1.key"), folder.resolve("ca.crt"));
    TlsIdentity identity = TlsIdentity.load(files, _ -> {});
    SSLServerSocket port =
        (SSLServerSocket)
            identity
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    port.setNeedClientAuth(true);

    try (ScriptedNode node = ScriptedNode.start(port, _ -> ScriptedNode.error(403, "denied"))) {
      String endpoint = node.endpoint().toString();

      int code = prompt.run(List.of("bench", "-e", endpoint), List.of(endpoint), 1, identity);

      assertThat(said()).isEqualTo("raftctl: it is denied; do better\n");
      assertThat(code).isEqualTo(ExitCode.DENIED.code());
      assertThat(node.count("GET /v1/status")).isPositive();
    }
  }

  @Test
  void helpFitsThePrompt() {
    assertThat(run("get --help", unreachable)).isZero();
    assertThat(run("put --help", unreachable)).isZero();
    assertThat(out.toString(UTF_8))
        .contains("\nUsage: get [")
        .contains("\n  put logo --file logo.png\n", "\n  value=$(raftctl get greeting) || ");
  }

  @Test
  void helpNamesCommandsWithoutTheProgram() {
    for (String name : prompt.names()) {
      out.reset();
      assertThat(run(name + " --help", unreachable)).isZero();
      assertThat(out.toString(UTF_8)).contains("\nUsage: " + name + " ");
    }
  }
}
