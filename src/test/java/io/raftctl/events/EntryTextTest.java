package io.raftctl.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.token.AccessToken;
import io.raftctl.statemachine.token.TokenChange;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Entries are described in a few words. Nodes keep only the beginning of an entry for this text.
class EntryTextTest {
  private static final RequestId ID = new RequestId(7, 1);

  private static String text(SessionCommand command) {
    Entry entry = new Entry(new EntryId(1, 1), Entry.Kind.COMMAND, CommandEnvelope.encode(command));
    return EntryStart.of(entry).inWords().text();
  }

  @Test
  void longEntriesAreDescribedByTheirBeginning() {
    AccessToken token =
        new AccessToken("ab".repeat(32), "n".repeat(64), List.of("read"), "p".repeat(1000));
    assertThat(
            text(
                new SessionCommand.ChangeTokens(
                    RequestHeader.first(ID, 0), new TokenChange.Create(token))))
        .isEqualTo("change of tokens");
    Request put =
        new Request.Put(Bytes.of("app/é"), Bytes.of("v".repeat(1000)), 0, false, false, false);
    assertThat(text(new SessionCommand.Plain(ID, RequestFormat.encode(put))))
        .isEqualTo("put app/é");
    assertThat(text(new SessionCommand.Plain(ID, ("put k " + "v".repeat(1000)).getBytes(UTF_8))))
        .startsWith("put k vvv")
        .endsWith("…");
  }
}
