package io.raftctl.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Access tokens: random texts that give a client its permissions.
///
/// A token has 160 random bits, so nobody can find it from its hash.
public final class Tokens {

  /// Lets people and tools recognize a token that was published by mistake.
  private static final String BEGINNING = "raftctl_";

  private static final int RANDOM_BITS = 160;
  private static final int RADIX = 36;
  private static final int CHARS = 31;
  private static final Pattern SHAPE = Pattern.compile(BEGINNING + "[0-9a-z]{" + CHARS + "}");

  private Tokens() {}

  /// A new token.
  public static String create() {
    String digits = new BigInteger(RANDOM_BITS, new SecureRandom()).toString(RADIX);
    return BEGINNING + "0".repeat(CHARS - digits.length()) + digits;
  }

  /// Whether the text has the form of a token.
  public static boolean isToken(String text) {
    return SHAPE.matcher(text).matches();
  }

  /// The SHA-256 of a token, in hexadecimal digits. The cluster knows only this.
  public static String hash(String token) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each Java has SHA-256", e);
    }
  }

  /// Whether others could read an access token on its way to a host. As in etcd, the token of a
  /// login may travel in plain text.
  ///
  /// @param host a name, or an IP address without brackets
  public static boolean isExposedTo(String host) {
    if (TlsIdentity.ofProcess() != null || isLoopback(host)) {
      return false;
    }
    String token = ClientCredentials.current().token.get();
    return token != null && isToken(token);
  }

  /// The token for a request to a host, if this process sends one.
  ///
  /// @param host a name, or an IP address without brackets
  /// @throws IllegalArgumentException if others could read the token on its way
  public static Optional<String> forHost(String host) {
    if (isExposedTo(host)) {
      throw new IllegalArgumentException(
          "the token would be sent to %s in plain text; use TLS, with --tls-ca".formatted(host));
    }
    return Optional.ofNullable(ClientCredentials.current().token.get());
  }

  private static boolean isLoopback(String host) {
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false; // A name may resolve to any address.
    }
  }

  /// Sends a token with all requests of this process, or of this command at a prompt, from now on.
  public static void useInProcess(@Nullable String token) {
    useCurrentInProcess(() -> token);
  }

  /// The same for a token that changes. The source is asked for each connection.
  public static void useCurrentInProcess(Supplier<@Nullable String> source) {
    useLoginInProcess(source, () -> false);
  }

  /// The same for the token of a login.
  ///
  /// @param logIn gets a new token, and tells whether it has one
  public static void useLoginInProcess(Supplier<@Nullable String> source, BooleanSupplier logIn) {
    ClientCredentials.current().token = source;
    ClientCredentials.current().logIn = logIn;
  }

  /// Replaces a token that a node has refused; false if that is not possible.
  public static boolean logInAgain() {
    return ClientCredentials.current().logIn.getAsBoolean();
  }

  /// Whether this process sends a token.
  public static boolean isUsed() {
    return ClientCredentials.current().token.get() != null;
  }
}
