package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.lab.cluster.ClusterLinks;
import io.raftctl.security.ClientCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Each link is unblocked at the node that blocked it, and no other link is.
class RepeatedLinksTest {
  private static final Reply DONE = new Reply.Json(200, "{\"blocked\":false,\"blockedLinks\":[]}");

  private final TreeMap<String, ScriptedNode> nodes = new TreeMap<>();

  @AfterEach
  void stop() throws Exception {
    for (ScriptedNode node : nodes.values()) {
      node.close();
    }
  }

  private RepeatedLinks links() {
    return links(Duration.ofSeconds(20));
  }

  private RepeatedLinks links(Duration timeout) {
    TreeMap<String, String> addresses = new TreeMap<>();
    nodes.forEach((id, node) -> addresses.put(id, node.endpoint().toString()));
    return new RepeatedLinks(
        new ClusterLinks(addresses, ClientCredentials.NONE), new Repeater(timeout));
  }

  private void node(String id, Function<Request, Reply> script) throws IOException {
    nodes.put(id, ScriptedNode.start(script));
  }

  private List<String> requests(String id) {
    return nodes.get(id).requests().stream()
        .map(
            it -> it.target() + " " + it.body().getString("from") + ">" + it.body().getString("to"))
        .toList();
  }

  @Test
  void sendingNodesBlockAndUnblockTheirLinks() throws Exception {
    node("1", _ -> DONE);
    node("2", _ -> DONE);
    RepeatedLinks links = links();

    links.cut(List.of("1"), List.of("2"));
    links.cut(List.of("2"), List.of("1"));
    links.heal();
    links.heal();

    assertThat(requests("1")).containsExactly("POST /v1/block 1>2", "POST /v1/unblock 1>2");
    assertThat(requests("2")).containsExactly("POST /v1/block 2>1", "POST /v1/unblock 2>1");
  }

  /// A request without an answer may have had an effect.
  @Test
  void linkIsUnblockedIfTheOutcomeIsUnknown() throws Exception {
    node("1", it -> it.target().endsWith("/block") ? new Reply.Close() : DONE);
    node("2", _ -> DONE);
    RepeatedLinks links = links(Duration.ZERO);

    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> links.cut(List.of("1", "2"), List.of("3")))
        .withMessageStartingWith(
            "cannot block the links [1>3]: the links of node 1 may have changed: ");
    links.heal();

    assertThat(requests("1")).endsWith("POST /v1/block 1>3", "POST /v1/unblock 1>3");
    assertThat(requests("2")).containsExactly("POST /v1/block 2>3", "POST /v1/unblock 2>3");
  }

  @Test
  void requestIsRepeatedUntilItIsAnswered() throws Exception {
    AtomicInteger tries = new AtomicInteger();
    node("1", _ -> tries.incrementAndGet() % 3 == 0 ? DONE : new Reply.Close());
    RepeatedLinks links = links();

    links.cut(List.of("1"), List.of("2"));
    assertThat(tries).hasValue(3);
    links.heal();
    assertThat(tries).hasValue(6);
    links.heal();
    assertThat(tries).hasValue(6);
  }

  @Test
  void failedUnblockIsReportedAndRepeated() throws Exception {
    AtomicBoolean silent = new AtomicBoolean();
    node("1", _ -> silent.get() ? new Reply.Close() : DONE);
    RepeatedLinks links = links(Duration.ZERO);
    links.cut(List.of("1"), List.of("2", "3"));
    silent.set(true);
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(links::heal)
        .withMessageStartingWith("these links may still be blocked: [1>2, 1>3]: node 1: ")
        .satisfies(it -> assertThat(it.problem().hint()).contains("raftctl unblock --all"));
    silent.set(false);
    links.heal();
    assertThat(requests("1")).endsWith("POST /v1/unblock 1>2", "POST /v1/unblock 1>3");
  }

  @Test
  void unreachableNodeKeepsItsLastDropCount() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    node(
        "1",
        _ ->
            asked.incrementAndGet() == 1
                ? new Reply.Json(200, "{\"id\":\"1\",\"role\":\"leader\",\"droppedByFault\":7}")
                : new Reply.Close());
    node("2", _ -> new Reply.Json(200, "{\"id\":\"2\",\"role\":\"\",\"droppedByFault\":5}"));
    RepeatedLinks links = links();

    assertThat(links.dropped()).isEqualTo(12);
    assertThat(links.dropped()).isEqualTo(12);
  }

  @Test
  void closedGateRefusesFaults() throws Exception {
    AtomicInteger broken = new AtomicInteger();
    Gate gate = new Gate();
    gate.pass(broken::incrementAndGet);
    gate.close();
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> gate.pass(broken::incrementAndGet));
    assertThat(broken).hasValue(1);
  }
}
