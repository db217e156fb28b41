package io.raftctl.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.UserChange.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `AuthComparisonTest` compares the other rules with those of etcd.
class UserTableTest {
  private static final AccessChange BRIEF =
      new AccessChange.CreateToken(new AccessToken("ab".repeat(32), "", List.of("read"), "", 17));

  private final AccessTable table = TestUsers.with(TestUsers.table(), BRIEF);

  @Test
  void rootCannotBeLockedOut() {
    for (UserChange change :
        List.of(
            new UserChange(Kind.USER_DELETE, "root"),
            new UserChange(Kind.USER_REVOKE_ROLE, "root").withRole("root"),
            new UserChange(Kind.ROLE_DELETE, "root"))) {
      assertThat(table.apply(99, change))
          .isEqualTo(new AccessTable.Changed(table, Reply.no("INVALID")));
    }
  }

  @Test
  void roleHasAtMostAThousandPermissions() {
    AccessTable full = table;
    for (int i = 2; i < 1000; i++) {
      full = TestUsers.with(full, TestUsers.grant(KeyGrant.Kind.READ, "k" + i, ""));
    }
    assertThat(full.apply(9999, TestUsers.grant(KeyGrant.Kind.READ, "more", "")).reply())
        .isEqualTo(Reply.no("TOO_MANY"));
    assertThat(full.apply(9999, TestUsers.grant(KeyGrant.Kind.WRITE, "k2", "")).reply().ok())
        .isTrue();
  }

  @Test
  void onlyTheFirstKeyOfARestoredClusterCounts() {
    AccessTable keyed =
        TestUsers.with(
            table.withoutLogins(),
            new UserChange(Kind.AUTH_KEY, "").withSecret("first"),
            new UserChange(Kind.AUTH_KEY, "").withSecret("second"));

    assertThat(keyed.users().loginKey()).isEqualTo("first");
    assertThat(table.withoutTokens().users().isEnabled()).isTrue();
  }

  @Test
  void changesAreReadAsWritten() throws IOException {
    for (AccessChange change :
        List.of(
            BRIEF,
            TestUsers.grant(KeyGrant.Kind.WRITE, "a", "b"),
            new UserChange(Kind.USER_ADD, "ä").withSecret("hash"))) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      AccessFormat.write(change, new DataOutputStream(bytes));

      assertThat(
              AccessFormat.readChange(
                  new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))))
          .isEqualTo(change);
    }
  }

  @Test
  void tableHasAtMostTenThousandUsersAndRolesAndAUserAHundredRoles() {
    AccessTable full = AccessTable.EMPTY;
    for (int i = 0; i < 10_000; i++) {
      full =
          TestUsers.with(
              full, new UserChange(Kind.USER_ADD, "u" + i), new UserChange(Kind.ROLE_ADD, "r" + i));
    }
    for (int i = 0; i < 100; i++) {
      full = TestUsers.with(full, new UserChange(Kind.USER_GRANT_ROLE, "u0").withRole("r" + i));
    }

    for (UserChange change :
        List.of(
            new UserChange(Kind.USER_ADD, "more"),
            new UserChange(Kind.ROLE_ADD, "more"),
            new UserChange(Kind.USER_GRANT_ROLE, "u0").withRole("r100"))) {
      assertThat(full.apply(99_999, change).reply()).isEqualTo(Reply.no("TOO_MANY"));
    }
  }
}
