package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.security.ClientRole;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
import io.raftctl.store.request.Lease;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The permissions of a client, whether it has a certificate, an access token or a user.
///
/// @param holder the client as messages name it, such as `client ann` or `token 3f2a91bc`
/// @param roles the kinds of requests that it may send; must not be changed any more
/// @param prefix the prefix of an access token, from which its keys come; otherwise empty
/// @param user the user whose roles give the keys. It is empty for a client that Auth would not
///   admit, and null for a node or an access token
public record Permissions(
    String holder,
    Set<ClientRole> roles,
    KeySet readable,
    KeySet writable,
    String prefix,
    @Nullable String user) {
  private static final Set<ClientRole> ALL_ROLES = EnumSet.allOf(ClientRole.class);

  /// The permissions of a client without a token, if clients need no identity.
  public static final Permissions ALL = ofAllKeys("everybody", ALL_ROLES, "");

  public static final Permissions NODE = ofAllKeys("a node", ALL_ROLES, null);

  /// The permissions for a request that needs no identity.
  public static final Permissions NONE =
      new Permissions(
          "a client", EnumSet.noneOf(ClientRole.class), KeySet.NONE, KeySet.NONE, "", "");

  public Permissions {
    roles = Collections.unmodifiableSet(roles);
  }

  static Permissions ofAllKeys(String holder, Set<ClientRole> roles, @Nullable String user) {
    return new Permissions(holder, roles, KeySet.ALL, KeySet.ALL, "", user);
  }

  /// The same roles, for the keys that begin with a prefix.
  Permissions within(String start) {
    if (start.isEmpty()) {
      return this;
    }
    KeySet keys = KeySet.of(List.of(KeyRange.prefix(Bytes.of(start))));
    return new Permissions(holder, roles, keys, keys, start, user);
  }

  /// The same keys, with only those roles that the others allow too.
  Permissions limitedBy(Permissions others) {
    Set<ClientRole> both = EnumSet.allOf(ClientRole.class);
    both.removeIf(role -> !allow(role) || !others.allow(role));
    return new Permissions(holder, both, readable, writable, prefix, user);
  }

  /// Whether the client may send requests that need this role. Each role includes `metrics`, and
  /// each other role includes `read`.
  public boolean allow(ClientRole needed) {
    return switch (needed) {
      case METRICS -> true;
      case READ -> roles.size() > (roles.contains(ClientRole.METRICS) ? 1 : 0);
      case WRITE, OPERATE, BREAK -> roles.contains(needed);
    };
  }

  /// @throws RequestException unless they [#allow] this role
  public void require(ClientRole needed) {
    if (allow(needed)) {
      return;
    }
    String role = isUser() && needed.isAct() ? UserTable.ROOT : needed.text();
    String message = "this needs the role '%s', which %s does not have".formatted(role, holder);
    if (isUser()) {
      String hint =
          needed.isAct()
              ? "use a user with the role root; a certificate must allow the request too"
              : "use a certificate with --role " + role;
      throw new RequestException(
          EtcdError.PERMISSION_DENIED.problem().explainedAs(ErrorCode.DENIED, message, hint));
    }
    throw new RequestException(
        ErrorCode.DENIED, message, "use a certificate or a token with --role " + needed.text());
  }

  /// For a request that etcd answers only for root, and that other clients may send as readers.
  public void requireRootIfUser() {
    if (isUser()) {
      require(ClientRole.OPERATE);
    }
  }

  /// Whether a list shows a lease to the client. A client with limited keys sees only leases of the
  /// keys that it may read. A lease without keys may be for the next key of any client.
  public boolean mayList(Lease lease) {
    return readable.isAll() || (!lease.keys().isEmpty() && readable.covers(lease.keys()));
  }

  boolean isUser() {
    return user != null && !user.isEmpty();
  }

  /// Whether the client has these permissions only because Auth is off.
  public boolean needAuthOff() {
    return user != null && user.isEmpty();
  }

  boolean hasAllKeys() {
    return readable.isAll() && writable.isAll();
  }
}
