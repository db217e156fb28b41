package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members of `raftctl etcd` that start without data, or without a quorum.
@EndToEnd
@LongRun
class MemberStartEndToEndTest {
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

  private void change(String arguments) {
    Await.until(arguments, () -> members.tryCtl(members.client(1), arguments).exit() == 0);
  }

  @Test
  void refusedMemberJoinsOnTheSameDirectoryOnceItIsAddedAgain() throws Exception {
    members.start(1, 2, 3);
    members.ctl("put k v");
    String id =
        members
            .ctl("member list")
            .lines()
            .filter(it -> it.contains(" m3,"))
            .findFirst()
            .orElseThrow()
            .split(",")[0];
    members.kill(3);
    members.data = "empty";
    members.launch(3);
    assertThat(members.awaitExit(3)).isEqualTo(5);

    change("member remove " + id);
    change("member add m3 --peer-urls=" + members.url(members.peer(3)));
    members.lastFlags = List.of("--initial-cluster-state=existing");
    members.start(3);

    assertThat(members.ctl(members.client(3), "get k --print-value-only")).isEqualTo("v\n");
  }

  /// The restore gives the cluster a name that is in no flag.
  @Test
  void firstMemberOfARestoredAndGrownClusterRejoins() throws Exception {
    List<String> alone = List.of("--initial-cluster=m1=" + members.url(members.peer(1)));
    members.lastFlags = alone;
    members.start(1);
    members.ctl(members.client(1), "put k v");
    members.kill(1);
    members.lastFlags = List.of(alone.getFirst(), "--force-new-cluster");
    members.start(1);
    members.lastFlags = List.of("--initial-cluster-state=existing");
    for (int member = 2; member <= 3; member++) {
      change("member add m%d --peer-urls=%s".formatted(member, members.url(members.peer(member))));
      members.start(member);
    }
    members.kill(1);

    members.data = "empty";
    members.lastFlags = List.of(alone.getFirst(), "--rejoin");
    members.start(1);

    assertThat(members.log(1)).doesNotContain("permanently removed");
    members.kill(1);
    members.start(1);
    assertThat(members.ctl(members.client(1), "get k --print-value-only")).isEqualTo("v\n");
  }

  @Test
  void memberTakesGrpcClientsOnlyOnceItIsReadyOrHasNoQuorum() throws Exception {
    String status = "endpoint status --dial-timeout=1m --command-timeout=1m -w fields";
    members.start(1, 2, 3);
    members.kill(3);
    members.ctl(members.client(1), "put k v --command-timeout=1m");

    members.launch(3);
    assertThat(members.ctl(members.client(3), status)).contains("\"Revision\" : 2");

    members.close();
    members.launch(3);
    assertThat(members.ctl(members.client(3), status)).contains("etcdserver: no leader");
  }
}
