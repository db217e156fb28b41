package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.client.ScriptedNode;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdFlagsTest {
  private static final EtcdFlags FLAGS = new EtcdFlags(new Syntax());

  private static Run run(Map<String, String> env, String... arguments) {
    return new Shell(env).run(arguments);
  }

  @Test
  void flagsHaveTheFormsOfGo() {
    List<String> wanted = List.of("--name=a", "--enable-v2=false", "--client-cert-auth=true");
    assertThat(FLAGS.normalized(List.of("-name", "a", "--enable-v2=false", "--client-cert-auth")))
        .isEqualTo(wanted);
    assertThat(FLAGS.normalized(List.of("-name=a", "-enable-v2=false", "-client-cert-auth=true")))
        .isEqualTo(wanted);
  }

  @Test
  void lastOfEqualFlagsCounts() {
    assertThat(FLAGS.normalized(List.of("--name", "a", "--name=b"))).containsExactly("--name=b");
  }

  @Test
  void valueMayLookLikeAFlag() {
    assertThat(FLAGS.normalized(List.of("--initial-cluster-token", "-x", "-o", "json")))
        .containsExactly("--initial-cluster-token=-x", "-o", "json");
  }

  @Test
  void flagWinsOverItsVariable() throws Exception {
    EtcdFlags flags = new EtcdFlags(new Syntax());

    Map<String, String> env = Map.of("ETCD_NAME", "variable", "ETCD_DATA_DIR", "");
    assertThat(flags.values(env, Path.of(""), _ -> {}).text("name", "")).isEqualTo("variable");
    assertThat(flags.values(env, Path.of(""), _ -> {}).has("data-dir")).isFalse();
    Run run = run(Map.of("ETCD_HEARTBEAT_INTERVAL", "x"), "etcd", "--heartbeat-interval=y");
    assertThat(run.err()).startsWith("raftctl: --heartbeat-interval: 'y' is not a whole number");
    run = run(Map.of("ETCD_HEARTBEAT_INTERVAL", "x"), "etcd");
    assertThat(run.err()).startsWith("raftctl: ETCD_HEARTBEAT_INTERVAL: 'x' is not");
  }

  @Test
  void unknownVariablesAreReported() {
    assertThat(
            FLAGS.unknownVariables(
                Map.of("ETCD_NAME", "a", "ETCD_UNSUPPORTED_ARCH", "arm64", "ETCD_PORT", "1")))
        .containsExactly("ETCD_PORT");
  }

  @Test
  void flagsOfKubeadmAndOfLaterReleasesAreKnown() {
    assertThat(
            FLAGS.normalized(
                List.of(
                    "--feature-gates=InitialCorruptCheck=true",
                    "--watch-progress-notify-interval",
                    "5s",
                    "--memory-mlock",
                    "--experimental-memory-mlock",
                    "--corrupt-check-time",
                    "1h")))
        .containsExactly(
            "--feature-gates=InitialCorruptCheck=true",
            "--watch-progress-notify-interval=5s",
            "--memory-mlock=true",
            "--experimental-memory-mlock=true",
            "--corrupt-check-time=1h");
  }

  @Test
  void flagsThatTheHelpOfEtcdLeavesOutAreKnown() {
    Map<String, String> env =
        Map.of(
            "ETCD_UNSAFE_NO_FSYNC", "true",
            "ETCD_ENABLE_GRPC_GATEWAY", "true",
            "ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT_PERSIST", "true");
    assertThat(FLAGS.unknownVariables(env)).isEmpty();
    assertThat(
            FLAGS.normalized(
                List.of(
                    "--unsafe-no-fsync",
                    "--enable-grpc-gateway",
                    "--experimental-enable-lease-checkpoint-persist")))
        .containsExactly(
            "--unsafe-no-fsync=true",
            "--enable-grpc-gateway=true",
            "--experimental-enable-lease-checkpoint-persist=true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--discovery=http://x",
        "-enable-v2",
        "--proxy=on",
        "--auto-tls",
        "--enable-grpc-gateway=false"
      })
  void flagThatCannotBeHonouredIsRefused(String flag) {
    Run run = run(Map.of(), "etcd", flag);
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: raftctl does not support -").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--nonsense=1                 | unknown option '--nonsense=1'",
        "grpc-proxy                   | unexpected argument 'grpc-proxy'",
        "--listen-peer-urls=unix://a  | is a Unix socket, which is not supported; use http://",
        "--listen-peer-urls=10.0.0.1:1| is not a URL, such as http://10.0.0.1:2380",
        "--listen-client-urls=http://127.0.0.1:1| needs --advertise-client-urls",
        "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://a:1"
            + " | need --cert-file",
        "--client-cert-auth           | needs --trusted-ca-file",
        "--election-timeout=400       | must be at least 5 times --heartbeat-interval (100)",
        "--max-request-bytes=5000000  | is not a whole number from 1 to 4194304",
        "--auto-compaction-mode=x     | 'x' is not periodic or revision",
        "--auto-compaction-retention=x| 'x' is not a time of a second or more",
        "--auto-compaction-mode=revision --auto-compaction-retention=1h | not a number of"
            + " revisions",
        "--name=b --initial-cluster=a=http://127.0.0.1:2380 | must have b=http://localhost:2380",
        "--name=b! | 'b!' is not a node id",
        "--initial-cluster=a          | 'a' is not NAME=URL",
        "--initial-cluster-state=old  | 'old' is not new or existing",
        "--initial-cluster-state=existing | names no other member",
      })
  void wrongValueIsRefusedWithItsReason(String arguments, String reason) {
    Run run = run(Map.of(), ("etcd " + arguments).split(" +"));
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(reason).hasLineCount(1);
  }

  @Test
  void wrongReplyOfAMemberIsNotReportedAsWrongUsage(@TempDir Path folder) throws Exception {
    String members = "{\"cluster\":\"c\",\"members\":[{\"id\":\"a\",\"address\":\"nowhere\"}]}";
    try (ScriptedNode node = ScriptedNode.leader(_ -> new ScriptedNode.Reply.Json(200, members))) {
      Run run =
          run(
              Map.of(),
              "etcd",
              "--data-dir=" + folder,
              "--initial-cluster-state=existing",
              "--initial-cluster=default=http://localhost:2380,b=http://" + node.endpoint());
      assertThat(run.err()).contains("lists a wrong member: 'nowhere' is not").hasLineCount(1);
      assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    }
  }

  @Test
  void versionIsThatOfEtcd() {
    assertThat(run(Map.of(), "etcd", "-version").out()).startsWith("etcd Version: 3.6.5\n");
  }

  /// The help of the real etcd lists most of its flags.
  @Test
  void eachFlagOfEtcdIsKnown() throws Exception {
    ProcessRun help = Order.of(Path.of("/"), Etcd.program("etcd").toString(), "--help").run();
    List<String> flags =
        Pattern.compile("(?m)^  --([a-z0-9-]+)")
            .matcher(help.out() + help.err())
            .results()
            .map((MatchResult match) -> "-" + match.group(1) + "=x")
            .toList();
    assertThat(flags).hasSizeGreaterThan(70);
    assertThat(FLAGS.normalized(flags)).allMatch(flag -> flag.startsWith("--"));
  }
}
