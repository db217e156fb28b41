package io.raftctl.lab.cluster.directory;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.api.file.FileErrors;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The certificates of a local cluster that uses TLS. They are in the folder `tls` of its
/// directory, with their authority. They last as long as a new authority, because local clusters
/// are for tests and nobody renews their certificates.
public final class ClusterCertificates {
  private static final String CLIENT = "client";

  private final Path folder;

  /// @param directory the directory of the cluster
  public ClusterCertificates(Path directory) {
    this.folder = directory.resolve("tls");
  }

  /// Whether the cluster uses TLS.
  public boolean exist() {
    return Files.exists(authority());
  }

  private Path authority() {
    return file(CertificateAuthority.NAME, "crt");
  }

  private Path file(String name, String ending) {
    return folder.resolve(name + "." + ending);
  }

  /// Makes the cluster use TLS from its next start on.
  private void create() {
    if (!exist()) {
      try {
        CertifiedName names = CertifiedName.ofClient(CLIENT, Set.of());
        CertificateAuthority.create(folder).issue(CLIENT, names, CertificateAuthority.LIFE);
      } catch (IOException e) {
        throw FileErrors.failed("cannot make certificates", e);
      }
    }
  }

  /// Makes a new cluster use TLS if that is wanted.
  public static ClusterPreparation preparation(boolean tls) {
    return tls
        ? cluster -> new ClusterCertificates(cluster.directory()).create()
        : ClusterPreparation.NONE;
  }

  /// The options of a node for TLS; none if the cluster uses plain text. A node gets its
  /// certificate at its first start.
  public List<String> options(String node) {
    if (!exist()) {
      return List.of();
    }
    if (!Files.exists(file(node, "crt"))) {
      try {
        CertifiedName names = CertifiedName.ofNode(node, List.of(Ports.HOST, "localhost"));
        CertificateAuthority.open(folder).issue(node, names, CertificateAuthority.LIFE);
      } catch (IOException e) {
        Problem problem = FileErrors.problem(e).orHint("restore the files in " + folder);
        throw ClusterException.local(
            "cannot make a certificate for node " + node + ": " + problem.message(),
            problem.hint());
      }
    }
    return List.of(
        "--tls-ca=" + authority(),
        "--tls-cert=" + file(node, "crt"),
        "--tls-key=" + file(node, "key"));
  }

  /// Adds the variables with which a shell uses the client's certificate; none for plain text.
  void addVariables(Map<String, String> variables) {
    if (exist()) {
      variables.put("RAFTCTL_TLS_CA", authority().toAbsolutePath().toString());
      variables.put("RAFTCTL_TLS_CERT", file(CLIENT, "crt").toAbsolutePath().toString());
      variables.put("RAFTCTL_TLS_KEY", file(CLIENT, "key").toAbsolutePath().toString());
    }
  }

  /// The identity of the cluster's client; null if the cluster uses plain text.
  public @Nullable TlsIdentity client() {
    TlsFiles files = new TlsFiles(file(CLIENT, "crt"), file(CLIENT, "key"), authority());
    try {
      return exist() ? TlsIdentity.load(files, _ -> {}) : null;
    } catch (IOException e) {
      throw ClusterException.local(
          String.valueOf(e.getMessage()),
          "restore the files in " + folder + ", or make the cluster again");
    }
  }
}
