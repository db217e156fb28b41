package io.raftctl.service;

import io.raftctl.security.ClientRole;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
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
