package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.Exchange;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Members;
import io.raftctl.fuzz.Inputs;
import io.raftctl.fuzz.Mutation;
import io.raftctl.security.ClientCredentials;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Randomly changed answers of a node: the client returns a valid result, or reports a problem.
@Timeout(86_400)
class AnswerFuzzTest {
  private static final Address HERE = new Address("127.0.0.1", 8080);

  private static final List<String> ANSWERS =
      List.of(
          """
          {"cluster":"demo","leader":"1","term":2,"nodes":[{"id":"1","address":"127.0.0.1:7001",
          "role":"leader","term":2,"commitIndex":1,"appliedIndex":1,"lastIndex":1,"firstIndex":1,
          "snapshotIndex":0,"lag":0,"blocked":false,"undropped":["2"],\
          "roundTripMicros":{"2":160000},"reachable":true},
          {"id":"2","awaitedTerms":["1"],"damage":"entry 3 is lost","diskFull":true}]}\
          """,
          """
          {"id":"1","role":"follower","term":3,"address":"127.0.0.1:7001","program":"hangs"}\
          """,
          """
          {"cluster":"demo","members":[{"id":"1","address":"127.0.0.1:7001","role":"voter"}],
          "removed":["2"]}\
          """,
          """
          {"ok":true,"reply":"v","index":5,"term":2,"commitIndex":7,"leaderSilentMillis":12}\
          """,
          """
          {"blocked":true,"blockedLinks":["1>2"],"undropped":[]}\
          """,
          """
          {"index":5,"term":2,"kind":"command","requestId":"00c0ffee00c0ffee-1","command":"x"}\
          """,
          """
          {"code":"not-leader","message":"node 2 leads","hint":"ask 127.0.0.1:1",
          "leader":"2","leaderAddress":"127.0.0.1:1"}\
          """);

  private static final List<NodeClient.Parser<Object>> PARSERS =
      List.of(
          ClusterStatus::of,
          NodeClient::report,
          Members::of,
          ReadReply::of,
          BlockedLinks::of,
          LogEntry::of);

  @Test
  void randomAnswerIsReadOrReported() throws Exception {
    new Inputs(getClass(), 0.05, 5_000, 16 << 20).each(AnswerFuzzTest::attempt);
  }

  private static void attempt(RandomGenerator random) {
    byte[] body = ANSWERS.get(random.nextInt(ANSWERS.size())).getBytes(StandardCharsets.ISO_8859_1);
    for (int i = random.nextInt(4); i > 0; i--) {
      body = Mutation.of(body, random);
    }
    int status = random.nextBoolean() ? 200 : 100 + random.nextInt(500);
    for (NodeClient.Parser<Object> parser : PARSERS) {
      try {
        Object answer =
            new NodeClient(HERE, ClientCredentials.NONE, new Deadline(0))
                .parse(new Exchange.Answered(status, body), parser);
        if (answer instanceof ClusterStatus cluster) {
          assertThat(cluster.json().getArray("nodes")).hasSameSizeAs(cluster.ids());
          assertThat(NodeSelector.of(cluster).select(List.of("leader", "follower", "all")))
              .isNotEmpty();
        }
      } catch (ClusterException e) {
        assertThat(e.problem().message()).isNotBlank();
      }
    }
  }
}
