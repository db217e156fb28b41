package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests to the store that a client of raftctl submits as commands.
class SubmittedRequestTest {
  private OneNode one;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    one.store.beginRevisions();
  }

  @AfterEach
  void stop() {
    one.close();
  }

  private void apply(Request request) {
    assertThat(one.store.apply(1, RequestFormat.encode(request)).ok()).isTrue();
  }

  private static Request.Put put(String key, long lease) {
    return new Request.Put(Bytes.of(key), Bytes.of("v"), lease, false, false, false);
  }

  private static CommandOutcome submit(ClientGrpc.ClientBlockingV2Stub client, Request request)
      throws Exception {
    CommandRequest.Builder command =
        CommandRequest.newBuilder()
            .setSession(7)
            .setSequence(1)
            .setCommand(ByteString.copyFrom(RequestFormat.encode(request)));
    BlockingClientCall<CommandBatch, OutcomeBatch> stream = client.submit();
    stream.write(CommandBatch.newBuilder().addRequests(command).build());
    OutcomeBatch answer = stream.read();
    stream.cancel("the outcome is there", null);
    return answer.getOutcomes(0);
  }

  /// Each node would have to read them between two heartbeats.
  @Test
  void transactionOverTooManyKeysIsRefused() throws Exception {
    for (int i = 0; i <= KeySpace.KEYS_AT_ONCE_MAX; i++) {
      assertThat(one.store.apply(i + 1, ("put k" + i + " v").getBytes(UTF_8)).ok()).isTrue();
    }
    Request all = new Request.Txn(List.of(), List.of(Request.Range.of(KeyRange.ALL)), List.of());
    assertThat(submit(ClientGrpc.newBlockingV2Stub(one.channel), all).getRefused().getReason())
        .startsWith("the request concerns more than 50000 keys");
    assertThat(one.commands()).isEmpty();
  }

  /// A client for the keys that begin with `app/`.
  private ClientGrpc.ClientBlockingV2Stub clientOfApp() {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("write"), "app/", 0);
    one.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientGrpc.newBlockingV2Stub(one.channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void leaseOfOtherKeysIsRefused() throws Exception {
    apply(new Request.LeaseGrant(7, 60));
    apply(put("app/a", 7));
    ClientGrpc.ClientBlockingV2Stub client = clientOfApp();
    Request attach = new Request.Txn(List.of(), List.of(), List.of(put("app/b", 7)));
    assertThat(submit(client, attach).hasDone()).isTrue();

    apply(put("secret/x", 7));
    assertThat(submit(client, attach).getRefused().getCode()).isEqualTo("denied");
    assertThat(one.commands()).hasSize(1);
  }

  /// A follower may not know yet which keys the lease has.
  @Test
  void onlyTheLeaderDecidesAboutLeases() throws Exception {
    one.node.role = "follower";
    one.node.leader = new NodeId("2");
    assertThat(submit(clientOfApp(), put("app/a", 7)).getNotLeader().getLeader()).isEqualTo("2");
    assertThat(one.commands()).isEmpty();
  }

  @Test
  void newLeaderAppliesItsLogBeforeItDecidesAboutLeases() throws Exception {
    one.node.caughtUp = false;
    assertThat(submit(clientOfApp(), put("app/a", 7)).getUnavailable().getReason())
        .contains("may not know all keys of the lease");
    assertThat(one.commands()).isEmpty();
    one.node.caughtUp = true;
    assertThat(submit(clientOfApp(), put("app/a", 7)).hasDone()).isTrue();
  }
}
