package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.etcd.AuthGrpc;
import io.raftctl.proto.etcd.AuthenticateRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The configurations of `docs/operate/proxies.md` in real proxies, in front of three members with
/// TLS and Auth.
@EndToEnd
@LongRun
class ProxyEndToEndTest {
  private static final String NAME = "raftctl.example.com";
  private static final String ROOT = "--dial-timeout 30s --user root:secret ";

  @TempDir private Path folder;
  private final IoThread io = new IoThread("test-client");
  private final List<ProxyClient> clients = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();
  private EtcdMembers members;
  private TlsIdentity trust;

  @BeforeEach
  void startMembers() throws Exception {
    CertificateAuthority.create(folder)
        .issue("proxy", CertifiedName.ofNode("m1", List.of("127.0.0.1", NAME)), Duration.ofDays(1));
    Files.writeString(
        folder.resolve("proxy.pem"),
        Files.readString(folder.resolve("proxy.crt"))
            + Files.readString(folder.resolve("proxy.key")));
    trust = TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
    members = new EtcdMembers(folder, "https");
    members.flags =
        List.of(
            "--bcrypt-cost=4", "--cert-file=proxy.crt", "--key-file=proxy.key", "--peer-auto-tls");
    members.clientFlags = List.of("--cacert=ca.crt");
    members.start(1, 2, 3);
    members.ctl("user add root:secret");
    members.ctl("auth enable");
  }

  @AfterEach
  void stop() throws InterruptedException {
    clients.forEach(client -> client.channel.shutdownNow());
    for (Process process : processes) {
      process.destroy();
      process.waitFor();
    }
    members.close();
    io.close();
  }

  /// The block of the manual, with the addresses and files of this test.
  private String configuration(String language, int port) throws IOException {
    String page =
        Files.readString(Path.of(System.getProperty("raftctl.basedir"), "docs/operate/proxies.md"));
    String block = page.split("```" + language + "\n")[1].split("```")[0];
    for (int member = 1; member <= 3; member++) {
      block = block.replace("10.0.0." + member + ":2379", members.client(member));
    }
    return block
        .replaceFirst("(listen|bind) :?443", "$1 127.0.0.1:" + port)
        .replace("/etc/raftctl", folder.toString());
  }

  private ProxyClient start(String proxy, String... options) throws Exception {
    int port = FreePorts.choose();
    // Debian's nginx would write into /var.
    String files =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(kind -> "%s_temp_path %s;".formatted(kind, folder.resolve(kind)))
            .collect(Collectors.joining(" ", "http { access_log off; ", ""));
    Path file =
        Files.writeString(
            folder.resolve(proxy + ".conf"),
            configuration(proxy, port).replaceFirst("http \\{", files));
    List<String> command = new ArrayList<>(List.of(Etcd.program(proxy).toString()));
    command.addAll(List.of(options));
    command.add(file.toString());
    Path log = folder.resolve(proxy + ".log");
    Process process =
        Order.of(folder, command.toArray(String[]::new)).start(folder.resolve(proxy + ".out"), log);
    processes.add(process);
    ProxyClient client = new ProxyClient(proxy, port);
    Await.until(
        proxy + " serves the HTTP routes",
        () -> {
          assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
          return client.isHealthy();
        });
    Order watch = members.ctlCommand(client.url, ROOT + "watch --rev 1 " + proxy + "/mark");
    processes.add(watch.start(client.events, folder.resolve(proxy + "-watch.log")));
    clients.add(client);
    return client;
  }

  /// Writes large values like a client of etcd, which logs in again only after UNAUTHENTICATED.
  private final class ProxyClient {
    private final String name;
    private final String url;
    private final Path events;
    private final ManagedChannel channel;
    private String token = "expired.1";
    private int logins;
    private long acknowledged;

    ProxyClient(String name, int port) {
      this.name = name;
      this.url = "https://127.0.0.1:" + port;
      this.events = folder.resolve(name + "-watch.out");
      this.channel = Channels.open(io, new InetSocketAddress("127.0.0.1", port), trust);
    }

    /// Throws UNAVAILABLE if the proxy has found no node, or the node no leader.
    void put() {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      ByteString key = ByteString.copyFromUtf8(name + "/" + acknowledged);
      try {
        try {
          var _ =
              KVGrpc.newBlockingStub(channel)
                  .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                  .put(
                      PutRequest.newBuilder()
                          .setKey(key)
                          .setValue(ByteString.copyFrom(new byte[100_000]))
                          .build());
          acknowledged++;
        } catch (StatusRuntimeException e) {
          if (e.getStatus().getCode() != Status.Code.UNAUTHENTICATED) {
            throw e;
          }
          var login =
              AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
          token = AuthGrpc.newBlockingStub(channel).authenticate(login).getToken();
          logins++;
        }
      } catch (StatusRuntimeException e) {
        assertThat(e.getStatus().getCode()).as(name + ": " + e).isEqualTo(Status.Code.UNAVAILABLE);
        throw e;
      }
    }

    boolean isHealthy() throws Exception {
      return Order.of(folder, "curl", "-sf", "--cacert", "ca.crt", url + "/health").run().exit()
          == 0;
    }

    void awaitPuts(int count) {
      long wanted = acknowledged + count;
      Await.until(
          name + " takes puts",
          () -> {
            put();
            return acknowledged >= wanted;
          });
    }
  }

  @Test
  void clientsLogInAgainAndKeepTheirWatchesThroughARollingRestart() throws Exception {
    var _ =
        start(
            "nginx",
            "-e",
            "stderr",
            "-g",
            "daemon off; master_process off; pid nginx.pid;",
            "-p",
            folder.toString(),
            "-c");
    var _ = start("haproxy", "-db", "-f");
    for (ProxyClient client : clients) {
      client.awaitPuts(3);
      for (int round = 0; round < 10; round++) {
        assertThat(client.isHealthy()).as("HTTP between calls of gRPC").isTrue();
        client.token = "expired.1";
        int before = client.logins;
        client.put();
        assertThat(client.logins).as("logins through %s", client.name).isEqualTo(before + 1);
      }
    }

    for (int member = 1; member <= 3; member++) {
      members.signal(member, "TERM");
      var _ = members.awaitExit(member);
      clients.forEach(client -> client.awaitPuts(5));
      members.start(member);
      clients.forEach(client -> client.awaitPuts(5));
    }

    for (ProxyClient client : clients) {
      String keys = members.ctl(client.url, ROOT + "get --keys-only --prefix " + client.name + "/");
      assertThat(keys.lines())
          .containsAll(
              LongStream.range(0, client.acknowledged)
                  .mapToObj(it -> client.name + "/" + it)
                  .toList());
      members.ctl(client.url, ROOT + "put " + client.name + "/mark last");
      Await.until(
          "the watch through " + client.name + " goes on",
          () -> Files.readString(client.events).contains("last"));
    }
  }
}
