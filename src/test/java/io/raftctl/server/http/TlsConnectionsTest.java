package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.security.TlsVersion;
import io.raftctl.testing.Await;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsConnectionsTest {
  private static final Duration DAY = Duration.ofDays(1);

  private static final Routes ROUTES =
      new Routes() {
        @Override
        public void handle(RouteRequest request, Consumer<RouteResponse> done) {
          done.accept(RouteResponse.json(200, "{}"));
        }
      };

  @TempDir private Path folder;
  private final Queue<String> log = new ConcurrentLinkedQueue<>();

  private String authorities(String... names) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String name : names) {
      all.append(Files.readString(folder.resolve(name).resolve("ca.crt")));
    }
    return all.toString();
  }

  /// Makes an authority, and a certificate of a client.
  private TlsFiles issue(String authority, String client) throws IOException {
    Path own = folder.resolve(authority);
    CertificateAuthority.create(own).issue(client, CertifiedName.ofClient(client, Set.of()), DAY);
    return new TlsFiles(
        own.resolve(client + ".crt"), own.resolve(client + ".key"), folder.resolve("both.crt"));
  }

  private static void assertAnswers(Socket client) throws IOException {
    client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
    StringBuilder answer = new StringBuilder();
    while (answer.indexOf("{}\n") < 0) {
      int next = client.getInputStream().read();
      assertThat(next).as(answer.toString()).isNotEqualTo(-1);
      answer.append((char) next);
    }
  }

  private static Socket connect(TlsIdentity client, int port) throws IOException {
    Socket connection = client.context().getSocketFactory().createSocket("127.0.0.1", port);
    connection.setSoTimeout(10_000);
    return connection;
  }

  /// Replacing the authority is the way to revoke a certificate. The client with the old one must
  /// not resume its session, either.
  @Test
  void connectionEndsWhenItsAuthorityIsNoLongerTrusted() throws Exception {
    TlsFiles oldClient = issue("old", "eve");
    TlsFiles newClient = issue("new", "ann");
    Files.writeString(folder.resolve("both.crt"), authorities("old", "new"));
    Path trusted = folder.resolve("trusted.crt");
    Files.writeString(trusted, authorities("old", "new"));
    CertificateAuthority.open(folder.resolve("new"))
        .issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), DAY);
    TlsIdentity node =
        TlsIdentity.load(
            new TlsFiles(folder.resolve("new/1.crt"), folder.resolve("new/1.key"), trusted),
            log::add);
    TlsIdentity eve = TlsIdentity.load(oldClient, _ -> {});
    TlsIdentity ann = TlsIdentity.load(newClient, _ -> {});
    try (IoThread io = new IoThread("port");
        HttpPort port =
            HttpPort.bind(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                ROUTES,
                8,
                io,
                PortTls.of(node, true, TlsProtocols.from(TlsVersion.TLS_1_2), false, log::add))) {
      port.start();
      try (Socket revoked = connect(eve, port.port());
          Socket kept = connect(ann, port.port())) {
        assertAnswers(revoked);
        assertAnswers(kept);

        Files.writeString(trusted, authorities("new"));

        assertThat(revoked.getInputStream().read()).isEqualTo(-1);
        assertAnswers(kept);
        Await.until(
            "the end of the connection is logged",
            () ->
                log.stream()
                    .anyMatch(line ->
                        line.startsWith(
                            "closed a connection from 127.0.0.1: the certificate of client"
                                + " eve is from 'CN=raftctl authority of ")));
      }
      try (Socket again = connect(eve, port.port())) {
        assertThatThrownBy(() -> assertAnswers(again)).isInstanceOf(IOException.class);
      }
    }
  }
}
