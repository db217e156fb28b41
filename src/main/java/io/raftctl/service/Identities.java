package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.node.Lifecycle;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.KeySet;
import io.raftctl.transport.RefusalKind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/// Finds the [Permissions] of a certificate, an access token or a user, as this node knows them
/// now. Any thread may call. The methods throw a [RequestException] if the identity is not valid.
public final class Identities {
  private static final Duration PREPARATION_INTERVAL = Duration.ofMillis(200);

  private final Node node;
  private final LongSupplier clockMillis;
  private final Logins logins;
  private final RoleKeys roleKeys = new RoleKeys();

  /// The permissions of the users at one revision of their table.
  private record Known(long revision, Map<String, Permissions> byUser) {}

  private volatile Known known = new Known(0, Map.of());

  /// @param clockMillis the time since 1970
  public Identities(Node node, Logins.Lifetime loginLifetime, LongSupplier clockMillis) {
    this.node = node;
    this.clockMillis = clockMillis;
    this.logins = new Logins(loginLifetime, clockMillis);
  }

  /// Computes the keys of changed roles from now on, before a request needs them. Otherwise the
  /// thread that serves the sockets would compute thousands of permissions at once.
  ///
  /// @param changed called soon after each change of the users, and after Auth is enabled
  public void start(Background background, Runnable changed) {
    prepare(background, UserTable.EMPTY, changed);
  }

  private void prepare(Background background, UserTable prepared, Runnable changed) {
    UserTable table = users();
    Runnable next = () -> prepare(background, table, changed);
    if (table.revision() == prepared.revision() && table.isEnabled() == prepared.isEnabled()) {
      background.brieflyAfter(PREPARATION_INTERVAL, next);
    } else {
      background.soon(() -> {
        roleKeys.prepare(table);
        changed.run();
        background.brieflyAfter(PREPARATION_INTERVAL, next);
      });
    }
  }

  public Logins logins() {
    return logins;
  }

  UserTable users() {
    return node.access().users();
  }

  /// The permissions of a certificate while Auth is off.
  public static Permissions ofCertificate(CertifiedName certificate) {
    Set<ClientRole> roles = certificate.roles();
    return Permissions.ofAllKeys(
        certificate.toString(), roles.isEmpty() ? Permissions.ALL.roles() : roles, "");
  }

  /// The certificate of a removed node allows nothing, until the node is added again.
  void refuseRemovedNode(CertifiedName certificate) {
    for (String id : certificate.nodes()) {
      if (NodeId.isLegal(id) && node.status().isRemoved(new NodeId(id))) {
        String reason = MembershipChange.refusalOfRemoved(new NodeId(id));
        throw new RequestException(new Problem(ErrorCode.DENIED, reason, ""), RefusalKind.EXCLUDED);
      }
    }
  }

  Permissions ofToken(String token, boolean isPrivate) {
    boolean knowsAll = node.hasCaughtUp(); // Asked first, because the token may arrive meanwhile.
    AccessToken found = isReplayingUsers() ? null : node.access().ofHash(Tokens.hash(token));
    // A token for metrics reads no keys, and Prometheus has no other identity without TLS.
    if (!isPrivate && (found == null || permissions(found).allow(ClientRole.READ))) {
      throw new RequestException(
          ErrorCode.DENIED,
          "a token was sent in plain text, so others may know it",
          "revoke it with 'raftctl token revoke', and use TLS");
    }
    if (found == null && !knowsAll) {
      throw RequestException.notCaughtUp();
    }
    if (found == null || found.hasExpired(clockMillis.getAsLong())) {
      throw new RequestException(
          ErrorCode.DENIED,
          found == null ? "the token is unknown or revoked" : "the token has expired",
          "'raftctl token create' makes a new one");
    }
    return permissions(found);
  }

  /// Whether this node may have a token or a password that was revoked long ago.
  private boolean isReplayingUsers() {
    return node.lifecycle().reached() == Lifecycle.State.INITIALIZING;
  }

  private static Permissions permissions(AccessToken token) {
    Set<ClientRole> roles = EnumSet.allOf(ClientRole.class);
    roles.removeIf(role -> !token.roles().contains(role.text()));
    if (roles.isEmpty()) {
      roles.add(ClientRole.READ); // Its roles are those of a later release.
    }
    String name = token.name().isEmpty() ? "" : " (" + token.name() + ")";
    return Permissions.ofAllKeys("token " + token.id() + name, roles, null).within(token.prefix());
  }

  /// @param isNew as in [Logins#userOf]
  Permissions ofLogin(String token, boolean isNew) {
    boolean knowsAll = node.hasCaughtUp();
    UserTable users = users();
    String user = isReplayingUsers() ? null : logins.userOf(users, token, isNew);
    if (user != null) {
      return ofUser(user);
    }
    if (Logins.areEqual(users.nodeToken(), token)) {
      return Permissions.NODE;
    }
    if (knowsAll) {
      throw new RequestException(EtcdError.INVALID_LOGIN);
    }
    // Clients of etcd repeat a write only after they were told to log in again.
    RequestException late = RequestException.notCaughtUp();
    throw new RequestException(
        EtcdError.INVALID_LOGIN.problem().explainedAs(late.code(), late.message(), late.hint()));
  }

  Permissions ofUser(String name) {
    UserTable table = users();
    UserTable.User user = table.users().get(name);
    if (name.isEmpty()) {
      throw new RequestException(EtcdError.withoutUser());
    }
    if (user == null) {
      throw new RequestException(
          EtcdError.PERMISSION_DENIED
              .problem()
              .explainedAs(
                  ErrorCode.DENIED,
                  "Auth is on, and there is no user '%s'".formatted(RequestException.oneLine(name)),
                  "add it with 'etcdctl user add', or give --user"));
    }
    Known now = known;
    if (now.revision != table.revision()) {
      now = new Known(table.revision(), new ConcurrentSkipListMap<>());
      known = now;
    }
    return now.byUser.computeIfAbsent(name, _ -> permissions(name, user.roles(), table));
  }

  private Permissions permissions(String name, List<String> roles, UserTable table) {
    String holder = "user " + RequestException.oneLine(name);
    if (roles.contains(UserTable.ROOT)) {
      return Permissions.ofAllKeys(holder, Permissions.ALL.roles(), name);
    }
    List<RoleKeys.Keys> keys = roles.stream().map(role -> roleKeys.of(role, table)).toList();
    return new Permissions(
        holder,
        EnumSet.of(ClientRole.READ, ClientRole.WRITE),
        KeySet.union(keys.stream().map(RoleKeys.Keys::readable).toList()),
        KeySet.union(keys.stream().map(RoleKeys.Keys::writable).toList()),
        "",
        name);
  }
}
