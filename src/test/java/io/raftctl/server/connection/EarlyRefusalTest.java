package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.security.Tokens;
import io.raftctl.server.etcd.OneNode;
import io.raftctl.service.TestAccess;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawHttp2;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls that the node refuses before their request has arrived, with the real services.
class EarlyRefusalTest {
  private static final String PUT = "etcdserverpb.KV/Put";

  private OneNode one;
  private SmallPort port;
  private RawHttp2 client;

  @BeforeEach
  void open() throws IOException {
    one = new OneNode();
    port = new SmallPort(10, one.services.grpc(TestAccess.of(one.node, false), null, false));
    client = new RawHttp2(port.number());
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    port.close();
    one.close();
  }

  private void fill(Share share, List<Budget.Hold> holds) {
    for (Budget.Hold hold; (hold = port.budget.newAccount().tryTake(share, 1024)) != null; ) {
      holds.add(hold);
    }
  }

  /// Sends a request of several frames, and checks that the status follows its end without a reset.
  private void assertRefusedAtTheEnd(Status.Code expected, String method, String... headers)
      throws Exception {
    byte[] request =
        RawHttp2.framed(
            PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[40_000])).build());
    int stream = client.begin(method, headers);
    client.sendData(stream, Arrays.copyOf(request, 20_000), false);
    assertThat(client.readUpToPing()).noneMatch(frame -> frame.type() == Http2FrameTypes.HEADERS);

    client.sendData(stream, Arrays.copyOfRange(request, 20_000, request.length), true);

    assertThat(client.readStatus()).isEqualTo(expected);
    assertThat(client.readUpToPing())
        .noneMatch(frame -> frame.type() == Http2FrameTypes.RST_STREAM);
  }

  private long count(String method, String code) {
    return one.services.reports().kinds().stream()
        .filter(kind -> kind.name().equals(method) && kind.ended().containsKey(code))
        .mapToLong(kind -> kind.ended().get(code).sum())
        .sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, "etcdserverpb.Lease/LeaseGrant", "v3lockpb.Lock/Lock"})
  void clientWithAWrongTokenIsRefusedAtTheEndOfItsRequest(String method) throws Exception {
    assertRefusedAtTheEnd(
        Status.Code.PERMISSION_DENIED, method, "authorization", "Bearer " + Tokens.create());
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, "etcdserverpb.Lease/LeaseGrant"})
  void refusalForMemoryFollowsTheRequestAndIsCounted(String method) throws Exception {
    List<Budget.Hold> others = new ArrayList<>();
    fill(Share.REQUESTS, others);
    fill(Share.QUEUE, others);

    assertRefusedAtTheEnd(Status.Code.RESOURCE_EXHAUSTED, method);

    assertThat(count(method, "ResourceExhausted")).isOne();
    assertThat(count(method, "Canceled")).isZero();
    others.forEach(Budget.Hold::close);
  }

  @Test
  void requestThatWaitsForMemoryEndsAtItsDeadline() throws Exception {
    List<Budget.Hold> others = new ArrayList<>();
    fill(Share.REQUESTS, others);

    client.call(
        PUT,
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[2000])).build(),
        "grpc-timeout",
        "50m");

    assertThat(client.readStatus()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    Await.until("the call is counted", () -> count(PUT, "DeadlineExceeded") == 1);
    others.forEach(Budget.Hold::close);
  }

  @Test
  void headersMayBeLarge() throws Exception {
    client.call(
        "etcdserverpb.Maintenance/Status",
        StatusRequest.getDefaultInstance(),
        "baggage",
        "a".repeat(12_000));

    assertThat(client.readStatus()).isEqualTo(Status.Code.OK);
  }
}
