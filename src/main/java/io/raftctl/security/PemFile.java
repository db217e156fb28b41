package io.raftctl.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.system.file.TextReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMException;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/// Reads certificates and keys with Bouncy Castle's PEM parser, and explains why a file is
/// unusable. Other blocks, and text around the blocks, are ignored.
final class PemFile {
  /// The parser needs these at the start of a line. They are not there in an indented file, or in
  /// files that were joined without a line end.
  private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) [A-Z0-9 ]+-----");

  /// Certificates and keys are much smaller.
  private static final int BYTES_MAX = 1 << 20;

  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

  private PemFile() {}

  /// @throws IOException if the file has no certificate, with the reason in one line
  static List<X509Certificate> certificates(Path file) throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemObject block : blocks(file)) {
        if (block.getType().endsWith("CERTIFICATE")) {
          ByteArrayInputStream bytes = new ByteArrayInputStream(block.getContent());
          certificates.add((X509Certificate) factory.generateCertificate(bytes));
        }
      }
    } catch (CertificateException e) {
      throw new IOException(file + " has an unreadable certificate: " + e.getMessage(), e);
    }
    if (certificates.isEmpty()) {
      throw new IOException(file + " has no certificate in PEM format");
    }
    return certificates;
  }

  /// @throws IOException if the file has no usable private key, with the reason in one line
  static PrivateKey key(Path file) throws IOException {
    PemObject block =
        blocks(file).stream()
            .filter(it -> it.getType().matches("((EC|RSA|ENCRYPTED) )?PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> new IOException(file + " has no private key in PEM format"));
    // PKCS #8 marks an encrypted key in the type, and older formats mark it with headers.
    if (block.getType().startsWith("ENCRYPTED") || !block.getHeaders().isEmpty()) {
      throw new IOException(
          "%1$s has a passphrase; remove it with: openssl pkey -in %1$s -out new.key"
              .formatted(file));
    }
    String unknown = file + " has a private key of an unknown kind; use an EC or RSA key";
    PrivateKeyInfo parsed = parseKey(block, file);
    try {
      PrivateKey key =
          new JcaPEMKeyConverter()
              .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
              .getPrivateKey(parsed);
      if (!KEY_ALGORITHMS.contains(key.getAlgorithm())) {
        throw new IOException(unknown);
      }
      return key;
    } catch (PEMException e) {
      throw new IOException(unknown, e);
    }
  }

  /// The parser gets only this block, because it fails at a block of a type that it does not know.
  private static PrivateKeyInfo parseKey(PemObject block, Path file) throws IOException {
    try (PEMParser parser =
        new PEMParser(Reader.nullReader()) {
          @Override
          public PemObject readPemObject() {
            return block;
          }
        }) {
      Object key = parser.readObject();
      return key instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) key;
    } catch (PEMException e) {
      throw new IOException(file + " has a corrupt private key", e);
    }
  }

  private static List<PemObject> blocks(Path file) throws IOException {
    String text = BOUNDARY.matcher(text(file)).replaceAll("\n$0\n");
    List<PemObject> blocks = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(text))) {
      for (PemObject it = reader.readPemObject(); it != null; it = reader.readPemObject()) {
        blocks.add(it);
      }
    } catch (IOException | DecoderException e) {
      throw new IOException(file + " is corrupt: " + e.getMessage(), e);
    }
    return blocks;
  }

  /// Blocks are ASCII, and the text around them may have any bytes.
  private static String text(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = TextReader.bytes(in, file.toString()).readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException(file + " is too large for a certificate or key");
      }
      return new String(bytes, US_ASCII);
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "%s is not readable for the user %s".formatted(file, System.getProperty("user.name")), e);
    }
  }
}
