package io.raftctl.server.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.node.events.Purpose;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteEventsTest {
  private static final long HERE = 5_000_000_000L;
  private static final long THERE = 1_000_000_000L;

  /// A node first sends the events that it has kept. The first `event: time` may have the time of
  /// an old event. Only the comment `: clock` has the current time of the node.
  @Test
  void oldEventsGetTheirOwnTimes() throws Exception {
    long age = 80_000_000;
    try (ScriptedNode node = ScriptedNode.start(request -> answer(request, age))) {
      assertThat(timeOfEvent(node)).isCloseTo(HERE - age, within(5_000_000L));
    }
  }

  /// Accepts each connection late. So the handshake takes long, and the answers do not.
  private static final class SlowServerSocket extends ServerSocket {
    static final long DELAY_MICROS = 600_000;

    private final ServerSocket server;

    SlowServerSocket(ServerSocket server) throws IOException {
      this.server = server;
    }

    @Override
    public Socket accept() throws IOException {
      Socket accepted = server.accept();
      LockSupport.parkNanos(DELAY_MICROS * 1000);
      return accepted;
    }

    @Override
    public int getLocalPort() {
      return server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }

  /// A handshake takes several round trips.
  @Test
  void timesDoNotDependOnTheTlsHandshake(@TempDir Path folder) throws Exception {
    CertificateAuthority.create(folder)
        .issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), Duration.ofDays(1));
    TlsIdentity identity =
        TlsIdentity.load(
            new TlsFiles(
                folder.resolve("1.crt"), folder.resolve("1.key"), folder.resolve("ca.crt")),
            _ -> {});
    ServerSocket server =
        identity
            .context()
            .getServerSocketFactory()
            .createServerSocket(0, 8, InetAddress.getLoopbackAddress());

    try (ScriptedNode node =
        ScriptedNode.start(new SlowServerSocket(server), request -> answer(request, 0))) {
      assertThat(timeOfEvent(node, ClientCredentials.of(identity)))
          .isCloseTo(HERE, within(SlowServerSocket.DELAY_MICROS / 4));
    }
  }

  /// The answer of a node that has one event.
  private static Reply answer(Request request, long age) {
    String events =
        """
        HTTP/1.1 200 OK\r
        Content-Type: text/event-stream\r
        Connection: close\r
        \r
        : clock %d

        data: {"at":%d,"node":"1","what":"starts"}

        event: time
        data: %d

        """
            .formatted(THERE, THERE - age, THERE - age);
    return request.target().startsWith("GET /v1/events")
        ? new Reply.Bytes(events)
        : ScriptedNode.status("1", "leader", 1, "1");
  }

  private static long timeOfEvent(ScriptedNode node) throws Exception {
    return timeOfEvent(node, ClientCredentials.NONE);
  }

  private static long timeOfEvent(ScriptedNode node, ClientCredentials credentials)
      throws Exception {
    List<JsonObject> taken = new ArrayList<>();
    Address address = Address.parse(node.endpoint().toString());
    new RemoteEvents("1", address, credentials, Map.of(), () -> HERE)
        .pass(new EventRequest(0, false, Purpose.VIEW), (batch, _) -> taken.addAll(batch));
    assertThat(taken).hasSize(1);
    return taken.getFirst().getLong("at");
  }

  /// A paused process accepts connections, but does not answer the TLS handshake.
  @Test
  void nodeThatIsPausedWithTlsIsSilentNotDown(@TempDir Path folder) throws Exception {
    CertificateAuthority.create(folder);
    TlsIdentity anonymous =
        TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
    try (ServerSocket paused = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      RemoteEvents source =
          new RemoteEvents(
              "1",
              new Address("127.0.0.1", paused.getLocalPort()),
              ClientCredentials.of(anonymous),
              Map.of(),
              () -> HERE);
      assertThatThrownBy(() -> source.pass(new EventRequest(0, false, Purpose.VIEW), (_, _) -> {}))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  /// Other failures do not show whether the node runs.
  @Test
  void closedPortIsReportedAsARefusedConnection() throws Exception {
    RemoteEvents source =
        new RemoteEvents(
            "1", Address.parse(FreePorts.address()), ClientCredentials.NONE, Map.of(), () -> HERE);
    assertThatThrownBy(() -> source.pass(new EventRequest(0, false, Purpose.VIEW), (_, _) -> {}))
        .isInstanceOf(ConnectException.class);
  }

  /// The caller tries again after an [IOException] only.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/v1/status | no JSON",
        "/v1/events | 'data: 7\n\nevent: time\ndata: 1\n'",
        "/v1/events | : clock now"
      })
  void unexpectedAnswerIsAFailureOfTheNode(String route, String answer) throws Exception {
    try (ScriptedNode node =
        ScriptedNode.start(request ->
            request.target().startsWith("GET " + route)
                ? new Reply.Json(200, answer)
                : ScriptedNode.status("1", "leader", 1, "1"))) {
      Address address = Address.parse(node.endpoint().toString());
      RemoteEvents source =
          new RemoteEvents("1", address, ClientCredentials.NONE, Map.of(), () -> HERE);
      assertThatThrownBy(() -> source.pass(new EventRequest(0, false, Purpose.VIEW), (_, _) -> {}))
          .isExactlyInstanceOf(IOException.class)
          .hasMessage(address + " does not answer as a node does");
    }
  }
}
