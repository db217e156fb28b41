package io.raftctl.statemachine.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.UserLimits;
import io.raftctl.statemachine.access.UserRefusal.RefusedException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The users and roles of a cluster, with the rules of etcd's Auth. It is immutable.
///
/// @param revision counts the changes, as etcd does
/// @param loginKey the secret with which nodes sign logins. Enabling Auth makes a new one.
///   Disabling Auth keeps it, so that nodes which lag still accept the [#nodeToken]. It is empty in
///   backups, so that the reader of a backup cannot make a login
/// @param roles the permissions of each role, in the order of their first keys
public record UserTable(
    boolean isEnabled,
    long revision,
    String loginKey,
    TreePMap<String, User> users,
    TreePMap<String, List<KeyGrant>> roles) {
  public static final UserTable EMPTY =
      new UserTable(false, 1, "", TreePMap.empty(), TreePMap.empty());

  /// The user that Auth needs, and the role that allows everything.
  public static final String ROOT = "root";

  /// The beginning of each token of a login, and of the token of the nodes.
  public static final String LOGIN = "login.";

  /// @param hash the bcrypt hash of the password, or [#NO_PASSWORD]
  /// @param roles in the order of their names
  public record User(String hash, List<String> roles) {
    /// The hash of a user who is known only by a certificate.
    public static final String NO_PASSWORD = "!";

    User without(String role) {
      return new User(hash, roles.stream().filter(it -> !it.equals(role)).toList());
    }
  }

  UserTable apply(UserChange change) throws RefusedException {
    String name = change.name();

    return switch (change.kind()) {
      case AUTH_ENABLE -> enable(change.secret());
      case AUTH_DISABLE ->
          isEnabled ? new UserTable(false, revision + 1, loginKey, users, roles) : this;
      case AUTH_KEY -> lacksLoginKey() ? withLoginKey(change.secret()) : this;
      case USER_ADD -> addUser(name, change.secret());
      case USER_DELETE -> deleteUser(name);
      case USER_PASSWD -> changePassword(name, change.secret());
      case USER_GRANT_ROLE -> grantRole(name, change.role());
      case USER_REVOKE_ROLE -> revokeRole(name, change.role());
      case ROLE_ADD -> addRole(name);
      case ROLE_DELETE -> deleteRole(name);
      case ROLE_GRANT_PERMISSION -> grantKeys(name, change.keys());
      case ROLE_REVOKE_PERMISSION -> revokeKeys(name, change.keys());
    };
  }

  private UserTable enable(String key) throws RefusedException {
    if (isEnabled) {
      return this;
    }
    UserRefusal.ROOT_MISSING.unless(users.containsKey(ROOT));
    UserRefusal.ROOT_WITHOUT_ROLE.unless(user(ROOT).roles().contains(ROOT));
    return new UserTable(true, revision, key, users, roles);
  }

  public boolean lacksLoginKey() {
    return isEnabled && loginKey.isEmpty();
  }

  public UserTable withLoginKey(String key) {
    return new UserTable(isEnabled, revision, key, users, roles);
  }

  private UserTable addUser(String name, String hash) throws RefusedException {
    UserRefusal.USER_EMPTY.unless(!name.isEmpty());
    UserRefusal.USER_EXISTS.unless(!users.containsKey(name));
    UserRefusal.TOO_MANY.unless(users.size() < UserLimits.NAMES_MAX);
    return with(name, new User(hash, List.of()));
  }

  private UserTable deleteUser(String name) throws RefusedException {
    UserRefusal.INVALID.unless(!isEnabled || !name.equals(ROOT));
    UserRefusal.USER_NOT_FOUND.unless(users.containsKey(name));
    return next(users.minus(name), roles);
  }

  private UserTable changePassword(String name, String hash) throws RefusedException {
    User user = user(name);
    return with(name, user.hash().equals(User.NO_PASSWORD) ? user : new User(hash, user.roles()));
  }

  private UserTable grantRole(String name, String role) throws RefusedException {
    User user = user(name);
    UserRefusal.ROLE_NOT_FOUND.unless(role.equals(ROOT) || roles.containsKey(role));
    if (user.roles().contains(role)) {
      return this;
    }
    UserRefusal.TOO_MANY.unless(user.roles().size() < UserLimits.ROLES_OF_USER_MAX);
    List<String> more = Stream.concat(user.roles().stream(), Stream.of(role)).sorted().toList();
    return with(name, new User(user.hash(), more));
  }

  private UserTable revokeRole(String name, String role) throws RefusedException {
    UserRefusal.INVALID.unless(!isEnabled || !name.equals(ROOT) || !role.equals(ROOT));
    UserRefusal.ROLE_NOT_GRANTED.unless(user(name).roles().contains(role));
    return with(name, user(name).without(role));
  }

  private UserTable addRole(String name) throws RefusedException {
    UserRefusal.ROLE_EMPTY.unless(!name.isEmpty());
    UserRefusal.ROLE_EXISTS.unless(!roles.containsKey(name));
    UserRefusal.TOO_MANY.unless(roles.size() < UserLimits.NAMES_MAX);
    return next(users, roles.plus(name, List.of()));
  }

  private UserTable deleteRole(String name) throws RefusedException {
    UserRefusal.INVALID.unless(!isEnabled || !name.equals(ROOT));
    UserRefusal.ROLE_NOT_FOUND.unless(roles.containsKey(name));
    TreePMap<String, User> left = users;
    for (Map.Entry<String, User> user : users.entrySet()) {
      if (user.getValue().roles().contains(name)) {
        left = left.plus(user.getKey(), user.getValue().without(name));
      }
    }
    return next(left, roles.minus(name));
  }

  private UserTable grantKeys(String role, KeyGrant keys) throws RefusedException {
    UserRefusal.INVALID.unless(keys.hasKeys());
    List<KeyGrant> grants = new ArrayList<>(grants(role));
    grants.replaceAll(it -> it.hasRangeOf(keys) ? keys : it);
    if (!grants.contains(keys)) {
      UserRefusal.TOO_MANY.unless(grants.size() < UserLimits.GRANTS_OF_ROLE_MAX);
      grants.add(keys);
      grants.sort(Comparator.comparing(KeyGrant::start));
    }
    return next(users, roles.plus(role, List.copyOf(grants)));
  }

  private UserTable revokeKeys(String role, KeyGrant keys) throws RefusedException {
    List<KeyGrant> left = grants(role).stream().filter(it -> !it.hasRangeOf(keys)).toList();
    UserRefusal.PERMISSION_NOT_GRANTED.unless(left.size() < grants(role).size());
    return next(users, roles.plus(role, left));
  }

  private User user(String name) throws RefusedException {
    User user = users.get(name);
    if (user == null) {
      throw new RefusedException(UserRefusal.USER_NOT_FOUND);
    }
    return user;
  }

  private List<KeyGrant> grants(String role) throws RefusedException {
    UserRefusal.ROLE_NOT_FOUND.unless(roles.containsKey(role));
    return roles.getOrDefault(role, List.of());
  }

  private UserTable with(String name, User user) {
    return next(users.plus(name, user), roles);
  }

  private UserTable next(TreePMap<String, User> known, TreePMap<String, List<KeyGrant>> grants) {
    return new UserTable(isEnabled, revision + 1, loginKey, known, grants);
  }

  /// Whether the cluster has ever had a user or a role.
  public boolean isUsed() {
    return revision > 1;
  }

  /// The signature of a text, which only nodes can compute. There must be a [#loginKey].
  public String sign(String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(loginKey.getBytes(UTF_8), mac.getAlgorithm()));
      return HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java has HmacSHA256", e);
    }
  }

  /// The token with which a node sends requests to other nodes; null if there is no key.
  public @Nullable String nodeToken() {
    return loginKey.isEmpty() ? null : LOGIN + sign("node");
  }

  /// Leaves out the key and the hashes, which must not appear in a log.
  @Override
  public String toString() {
    return "Auth %s at revision %d".formatted(isEnabled ? "on" : "off", revision);
  }
}
