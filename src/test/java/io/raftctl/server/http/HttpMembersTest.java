package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.server.TestServer;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The routes for members of docs/use/http.md, used by a client.
class HttpMembersTest {
  private TestServer server;

  @BeforeEach
  void start() throws Exception {
    Address nowhere = new Address("127.0.0.1", 1);
    server = new TestServer(TestServer.settings("1", Map.of("2", nowhere)));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static JsonObject json(HttpResponse<String> answer) throws Exception {
    return JsonParser.object().from(answer.body());
  }

  @Test
  void membersAreShownWithTheirRoles() throws Exception {
    assertThat(server.get("/v1/members").body())
        .isEqualTo(
            ("{\"cluster\":\"test\",\"members\":["
                    + "{\"id\":\"1\",\"address\":\"%s\",\"role\":\"voter\"},"
                    + "{\"id\":\"2\",\"address\":\"127.0.0.1:1\",\"role\":\"voter\"}],"
                    + "\"removed\":[]}\n")
                .formatted(server.address()));
  }

  @Test
  void membersComeAndGoOverHttp() throws Exception {
    JsonObject joining =
        json(server.post("/v1/members", "{\"add\": \"4=127.0.0.1:4\", \"vote\": true}"));
    assertThat(joining.getArray("members").getObject(2))
        .containsEntry("id", "4")
        .containsEntry("role", "joining");
    assertThat(server.node.status().members().addresses())
        .containsEntry(new NodeId("4"), "127.0.0.1:4");

    JsonObject left = json(server.post("/v1/members", "{\"remove\": \"4\"}"));
    assertThat(left.getArray("members")).hasSize(2);
    assertThat(left.getArray("removed")).containsExactly("4");

    JsonObject again = json(server.post("/v1/members", "{\"add\": \"4=127.0.0.1:4\"}"));
    assertThat(again.getArray("members").getObject(2))
        .containsEntry("id", "4")
        .containsEntry("role", "learner");
    assertThat(again.getArray("removed")).isEmpty();
  }

  /// The node would report its old address again.
  @Test
  void newAddressOfARunningNodeIsRefused() throws Exception {
    String moved = "{\"add\": \"1=%s\"}".formatted(FreePorts.address());
    HttpResponse<String> answer = server.post("/v1/members", moved);
    assertThat(answer.statusCode()).isEqualTo(403);
    assertThat(json(answer).getString("message"))
        .isEqualTo("node 1 runs at %s, and a running node keeps its address", server.address());
    String down = FreePorts.address();
    assertThat(server.post("/v1/members", "{\"add\": \"2=%s\"}".formatted(down)).statusCode())
        .isEqualTo(200);
    assertThat(server.node.status().members().addresses())
        .containsEntry(new NodeId("1"), server.address().toString())
        .containsEntry(new NodeId("2"), down);
  }

  /// The first request is not committed yet, so its entry may still be removed from the log.
  @Test
  void repeatedChangeIsUnavailableUntilTheFirstIsCommitted() throws Exception {
    server.node.committedMembers = server.node.status().members();
    server.post("/v1/members", "{\"add\": \"4=127.0.0.1:4\"}");
    HttpResponse<String> again = server.post("/v1/members", "{\"add\": \"4=127.0.0.1:4\"}");
    assertThat(again.statusCode()).isEqualTo(503);
    assertThat(json(again)).containsEntry("code", "unavailable");

    server.node.committedMembers = null;
    assertThat(server.post("/v1/members", "{\"add\": \"4=127.0.0.1:4\"}").statusCode())
        .isEqualTo(200);
  }

  @Test
  void repeatedChangeIsUnavailableUntilTheSecondHalfIsDone() throws Exception {
    server.post("/v1/members", "{\"add\": \"3=127.0.0.1:3,4=127.0.0.1:4\"}");
    String promote = "{\"promote\": \"3,4\", \"timeoutMillis\": 300}";
    HttpResponse<String> half =
        server.post("/v1/members", promote); // A real leader leaves the joint configuration itself.
    assertThat(half.statusCode()).as("it is not over").isEqualTo(504);
    assertThat(json(half)).containsEntry("code", "indeterminate");
    assertThat(server.node.status().members().joint()).isTrue();
    assertThat(server.post("/v1/members", "{\"promote\": \"3,4\"}").statusCode()).isEqualTo(503);
  }

  @Test
  void changeIsAnsweredWhenItsSecondHalfIsCommitted() throws Exception {
    CompletableFuture<HttpResponse<String>> answer = beginChangeOfSeveral();
    Configuration joint = server.node.status().members();
    server.node.committedMembers = joint;
    server.changeMembers(joint.afterJoint());
    // This takes longer than an early answer to the change.
    assertThat(server.get("/v1/members").statusCode()).isEqualTo(200);
    assertThat(answer).as("it is in the log only").isNotDone();
    server.node.committedMembers = null;
    server.changeMembers(joint.afterJoint());
    assertThat(answer.get(30, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
  }

  /// If the state machine is slow, the second half may be in the log before the first one is
  /// applied.
  @Test
  void changeWithAnUncommittedSecondHalfIsNotOver() throws Exception {
    server.node.appendsSecondHalf = true;
    server.post("/v1/members", "{\"add\": \"3=127.0.0.1:3,4=127.0.0.1:4\"}");
    String promote = "{\"promote\": \"3,4\", \"timeoutMillis\": 300}";
    HttpResponse<String> half = server.post("/v1/members", promote);
    assertThat(half.statusCode()).isEqualTo(504);
    assertThat(json(half)).containsEntry("code", "indeterminate");
  }

  /// A deposed leader does not know the outcome of the second half.
  @Test
  void changeIsIndeterminateOnceItsLeaderStepsDown() throws Exception {
    CompletableFuture<HttpResponse<String>> answer = beginChangeOfSeveral();
    assertThat(answer).isNotDone();
    server.stepDown();
    assertThat(json(answer.get(30, TimeUnit.SECONDS))).containsEntry("code", "indeterminate");
  }

  /// Begins a change with a time limit of ten minutes. Returns when its first half is committed.
  private CompletableFuture<HttpResponse<String>> beginChangeOfSeveral() throws Exception {
    server.post("/v1/members", "{\"add\": \"3=127.0.0.1:3,4=127.0.0.1:4\"}");
    String promote = "{\"promote\": \"3,4\", \"timeoutMillis\": 600000}";
    CompletableFuture<HttpResponse<String>> answer = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        answer.complete(server.post("/v1/members", promote));
      } catch (Exception e) {
        answer.completeExceptionally(e);
      }
    });
    Await.until("its first half is committed", () -> server.node.changes.get() == 2);
    return answer;
  }

  @Test
  void onlyTheLeaderChangesMembers() throws Exception {
    server.node.role = "follower";
    server.node.leader = new NodeId("2");
    HttpResponse<String> answer = server.post("/v1/members", "{\"remove\": \"1\"}");
    assertThat(answer.statusCode()).isEqualTo(421);
    assertThat(json(answer))
        .containsEntry("code", "not-leader")
        .containsEntry("leaderAddress", "127.0.0.1:1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"add\": \"4\"}|400",
        "{\"add\": \"4=nowhere\"}|400",
        "{\"remove\": \"a b\"}|400",
        "{\"vote\": \"yes\"}|400",
        "{\"demote\": \"1\"}|400",
        "{\"add\": \"2=127.0.0.1:2\", \"remove\": \"2\"}|400",
        "{\"remove\": \"1,2\"}|403",
        "{\"promote\": \"9\"}|404",
      })
  void invalidChangeIsRefused(String body, int status) throws Exception {
    HttpResponse<String> answer = server.post("/v1/members", body);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(json(answer)).containsKeys("code", "message", "hint");
    assertThat(json(server.get("/v1/members")).getArray("members")).hasSize(2);
  }
}
