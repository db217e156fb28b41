package io.raftctl.security;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// A permission of a client, which allows some kinds of requests. Each role but `METRICS` includes
/// `READ`.
public enum ClientRole {
  READ,
  WRITE,
  /// Changes of the members and the leader, access tokens, and snapshots, which hold all data.
  OPERATE,
  /// Injects faults.
  BREAK,

  /// Gets the metrics, and no keys.
  METRICS;

  /// All roles as users write them.
  public static List<String> texts() {
    return Arrays.stream(values()).map(ClientRole::text).toList();
  }

  /// The role as users write it, such as `write`.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether requests that need this role are acts of an operator.
  public boolean isAct() {
    return this == OPERATE || this == BREAK;
  }

  /// @param list such as `read,operate`
  /// @throws IllegalArgumentException if the list is empty or contains an unknown role
  public static Set<ClientRole> listed(String list) {
    return Arrays.stream(list.split(",", -1))
        .map(String::strip)
        .map(ClientRole::of)
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(ClientRole.class)));
  }

  /// @param text such as `operate`; `operator` means the same
  /// @throws IllegalArgumentException if there is no such role
  public static ClientRole of(String text) {
    return Arrays.stream(values())
        .filter(role -> role.text().equals(text.equals("operator") ? "operate" : text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + text + "' is not a role; use read, write, operate, break or metrics"));
  }
}
