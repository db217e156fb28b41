package io.raftctl.statemachine.access;

import java.util.Locale;

/// A change of the [UserTable].
///
/// @param name the user or the role that changes
/// @param role the role that a user gets or loses
/// @param secret the hash of a password, or the key of logins. It must not appear in a log
/// @param keys the permission of a role
public record UserChange(Kind kind, String name, String role, String secret, KeyGrant keys)
    implements AccessChange {
  /// The limit for a name and for a hash.
  public static final int CHARS_MAX = 256;

  private static final KeyGrant NO_KEYS = new KeyGrant(KeyGrant.Kind.READ, "", "");

  /// The log stores the position in this list, so new kinds come last.
  public enum Kind {
    AUTH_ENABLE,
    AUTH_DISABLE,
    /// Sets the key of logins in a restored cluster, which has none.
    AUTH_KEY,
    USER_ADD,
    USER_DELETE,
    USER_PASSWD,
    USER_GRANT_ROLE,
    USER_REVOKE_ROLE,
    ROLE_ADD,
    ROLE_DELETE,
    ROLE_GRANT_PERMISSION,
    ROLE_REVOKE_PERMISSION
  }

  /// @throws IllegalArgumentException if a text is too long
  public UserChange {
    name = requireShort(name);
    role = requireShort(role);
    secret = requireShort(secret);
  }

  /// @throws IllegalArgumentException if the name or the hash is too long
  public static String requireShort(String text) {
    if (text.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "a name or a hash can have at most %d characters, not %d"
              .formatted(CHARS_MAX, text.length()));
    }
    return text;
  }

  public UserChange(Kind kind, String name) {
    this(kind, name, "", "", NO_KEYS);
  }

  public UserChange withRole(String other) {
    return new UserChange(kind, name, other, secret, keys);
  }

  public UserChange withSecret(String other) {
    return new UserChange(kind, name, role, other, keys);
  }

  public UserChange withKeys(KeyGrant other) {
    return new UserChange(kind, name, role, secret, other);
  }

  /// The change in the words of `etcdctl`, without a secret.
  public String description() {
    String words = kind.name().toLowerCase(Locale.ROOT).replaceFirst("_", " ").replace('_', '-');
    return (words + " " + name + " " + role).strip();
  }

  @Override
  public String toString() {
    return description();
  }
}
