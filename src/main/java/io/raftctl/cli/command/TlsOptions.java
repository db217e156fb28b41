package io.raftctl.cli.command;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.SecretFile;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The files for TLS: `--secret-file`, or `--tls-ca`, `--tls-cert` and `--tls-key`. Each has an
/// environment variable. `RAFTCTL_SECRET_FILE` counts only if nothing else is set.
public final class TlsOptions {
  private final OptionSpec secretFile;
  private final OptionSpec authorities;
  private final OptionSpec certificate;
  private final OptionSpec key;

  public TlsOptions(Syntax syntax) {
    secretFile =
        syntax.option(
            "--secret-file", "FILE", "Use TLS, with the file from 'raftctl cert secret'.");
    authorities = syntax.option("--tls-ca", "FILE", "Use TLS, and trust the CAs in this file.");
    certificate = syntax.option("--tls-cert", "FILE", "Certificate to present (mTLS).");
    key = syntax.option("--tls-key", "FILE", "Private key of the certificate.");
  }

  /// The identity that these settings describe; null without any.
  ///
  /// @param holder says for whom this process issues a certificate from a secret file
  /// @param log receives a line when changed files are in use, or cannot be used
  /// @throws ClusterException if a setting is missing or a file is unusable
  public @Nullable TlsIdentity identity(
      Map<String, String> env,
      Path directory,
      Function<Path, SecretFile> holder,
      Consumer<String> log) {
    Map<String, String> variables = secretFile.getValue() == null ? env : Map.of();
    Path trusted = file(authorities, variables, directory);
    Path shown = file(certificate, variables, directory);
    Path secret = file(key, variables, directory);
    if (trusted == null && shown == null && secret == null) {
      Path shared = file(secretFile, env, directory);
      return shared == null ? null : load(holder.apply(shared), log);
    }
    if (secretFile.getValue() != null) {
      throw ClusterException.usage(
          "--secret-file replaces --tls-ca, --tls-cert and --tls-key", "give one or the others");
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

  private static TlsIdentity load(SecretFile file, Consumer<String> log) {
    try {
      return TlsIdentity.load(file, log);
    } catch (IOException e) {
      throw ClusterException.local(
          String.valueOf(e.getMessage()),
          "--secret-file takes a copy of the file from 'raftctl cert secret'");
    }
  }

  /// The same for a client, which does not report changes of the files.
  public @Nullable TlsIdentity ofClient(Console console) {
    return identity(console.env(), console.directory(), SecretFile::ofAdministrator, _ -> {});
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
