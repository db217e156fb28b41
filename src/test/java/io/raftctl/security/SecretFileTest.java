package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.service.Identities;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
  @TempDir private Path folder;
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<String> hosts = new CopyOnWriteArrayList<>(List.of("db1"));
  private Path secret;

  @BeforeEach
  void create() throws IOException {
    secret = CertificateAuthority.create(folder.resolve("certs")).writeSecret();
  }

  private TlsIdentity node() throws IOException {
    return TlsIdentity.load(SecretFile.ofNode(secret, "1", () -> List.copyOf(hosts)), log::add);
  }

  @Test
  void nodeRenewsItsCertificateAcrossAYearEvenWithoutTheFile() throws Exception {
    TlsIdentity node = node();
    X509Certificate authority = PemFile.certificates(secret).getFirst();
    Files.delete(secret);
    Instant start = Instant.now();
    Set<X509Certificate> used = new HashSet<>();

    for (int day = 0; day <= 400; day++) {
      Instant now = start.plus(Duration.ofDays(day));
      node.refresh(now);
      node.certificate().checkValidity(Date.from(now.plus(Duration.ofDays(59))));
      used.add(node.certificate());
    }

    assertThat(used).hasSizeBetween(13, 14);
    node.certificate().verify(authority.getPublicKey());
    assertThat(CertifiedName.of(node.certificate()).isNode("1", "")).isTrue();
    assertThat(log).singleElement().asString().startsWith("keeps using the old certificates");
  }

  @Test
  void newCertificateIsValidAtAPeerWhoseClockIsBehind() throws Exception {
    Instant behind = Instant.now().minus(Duration.ofDays(300));
    assertThat(node().chainWithAuthority())
        .hasSize(2)
        .allMatch(it -> it.getNotBefore().toInstant().isBefore(behind));
  }

  @Test
  void certificateFollowsTheHostsOfItsNode() throws Exception {
    TlsIdentity node = node();
    hosts.add("10.0.0.4");
    node.refresh(Instant.now());
    assertThat(CertifiedName.of(node.certificate()).hosts()).containsExactly("db1", "10.0.0.4");
  }

  @Test
  void administratorIsRootAndNoNode() throws Exception {
    TlsIdentity administrator = TlsIdentity.load(SecretFile.ofAdministrator(secret), log::add);
    CertifiedName names = CertifiedName.of(administrator.certificate());
    assertThat(names.commonName()).isEqualTo("root");
    assertThat(names.nodes()).isEmpty();
    assertThat(Identities.ofCertificate(names).allow(ClientRole.OPERATE)).isTrue();
  }

  /// The steps of the manual. Each node is one step ahead of another one at some time.
  @Test
  void filesOfNeighbouringStepsOfAReplacementTrustEachOther() throws Exception {
    Path next = CertificateAuthority.create(folder.resolve("new")).writeSecret();
    List<TlsIdentity> steps = new ArrayList<>();
    for (String text :
        List.of(
            Files.readString(secret),
            Files.readString(secret) + CertificateAuthority.trustedIn(next),
            Files.readString(next) + CertificateAuthority.trustedIn(secret),
            Files.readString(next))) {
      Path file = Files.writeString(folder.resolve("step" + steps.size()), text);
      steps.add(TlsIdentity.load(SecretFile.ofAdministrator(file), log::add));
    }

    for (int step = 1; step < steps.size(); step++) {
      assertThat(problem(steps.get(step), steps.get(step - 1))).isNull();
      assertThat(problem(steps.get(step - 1), steps.get(step))).isNull();
    }
    assertThat(problem(steps.getLast(), steps.getFirst())).contains("and not from a CA in");
  }

  private static String problem(TlsIdentity checker, TlsIdentity other) {
    return checker.problem(new X509Certificate[] {other.certificate()});
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", "ed25519"})
  void authorityMayHaveAnotherKindOfKey(String kind) throws Exception {
    Order.of(
            folder,
            "sh",
            "-c",
            "openssl req -x509 -newkey $0 -nodes -keyout ca.key -out ca.crt -subj /CN=other",
            kind)
        .run()
        .assertExit(0);
    secret = CertificateAuthority.open(folder).writeSecret();
    TlsIdentity node = node();
    assertThat(problem(node, node)).isNull();
  }

  @Test
  void filesOfANodeAreNoSecretFile() throws Exception {
    Path certs = secret.getParent();
    CertificateAuthority.open(certs)
        .issue("1", CertifiedName.ofNode("1", hosts), Duration.ofDays(1));
    Files.writeString(
        secret,
        Files.readString(certs.resolve("1.key")) + Files.readString(certs.resolve("1.crt")));
    assertThatThrownBy(this::node)
        .hasMessageEndingWith("has the key of a node or a client, and not that of a CA");
  }
}
