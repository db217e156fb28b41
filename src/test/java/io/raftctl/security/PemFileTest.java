package io.raftctl.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemFileTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"EC,256", "EC,384", "RSA,1024", "RSASSA-PSS,1024", "Ed25519,255", "Ed448,448"})
  void keysOfEachAlgorithmAreRead(String algorithm, int bits) throws Exception {
    PrivateKey key = generate(algorithm, bits);

    assertThat(PemFile.key(file(block("PRIVATE KEY", key.getEncoded())))).isEqualTo(key);
  }

  @Test
  void rsaKeyInPkcs1IsRead() throws Exception {
    PrivateKey key = generate("RSA", 1024);
    byte[] pkcs1 = PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();

    assertThat(PemFile.key(file(block("RSA PRIVATE KEY", pkcs1)))).isEqualTo(key);
  }

  @Test
  void blocksAreFoundHoweverTheFileWasPutTogether() throws Exception {
    CertificateAuthority.create(folder)
        .issue("ann", CertifiedName.ofClient("ann", Set.of()), Duration.ofDays(1));
    X509Certificate own = PemFile.certificates(folder.resolve("ann.crt")).getFirst();
    X509Certificate authority = PemFile.certificates(folder.resolve("ca.crt")).getFirst();
    PrivateKey key = PemFile.key(folder.resolve("ann.key"));
    List<String> blocks =
        List.of(
            block("CERTIFICATE", own.getEncoded()),
            block("DH PARAMETERS", new byte[3]),
            block("PRIVATE KEY", key.getEncoded()),
            block("TRUSTED CERTIFICATE", authority.getEncoded()));
    String text = String.join("\n", blocks);

    for (byte[] saved :
        List.of(
            String.join("", blocks).getBytes(UTF_8),
            ("\uFEFF" + String.join("\n\uFEFF", blocks)).getBytes(UTF_8),
            text.indent(4).getBytes(UTF_8),
            text.replaceAll("\\s+", " ").getBytes(UTF_8),
            ("friendlyName: Zoë\n" + text).getBytes(ISO_8859_1),
            text.getBytes(UTF_16))) {
      Path file = Files.write(folder.resolve("all.pem"), saved);

      assertThat(PemFile.certificates(file)).containsExactly(own, authority);
      assertThat(PemFile.key(file)).isEqualTo(key);
    }
  }

  @Test
  void unusableKeyIsRefusedWithTheCause() throws Exception {
    String good = block("PRIVATE KEY", generate("EC", 256).getEncoded());

    assertRefused(good.substring(0, 60), "is corrupt: -----END PRIVATE KEY----- not found");
    assertRefused(good.replace("\nM", "\n?"), "is corrupt: ");
    assertRefused(block("PRIVATE KEY", new byte[0]), "has a corrupt private key");
    assertRefused(block("PRIVATE KEY", new byte[9]), "has a corrupt private key");
    assertRefused(block("EC PRIVATE KEY", new byte[9]), "has a corrupt private key");
    assertRefused(
        block("PRIVATE KEY", generate("DSA", 1024).getEncoded()),
        "has a private key of an unknown kind; use an EC or RSA key");
  }

  private void assertRefused(String text, String cause) throws IOException {
    Path file = file(text);
    assertThatIOException()
        .isThrownBy(() -> PemFile.key(file))
        .withMessageStartingWith(file + " " + cause);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("file.pem"), text);
  }

  private static String block(String type, byte[] content) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----"
        .formatted(type, Base64.getMimeEncoder().encodeToString(content));
  }

  private static PrivateKey generate(String algorithm, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair().getPrivate();
  }
}
