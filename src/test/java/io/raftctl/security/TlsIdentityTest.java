package io.raftctl.security;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.service.Identities;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class TlsIdentityTest {
  private static final CertifiedName NODE =
      CertifiedName.ofNode("1", List.of("db1.example.org", "10.0.0.1"));

  @TempDir private Path folder;
  private CertificateAuthority authority;
  private final List<String> log = new CopyOnWriteArrayList<>();

  @BeforeEach
  void issue() throws IOException {
    authority = CertificateAuthority.create(folder);
    authority.issue("1", NODE, Duration.ofDays(1));
  }

  private TlsFiles files() {
    return new TlsFiles(folder.resolve("1.crt"), folder.resolve("1.key"), folder.resolve("ca.crt"));
  }

  private TlsIdentity load() throws IOException {
    return TlsIdentity.load(files(), log::add);
  }

  @Test
  void certificateNamesItsHolder() throws Exception {
    X509Certificate certificate = load().certificate();
    assertThat(certificate).isNotNull();
    CertifiedName names = CertifiedName.of(certificate);
    assertThat(names)
        .isEqualTo(
            new CertifiedName(NODE.nodes(), NODE.clients(), NODE.hosts(), NODE.roles(), "1"));
    assertThat(names.isNode("1", "elsewhere")).isTrue();
    assertThat(names.isNode("2", "10.0.0.1")).isFalse();
  }

  @Test
  void hostNamesANodeWithoutAnyOtherName() {
    CertifiedName foreign =
        new CertifiedName(
            List.of(), List.of(), List.of("*.example.org", "0:0:0:0:0:0:0:1"), Set.of());
    assertThat(foreign.isNode("2", "DB2.example.org")).isTrue();
    assertThat(foreign.isNode("2", "a.db2.example.org")).isFalse();
    assertThat(foreign.isNode("2", "::1")).isTrue();
    CertifiedName client =
        new CertifiedName(List.of(), List.of("ann"), List.of("10.0.0.2"), Set.of());
    assertThat(client.isNode("2", "10.0.0.2")).isFalse();
  }

  @Test
  void roleOfALaterReleaseAllowsOnlyReads() {
    assertThat(CertifiedName.role("operate")).isEqualTo(ClientRole.OPERATE);
    assertThat(CertifiedName.role("audit")).isEqualTo(ClientRole.READ);
  }

  /// As in the certificates that companies issue to their people.
  @Test
  void subjectNamesAClientWithoutAnyOtherName() throws Exception {
    authority.issue(
        "joe", new CertifiedName(List.of(), List.of(), List.of(), Set.of()), Duration.ofDays(1));
    CertifiedName joe =
        CertifiedName.of(PemFile.certificates(folder.resolve("joe.crt")).getFirst());
    assertThat(joe.toString()).isEqualTo("client CN=joe");
    assertThat(joe.commonName()).isEqualTo("joe");
    assertThat(Identities.ofCertificate(joe).allow(ClientRole.BREAK)).isTrue();
  }

  @Test
  void changedFilesAreTakenOver() throws Exception {
    TlsIdentity identity = load();
    X509Certificate first = identity.certificate();
    authority.issue("1", NODE, Duration.ofDays(2));
    // Between the replacements of the two files they do not fit, which may be logged first.
    Await.until("the change is logged", () -> log.contains("uses the changed certificates"));
    assertThat(identity.certificate()).isNotEqualTo(first);
  }

  /// Files that are written within milliseconds have the same time, as do all files of Nix.
  @Test
  void newFilesWithTheOldTimeAreTakenOver() throws Exception {
    TlsIdentity identity = load();
    X509Certificate first = identity.certificate();
    authority.issue("2", NODE, Duration.ofDays(2));
    for (String type : List.of(".key", ".crt")) {
      Path old = folder.resolve("1" + type);
      Path next = folder.resolve("2" + type);
      Files.setLastModifiedTime(next, Files.getLastModifiedTime(old));
      Files.move(next, old, REPLACE_EXISTING, ATOMIC_MOVE);
    }
    Await.until("the new one is used", () -> !first.equals(identity.certificate()));
  }

  /// As after a renewal by root. Root itself can read the key from the start.
  @Test
  void newKeyIsTakenOverOnceItIsReadable() throws Exception {
    TlsIdentity identity = load();
    X509Certificate first = identity.certificate();
    authority.issue("2", NODE, Duration.ofDays(2));
    Files.setPosixFilePermissions(folder.resolve("2.key"), Set.of());
    for (String type : List.of(".key", ".crt")) {
      Files.move(
          folder.resolve("2" + type), folder.resolve("1" + type), REPLACE_EXISTING, ATOMIC_MOVE);
    }
    Await.until("the files have been read", () -> !log.isEmpty());

    Files.setPosixFilePermissions(folder.resolve("1.key"), Set.of(OWNER_READ));

    Await.until("the new one is used", () -> !first.equals(identity.certificate()));
  }

  /// A pipe blocks its reader until somebody has written to it, like a slow file system.
  @Test
  void slowFileDelaysNoConnection() throws Exception {
    TlsIdentity identity = load();
    X509Certificate first = identity.certificate();
    authority.issue("2", NODE, Duration.ofDays(2));
    Files.copy(folder.resolve("2.key"), folder.resolve("1.key"), REPLACE_EXISTING);
    Path slow = folder.resolve("slow");
    Order.of(folder, "mkfifo", slow.toString()).run().assertExit(0);
    Files.move(slow, folder.resolve("1.crt"), REPLACE_EXISTING, ATOMIC_MOVE);

    // Opening the pipe returns when its reader has opened it, too.
    try (OutputStream pipe = Files.newOutputStream(folder.resolve("1.crt"))) {
      assertThat(identity.certificate()).isEqualTo(first);
      assertThat(identity.keys().getServerAliases("EC", null)).hasSize(1);
      pipe.write(Files.readAllBytes(folder.resolve("2.crt")));
    }
    Await.until("the new one is used", () -> !first.equals(identity.certificate()));
  }

  @Test
  void oldCertificateStaysIfTheNewFilesDoNotFit() throws Exception {
    TlsIdentity identity = load();
    X509Certificate first = identity.certificate();
    Files.writeString(folder.resolve("1.key"), "half of a file");
    Await.until("the problem is reported", () -> !log.isEmpty());
    assertThat(log.getFirst()).contains("keeps using the old certificates", "1.key has no private");
    assertThat(identity.certificate()).isEqualTo(first);
  }

  @Test
  void keyOfAnotherCertificateIsRefused() throws Exception {
    authority.issue("2", NODE, Duration.ofDays(1));
    Files.copy(folder.resolve("2.key"), folder.resolve("1.key"), REPLACE_EXISTING);
    assertThatThrownBy(this::load)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not belong to the certificate in");
  }

  /// Other tools can make such keys. Java signs with them only if it is told how.
  @Test
  @LongRun
  void keyForRsaPssIsAccepted() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSASSA-PSS");
    generator.initialize(2048);
    KeyPair one = generator.generateKeyPair();
    assertThat(TlsIdentity.belong(one.getPrivate(), one.getPublic())).isTrue();
    PublicKey other = generator.generateKeyPair().getPublic();
    assertThat(TlsIdentity.belong(one.getPrivate(), other)).isFalse();
  }

  @Test
  void unusableFilesAreNamed() throws Exception {
    Path key = folder.resolve("1.key");
    String pem = "-----BEGIN %1$s-----\n%2$sAAAA\n-----END %1$s-----\n";
    for (String text :
        List.of(
            pem.formatted("ENCRYPTED PRIVATE KEY", ""),
            pem.formatted("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\n\n"))) {
      Files.writeString(key, text);
      assertThatThrownBy(this::load).hasMessageContaining("1.key has a passphrase; remove it with");
    }
    Files.delete(key);
    assertThatThrownBy(this::load)
        .hasMessageContaining("there is no file")
        .hasMessageEndingWith("1.key");
    Files.createDirectory(key);
    assertThatThrownBy(this::load).hasMessageEndingWith("1.key is a directory, not a file");
  }

  /// As other tools and people save them: with a byte-order mark, the line ends of Windows, and
  /// text around the block.
  @Test
  void keysInOldFormatsAreRead() throws Exception {
    Path key = folder.resolve("1.key");
    byte[] pkcs8 = PemFile.key(key).getEncoded();
    byte[] old = PrivateKeyInfo.getInstance(pkcs8).parsePrivateKey().toASN1Primitive().getEncoded();
    // The old format names the curve itself.
    org.bouncycastle.asn1.sec.ECPrivateKey plain =
        org.bouncycastle.asn1.sec.ECPrivateKey.getInstance(old);
    byte[] withCurve =
        new org.bouncycastle.asn1.sec.ECPrivateKey(
                256,
                plain.getKey(),
                PrivateKeyInfo.getInstance(pkcs8).getPrivateKeyAlgorithm().getParameters())
            .getEncoded();
    String text =
        "\u00ef\u00bb\u00bfBag Attributes\r\n-----BEGIN EC PRIVATE KEY-----\r\n"
            + Base64.getMimeEncoder().encodeToString(withCurve)
            + "\r\n-----END EC PRIVATE KEY-----\r\n";
    Files.write(key, text.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
    assertThat(load().certificate()).isNotNull();
  }
}
