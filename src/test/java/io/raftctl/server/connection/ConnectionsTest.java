package io.raftctl.server.connection;

import static io.raftctl.server.connection.SmallPort.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A port with two places for clients.
class ConnectionsTest {
  private SmallPort port;

  @BeforeEach
  void open() throws IOException {
    port = new SmallPort(2);
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\n\r\n";
  }

  private static void put(ManagedChannel client) {
    var _ = KVGrpc.newBlockingStub(client).put(PutRequest.getDefaultInstance());
  }

  private void occupyAllPlaces() throws IOException {
    for (int i = 0; i < 2; i++) {
      assertThat(status(port.send(get("/endless")))).isEqualTo(200);
    }
  }

  @Test
  void clientBeyondTheLimitGetsAnswersButNoStream() throws Exception {
    occupyAllPlaces();
    assertThat(status(port.send(get("/")))).isEqualTo(200);
    put(port.channel());
    assertThat(status(port.send(get("/endless")))).isEqualTo(503);
    assertThatThrownBy(() -> WatchGrpc.newBlockingV2Stub(port.channel()).watch().read())
        .hasMessage("RESOURCE_EXHAUSTED: the node has too many connections; try again");
    assertThat(port.log).singleElement().asString().contains("the limit of 2 connections");
  }

  @Test
  void newClientTakesThePlaceOfTheOneThatIsIdleLongest() {
    ManagedChannel first = port.channel();
    ManagedChannel second = port.channel();
    put(first);
    put(second);
    put(first);
    put(port.channel());
    Await.until("it is closed", () -> second.getState(false) == ConnectivityState.IDLE);
    assertThat(first.getState(false)).isEqualTo(ConnectivityState.READY);
    put(second);
  }

  @Test
  void membersAndProbesGetInHoweverManyClientsConnect() throws Exception {
    occupyAllPlaces();
    var member = PeerGrpc.newBlockingV2Stub(port.channel()).deliver();
    member.write(PeerBatch.getDefaultInstance());
    assertThat(member.read()).isNotNull();

    Socket firstGuest = port.send("");
    long guestsMax = port.budget.limit(Share.ALLOWANCE) / Connections.PLAIN_BYTES;
    for (int i = 0; i < 2 * guestsMax; i++) {
      port.send("");
    }
    assertThat(firstGuest.getInputStream().read()).isEqualTo(-1);

    member.write(PeerBatch.getDefaultInstance());
    assertThat(member.read()).isNotNull();
    var restarted = PeerGrpc.newBlockingV2Stub(port.channel()).deliver();
    restarted.write(PeerBatch.getDefaultInstance());
    assertThat(restarted.read()).isNotNull();
    assertThat(status(port.send(get("/readyz")))).isEqualTo(200);
    var health = HealthGrpc.newBlockingStub(port.channel());
    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(ServingStatus.SERVING);
  }
}
