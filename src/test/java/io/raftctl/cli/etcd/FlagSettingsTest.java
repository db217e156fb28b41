package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Address;
import io.raftctl.client.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.NodeSettings;
import io.raftctl.service.store.Retention;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlagSettingsTest {
  @TempDir private Path folder;

  /// @param given names and values of flags, in turn
  private NodeSettings settings(String... given) throws ClusterException {
    Map<String, FlagValues.Setting> flags = new TreeMap<>();
    for (int i = 0; i < given.length; i += 2) {
      flags.put(given[i], new FlagValues.Setting("--" + given[i], given[i + 1]));
    }
    return FlagSettings.of(new FlagValues(flags), folder, _ -> {});
  }

  @Test
  void defaultsAreThoseOfEtcd() throws Exception {
    NodeSettings settings = settings();
    assertThat(settings.id()).isEqualTo(new NodeId("default"));
    assertThat(settings.cluster()).isEqualTo("etcd-cluster");
    assertThat(settings.data()).isEqualTo(folder.resolve("default.etcd/member"));
    assertThat(settings.listen()).isEqualTo(new Address("localhost", 2380));
    assertThat(settings.etcd().clients().getFirst().address())
        .isEqualTo(new Address("localhost", 2379));
    assertThat(settings.etcd().attributes().clientUrls()).containsExactly("http://localhost:2379");
    assertThat(settings.heartbeat()).isEqualTo(Duration.ofMillis(100));
    assertThat(settings.electionTimeout()).isEqualTo(Duration.ofSeconds(1));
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
        .isEqualTo(Duration.ofMinutes(1));
  }

  @Test
  void othersReachAMemberAtItsAdvertisedUrl() throws Exception {
    NodeSettings settings =
        settings(
            "name", "a",
            "listen-peer-urls", "http://0.0.0.0:2380",
            "initial-advertise-peer-urls", "http://10.0.0.1:2380",
            "initial-cluster", "a=http://10.0.0.1:2380,b=http://[::1]:2380");
    assertThat(settings.listen()).isEqualTo(new Address("0.0.0.0", 2380));
    assertThat(settings.peers())
        .containsEntry(new NodeId("a"), new Address("10.0.0.1", 2380))
        .containsEntry(new NodeId("b"), new Address("::1", 2380));
  }

  @Test
  void retentionIsATimeOrANumberOfRevisions() throws Exception {
    assertThat(retention("periodic", "1")).isEqualTo(new Retention.Period(Duration.ofHours(1)));
    assertThat(retention("periodic", "1h30m"))
        .isEqualTo(new Retention.Period(Duration.ofMinutes(90)));
    assertThat(retention("revision", "1000")).isEqualTo(new Retention.Revisions(1000));
    assertThat(retention("revision", "0")).isEqualTo(new Retention.Unlimited());
  }

  private Retention retention(String mode, String retention) throws ClusterException {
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
    try {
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
      assertThat(settings.tls().lowest()).isEqualTo(TlsVersion.TLS_1_3);
      assertThat(settings.etcd().clients().getFirst().lowest()).isEqualTo(TlsVersion.TLS_1_3);
    } finally {
      TlsIdentity.useInProcess(null);
    }
    assertThatThrownBy(() -> settings("tls-min-version", "TLS1.1"))
        .hasMessageContaining("is not TLS1.2 or TLS1.3");
  }
}
