package io.raftctl.cli.node;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// The files that a release has stored, unpacked from the archive of `.ci/store-release`. Their
/// private keys, passwords and tokens were made for this test, and protect nothing.
final class ReleasedData {
  private static final Duration VALIDITY = Duration.ofDays(100);
  private static final int BUFFER_BYTES = 1 << 18;

  private final Path folder;

  ReleasedData(String release, Path folder) throws IOException {
    this.folder = folder;
    String name = "/releases/" + release + ".zip.gz";
    InputStream archive =
        Objects.requireNonNull(
            ReleasedData.class.getResourceAsStream(name), name + " is missing; see releasing.md");
    try (var zip = new ZipInputStream(new GZIPInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
          continue;
        }
        try (var out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES)) {
          zip.transferTo(out);
        }
      }
    }
    for (String line : Files.readAllLines(folder.resolve("copies.txt"))) {
      String[] files = line.split(" ", 2);
      Files.copy(folder.resolve(files[0]), folder.resolve(files[1]));
    }
  }

  Path path(String name) {
    return folder.resolve(name);
  }

  boolean has(String name) {
    return Files.exists(path(name));
  }

  JsonObject json(String name) throws IOException, JsonParserException {
    return JsonParser.object().from(Files.readString(path(name)));
  }

  /// Signs each certificate again with the stored CA, so that it is valid today. No release can
  /// issue one for more than ten years. Only the dates change: the keys, names and extensions stay.
  void redateCertificates() throws IOException, OperatorCreationException {
    PrivateKey signer =
        new JcaPEMKeyConverter().getPrivateKey((PrivateKeyInfo) pem(path("cluster/tls/ca.key")));
    Instant now = Instant.now();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path("cluster/tls"), "*.crt")) {
      for (Path file : files) {
        var stored = (X509CertificateHolder) pem(file);
        var copy =
            new X509v3CertificateBuilder(
                stored.getIssuer(),
                stored.getSerialNumber(),
                Date.from(now.minus(VALIDITY)),
                Date.from(now.plus(VALIDITY)),
                stored.getSubject(),
                stored.getSubjectPublicKeyInfo());
        for (ASN1ObjectIdentifier id : stored.getExtensions().getExtensionOIDs()) {
          copy.addExtension(stored.getExtension(id));
        }
        try (var out = new JcaPEMWriter(Files.newBufferedWriter(file))) {
          out.writeObject(copy.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer)));
        }
      }
    }
  }

  private static Object pem(Path file) throws IOException {
    try (var parser = new PEMParser(new StringReader(Files.readString(file)))) {
      return parser.readObject();
    }
  }
}
