package io.raftctl.node.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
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
        new AccessToken("ab".repeat(32), "n".repeat(64), List.of("read"), "p".repeat(1000), 0);
    assertThat(
            text(
                new SessionCommand.ChangeAccess(
                    RequestHeader.first(ID, 0), new AccessChange.CreateToken(token))))
        .isEqualTo("change of tokens or users");
    Request put =
        new Request.Put(Bytes.of("app/é"), Bytes.of("v".repeat(1000)), 0, false, false, false);
    assertThat(text(new SessionCommand.Plain(ID, RequestFormat.encode(put))))
        .isEqualTo("put app/é " + "v".repeat(53) + "…");
    assertThat(text(new SessionCommand.Plain(ID, ("put k " + "v".repeat(1000)).getBytes(UTF_8))))
        .startsWith("put k vvv")
        .endsWith("…");
  }

  @Test
  void requestsShowTheirValues() {
    assertThat(text(Request.Put.of(Bytes.of("k"), Bytes.of("<b>")))).isEqualTo("put k <b>");
    Request.Compare absent =
        new Request.Compare(
            KeyRange.key(Bytes.of("k")),
            Request.Target.VERSION,
            Request.Relation.EQUAL,
            0,
            Bytes.EMPTY);
    Request.Put large = Request.Put.of(Bytes.of("k"), Bytes.of("v".repeat(1 << 20)));
    assertThat(text(new Request.Txn(List.of(absent), List.of(large), List.of(large))))
        .startsWith("txn if version(k) = 0 then put k vvv")
        .endsWith("v…");
    assertThat(text(new Request.DeleteRange(KeyRange.prefix(large.value()), false)))
        .isEqualTo("del " + "v".repeat(60) + "…");
  }

  private static String text(Request request) {
    return text(new SessionCommand.Once(RequestHeader.first(ID, 0), RequestFormat.encode(request)));
  }
}
