package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Address;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.etcd.GrpcOptions;
import io.raftctl.service.Logins;
import io.raftctl.service.store.Retention;
import io.raftctl.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlagSettingsTest {
  @TempDir private Path folder;
  private final List<String> log = new ArrayList<>();

  /// @param given names and values of flags, in turn
  private NodeSettings settings(String... given) {
    Map<String, FlagValues.Setting> flags = new TreeMap<>();
    for (int i = 0; i < given.length; i += 2) {
      flags.put(given[i], new FlagValues.Setting("--" + given[i], given[i + 1]));
    }
    return FlagSettings.of(new FlagValues(flags, log::add), folder, _ -> {});
  }

  @Test
  void defaultsAreThoseOfEtcd() throws Exception {
    NodeSettings settings = settings();
    assertThat(settings.id()).isEqualTo(new NodeId("default"));
    assertThat(settings.cluster()).isEqualTo("etcd-cluster");
    assertThat(settings.data()).isEqualTo(folder.resolve("default.etcd/member"));
    assertThat(settings.network().listen()).isEqualTo(new Address("localhost", 2380));
    assertThat(settings.etcd().clients().getFirst().address())
        .isEqualTo(new Address("localhost", 2379));
    assertThat(settings.etcd().attributes().clientUrls()).containsExactly("http://localhost:2379");
    assertThat(settings.timing().heartbeat()).isEqualTo(Duration.ofMillis(100));
    assertThat(settings.timing().electionTimeout()).isEqualTo(Duration.ofSeconds(1));
    assertThat(settings.etcd().retention()).isEqualTo(new Retention.Unlimited());
    assertThat(settings.etcd().progressInterval()).isEqualTo(Duration.ofMinutes(10));
    assertThat(
            settings("experimental-watch-progress-notify-interval", "5s").etcd().progressInterval())
        .isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void flagsSetTheLifetimeOfLoginsAndTheLimitOfLearners() throws Exception {
    assertThat(settings().etcd().learnersMax()).isEqualTo(1);
    assertThat(settings("experimental-max-learners", "3").etcd().learnersMax()).isEqualTo(3);
    assertThat(settings("auth-token-ttl", "60").etcd().loginLifetime())
        .isEqualTo(new Logins.Lifetime(Duration.ofMinutes(1), true));
    assertThat(settings("auth-token", "jwt,ttl=3s,sign-method=RS256").etcd().loginLifetime())
        .isEqualTo(new Logins.Lifetime(Duration.ofSeconds(3), false));
    assertThat(settings("max-learners", "0").etcd().learnersMax()).isZero();
  }

  @Test
  void keepaliveAndBcryptHaveTheDefaultsOfEtcd() throws Exception {
    GrpcOptions standard =
        new GrpcOptions(
            Duration.ofHours(2),
            Duration.ofSeconds(20),
            Duration.ofSeconds(5),
            GrpcOptions.STREAMS_MAX);

    assertThat(settings().etcd().api().grpc()).isEqualTo(standard);
    assertThat(
            settings("grpc-keepalive-interval", "0", "grpc-keepalive-timeout", "1s")
                .etcd()
                .api()
                .grpc())
        .isEqualTo(standard);
    assertThat(settings("bcrypt-cost", "4").etcd().api().passwordCost()).isEqualTo(4);
    assertThat(settings("bcrypt-cost", "99").etcd().api().passwordCost()).isEqualTo(10);
  }

  @Test
  void othersReachAMemberAtItsAdvertisedUrl() throws Exception {
    NodeSettings settings =
        settings(
            "name", "a",
            "listen-peer-urls", "http://0.0.0.0:2380",
            "initial-advertise-peer-urls", "http://10.0.0.1:2380",
            "initial-cluster", "a=http://10.0.0.1:2380,b=http://[::1]:2380");
    assertThat(settings.network().listen()).isEqualTo(new Address("0.0.0.0", 2380));
    assertThat(settings.network().peers())
        .containsEntry(new NodeId("a"), new Address("10.0.0.1", 2380))
        .containsEntry(new NodeId("b"), new Address("::1", 2380));
  }

  @Test
  void joiningMemberFindsItsUrlInTheInitialCluster() throws Exception {
    String first = "http://" + FreePorts.address();
    Address own = Address.parse(FreePorts.address());
    NodeSettings founder =
        settings(
            "listen-peer-urls", first,
            "initial-advertise-peer-urls", first,
            "election-timeout", "200",
            "heartbeat-interval", "20",
            "listen-client-urls", "http://127.0.0.1:0",
            "advertise-client-urls", "http://127.0.0.1:0");
    try (NodeServer server = TestNodes.start(founder, _ -> {})) {
      server.ready().join();
      String learner = "{\"peerURLs\":[\"http://%s\"],\"isLearner\":true}".formatted(own);
      assertThat(
              Requests.post(TestNodes.clientAddress(server), "/v3/cluster/member/add", learner)
                  .body())
          .contains(own.toString());

      NodeSettings joining =
          settings(
              "name",
              "b",
              "listen-peer-urls",
              "http://127.0.0.1:2380,http://" + own,
              "initial-cluster-state",
              "existing",
              "initial-cluster",
              "default=" + first + ",b=http://" + own);

      assertThat(joining.network().peers()).containsExactly(Map.entry(new NodeId("1"), own));
      assertThat(joining.network().listen()).isEqualTo(own);
    }
  }

  @Test
  void peerPortServesNoClient() throws Exception {
    String peer = "http://" + FreePorts.address();
    NodeSettings settings =
        settings(
            "listen-peer-urls", peer,
            "initial-advertise-peer-urls", peer,
            "election-timeout", "200",
            "heartbeat-interval", "20",
            "listen-client-urls", "http://127.0.0.1:0",
            "advertise-client-urls", "http://127.0.0.1:0");
    try (NodeServer server = TestNodes.start(settings, _ -> {})) {
      server.ready().join();
      for (String path : List.of("/kv/k", "/v1/log", "/v1/keys", "/v1/snapshot", "/v1/events")) {
        assertThat(Requests.get(server.address(), path).statusCode()).as(path).isEqualTo(403);
      }
      assertThat(Requests.post(server.address(), "/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode())
          .isEqualTo(403);
      assertThat(Requests.get(server.address(), "/version").statusCode()).isEqualTo(200);

      Shell shell = new Shell(Map.of()).reading("put k v\n");
      assertThat(shell.run("submit", "-", "-e", server.address().toString()).code())
          .isEqualTo(ExitCode.DENIED);
      assertThat(shell.run("put", "k", "v", "-e", TestNodes.clientAddress(server).toString()).out())
          .isEqualTo("OK\n");
    }
  }

  @Test
  void retentionIsATimeOrANumberOfRevisions() throws Exception {
    assertThat(retention("periodic", "1")).isEqualTo(new Retention.Period(Duration.ofHours(1)));
    assertThat(retention("periodic", "1h30m"))
        .isEqualTo(new Retention.Period(Duration.ofMinutes(90)));
    assertThat(retention("revision", "1000")).isEqualTo(new Retention.Revisions(1000));
    assertThat(retention("revision", "0")).isEqualTo(new Retention.Unlimited());
  }

  private Retention retention(String mode, String retention) {
    return settings("auto-compaction-mode", mode, "auto-compaction-retention", retention)
        .etcd()
        .retention();
  }

  @Test
  void severalUrlsForClientsAreSeveralPorts() throws Exception {
    NodeSettings settings =
        settings(
            "listen-client-urls", "http://127.0.0.1:2379, http://10.0.0.1:2379/",
            "advertise-client-urls", "http://10.0.0.1:2379");
    assertThat(settings.etcd().clients())
        .extracting(port -> port.address().toString())
        .isEqualTo(List.of("127.0.0.1:2379", "10.0.0.1:2379"));
  }

  @Test
  void lowestVersionOfTlsHoldsForClientsAndMembers() throws Exception {
    CertificateAuthority.create(folder)
        .issue("1", CertifiedName.ofNode("1", List.of("localhost")), Duration.ofDays(1));
    NodeSettings settings =
        settings(
            "tls-min-version", "TLS1.3",
            "listen-client-urls", "https://localhost:2379",
            "advertise-client-urls", "https://localhost:2379",
            "listen-peer-urls", "https://localhost:2380",
            "initial-advertise-peer-urls", "https://localhost:2380",
            "cert-file", "1.crt",
            "key-file", "1.key",
            "peer-cert-file", "1.crt",
            "peer-key-file", "1.key",
            "peer-trusted-ca-file", "ca.crt");
    assertThat(settings.network().tls().lowest()).isEqualTo(TlsVersion.TLS_1_3);
    assertThat(settings.etcd().clients().getFirst().protocols().lowest())
        .isEqualTo(TlsVersion.TLS_1_3);
    assertThatThrownBy(() -> settings("tls-min-version", "TLS1.1"))
        .hasMessageContaining("is not TLS1.2 or TLS1.3");
  }

  @Test
  void commonNameIsAUserOnlyWithClientCertAuth() throws Exception {
    assertThat(settings("trusted-ca-file", "ca.crt").etcd().certificatesNameUsers()).isFalse();
    assertThat(settings("client-cert-auth", "True").etcd().certificatesNameUsers()).isTrue();
  }

  @Test
  void numberBeyondALimitIsReplacedByIt() throws Exception {
    NodeSettings settings =
        settings(
            "max-request-bytes", "33554432",
            "max-txn-ops", "0x1_00",
            "heartbeat-interval", "1",
            "election-timeout", "10");

    assertThat(settings.etcd().requestBytesMax()).isEqualTo(10 << 20);
    assertThat(settings.etcd().operationsMax()).isEqualTo(256);
    assertThat(settings.timing().electionTimeout()).isEqualTo(Duration.ofMillis(25));
    assertThat(log)
        .contains("--max-request-bytes is 33554432, and raftctl uses its limit 10485760")
        .hasSize(3);
  }

  @Test
  void anyNameAndTokenGiveTheSameIdsOnAllMembers() throws Exception {
    List<NodeSettings> both = new ArrayList<>();
    for (String name : List.of("leader", "b@rack 2")) {
      both.add(
          settings(
              "name",
              name,
              "data-dir",
              "d" + both.size(),
              "initial-cluster-token",
              "k3J+9x/Qw1c=",
              "initial-advertise-peer-urls",
              "http://10.0.1.%d:1".formatted(both.size()),
              "initial-cluster",
              "leader=http://10.0.0.0:1,leader=http://10.0.1.0:1,b@rack 2=http://10.0.1.1:1,"));
    }

    assertThat(both.get(1).cluster()).isEqualTo(both.get(0).cluster()).matches("etcd-[0-9a-f]+");
    assertThat(both.get(1).network().peers())
        .isEqualTo(both.get(0).network().peers())
        .containsOnlyKeys(both.get(0).id(), both.get(1).id());
    assertThat(both.get(1).etcd().attributes().name()).isEqualTo("b@rack 2");
  }

  @Test
  void unixSocketOfClientsIsIgnored() throws Exception {
    NodeSettings settings =
        settings(
            "listen-client-urls", "unix://etcd.sock:0,http://127.0.0.1:2379",
            "advertise-client-urls", "http://127.0.0.1:2379");

    assertThat(settings.etcd().clients()).hasSize(1);
    assertThat(log).singleElement().asString().contains("unix://etcd.sock:0 is ignored");
  }

  @Test
  void discoveryIsRefusedOnlyAtTheFirstStart() throws Exception {
    assertThatThrownBy(() -> settings("discovery-srv", "example.org"))
        .hasMessageContaining("does not support --discovery-srv");
    String port = "http://" + FreePorts.address();
    NodeSettings first =
        settings(
            "listen-peer-urls", port,
            "listen-client-urls", "http://127.0.0.1:0",
            "advertise-client-urls", "http://127.0.0.1:0");
    try (NodeServer server = TestNodes.start(first, _ -> {})) {
      server.ready().get();
    }

    assertThat(settings("discovery-srv", "example.org").id().value()).isEqualTo("default");
  }
}
