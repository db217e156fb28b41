package io.raftctl.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The flags, steps and lines of the log on which the scripts of etcd's deployments rely.
@EndToEnd
@LongRun
class DeploymentEndToEndTest {
  @TempDir private Path folder;
  private EtcdMembers members;

  @BeforeEach
  void prepare() throws Exception {
    members = new EtcdMembers(folder, "http");
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private String shell(String script) throws Exception {
    ProcessRun run = ProcessRun.Order.of(folder, "sh", "-ec", script).run();
    run.assertExit(0);
    return run.out();
  }

  private String id(int member) throws Exception {
    return members
        .ctl(members.client(1), "member list")
        .lines()
        .filter(line -> line.contains(" m" + member + ","))
        .findFirst()
        .orElseThrow()
        .split(",")[0];
  }

  @Test
  void membersAreListedMovedRemovedAndForcedIntoANewCluster() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("etcd"), Path.of(Launcher.PATH));
    members.program = List.of(link.toString());
    members.start(1, 2, 3);
    assertThat(members.log(1)).contains("established TCP streaming connection with remote peer");
    assertThat(
            shell(
                "grep -al -- %s /proc/[0-9]*/cmdline 2>/dev/null | xargs head -qc 5 || true"
                    .formatted(
                        "listen-peer-urls=http://" + members.peer(1).replace("127", "[1]27"))))
        .isEqualTo("etcd\0");
    assertThat(members.ctl(members.client(1), "endpoint status -w fields"))
        .containsPattern("\"DBSize\" : [1-9]");
    assertThat(folder.resolve("data1/member/snap")).isEmptyDirectory();
    members.ctl("put k 1");

    String moved = "http://" + FreePorts.address();
    members.ctl(members.client(1), "member update " + id(3) + " --peer-urls=" + moved);
    Await.until("the running member still writes", () -> puts(3));
    Await.until(
        "member 1 has kept the URLs",
        () -> Files.readString(folder.resolve("data1/member/member-urls")).contains("m3"));
    assertThat(members.ctl(members.client(3), "member list")).contains(moved);

    members.kill(3);
    members.kill(1);
    members.start(1);
    assertThat(members.ctl(members.client(1), "member list"))
        .contains("m3, " + moved + ", " + members.url(members.client(3)));
    assertThat(
            members
                .tryCtl(members.client(1), "endpoint health --cluster --command-timeout=1s")
                .exit())
        .isNotZero();
    members.lastFlags =
        List.of("--listen-peer-urls=" + moved, "--initial-advertise-peer-urls=" + moved);
    members.start(3);

    members.ctl(members.client(1), "member remove " + id(3));
    assertThat(members.awaitExit(3)).isEqualTo(5);
    assertThat(members.log(3)).contains("the member has been permanently removed from the cluster");

    members.lastFlags = List.of("--data-dir=other", "--initial-cluster-token=other");
    members.launch(3);
    members.awaitLog(3, "\"error\":\"cluster ID mismatch\"");
    assertThat(members.log(1)).doesNotContain("ID mismatch");

    Await.until("the other two write", () -> puts(1));
    members.close();
    for (String forced : List.of("true", "false")) {
      members.lastFlags = List.of("--force-new-cluster=" + forced);
      members.start(1);
      assertThat(members.ctl(members.client(1), "member list")).hasLineCount(1);
      assertThat(members.ctl(members.client(1), "get k")).isEqualTo("k\n2\n");
      members.close();
    }
  }

  @Test
  void memberRejoinsAClusterWhoseNameIsNotInTheFlags() throws Exception {
    members.lastFlags = List.of("--initial-cluster-token=restored", "--rejoin");
    members.start(1, 2, 3);
    members.ctl(members.client(3), "put k 1");
    String id = id(3);
    members.kill(3);

    members.lastFlags = List.of("--data-dir=empty", "--rejoin");
    members.start(3);

    assertThat(members.ctl(members.client(3), "get k")).isEqualTo("k\n1\n");
    assertThat(id(3)).isEqualTo(id);
    assertThat(members.log(1) + members.log(2)).doesNotContain("denied");
  }

  private boolean puts(int member) throws Exception {
    return members.tryCtl(members.client(member), "put k 2").exit() == 0;
  }

  @Test
  @Soak
  void largestRequestPassesFollowersWatchesAndSnapshots() throws Exception {
    int bytes = (10 << 20) - 100;
    Files.writeString(folder.resolve("value"), "v".repeat(bytes));
    Files.writeString(folder.resolve("more"), "v".repeat(11 << 20));
    members.flags = List.of("--max-request-bytes=33554432");
    members.javaOptions += " -Xmx512m";
    members.start(1, 2, 3);
    String follower = members.client(members.leader() % 3 + 1);
    NodeProcesses own = new NodeProcesses(folder, List.of(follower));

    own.run("put", "a", "--file", "value", "--timeout", "1m").assertExit(0);
    shell("curl -fsS -T value " + follower + "/kv/b");
    own.submit("put c " + "v".repeat(bytes)).assertExit(0);
    assertThat(shell("curl -s -T more " + follower + "/kv/d")).contains("too large");
    assertThat(own.run("put", "d", "--file", "more").err()).contains("" + (10 << 20));
    assertThat(Requests.get(Address.parse(follower), "/v1/status").body())
        .contains("\"maxRequestBytes\":" + (10 << 20));

    try (InputStream events =
        URI.create("http://" + follower + "/kv/c?watch&from=2").toURL().openStream()) {
      assertThat(new String(events.readNBytes(bytes), UTF_8))
          .contains("event: put")
          .endsWith("vvv");
    }
    members.ctl(follower, "snapshot save large.db");
    members.moveTo(EtcdMembers.RAFTCTL, "large.db");
    for (String key : List.of("a", "b", "c")) {
      assertThat(Requests.get(Address.parse(follower), "/kv/" + key).body().length())
          .isEqualTo(bytes);
    }

    String refusal = "raftctl: the snapshot does not fit into a heap of ";
    for (String command : List.of("verify large.db", "save back.db --format etcd --timeout 1m")) {
      ProcessRun run =
          own.command(("snapshot " + command).split(" "))
              .with("RAFTCTL_JAVA_OPTS", "-Xmx40m")
              .run();
      run.assertExit(6);
      assertThat(run.err()).startsWith(refusal).contains("RAFTCTL_JAVA_OPTS").hasLineCount(1);
    }
  }

  @Test
  void membersEncryptWithAutomaticCertificates() throws Exception {
    members = new EtcdMembers(folder, "https");
    members.flags = List.of("--auto-tls", "--peer-auto-tls");
    members.clientFlags = List.of("--cacert=data1/fixtures/client/cert.pem");
    members.start(1, 2, 3);

    Await.until(
        "the member is added",
        () ->
            members
                    .tryCtl(
                        members.url(members.client(1)),
                        "member add m4 --peer-urls=https://" + members.peer(4))
                    .exit()
                == 0);
    members.start(4);

    members.clientFlags = List.of("--cacert=data4/fixtures/client/cert.pem");
    assertThat(members.ctl(members.url(members.client(4)), "put k v")).isEqualTo("OK\n");
  }
}
