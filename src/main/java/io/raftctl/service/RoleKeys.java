package io.raftctl.service;

import io.raftctl.statemachine.access.KeyGrant;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The keys that each role may read and write. They are computed again only for a role whose
/// permissions have changed. Any thread may call.
final class RoleKeys {
  /// @param grants the permissions from which the keys were computed
  record Keys(List<KeyGrant> grants, KeySet readable, KeySet writable) {}

  private final Map<String, Keys> byRole = new ConcurrentSkipListMap<>();

  Keys of(String role, UserTable table) {
    List<KeyGrant> grants = table.roles().getOrDefault(role, List.of());
    Keys keys = byRole.get(role);
    if (keys == null || !keys.grants.equals(grants)) {
      keys =
          new Keys(
              grants, allowing(KeyGrant.Kind.READ, grants), allowing(KeyGrant.Kind.WRITE, grants));
      byRole.put(role, keys);
    }
    return keys;
  }

  /// Computes the keys of all roles, so that no request has to. It may take long.
  void prepare(UserTable table) {
    byRole.keySet().retainAll(table.roles().keySet());
    table.roles().keySet().forEach(role -> of(role, table));
  }

  private static KeySet allowing(KeyGrant.Kind use, List<KeyGrant> grants) {
    return KeySet.of(
        grants.stream()
            .filter(grant -> grant.kind() == use || grant.kind() == KeyGrant.Kind.READ_WRITE)
            .map(
                grant -> new KeyRange(Bytes.wrap(grant.startBytes()), Bytes.wrap(grant.endBytes())))
            .toList());
  }
}
