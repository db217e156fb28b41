package io.raftctl.statemachine.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.security.Passwords;
import io.raftctl.statemachine.access.UserChange.Kind;

/// Tables with users, for tests.
public final class TestUsers {
  /// The hash of the password `pw` with the lowest cost, so that a login takes little time.
  public static final String HASH = Passwords.hash("pw", 4);

  private TestUsers() {}

  /// Auth is on. `root` may do everything, `ann` may read and write `app/`, and only write `box`.
  public static AccessTable table() {
    return with(
        AccessTable.EMPTY,
        new UserChange(Kind.USER_ADD, "root").withSecret("hash of root"),
        new UserChange(Kind.USER_GRANT_ROLE, "root").withRole("root"),
        new UserChange(Kind.USER_ADD, "ann").withSecret("hash of ann"),
        new UserChange(Kind.USER_ADD, "höst").withSecret(UserTable.User.NO_PASSWORD),
        new UserChange(Kind.ROLE_ADD, "app"),
        grant(KeyGrant.Kind.READ_WRITE, "app/", "app0"),
        grant(KeyGrant.Kind.WRITE, "box", ""),
        new UserChange(Kind.USER_GRANT_ROLE, "ann").withRole("app"),
        new UserChange(Kind.AUTH_ENABLE, "").withSecret("a key"));
  }

  public static UserChange grant(KeyGrant.Kind kind, String start, String end) {
    KeyGrant keys = KeyGrant.of(kind, start.getBytes(UTF_8), end.getBytes(UTF_8));
    return new UserChange(Kind.ROLE_GRANT_PERMISSION, "app").withKeys(keys);
  }

  /// Applies changes that must succeed.
  public static AccessTable with(AccessTable first, AccessChange... changes) {
    AccessTable table = first;
    for (AccessChange change : changes) {
      AccessTable.Changed changed = table.apply(table.changedAt() + 1, change);
      assertThat(changed.reply().ok()).as("%s: %s", change, changed.reply()).isTrue();
      table = changed.table();
    }
    return table;
  }
}
