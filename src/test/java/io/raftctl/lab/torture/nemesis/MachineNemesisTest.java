package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.status.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.lab.cluster.MachineFaultsClient;
import io.raftctl.security.ClientCredentials;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Disk faults end with their round, and their effects are counted.
class MachineNemesisTest {
  private static final Reply BUSY = new Reply.Json(503, "busy");

  /// The number of requests to heal the disk.
  private final AtomicInteger heals = new AtomicInteger();

  /// An operator port. Before the fault is healed, 7 syncs were slow.
  ///
  /// @param afterwards the answer to later questions for the effects
  private Reply answer(Request request, int busyHeals, Reply afterwards) {
    return switch (request.target()) {
      case "POST /disk?heal=true" ->
          heals.incrementAndGet() <= busyHeals ? BUSY : new Reply.Json(200, "{}");
      case "GET /disk" -> heals.get() == 0 ? slowed(7) : afterwards;
      default -> new Reply.Json(200, "{}");
    };
  }

  private static Reply slowed(int syncs) {
    return new Reply.Json(200, "{\"syncsSlowed\":" + syncs + "}");
  }

  private static Injection slow(ScriptedNode node) throws Exception {
    return nemesis(node).slow();
  }

  private static MachineNemesis nemesis(ScriptedNode node) {
    String address = node.endpoint().toString();
    Random shortest =
        new Random(1) {
          @Override
          public int nextInt(int origin, int bound) {
            return origin;
          }

          @Override
          public boolean nextBoolean() {
            return true;
          }
        };
    TargetNodes targets =
        new TargetNodes(
            () -> List.of("1"), () -> new Observation(new TreeSet<>(), List.of()), shortest);
    return new MachineNemesis(
        id -> new MachineFaultsClient(id, address, ClientCredentials.NONE),
        Endpoints.parse(address, "the test"),
        "",
        targets,
        new Gate(),
        shortest);
  }

  @Test
  void faultIsRequestedUntilTheNodeAnswers() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    Function<Request, Reply> script =
        it ->
            it.target().startsWith("POST /disk?slow") && requests.incrementAndGet() < 3
                ? BUSY
                : answer(it, 0, slowed(10));
    try (ScriptedNode node = ScriptedNode.start(script)) {
      assertThat(slow(node).effects()).isEqualTo(3);
      assertThat(requests).hasValue(3);
    }
  }

  /// The clock may have jumped, and would jump again.
  @Test
  void clockJumpWithoutAnAnswerIsNotRepeated() throws Exception {
    AtomicInteger jumps = new AtomicInteger();
    Function<Request, Reply> script =
        it -> {
          if (it.target().startsWith("POST /clock?jump")) {
            jumps.incrementAndGet();
            return new Reply.Close();
          }
          return new Reply.Json(200, "{}");
        };
    try (ScriptedNode node = ScriptedNode.start(script)) {
      assertThat(nemesis(node).clock().words()).startsWith("moved the clock of 1 ahead by ");
      assertThat(jumps).hasValue(1);
    }
  }

  @Test
  void healingIsRepeatedUntilTheNodeAnswers() throws Exception {
    try (ScriptedNode node = ScriptedNode.start(it -> answer(it, 2, slowed(10)))) {
      assertThat(slow(node).effects()).isEqualTo(3);
      assertThat(heals).hasValue(3);
    }
  }

  @Test
  void silentNodeCountsAsNoEffect() throws Exception {
    try (ScriptedNode node = ScriptedNode.start(it -> answer(it, 0, BUSY))) {
      assertThat(slow(node).effects()).isZero();
    }
  }
}
