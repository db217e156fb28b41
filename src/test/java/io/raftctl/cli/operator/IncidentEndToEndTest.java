package io.raftctl.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The tools of an operator, on real nodes.
@EndToEnd
@LongRun
class IncidentEndToEndTest {
  @TempDir private Path folder;
  private List<String> addresses;
  private NodeProcesses shell;

  private List<Process> start(int count, String... options) throws Exception {
    addresses = FreePorts.addresses(count);
    shell = new NodeProcesses(folder, addresses);
    List<Process> nodes = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      nodes.add(shell.startMember(id, addresses, "d" + id, options));
    }
    shell.assertOk("OK\n", "put", "private-key", "private-value", "--timeout=30s");
    return nodes;
  }

  @AfterEach
  void stop() throws InterruptedException {
    shell.killAll();
  }

  private String script(String lines) throws Exception {
    ProcessRun run = shell.script("set -e\n" + lines).with("NODE", addresses.getFirst()).run();
    run.assertExit(0);
    return run.out();
  }

  private void awaitLog(String text) {
    Await.until("node 1 logs " + text, () -> shell.log("1").contains(text));
  }

  @Test
  void lostQuorumIsExplainedAndSaved() throws Exception {
    List<Process> nodes = start(3);
    Await.until(
        "all nodes work",
        () -> shell.run("status", "--wide").out().contains("1 more node can fail"));
    shell.assertOk("private-value\n", "get", "private-key");
    script("curl -sf $NODE/kv/private-key");
    nodes.get(1).destroyForcibly().waitFor();
    nodes.get(2).destroyForcibly().waitFor();

    Await.until(
        "the cause is named",
        () -> shell.run("explain").out().contains(addresses.get(2) + ": it refuses connections"));
    ProcessRun check = shell.run("explain", "--check", "--save", "health.json");
    check.assertExit(1);
    assertThat(check.out()).startsWith("Writes do not work").contains("systemctl start raftctl@3");
    assertThat(folder.resolve("health.json"))
        .content()
        .contains("freeBytes")
        .doesNotContain("private-");

    shell.run("snapshot", "save", "--stale", "last.snap").assertExit(0);
    assertThat(shell.run("snapshot", "verify", "last.snap").out())
        .endsWith("\nrevision 2, 1 key\n");

    nodes.getFirst().destroyForcibly().waitFor();
    shell.startMember(1, addresses, "d1");
    assertThat(shell.run("snapshot", "save", "--stale", "empty.snap").err())
        .contains("has not applied its log");
  }

  @Test
  void logNamesAnAlarmAndTheKeysOfRequests() throws Exception {
    start(1);
    String alarm =
        "curl -sf $NODE/v3/maintenance/alarm -d '{\"alarm\":\"NOSPACE\",\"action\":\"%s\"}'";
    script(alarm.formatted("ACTIVATE"));
    assertThat(shell.run("explain").out())
        .startsWith("Writes do not work")
        .contains("etcdctl alarm disarm");
    awaitLog("alarm: A client has raised");
    script(alarm.formatted("DEACTIVATE"));
    awaitLog("no longer found: alarm");

    shell.assertOk("node 1 logs at level debug\n", "log-level", "debug");
    assertThat(
            script(
                "curl -sv --http2-prior-knowledge -H 'Expect: 100-continue' -X PUT -d private-value"
                    + " $NODE/kv/a 2>&1"))
        .contains("< HTTP/2 100", "< HTTP/2 200");
    awaitLog("at 127.0.0.1: put a (14B): done");
    assertThat(shell.log("1")).doesNotContain("private-value");
  }

  /// The steps of docs/operate/recovery.md, for a root without a password.
  @Test
  void largeDeletionOfAnEtcdClientIsUndoneByItsLoggedIndex() throws Exception {
    Process node = start(1).getFirst();
    script(
        """
        seq -f 'put app/%g v' 1000 | "$RAFTCTL" submit -
        post() { curl -sf "$NODE/v3/$1" -d "$2"; }
        post auth/user/add '{"name":"root","options":{"no_password":true}}'
        post auth/role/add '{"name":"root"}'
        post auth/user/grant '{"user":"root","role":"root"}'
        post auth/user/add '{"name":"ann","password":"pw"}'
        post auth/user/grant '{"user":"ann","role":"root"}'
        post auth/enable {}
        token=$(post auth/authenticate '{"name":"ann","password":"pw"}' | jq -r .token)
        curl -sf -H "Authorization: $token" "$NODE/v3/kv/deleterange" \\
          -d '{"key":"YXBwLw==","range_end":"YXBwMA=="}'
        """);
    awaitLog("large deletion");
    String index = shell.log("1").replaceAll("(?s).*deleted 1000 keys .*? at index (\\d+).*", "$1");
    node.destroyForcibly().waitFor();

    script(
        """
        "$RAFTCTL" recover --from d1 --before %s --as 1 --cluster past --data-dir past
        "$RAFTCTL" cert init && "$RAFTCTL" cert issue 1 --host 127.0.0.1
        "$RAFTCTL" cert issue --client root
        """
            .formatted(index));
    shell.start(
        "past",
        ("--cluster past --data-dir past --http 127.0.0.1:0 --listen %s --tls-ca certs/ca.crt"
                + " --tls-cert certs/1.crt --tls-key certs/1.key")
            .formatted(addresses.getFirst())
            .split(" ", -1));

    assertThat(
            script(
                """
                "$RAFTCTL" export app/ --timeout 1m --tls-ca certs/ca.crt \\
                  --tls-cert certs/root.crt --tls-key certs/root.key | grep -o app/ | wc -l
                """))
        .isEqualTo("1000\n");
  }

  @Test
  void onlyAVerifiedBackupRemovesOldOnes() throws Exception {
    start(1);
    Files.copy(
        Path.of(System.getProperty("raftctl.basedir"), "dist/systemd/raftctl-backup"),
        folder.resolve("backup"));
    String listings =
        script(
            """
            export PATH="${RAFTCTL%/*}:$PATH" RAFTCTL_BACKUP_KEEP=2
            mkdir b && touch $(seq -f b/raftctl-200%g0101T000000Z.snap 3) b/notes
            RAFTCTL_ENDPOINTS=a:b sh backup b || ls b | wc -l
            sh backup b >/dev/null && ls b
            """);
    assertThat(listings).startsWith("4\nnotes\nraftctl-20030101T000000Z.snap\n").hasLineCount(4);
  }

  @Test
  void authNeedsAUserForMembersAndRenewalsAndRootForCompaction() throws Exception {
    start(1);
    String answers =
        script(
            """
            post() { curl -s -H "Authorization: $token" "$NODE/v3/$1" -d "$2" | tr -d '\\n'; echo; }
            login() {
              token=$(post auth/authenticate '{"name":"'$1'","password":"pw"}' | jq -r .token)
            }
            for name in root ann; do
              post auth/user/add '{"name":"'$name'","password":"pw"}'
              post auth/role/add '{"name":"'$name'"}'
              post auth/user/grant '{"user":"'$name'","role":"'$name'"}'
            done >/dev/null
            all='{"permType":"READWRITE","key":"AA==","range_end":"AA=="}'
            post auth/role/grant '{"name":"ann","perm":'"$all}" >/dev/null
            post lease/grant '{"ID":7,"TTL":600}' >/dev/null
            post auth/enable {} >/dev/null
            for next in ann root; do
              post cluster/member/list {}; post lease/keepalive '{"ID":7}'
              login $next; post kv/compaction '{"revision":2}'
            done
            curl -s $NODE/version
            """);
    assertThat(answers.lines())
        .zipSatisfy(
            List.of(
                "user name is empty",
                "user name is empty",
                "permission denied",
                "peerURLs",
                "\"600\"",
                "revision",
                "3.7.1"),
            (line, part) -> assertThat(line).contains(part));
  }
}
