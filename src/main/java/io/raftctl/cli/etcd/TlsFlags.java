package io.raftctl.cli.etcd;

import io.raftctl.client.ClusterException;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.Listener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a node, from the flags for certificate files and from the URLs. As in etcd,
/// a URL with `http` uses plain text even if there are certificates.
///
/// @param directory the current directory
/// @param log receives a line when changed certificates have been loaded, or cannot be
record TlsFlags(FlagValues flags, Path directory, Consumer<String> log) {
  /// The ports for clients at these URLs.
  ///
  /// @throws ClusterException if a file is missing or unusable
  List<Listener> listeners(List<EtcdUrl> urls) throws ClusterException {
    boolean needsCertificate = flags.has("trusted-ca-file") || flags.isOn("client-cert-auth");
    if (flags.isOn("client-cert-auth") && !flags.has("trusted-ca-file")) {
      throw ClusterException.usage(
          "--client-cert-auth needs --trusted-ca-file",
          "name the file of the clients' authorities");
    }
    TlsVersion lowest = lowest();
    TlsIdentity identity =
        urls.stream().anyMatch(EtcdUrl::isTls)
            ? identity("", needsCertificate ? "trusted-ca-file" : "cert-file")
            : null;
    return urls.stream()
        .map(
            url ->
                url.isTls()
                    ? new Listener(url.address(), identity, needsCertificate, lowest)
                    : new Listener(url.address(), null, false))
        .toList();
  }

  /// The use of TLS between members; null for plain text. All members show certificates, also
  /// without `--peer-client-cert-auth`.
  ///
  /// @throws ClusterException if a file is missing or unusable
  @Nullable NodeTls ofMembers(EtcdUrl listen) throws ClusterException {
    if (!listen.isTls()) {
      return null;
    }
    TlsIdentity identity = identity("peer-", "peer-trusted-ca-file");
    boolean hasTwo = flags.has("peer-client-cert-file") || flags.has("peer-client-key-file");
    TlsIdentity outgoing = hasTwo ? identity("peer-client-", "peer-trusted-ca-file") : identity;
    return new NodeTls(identity, outgoing, NodeTls.Mode.REQUIRE, lowest());
  }

  private TlsVersion lowest() throws ClusterException {
    return flags.parse("tls-min-version", "TLS1.2", TlsVersion::parse);
  }

  private TlsIdentity identity(String prefix, String authorities) throws ClusterException {
    try {
      return TlsIdentity.load(
          new TlsFiles(file(prefix + "cert-file"), file(prefix + "key-file"), file(authorities)),
          log);
    } catch (IOException e) {
      throw ClusterException.local(
          String.valueOf(e.getMessage()),
          "check --%1$scert-file, --%1$skey-file and --%2$s".formatted(prefix, authorities));
    }
  }

  private Path file(String flag) throws ClusterException {
    if (!flags.has(flag)) {
      throw ClusterException.usage("URLs with https need --" + flag, "name the file");
    }
    return directory.resolve(flags.text(flag, ""));
  }
}
