package io.raftctl.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.system.file.LocalFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// An authority that certifies the nodes and clients of a cluster. Its files and those that it
/// issues are in one folder: `NAME.crt` and `NAME.key` in PEM format, readable by their owner only.
public final class CertificateAuthority {
  /// The name of the authority's own files.
  public static final String NAME = "ca";

  /// The validity of an authority.
  public static final Duration LIFE = Duration.ofDays(3650);

  /// The name of the secret file, which has the key and the certificate of the authority.
  public static final String SECRET = "cluster.secret";

  /// An authority becomes valid this long before its creation, and its certificates become valid
  /// with it. So they work at once on a machine whose clock is behind.
  private static final Duration BEFORE = Duration.ofDays(365);

  private static final int SERIAL_BITS = 120;

  /// A reader of a certificate must not ignore a critical extension.
  private static final boolean CRITICAL = true;

  private final Path folder;
  private final X509Certificate certificate;
  private final PrivateKey key;

  private CertificateAuthority(Path folder, X509Certificate certificate, PrivateKey key) {
    this.folder = folder;
    this.certificate = certificate;
    this.key = key;
  }

  /// Makes a new authority in this folder.
  ///
  /// @throws FileAlreadyExistsException if the folder has one
  public static CertificateAuthority create(Path folder) throws IOException {
    return create(folder, LIFE);
  }

  static CertificateAuthority create(Path folder, Duration valid) throws IOException {
    Files.createDirectories(folder);
    LocalFiles.keepOutOfGit(folder);
    // The key alone may be kept elsewhere.
    for (String file : List.of(NAME + ".key", NAME + ".crt", SECRET)) {
      if (Files.exists(folder.resolve(file))) {
        throw new FileAlreadyExistsException(folder.resolve(file).toString());
      }
    }
    KeyPair keys = newKeys();
    X500Name name = name("raftctl authority of " + Instant.now().truncatedTo(ChronoUnit.SECONDS));
    KeyUsage usage = new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign);
    List<Extension> extensions =
        List.of(
            Extension.create(Extension.basicConstraints, CRITICAL, new BasicConstraints(0)),
            Extension.create(Extension.keyUsage, CRITICAL, usage));
    byte[] signed = sign(name, keys, name, keys, extensions, Validity.fromNow(valid));
    write(folder, NAME, signed, keys.getPrivate());
    return open(folder);
  }

  /// Makes a new authority whose only file is the secret file. A second copy of the key would be
  /// out of date once that file is replaced.
  ///
  /// @throws FileAlreadyExistsException if the folder has an authority
  public static Path createSecret(Path folder) throws IOException {
    Path file = create(folder).writeSecret();
    Files.delete(folder.resolve(NAME + ".key"));
    Files.delete(folder.resolve(NAME + ".crt"));
    return file;
  }

  /// Opens the authority in this folder: that of the secret file, if there is one.
  ///
  /// @throws IOException if there is none, or its files are unusable, with the reason in one line
  public static CertificateAuthority open(Path folder) throws IOException {
    Path secret = folder.resolve(SECRET);
    return Files.exists(secret)
        ? open(folder, secret, secret)
        : open(folder, folder.resolve(NAME + ".crt"), folder.resolve(NAME + ".key"));
  }

  /// Opens the authority whose key is the first one in a secret file.
  static CertificateAuthority ofSecret(Path file) throws IOException {
    return open(file.resolveSibling("."), file, file);
  }

  private static CertificateAuthority open(Path folder, Path certificates, Path key)
      throws IOException {
    List<X509Certificate> all = PemFile.certificates(certificates);
    PrivateKey own = PemFile.key(key);
    // While one authority replaces another, the file has the certificates of both.
    for (X509Certificate certificate : all) {
      if (TlsIdentity.belong(own, certificate.getPublicKey())) {
        return new CertificateAuthority(folder, certificate, own);
      }
    }
    throw new IOException(
        "the key in %s does not belong to a certificate in %s".formatted(key, certificates));
  }

  /// Whether this is a CA, and not the certificate of a node or a client.
  boolean maySign() {
    return certificate.getBasicConstraints() >= 0;
  }

  /// Writes the secret file into the folder, with all certificates that the folder trusts.
  public Path writeSecret() throws IOException {
    Path file = folder.resolve(SECRET);
    String text = pem("PRIVATE KEY", key.getEncoded()) + trustedIn(folder.resolve(NAME + ".crt"));
    LocalFiles.rename(temporary(file, text), file);
    return file;
  }

  /// The certificates in a file, in PEM format and without any key.
  public static String trustedIn(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate trusted : PemFile.certificates(file)) {
      try {
        text.append(pem("CERTIFICATE", trusted.getEncoded()));
      } catch (CertificateEncodingException e) {
        throw new IOException(file + " has an unreadable certificate: " + e.getMessage(), e);
      }
    }
    return text.toString();
  }

  /// Issues a certificate with a new key, and replaces an earlier one.
  ///
  /// @param file the name of the two files, without their ending
  /// @param names the names in the certificate
  public void issue(String file, CertifiedName names, Duration valid) throws IOException {
    KeyPair keys = newKeys();
    write(folder, file, certify(keys, file, names, Instant.now().plus(valid)), keys.getPrivate());
  }

  /// Issues a certificate with a new key, which stay in memory.
  KeyStore.PrivateKeyEntry issue(CertifiedName names, Instant end) throws IOException {
    KeyPair keys = newKeys();
    byte[] signed = certify(keys, names.commonName(), names, end);
    try {
      Certificate issued =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(signed));
      return new KeyStore.PrivateKeyEntry(keys.getPrivate(), new Certificate[] {issued});
    } catch (CertificateException e) {
      throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
    }
  }

  private byte[] certify(KeyPair keys, String commonName, CertifiedName names, Instant end)
      throws IOException {
    List<GeneralName> alternatives = new ArrayList<>();
    names.uris().forEach(it -> alternatives.add(uri(it)));
    names.hosts().forEach(it -> alternatives.add(host(it)));
    GeneralNames holder = new GeneralNames(alternatives.toArray(GeneralName[]::new));
    KeyPurposeId[] purposes =
        names.clients().isEmpty()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
    List<Extension> extensions =
        List.of(
            Extension.create(Extension.basicConstraints, CRITICAL, new BasicConstraints(false)),
            Extension.create(Extension.keyUsage, CRITICAL, new KeyUsage(KeyUsage.digitalSignature)),
            Extension.create(Extension.extendedKeyUsage, !CRITICAL, new ExtendedKeyUsage(purposes)),
            Extension.create(Extension.subjectAlternativeName, !CRITICAL, holder));
    X500Name issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    KeyPair own = new KeyPair(certificate.getPublicKey(), key);
    Validity validity = new Validity(certificate.getNotBefore().toInstant(), end);
    return sign(name(commonName), keys, issuer, own, extensions, validity);
  }

  /// Makes a certificate that is signed with its own key, for servers and clients.
  public static void selfSigned(Path certificate, Path key, List<String> hosts) throws IOException {
    KeyPair keys = newKeys();
    X500Name name = new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.O, "raftctl").build();
    var holder =
        new GeneralNames(
            hosts.stream().map(CertificateAuthority::host).toArray(GeneralName[]::new));
    var names = Extension.create(Extension.subjectAlternativeName, !CRITICAL, holder);
    write(
        certificate,
        key,
        sign(name, keys, name, keys, List.of(names), Validity.fromNow(LIFE)),
        keys.getPrivate());
  }

  private static GeneralName uri(String uri) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, uri);
  }

  private static GeneralName host(String host) {
    try {
      return new GeneralName(GeneralName.iPAddress, InetAddress.ofLiteral(host).getHostAddress());
    } catch (IllegalArgumentException e) {
      return new GeneralName(GeneralName.dNSName, host);
    }
  }

  private static X500Name name(String text) {
    return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, text).build();
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("each Java has this curve", e);
    }
  }

  private record Validity(Instant begin, Instant end) {
    static Validity fromNow(Duration valid) {
      Instant now = Instant.now();
      return new Validity(now.minus(BEFORE), now.plus(valid));
    }
  }

  private static byte[] sign(
      X500Name subject,
      KeyPair certified,
      X500Name issuer,
      KeyPair signer,
      List<Extension> extensions,
      Validity validity)
      throws IOException {
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE),
            Date.from(validity.begin),
            Date.from(validity.end),
            subject,
            certified.getPublic());
    try {
      for (Extension extension : extensions) {
        builder.addExtension(extension);
      }
      JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          ids.createSubjectKeyIdentifier(certified.getPublic()));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          ids.createAuthorityKeyIdentifier(signer.getPublic()));
      return builder
          .build(
              new JcaContentSignerBuilder(signatureAlgorithm(signer.getPrivate()))
                  .build(signer.getPrivate()))
          .getEncoded();
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
    }
  }

  private static String signatureAlgorithm(PrivateKey key) {
    return switch (key) {
      case EdECKey edwards -> edwards.getParams().getName();
      case RSAKey _ -> "SHA256withRSA";
      default -> "SHA256withECDSA";
    };
  }

  private static void write(Path folder, String name, byte[] certificate, PrivateKey key)
      throws IOException {
    write(folder.resolve(name + ".crt"), folder.resolve(name + ".key"), certificate, key);
  }

  /// Replaces no file before both are written and synced, so that a full disk leaves a pair as it
  /// was, and a power failure leaves no empty file.
  private static void write(Path certificateFile, Path keyFile, byte[] certificate, PrivateKey key)
      throws IOException {
    Path newKey = temporary(keyFile, pem("PRIVATE KEY", key.getEncoded()));
    try {
      Path newCertificate = temporary(certificateFile, pem("CERTIFICATE", certificate));
      try {
        // Processes use the new files as soon as the certificate matches the key.
        LocalFiles.rename(newKey, keyFile);
        LocalFiles.rename(newCertificate, certificateFile);
      } finally {
        Files.deleteIfExists(newCertificate);
      }
    } finally {
      Files.deleteIfExists(newKey);
    }
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(type, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content));
  }

  /// Writes the content of a file beside it.
  private static Path temporary(Path file, String text) throws IOException {
    Path written = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".tmp");
    LocalFiles.createPrivate(written).close();
    try {
      LocalFiles.sync(Files.write(written, text.getBytes(US_ASCII)));
      return written;
    } catch (IOException e) {
      Files.delete(written);
      throw new IOException("cannot write %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  /// A certificate in a folder.
  ///
  /// @param name the name of its files, without their ending
  /// @param isAuthority whether it is the certificate of an authority, perhaps an earlier one
  public record Issued(String name, CertifiedName names, boolean isAuthority, Instant ends) {}

  /// The certificates in a folder, including those of authorities.
  ///
  /// @throws IOException if one is unreadable
  public static List<Issued> list(Path folder) throws IOException {
    List<Issued> issued = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String fileName = file.getFileName().toString();
        if (fileName.endsWith(".crt") || fileName.equals(SECRET)) {
          String name = fileName.replaceFirst("\\.crt$", "");
          X509Certificate certificate = PemFile.certificates(file).getFirst();
          issued.add(
              new Issued(
                  name,
                  CertifiedName.of(certificate),
                  name.equals(NAME) || certificate.getBasicConstraints() >= 0,
                  certificate.getNotAfter().toInstant()));
        }
      }
    }
    return issued;
  }
}
