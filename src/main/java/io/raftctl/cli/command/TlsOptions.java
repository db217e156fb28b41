package io.raftctl.cli.command;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The files for TLS: `--tls-ca`, `--tls-cert` and `--tls-key`, or the environment variables
/// `RAFTCTL_TLS_CA`, `RAFTCTL_TLS_CERT` and `RAFTCTL_TLS_KEY`.
public final class TlsOptions {
  private final OptionSpec authorities;
  private final OptionSpec certificate;
  private final OptionSpec key;

  public TlsOptions(Syntax syntax) {
    authorities = syntax.option("--tls-ca", "FILE", "Use TLS, and trust the CAs in this file.");
    certificate = syntax.option("--tls-cert", "FILE", "Certificate to present (mTLS).");
    key = syntax.option("--tls-key", "FILE", "Private key of the certificate.");
  }

  /// The identity that these settings describe; null without any.
  ///
  /// @param log receives a line when changed files are in use, or cannot be used
  /// @throws ClusterException if a setting is missing or a file is unusable
  public @Nullable TlsIdentity identity(
      Map<String, String> env, Path directory, Consumer<String> log) {
    Path trusted = file(authorities, env, directory);
    Path shown = file(certificate, env, directory);
    Path secret = file(key, env, directory);
    if (trusted == null && shown == null && secret == null) {
      return null;
    }
    if (trusted == null) {
      throw ClusterException.usage(
          "--tls-cert and --tls-key need --tls-ca", "name the file of the trusted CAs");
    }
    if ((shown == null) != (secret == null)) {
      throw ClusterException.usage(
          shown == null ? "--tls-key needs --tls-cert" : "--tls-cert needs --tls-key", "");
    }
    try {
      return TlsIdentity.load(new TlsFiles(shown, secret, trusted), log);
    } catch (IOException e) {
      throw ClusterException.local(
          String.valueOf(e.getMessage()), "check --tls-ca, --tls-cert and --tls-key");
    }
  }

  /// The same for a client, which does not report changes of the files.
  public @Nullable TlsIdentity ofClient(Console console) {
    return identity(console.env(), console.directory(), _ -> {});
  }

  /// The endpoints with the certificates and the token that the environment names. A user logs in.
  public static Endpoints withEnvironment(Console console, Endpoints cluster) {
    Syntax unset = new Syntax();
    TlsIdentity named = new TlsOptions(unset).ofClient(console);
    Endpoints secured =
        cluster.with(ClientCredentials.of(named != null ? named : console.certificates()));
    return secured.with(
        new IdentityOptions(unset).credentials(console, secured, Duration.ofSeconds(5)));
  }

  private static @Nullable Path file(OptionSpec option, Map<String, String> env, Path directory) {
    String name = Options.file(option, env);
    return name.isEmpty() ? null : directory.resolve(name);
  }
}
