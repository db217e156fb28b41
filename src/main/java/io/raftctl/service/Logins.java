package io.raftctl.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.statemachine.access.UserTable;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The tokens that users get for their passwords. Any thread may call.
///
/// A token has the name of its user and its time, signed with the key of the cluster. So each node
/// accepts it, and a login needs neither an entry in the log nor a quorum. The signature includes
/// the hash of the password, so a new password ends all logins of the user.
public final class Logins {
  /// The number of tokens whose last use a node remembers. Others expire by their age alone.
  private static final int USED_MAX = 10_000;

  private static final Pattern TOKEN =
      Pattern.compile(
          "(" + Pattern.quote(UserTable.LOGIN) + "([0-9a-f]{2,2048})\\.([0-9]{1,18}))\\.(.{64})");

  private final long lifetimeMillis;
  private final LongSupplier clockMillis;

  /// The time at which this node has last seen each signature. Guarded by this object.
  private final LinkedHashMap<String, Long> usedMillis = new LinkedHashMap<>();

  /// @param lifetime as in etcd, a token expires at a node that has not seen it for this time
  public Logins(Duration lifetime, LongSupplier clockMillis) {
    this.lifetimeMillis = lifetime.toMillis();
    this.clockMillis = clockMillis;
  }

  /// @param hash the hash that the user's password has matched
  public String issue(UserTable users, String name, String hash) {
    String claim =
        UserTable.LOGIN
            + HexFormat.of().formatHex(name.getBytes(UTF_8))
            + "."
            + clockMillis.getAsLong();
    return claim + "." + users.sign(claim + hash);
  }

  /// The user of a token; null if the token is not valid.
  ///
  /// @param isNew whether a request begins. A running stream outlasts the lifetime of its token
  @Nullable String userOf(UserTable users, String token, boolean isNew) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches() || parts.group(2).length() % 2 != 0 || users.loginKey().isEmpty()) {
      return null;
    }
    String name = new String(HexFormat.of().parseHex(parts.group(2)), UTF_8);
    UserTable.User user = users.users().get(name);
    boolean isSigned =
        user != null && areEqual(users.sign(parts.group(1) + user.hash()), parts.group(4));
    return isSigned && (!isNew || use(parts.group(4), Long.parseLong(parts.group(3))))
        ? name
        : null;
  }

  /// Compares secrets in a time that does not show where they differ.
  static boolean areEqual(@Nullable String secret, String sent) {
    return secret != null && MessageDigest.isEqual(secret.getBytes(UTF_8), sent.getBytes(UTF_8));
  }

  /// @return whether the token has not expired
  private synchronized boolean use(String signature, long issuedMillis) {
    long now = clockMillis.getAsLong();
    if (now - Math.max(issuedMillis, usedMillis.getOrDefault(signature, 0L)) > lifetimeMillis) {
      return false;
    }
    usedMillis.putLast(signature, now);
    if (usedMillis.size() > USED_MAX) {
      usedMillis.pollFirstEntry();
    }
    return true;
  }
}
