package io.raftctl.node.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.members.FormatVersion;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The meaning of `incr` changes at the entry from which all members know the new one.
class ExpiringCountersTest {
  private final ValueNode node = ValueNode.fresh(FormatVersion.RELEASE_0_3, ValueNode.OPTIONS);

  private static long leaseAfterIncrement(ValueNode node) {
    node.apply(new Request.LeaseGrant(7, 60));
    node.apply(new Request.Put(Bytes.of("n"), Bytes.of("1"), 7, false, false, false));
    assertThat(submit(node, "incr n")).isEqualTo("2");
    return node.get("n").lease();
  }

  private static String submit(ValueNode node, String command) {
    return node.keys.apply(node.index(), command.getBytes(UTF_8)).text();
  }

  @Test
  void oldLogsReplayAsTheyDid() {
    assertThat(leaseAfterIncrement(node)).isZero();
    assertThat(List.of("incr n --ttl 5s", "incr n x --ttl 5s", "incr n --ttl x"))
        .map(command -> submit(node, command))
        .containsOnly("not understood: incr takes a key and perhaps a number: incr K [N]");
  }

  @Test
  void leaseIsKeptFromTheAgreedVersionOnAlsoAfterARestart() {
    node.allow(FormatVersion.RELEASE_0_6);
    assertThat(leaseAfterIncrement(node)).isEqualTo(7);

    node.snapshot();
    node.disk.crash();

    assertThat(leaseAfterIncrement(new ValueNode(node.disk, ValueNode.OPTIONS))).isEqualTo(7);
  }

  @Test
  void restoredClusterWithOlderMembersUsesTheOldMeaning() {
    node.allow(FormatVersion.RELEASE_0_6);
    node.allow(FormatVersion.RELEASE_0_3);

    assertThat(leaseAfterIncrement(node)).isZero();
  }

  @Test
  void onlyANewKeyGetsTheTimeToLive() {
    node.allow(FormatVersion.RELEASE_0_6);

    assertThat(List.of("incr a --ttl 2m", "incr a 5 --ttl 1h", "incr b", "incr b --ttl 1d"))
        .map(command -> submit(node, command))
        .containsExactly("1", "6", "1", "2");

    assertThat(node.space().leases()).containsOnlyKeys(node.get("a").lease());
    assertThat(node.space().leases().get(node.get("a").lease()).ttlSeconds()).isEqualTo(120);
  }
}
