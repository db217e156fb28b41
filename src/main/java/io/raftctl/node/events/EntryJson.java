package io.raftctl.node.events;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.RequestFormat;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// An entry as a line of `/v1/log`, and as `log` reads it from a directory. An entry whose content
/// is no text has a `description` for people.
public final class EntryJson {
  private EntryJson() {}

  /// It reads the whole entry, so the thread of the node's loop must not call it.
  ///
  /// @param applied whether the command was applied, or null if that is unknown
  public static JsonObject of(Entry entry, @Nullable Boolean applied) {
    JsonObject json = JsonData.of("index", entry.index()).and("term", entry.term());
    switch (entry.shownKind()) {
      case NO_OP -> addNoOp(entry.data(), json);
      case CONFIGURATION -> addConfiguration(entry.data(), json);
      case COMMAND -> addCommand(entry.data(), applied, json);
    }
    return json;
  }

  private static void addNoOp(byte[] data, JsonObject json) {
    json.put("kind", "no-op");
    if (RestoreEntry.decode(data) instanceof RestoreEntry(long revision, boolean dropsTokens)) {
      json.put(
          "description",
          "restore"
              + (revision == 0 ? "" : " at revision " + revision)
              + (dropsTokens ? " without tokens" : ""));
    }
  }

  private static void addConfiguration(byte[] data, JsonObject json) {
    json.put("kind", "configuration");
    try {
      json.put("description", ConfigurationFormat.decode(data).toString());
    } catch (IllegalArgumentException e) {
      // A directory may have entries that are damaged or of a later release.
    }
  }

  private static void addCommand(byte[] data, @Nullable Boolean applied, JsonObject json) {
    json.put("kind", "command");
    SessionCommand command;
    try {
      command = CommandEnvelope.decode(data);
    } catch (IllegalArgumentException e) {
      addBytes(data, json); // It is damaged or of a later release.
      return;
    }
    json.put("kind", command.kind());
    // No session remembers a plain command, so `outcome` would deny that it was applied.
    if (!(command instanceof SessionCommand.Plain)) {
      json.put("requestId", command.id().toString());
    }
    byte[] bytes = command.machineCommand();
    if (bytes != null) {
      String text = RequestFormat.isRequest(bytes) ? null : Bytes.wrap(bytes).exactText();
      if (text == null) {
        addBytes(bytes, json);
      } else {
        json.put("command", text);
      }
    } else if (command instanceof SessionCommand.ChangeAccess(_, AccessChange change)) {
      json.put("description", description(change));
    }
    if (applied != null && !(command instanceof SessionCommand.Cancel)) {
      json.put("applied", applied);
    }
  }

  private static void addBytes(byte[] command, JsonObject json) {
    json.put("commandBase64", Base64.getEncoder().encodeToString(command));
    json.put("description", ReadableText.command(command));
  }

  /// Names only the id of a token. Readers of the log may lack the role that lists tokens.
  private static String description(AccessChange change) {
    return switch (change) {
      case AccessChange.CreateToken create -> "token create " + create.token().id();
      case AccessChange.RevokeToken revoke -> "token revoke " + revoke.id();
      case UserChange ofUsers -> ofUsers.description();
    };
  }
}
