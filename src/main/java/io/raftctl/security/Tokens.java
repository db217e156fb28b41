package io.raftctl.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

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

  /// Whether the text is meant as a token, even if it is cut short or mistyped.
  public static boolean beginsLikeToken(String text) {
    return text.startsWith(BEGINNING);
  }

  /// The SHA-256 of a token, in hexadecimal digits. The cluster knows only this.
  public static String hash(String token) {
    return HexFormat.of().formatHex(sha256().digest(token.getBytes(UTF_8)));
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each Java has SHA-256", e);
    }
  }
}
