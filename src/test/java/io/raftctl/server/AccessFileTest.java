package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.access.TestUsers;
import io.raftctl.statemachine.access.UserTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessFileTest {
  private final AccessTable table =
      TestUsers.with(
          TestUsers.table(),
          new AccessChange.CreateToken(
              new AccessToken("ab".repeat(32), "", List.of("read"), "", 17)));

  @Test
  void copyComesBackAndADamagedOneAdmitsNobody(@TempDir Path folder) throws IOException {
    AccessFile copy = new AccessFile(folder);
    assertThat(copy.read()).isEqualTo(AccessTable.EMPTY);
    copy.write(table);
    assertThat(copy.read()).isEqualTo(table);

    byte[] intact = Files.readAllBytes(folder.resolve("access"));
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 1;
      Files.write(folder.resolve("access"), damaged);
      UserTable users = copy.read().users();

      assertThat(users.isEnabled()).isTrue();
      assertThat(users.users()).isEmpty();
    }
  }
}
