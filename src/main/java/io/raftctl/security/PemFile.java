package io.raftctl.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads certificates and keys from PEM files. Text around the blocks is ignored.
final class PemFile {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  /// Certificates and keys are much smaller.
  private static final int BYTES_MAX = 1 << 20;

  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

  private record Block(String type, String content) {
    /// New formats mark an encrypted key in the type, old ones in a line before the content.
    boolean hasPassphrase() {
      return type.startsWith("ENCRYPTED") || content.contains("4,ENCRYPTED");
    }

    byte[] bytes(Path file) throws IOException {
      try {
        return Base64.getMimeDecoder().decode(content);
      } catch (IllegalArgumentException e) {
        throw new IOException(file + " is corrupt: " + e.getMessage(), e);
      }
    }
  }

  private PemFile() {}

  /// @throws IOException if the file has no certificate, with the reason in one line
  static List<X509Certificate> certificates(Path file) throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks(file)) {
        if (block.type.endsWith("CERTIFICATE")) {
          ByteArrayInputStream bytes = new ByteArrayInputStream(block.bytes(file));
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
    for (Block block : blocks(file)) {
      if (block.hasPassphrase()) {
        throw new IOException(
            "%1$s has a passphrase; remove it with: openssl pkey -in %1$s -out new.key"
                .formatted(file));
      }
      if (block.type.equals("PRIVATE KEY")) {
        return ofPkcs8(block.bytes(file), file);
      } else if (block.type.matches("(EC|RSA) PRIVATE KEY")) {
        return ofPkcs8(OldKeyFormat.toPkcs8(block.type, block.bytes(file), file), file);
      }
    }
    throw new IOException(file + " has no private key in PEM format");
  }

  private static PrivateKey ofPkcs8(byte[] key, Path file) throws IOException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key));
      } catch (GeneralSecurityException e) {
        // The key is of another algorithm.
      }
    }
    throw new IOException(file + " has a private key of an unknown kind; use an EC or RSA key");
  }

  private static List<Block> blocks(Path file) throws IOException {
    Matcher found = BLOCK.matcher(text(file));
    return found.results().map(it -> new Block(it.group(1), it.group(2))).toList();
  }

  private static String text(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException(file + " is too large for a certificate or key");
      }
      return new String(bytes, ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "%s is not readable for the user %s".formatted(file, System.getProperty("user.name")), e);
    }
  }
}
