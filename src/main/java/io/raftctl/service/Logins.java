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
/// accepts it, and a login needs neither an entry in the log nor a quorum. A token also has a
/// checksum of the password's hash. So a new password ends the token for new requests. Running
/// streams go on, as in etcd.
public final class Logins {
  /// The number of tokens whose last use a node remembers. Others expire by their age alone.
  private static final int USED_MAX = 10_000;

  private static final Pattern TOKEN =
      Pattern.compile(
          Pattern.quote(UserTable.LOGIN)
              + "(?<claim>(?<name>[0-9a-f]{2,2048})\\.(?<time>[0-9]{1,18})\\.(?<password>.{8}))"
              + "\\.(?<signature>.{64})");

  /// The time after which a token expires.
  ///
  /// @param beginsAtEachUse true as for the simple tokens of etcd: a token expires at a node that
  ///   has not seen it for this time. False as for its JSON Web Tokens
  public record Lifetime(Duration time, boolean beginsAtEachUse) {
    public static final Lifetime DEFAULT = new Lifetime(Duration.ofMinutes(5), true);
  }

  private final Lifetime lifetime;
  private final LongSupplier clockMillis;

  /// A token whose signature is checked.
  ///
  /// @param key the key that has signed it
  /// @param password the checksum of the password's hash
  /// @param sinceMillis the time from which its lifetime counts
  private record Login(String key, String name, String password, long sinceMillis) {}

  /// The tokens that this node has accepted, the last one at the end. Guarded by this object.
  private final LinkedHashMap<String, Login> used = new LinkedHashMap<>();

  public Logins(Lifetime lifetime, LongSupplier clockMillis) {
    this.lifetime = lifetime;
    this.clockMillis = clockMillis;
  }

  /// @param hash the hash that the user's password has matched
  public String issue(UserTable users, String name, String hash) {
    String digits = HexFormat.of().formatHex(name.getBytes(UTF_8));
    String claim = digits + "." + clockMillis.getAsLong() + "." + checksum(hash);
    return UserTable.LOGIN + claim + "." + users.sign(claim);
  }

  /// It says nothing about the password, because the hash has a random salt.
  private static String checksum(String hash) {
    return HexFormat.of().toHexDigits(hash.hashCode());
  }

  /// Whether a token claims to be a user's login, valid or not. The nodes' token has only one part.
  static boolean isOfUser(@Nullable String token) {
    return token != null
        && (token.equals(UserTable.LOGIN) || token.indexOf('.', UserTable.LOGIN.length()) >= 0);
  }

  /// The user of a token; null if the token is not valid.
  ///
  /// @param isNew whether a request begins. A running stream outlasts the lifetime of its token,
  ///   and a new password
  synchronized @Nullable String userOf(UserTable users, String token, boolean isNew) {
    Login known = used.get(token);
    Login login = known != null && known.key.equals(users.loginKey()) ? known : read(users, token);
    if (login == null || !isNew) {
      return login == null ? null : login.name;
    }
    UserTable.User user = users.users().get(login.name);
    long now = clockMillis.getAsLong();
    if (user == null
        || !checksum(user.hash()).equals(login.password)
        || now - login.sinceMillis > lifetime.time.toMillis()) {
      return null;
    }
    long since = lifetime.beginsAtEachUse ? Math.max(now, login.sinceMillis) : login.sinceMillis;
    used.putLast(token, new Login(login.key, login.name, login.password, since));
    if (used.size() > USED_MAX) {
      used.pollFirstEntry();
    }
    return login.name;
  }

  /// Null if the token has no valid signature.
  private static @Nullable Login read(UserTable users, String token) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches()
        || users.loginKey().isEmpty()
        || !areEqual(users.sign(parts.group("claim")), parts.group("signature"))) {
      return null;
    }
    String name = new String(HexFormat.of().parseHex(parts.group("name")), UTF_8);
    long issuedMillis = Long.parseLong(parts.group("time"));
    return new Login(users.loginKey(), name, parts.group("password"), issuedMillis);
  }

  /// Compares secrets in a time that does not show where they differ.
  static boolean areEqual(@Nullable String secret, String sent) {
    return secret != null && MessageDigest.isEqual(secret.getBytes(UTF_8), sent.getBytes(UTF_8));
  }
}
