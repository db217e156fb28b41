package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiredTokensTest {
  private static AccessToken expired(Duration ago) {
    long end = System.currentTimeMillis() - ago.toMillis();
    return new AccessToken(Tokens.hash(Tokens.create()), "", List.of("read"), "", end);
  }

  @Test
  void leaderRemovesATokenAnHourAfterItHasExpired() throws Exception {
    AccessToken old = expired(Duration.ofMinutes(61));
    AccessToken recent = expired(Duration.ofMinutes(30));
    try (TestServer server = TestServer.single()) {
      AccessTable one = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(old)).table();
      server.node.access = one.apply(2, new AccessChange.CreateToken(recent)).table();

      // This node applies nothing, so the leader repeats the removal.
      Await.until("the log has two entries", () -> server.node.committed(1).size() >= 2);

      assertThat(server.node.committed(1))
          .map(entry -> (SessionCommand.ChangeAccess) CommandEnvelope.decode(entry.data()))
          .map(SessionCommand.ChangeAccess::change)
          .containsOnly(new AccessChange.RevokeToken(old.id()));
    }
  }
}
