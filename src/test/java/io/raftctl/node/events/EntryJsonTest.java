package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EntryJsonTest {
  private static final RequestId ID = new RequestId(7, 1);

  private static JsonObject json(Entry.Kind kind, byte[] data) {
    return EntryJson.of(new Entry(new EntryId(1, 2), kind, data), true);
  }

  private static JsonObject json(SessionCommand command) {
    return json(Entry.Kind.COMMAND, CommandEnvelope.encode(command));
  }

  @Test
  void requestHasItsBytesAndADescription() {
    byte[] put = RequestFormat.encode(Request.Put.of(Bytes.of("k"), Bytes.of("v")));
    assertThat(json(new SessionCommand.Plain(ID, put)))
        .containsEntry("commandBase64", Base64.getEncoder().encodeToString(put))
        .containsEntry("description", "put k v")
        .doesNotContainKey("command");
  }

  @Test
  void onlyACommandOfASessionShowsItsId() {
    assertThat(json(new SessionCommand.Plain(ID, new byte[1]))).doesNotContainKey("requestId");
    assertThat(json(new SessionCommand.Once(RequestHeader.first(ID, 0), new byte[1])))
        .containsEntry("requestId", ID.toString());
  }

  @Test
  void textNeedsNoDescription() {
    assertThat(json(new SessionCommand.Plain(ID, Bytes.of("put k \uFFFD").toArray())))
        .containsEntry("command", "put k \uFFFD")
        .doesNotContainKeys("commandBase64", "description");
  }

  @Test
  void changeOfTokensNamesOnlyTheId() {
    AccessToken token = new AccessToken("ab".repeat(32), "name", List.of("read"), "prefix", 0);
    AccessChange create = new AccessChange.CreateToken(token);
    assertThat(json(new SessionCommand.ChangeAccess(RequestHeader.first(ID, 0), create)))
        .containsEntry("kind", "tokens")
        .containsEntry("description", "token create abababab");
  }

  @Test
  void entriesOfTheNodeAreDescribed() {
    Configuration members = Configuration.of(new TreeSet<>(List.of(new NodeId("1"))));
    assertThat(json(Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members)))
        .containsEntry("description", "voters [1]");
    assertThat(json(Entry.Kind.NO_OP, new RestoreEntry(90, true).encode()))
        .containsEntry("description", "restore at revision 90 without tokens");
  }

  @Test
  void damagedEntriesKeepTheirKind() {
    assertThat(json(Entry.Kind.CONFIGURATION, new byte[0])).containsEntry("kind", "configuration");
    assertThat(json(Entry.Kind.COMMAND, new byte[0])).containsEntry("kind", "command");
  }
}
