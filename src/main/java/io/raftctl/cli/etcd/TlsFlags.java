package io.raftctl.cli.etcd;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.PrivateFiles;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.security.TlsVersion;
import io.raftctl.security.TrustRules;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a node, from the flags for certificate files and from the URLs. As in etcd,
/// a URL with `http` uses plain text even if there are certificates.
final class TlsFlags {
  private final FlagValues flags;
  private final Path directory;
  private final Path data;
  private final Consumer<String> log;

  /// @param directory the current directory
  /// @param data the `--data-dir`, which keeps the certificates of `--auto-tls`
  /// @param log receives a line when changed certificates have been loaded, or cannot be
  TlsFlags(FlagValues flags, Path directory, Path data, Consumer<String> log) {
    this.flags = flags;
    this.directory = directory;
    this.data = data;
    this.log = log;
  }

  /// The ports for clients at these URLs.
  ///
  /// @throws ClusterException if a file is missing or unusable
  List<Listener> listeners(List<EtcdUrl> urls) {
    boolean isTls = urls.stream().anyMatch(EtcdUrl::isTls);
    boolean needsCertificate = flags.has("trusted-ca-file");
    if (isTls && flags.isOn("client-cert-auth") && !needsCertificate) {
      throw ClusterException.usage(
          "--client-cert-auth needs --trusted-ca-file", "name the file of the clients' CAs");
    }
    TlsProtocols protocols = isTls ? protocols() : TlsProtocols.from(lowest());
    TlsIdentity identity = isTls ? ofClients(urls) : null;
    return urls.stream()
        .map(url ->
            url.isTls()
                ? new Listener(url.address(), identity, needsCertificate, protocols)
                : new Listener(url.address(), null, false))
        .toList();
  }

  private TlsIdentity ofClients(List<EtcdUrl> urls) {
    TrustRules rules =
        new TrustRules(
            false,
            flags.list("client-cert-allowed-cn"),
            flags.list("client-cert-allowed-hostname"),
            optionalFile("client-crl-file"));
    return identity("", optionalFile("trusted-ca-file"), rules, urls);
  }

  /// The use of TLS between members; null for plain text. All members show certificates, also
  /// without `--peer-client-cert-auth`.
  ///
  /// @param advertised the URLs of this member
  /// @throws ClusterException if a file is missing or unusable
  @Nullable NodeTls ofMembers(EtcdUrl listen, List<EtcdUrl> advertised) {
    if (!listen.isTls()) {
      return null;
    }
    String authorities = "peer-trusted-ca-file";
    boolean trustsAll = isAutomatic("peer-") && !flags.has(authorities);
    Path trusted = trustsAll ? null : file(authorities);
    TrustRules rules =
        new TrustRules(
            trustsAll,
            flags.list("peer-cert-allowed-cn"),
            flags.list("peer-cert-allowed-hostname"),
            optionalFile("peer-crl-file"));
    TlsIdentity identity = identity("peer-", trusted, rules, advertised);
    boolean hasTwo = flags.has("peer-client-cert-file") || flags.has("peer-client-key-file");
    TlsIdentity outgoing = hasTwo ? identity("peer-client-", trusted, rules, advertised) : identity;
    return new NodeTls(identity, outgoing, NodeTls.Mode.REQUIRE, lowest());
  }

  private TlsProtocols protocols() {
    TlsVersion highest = flags.parse("tls-max-version", "TLS1.3", TlsVersion::parse);
    TlsProtocols protocols = new TlsProtocols(lowest(), highest, suites());
    if (protocols.versions().isEmpty()) {
      throw ClusterException.usage(
          "--tls-min-version, --tls-max-version and --cipher-suites allow no connection",
          "allow TLS1.3, or TLS1.2 with one of " + String.join(", ", TlsProtocols.SUITES_1_2));
    }
    return protocols;
  }

  private List<String> suites() {
    if (!flags.has("cipher-suites")) {
      return TlsProtocols.SUITES_1_2;
    }
    List<String> suites = new ArrayList<>();
    for (String given : flags.list("cipher-suites")) {
      String name = given.endsWith("POLY1305") ? given + "_SHA256" : given; // Go has both names.
      if (TlsProtocols.SUITES_1_2.contains(name)) {
        suites.add(name);
      } else if (!TlsProtocols.SUITES_1_3.contains(name)) {
        flags
            .log()
            .accept(
                "--cipher-suites: "
                    + given
                    + " is left out, because raftctl has only ECDHE with GCM or ChaCha20");
      }
    }
    return suites;
  }

  private TlsVersion lowest() {
    return flags.parse("tls-min-version", "TLS1.2", TlsVersion::parse);
  }

  /// As in etcd, a given certificate wins over `--auto-tls`.
  private boolean isAutomatic(String prefix) {
    return flags.isOn(prefix + "auto-tls") && !flags.has(prefix + "cert-file");
  }

  /// @param authorities null if none is asked for
  /// @param urls their hosts are named in an automatic certificate
  private TlsIdentity identity(
      String prefix, @Nullable Path authorities, TrustRules rules, List<EtcdUrl> urls) {
    boolean isAutomatic = isAutomatic(prefix);
    Path fixtures = data.resolve("fixtures").resolve(prefix.isEmpty() ? "client" : "peer");
    Path certificate = isAutomatic ? fixtures.resolve("cert.pem") : file(prefix + "cert-file");
    Path key = isAutomatic ? fixtures.resolve("key.pem") : file(prefix + "key-file");
    try {
      // Members compare the host, which may have changed. Clients may have a copy of the file.
      if (isAutomatic && (!prefix.isEmpty() || !Files.exists(certificate))) {
        PrivateFiles.createDirectory(data);
        Files.createDirectories(fixtures);
        List<String> hosts = urls.stream().map(url -> url.address().host()).distinct().toList();
        CertificateAuthority.selfSigned(certificate, key, hosts);
      }
      Path trusted = authorities == null ? certificate : authorities;
      return TlsIdentity.load(new TlsFiles(certificate, key, trusted, rules), log);
    } catch (IOException e) {
      throw ClusterException.local(
          FileErrors.describe(e),
          "check --%1$scert-file, --%1$skey-file and --%2$strusted-ca-file"
              .formatted(prefix, prefix.isEmpty() ? "" : "peer-"));
    }
  }

  private @Nullable Path optionalFile(String flag) {
    return flags.has(flag) ? file(flag) : null;
  }

  private Path file(String flag) {
    if (!flags.has(flag)) {
      throw ClusterException.usage("URLs with https need --" + flag, "name the file");
    }
    return directory.resolve(flags.text(flag, ""));
  }
}
