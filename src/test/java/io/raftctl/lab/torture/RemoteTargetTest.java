package io.raftctl.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A remote cluster gets faults only if it is healthy and has none yet.
class RemoteTargetTest {
  private final TreeMap<String, ScriptedNode> nodes = new TreeMap<>();

  /// Extra fields in the status of a node, by its id.
  private final Map<String, String> special = new ConcurrentSkipListMap<>();

  /// Scripted answers, by the node's id and the request, or by the request alone.
  private final Map<String, Reply> scripted = new ConcurrentSkipListMap<>();

  private final Map<String, String> roles = new ConcurrentSkipListMap<>();

  @BeforeEach
  void start() throws IOException {
    for (String id : List.of("1", "2", "3")) {
      roles.put(id, "voter");
      nodes.put(id, ScriptedNode.start(request -> answer(id, request)));
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (ScriptedNode node : nodes.values()) {
      node.close();
    }
  }

  private Reply answer(String id, Request request) {
    String target = request.target();
    Reply general = scripted.getOrDefault(target, new Reply.Close());
    return scripted.getOrDefault(
        id + " " + target,
        switch (target) {
          case "GET /v1/status", "GET /status" -> new Reply.Json(200, status(id));
          case "GET /v1/members" -> new Reply.Json(200, members("c"));
          case "POST /v1/unblock" -> new Reply.Json(200, "{\"blocked\":false,\"blockedLinks\":[]}");
          case "GET /disk" -> new Reply.Json(200, "{\"slowSyncMillis\":0,\"full\":false}");
          case "GET /clock" -> new Reply.Json(200, "{\"rate\":1.0}");
          default -> general;
        });
  }

  private String status(String id) {
    String common =
        """
        "cluster":"c","id":"%s","role":"%s","term":2,"leader":"1","commitIndex":9,\
        "appliedIndex":9,"lastIndex":9,"blocked":false,"blockedLinks":[],"droppedByFault":0\
        """
            .formatted(id, id.equals("1") ? "leader" : "follower");
    String own = special.getOrDefault(id, "");
    for (String field : own.split(",\"", -1)) {
      String name = field.replace("\"", "").split(":", 2)[0];
      common = common.replaceAll(",\"" + name + "\":(\"[^\"]*\"|[^,]*)", "");
    }
    return "{" + common + (own.isEmpty() ? "" : "," + own) + "}";
  }

  private String members(String cluster) {
    return "{\"cluster\":\"%s\",\"members\":[%s],\"removed\":[]}"
        .formatted(
            cluster,
            roles.keySet().stream()
                .map(id ->
                    "{\"id\":\"%s\",\"address\":\"%s\",\"role\":\"%s\"}"
                        .formatted(id, nodes.get(id).endpoint(), roles.get(id)))
                .collect(Collectors.joining(",")));
  }

  private Endpoints endpoints(String... ids) {
    return Endpoints.parse(
        List.of(ids).stream()
            .map(id -> nodes.get(id).endpoint().toString())
            .collect(Collectors.joining(",")),
        "-e");
  }

  private ClusterException refusal(Endpoints given, Endpoints operators, Fault... faults) {
    RemoteTarget.Location location = new RemoteTarget.Location(given, operators, Path.of("."));
    ClusterException refusal =
        catchThrowableOfType(
            ClusterException.class,
            () -> RemoteTarget.connect(location, List.of(faults), "run", _ -> {}));
    assertThat(refusal).isNotNull();
    assertThat(refusal.problem().hint()).isNotEmpty();
    for (ScriptedNode node : nodes.values()) {
      assertThat(node.count("POST /v1/block")).isZero();
    }
    return refusal;
  }

  private long submitted() {
    return nodes.values().stream().mapToLong(it -> it.count("POST /v1/submit")).sum();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\0',
      value = {
        "\"blocked\":true|UNAVAILABLE|node 2 is already blocked",
        "\"blockedLinks\":[\"2>3\"]|UNAVAILABLE|node 2 already has blocked links: [2>3]",
        "\"damage\":\"entry 4 is lost\"|UNAVAILABLE|node 2 is not healthy",
        "\"diskFull\":true|UNAVAILABLE|node 2 is not healthy",
        "\"awaitedTerms\":[\"1\"]|UNAVAILABLE|node 2 is not healthy",
        "\"program\":\"running\"|USAGE|node 2 runs a program as its state machine",
        "\"id\":\"7\"|UNAVAILABLE|node 2 does not answer at 127.0.0.1:",
      })
  void unhealthyNodeIsRefused(String says, ErrorCode code, String message) {
    special.put("2", says);
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(code);
    assertThat(refusal.problem().message()).startsWith(message);
    assertThat(submitted()).isZero();
  }

  @Test
  void missingMemberIsRefused() throws Exception {
    String missing = nodes.get("3").endpoint().toString();
    nodes.get("3").close();
    ClusterException refusal = refusal(endpoints("1", "3"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal.problem().message()).isEqualTo("node 3 does not answer at " + missing);
  }

  @Test
  void changingMembersAreRefused() {
    roles.put("3", "joining");
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal.problem().message())
        .isEqualTo("the members are changing: node 3 is joining");
  }

  @Test
  @LongRun
  void clusterWithoutLeaderIsRefused() {
    special.put("2", "\"role\":\"pre-candidate\",\"leader\":null");
    special.put("3", "\"role\":\"pre-candidate\",\"leader\":null");
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal.problem().message()).isEqualTo("the cluster has no leader with a majority");
    assertThat(submitted()).isZero();
  }

  @Test
  void addressesOfTwoClustersAreRefused() {
    scripted.put("3 GET /v1/members", new Reply.Json(200, members("other")));
    ClusterException refusal = refusal(endpoints("1", "3"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.USAGE);
    assertThat(refusal.problem().message())
        .isEqualTo("the addresses of -e belong to two clusters, c and other");
  }

  @Test
  void nodesThatForbidFaultInjectionAreRefused() {
    scripted.put("2 POST /v1/unblock", ScriptedNode.error(403, "denied"));
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.DENIED);
    assertThat(submitted()).isZero();
  }

  @Test
  void partitionNeedsTwoVoters() {
    roles.put("2", "learner");
    roles.put("3", "learner");
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.USAGE);
    assertThat(refusal.problem().message()).contains("no link to block");
  }

  @Test
  void operatorPortsOfAllVotersAreNeeded() {
    ClusterException missing = refusal(endpoints("1"), endpoints("1", "2"), Fault.DISK);
    assertThat(missing.problem().code()).isEqualTo(ErrorCode.USAGE);
    assertThat(missing.problem().message()).isEqualTo("--operators has no address of node 3");

    scripted.put("2 GET /clock", new Reply.Json(200, "{\"rate\":1.5}"));
    ClusterException spoilt = refusal(endpoints("1"), endpoints("1", "2", "3"), Fault.CLOCK);
    assertThat(spoilt.problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(spoilt.problem().message())
        .isEqualTo("the machine of node 2 already has faults: the clock runs at a wrong speed");

    scripted.put("3 GET /status", new Reply.Json(200, "{\"cluster\":\"other\",\"id\":\"3\"}"));
    ClusterException stranger = refusal(endpoints("1"), endpoints("1", "3"), Fault.DISK);
    assertThat(stranger.problem().code()).isEqualTo(ErrorCode.USAGE);
    assertThat(stranger.problem().message()).contains("is not a node of the cluster c");
    assertThat(submitted()).isZero();
  }

  /// The key exists already, or another state machine applies the commands.
  @Test
  void otherStateMachineIsRefused() {
    scripted.put("POST /v1/submit", ScriptedNode.done("2"));
    ClusterException refusal = refusal(endpoints("1"), null, Fault.PARTITION);
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.USAGE);
    assertThat(refusal.problem().message())
        .isEqualTo("an incr of a new key answered 2 instead of 1");
  }

  @Test
  void nodesAgreeWhileOtherClientsWrite() throws Exception {
    scripted.put("POST /v1/submit", ScriptedNode.done("1"));
    special.put("3", "\"lastIndex\":12,\"commitIndex\":11,\"appliedIndex\":10");
    RemoteTarget.Location location =
        new RemoteTarget.Location(endpoints("1", "2"), null, Path.of("."));
    try (RemoteTarget target =
        RemoteTarget.connect(location, List.of(Fault.PARTITION), "run", _ -> {})) {
      assertThat(target.nodes().keySet()).containsExactly("1", "2", "3");
      assertThat(target.prefix()).isEqualTo("torture-run-");
      assertThat(target.awaitAgreement(Duration.ofSeconds(10), () -> false)).isTrue();
      special.put("3", "\"appliedIndex\":8");
      assertThat(target.awaitAgreement(Duration.ofMillis(200), () -> false)).isFalse();
      assertThat(target.keep().directory()).isEqualTo(Path.of(".", "raftctl-torture-run"));
    }
  }
}
