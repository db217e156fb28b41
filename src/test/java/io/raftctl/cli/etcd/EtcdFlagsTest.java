package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.command.Syntax;
import io.raftctl.client.ScriptedNode;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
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
  @ValueSource(strings = {"--discovery=http://x", "--proxy=on", "--host-whitelist=a"})
  void flagThatCannotBeHonouredIsRefused(String flag) {
    Run run = run(Map.of(), "etcd", flag);
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: raftctl does not support -").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "--nonsense=1                 | unknown option '--nonsense=1'",
        "grpc-proxy                   | unexpected argument 'grpc-proxy'",
        "--listen-peer-urls=10.0.0.1:1| is not a URL, such as http://10.0.0.1:2380",
        "--listen-client-urls=http://127.0.0.1:1| needs --advertise-client-urls",
        "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://a:1"
            + " | need --cert-file",
        "--listen-metrics-urls=https://127.0.0.1:1 --client-cert-auth | needs --trusted-ca-file",
        "--election-timeout=400       | must be at least 5 times --heartbeat-interval (100)",
        "--max-request-bytes=1.5      | '1.5' is not a whole number",
        "--auto-compaction-mode=x     | 'x' is not periodic or revision",
        "--auto-compaction-retention=x| 'x' is not a time, such as 72h",
        "--name=b --initial-cluster=a=http://127.0.0.1:2380 | must have b=http://localhost:2380",
        "--auth-token=jwt,ttl=soon    | 'soon' is not a time",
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
    assertThat(run(Map.of(), "etcd", "-version").out()).startsWith("etcd Version: 3.7.1\n");
  }

  @Test
  void ignoredSettingsGetALineEach() throws Exception {
    List<String> log = new ArrayList<>();
    Map<String, String> env =
        Map.of(
            "ETCD_ENABLE_V2", "true",
            "ETCD_DISCOVERY_PASSWORD", "secret",
            "ETCD_PROXY", "off",
            "ETCD_VERSION", "v3.5.16");

    assertThat(FLAGS.values(env, Path.of(""), log::add).isOn("version")).isFalse();
    assertThat(log)
        .containsExactly(
            "ETCD_DISCOVERY_PASSWORD is ignored, because it has no effect in raftctl",
            "ETCD_ENABLE_V2 is ignored, because it has no effect in raftctl");
    assertThat(FLAGS.unknownVariables(env)).containsExactly("ETCD_VERSION");
  }

  @Test
  void tableHasEachFlagInTheHelpOfDebiansEtcd() throws Exception {
    assertKnown(Etcd.program("etcd"));
  }

  @Test
  void tableHasEachFlagInTheHelpOfRelease35() throws Exception {
    assertKnown(Programs.of("etcd-3.5", "etcd"));
  }

  /// The help shows the default of most flags, and so which ones are switches.
  private static void assertKnown(Path etcd) throws Exception {
    ProcessRun help = Order.of(Path.of("/"), etcd.toString(), "--help").run();
    List<MatchResult> flags =
        Pattern.compile("(?m)^  --([a-z0-9-]+)(?: '(.*?)')?")
            .matcher(help.out() + help.err())
            .results()
            .toList();
    assertThat(flags).hasSizeGreaterThan(70);
    assertThat(EtcdFlags.TABLE.keySet())
        .containsAll(flags.stream().map(it -> it.group(1)).toList());
    for (MatchResult flag : flags) {
      if (flag.group(2) != null) {
        assertThat(EtcdFlags.TABLE.get(flag.group(1)).isSwitch())
            .as(flag.group())
            .isEqualTo(flag.group(2).matches("true|false"));
      }
    }
  }
}
