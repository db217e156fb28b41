package io.raftctl.security;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The certificates and the token with which a client or a node opens its connections.
///
/// @param identity null for connections in plain text
/// @param token is asked for each connection, and gives null if no token is sent
/// @param logIn gets a new token, and tells whether it has one
public record ClientCredentials(
    @Nullable TlsIdentity identity, Supplier<@Nullable String> token, BooleanSupplier logIn) {
  private static final String AUTHORITIES = "RAFTCTL_TLS_CA";
  private static final String CERTIFICATE = "RAFTCTL_TLS_CERT";
  private static final String KEY = "RAFTCTL_TLS_KEY";
  private static final String SECRET_FILE = "RAFTCTL_SECRET_FILE";
  private static final String TOKEN_FILE = "RAFTCTL_TOKEN_FILE";
  private static final String USER = "RAFTCTL_USER";
  private static final String PASSWORD_FILE = "RAFTCTL_PASSWORD_FILE";

  /// The environment variables that name the credentials of a client.
  public static final List<String> VARIABLES =
      List.of(AUTHORITIES, CERTIFICATE, KEY, SECRET_FILE, TOKEN_FILE, USER, PASSWORD_FILE);

  public static final ClientCredentials NONE = of(null);

  /// Credentials without a token.
  public static ClientCredentials of(@Nullable TlsIdentity identity) {
    return new ClientCredentials(identity, () -> null, () -> false);
  }

  public ClientCredentials withToken(Supplier<@Nullable String> source) {
    return new ClientCredentials(identity, source, () -> false);
  }

  /// Whether others could read an access token on its way to a host. As in etcd, the token of a
  /// login may travel in plain text.
  ///
  /// @param host a name, or an IP address without brackets
  public boolean isExposedTo(String host) {
    if (identity != null || isLoopback(host)) {
      return false;
    }
    String sent = token.get();
    return sent != null && Tokens.isToken(sent);
  }

  /// The token for a request to a host, if there is one.
  ///
  /// @param host a name, or an IP address without brackets
  /// @throws IllegalArgumentException if others could read the token on its way
  public Optional<String> tokenFor(String host) {
    if (isExposedTo(host)) {
      throw new IllegalArgumentException(
          "the token would be sent to %s in plain text; use TLS, with --tls-ca".formatted(host));
    }
    return Optional.ofNullable(token.get());
  }

  private static boolean isLoopback(String host) {
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false; // A name may resolve to any address.
    }
  }

  /// Makes a child process use these certificates. The child keeps the variables for a token only
  /// if there is a token here.
  ///
  /// @param environment the environment of the child, as inherited from this process
  public void passTo(Map<String, String> environment) {
    Path secret = identity != null && identity.hasSecret() ? identity.files().authorities() : null;
    put(environment, SECRET_FILE, secret);
    TlsFiles files = identity == null || secret != null ? null : identity.files();
    put(environment, AUTHORITIES, files == null ? null : files.authorities());
    put(environment, CERTIFICATE, files == null ? null : files.certificate());
    put(environment, KEY, files == null ? null : files.key());
    if (token.get() == null) {
      environment.keySet().removeAll(List.of(TOKEN_FILE, USER, PASSWORD_FILE));
    }
  }

  private static void put(Map<String, String> environment, String name, @Nullable Path file) {
    if (file == null) {
      environment.remove(name);
    } else {
      environment.put(name, file.toAbsolutePath().toString());
    }
  }
}
