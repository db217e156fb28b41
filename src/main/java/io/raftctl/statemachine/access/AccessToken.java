package io.raftctl.statemachine.access;

import java.util.List;
import java.util.regex.Pattern;

/// The permissions that a token gives.
///
/// @param hash the SHA-256 of the token, in lower-case hexadecimal digits
/// @param name the purpose or the owner of the token, for people; may be empty
/// @param roles the names of the roles, in the order of the alphabet; at least one
/// @param prefix the token gives access only to keys that begin with it; empty for all keys
/// @param endMillis the time at which it expires, since 1970; 0 if it never does
public record AccessToken(
    String hash, String name, List<String> roles, String prefix, long endMillis) {
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final int ID_CHARS = 8;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{" + ID_CHARS + "}");

  /// The limit for the name, in characters.
  public static final int NAME_CHARS_MAX = 64;

  /// The limit for the prefix, in characters.
  public static final int PREFIX_CHARS_MAX = 1024;

  private static final int ROLES_MAX = 16;

  /// @throws IllegalArgumentException if a value is malformed or too long
  public AccessToken {
    roles = roles.stream().distinct().sorted().toList();
    if (!isHash(hash)) {
      throw new IllegalArgumentException(
          "the hash of a token must have 64 hexadecimal digits in lower case");
    }
    if (name.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the name of a token can have at most %d characters, not %d; choose a shorter one"
              .formatted(NAME_CHARS_MAX, name.length()));
    }
    if (prefix.length() > PREFIX_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the prefix of a token can have at most %d characters, not %d; choose a shorter one"
              .formatted(PREFIX_CHARS_MAX, prefix.length()));
    }
    if (roles.isEmpty() || roles.size() > ROLES_MAX) {
      throw new IllegalArgumentException("a token must have 1 to " + ROLES_MAX + " roles");
    }
  }

  public boolean hasExpired(long nowMillis) {
    return endMillis != 0 && nowMillis >= endMillis;
  }

  /// The short name of the token in lists and in messages for operators: the first digits of its
  /// hash.
  public String id() {
    return idOf(hash);
  }

  /// Whether the text has the form of a token's hash.
  public static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  /// Whether the text has the form of a token's id.
  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /// The id of the token with this hash.
  public static String idOf(String hash) {
    return hash.substring(0, ID_CHARS);
  }
}
