package io.raftctl.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// Passwords, hashed by bcrypt as in etcd. A hash or a check takes about a tenth of a second.
public final class Passwords {
  /// Bcrypt would ignore the rest of a longer password.
  public static final int BYTES_MAX = 72;

  /// Each step of the cost doubles the time.
  public static final int COST_DEFAULT = 10;

  private static final int SALT_BYTES = 16;
  private static final Pattern HASH =
      Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");

  private Passwords() {}

  /// @throws IllegalArgumentException if the password is too long
  public static String hash(String password, int cost) {
    byte[] bytes = password.getBytes(UTF_8);
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a password can have at most %d bytes, not %d".formatted(BYTES_MAX, bytes.length));
    }
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return OpenBSDBCrypt.generate("2a", bytes, salt, cost);
  }

  public static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  /// False also if the hash is none of bcrypt.
  public static boolean matches(String hash, String password) {
    return isHash(hash) && OpenBSDBCrypt.checkPassword(hash, password.getBytes(UTF_8));
  }
}
