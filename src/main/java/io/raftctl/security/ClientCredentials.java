package io.raftctl.security;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The certificates and the access token with which connections are opened.
///
/// All threads of a process use the same ones. The exception is a command at a prompt: it may be
/// for another cluster, while other threads observe the cluster of the prompt. So it has its own.
public final class ClientCredentials {
  private static final String AUTHORITIES = "RAFTCTL_TLS_CA";
  private static final String CERTIFICATE = "RAFTCTL_TLS_CERT";
  private static final String KEY = "RAFTCTL_TLS_KEY";
  private static final String TOKEN_FILE = "RAFTCTL_TOKEN_FILE";
  private static final String USER = "RAFTCTL_USER";
  private static final String PASSWORD_FILE = "RAFTCTL_PASSWORD_FILE";

  /// The environment variables that name the credentials of a client.
  public static final List<String> VARIABLES =
      List.of(AUTHORITIES, CERTIFICATE, KEY, TOKEN_FILE, USER, PASSWORD_FILE);

  private static final ClientCredentials OF_PROCESS = new ClientCredentials(null);

  /// A thread inherits them from the thread that starts it.
  private static final InheritableThreadLocal<ClientCredentials> CURRENT =
      new InheritableThreadLocal<>() {
        @Override
        protected ClientCredentials initialValue() {
          return OF_PROCESS;
        }
      };

  /// Null for connections in plain text.
  volatile @Nullable TlsIdentity identity;

  /// Gives null if no token is sent.
  volatile Supplier<@Nullable String> token = () -> null;

  /// Gets a new token, and tells whether it has one.
  volatile BooleanSupplier logIn = () -> false;

  private ClientCredentials(@Nullable TlsIdentity identity) {
    this.identity = identity;
  }

  /// The credentials of this thread.
  static ClientCredentials current() {
    return CURRENT.get();
  }

  /// Runs a command with credentials of its own. It begins with the certificates of the caller and
  /// without a token. Its changes apply only to its own threads, and end with it.
  public static <T> T separately(Supplier<T> command) {
    ClientCredentials outer = CURRENT.get();
    CURRENT.set(new ClientCredentials(outer.identity));
    try {
      return command.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /// Makes a child process use the certificates of this thread. The child gets the variable for the
  /// token only if this thread sends a token.
  ///
  /// @param environment the environment of the child, as inherited from this process
  public static void passTo(Map<String, String> environment) {
    ClientCredentials own = CURRENT.get();
    TlsIdentity used = own.identity;
    TlsFiles files = used == null ? null : used.files();
    put(environment, AUTHORITIES, files == null ? null : files.authorities());
    put(environment, CERTIFICATE, files == null ? null : files.certificate());
    put(environment, KEY, files == null ? null : files.key());
    if (own.token.get() == null) {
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
