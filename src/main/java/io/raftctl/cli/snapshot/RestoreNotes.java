package io.raftctl.cli.snapshot;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.AccessFormat;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.storage.snapshot.SnapshotFormat;
import io.raftctl.store.KeyValueStore;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Tells the operator what a restore does to the revision and to the access tokens.
///
/// @param access the tokens and users in the restored data. Some tokens may have been revoked later
public record RestoreNotes(RestoreOptions options, AccessTable access) {
  /// Finds the tokens in the snapshot and the log of a directory. The sessions are replayed too,
  /// because they decide whether a change of tokens is applied. The commands do not run.
  public static RestoreNotes of(Survivor data, RestoreOptions options) throws IOException {
    SessionMachine machine =
        new SessionMachine(new KeyValueStore(), new SessionTable(SessionLimits.DEFAULT));
    machine.replyRule((_, _) -> Reply.ok(""));
    data.sections((number, section) -> {
      SessionMachine.State now = machine.state();
      SessionTable sessions =
          number == SnapshotFormat.SESSIONS ? machine.readSessions(section) : now.sessions();
      AccessTable tokens =
          number == SnapshotFormat.TOKENS
              ? AccessFormat.read(new DataInputStream(section))
              : now.access();
      machine.restore(new SessionMachine.State(now.machine(), sessions, tokens));
    });
    data.entries(entry -> apply(entry, machine));
    return new RestoreNotes(options, machine.access());
  }

  private static void apply(Entry entry, SessionMachine machine) {
    LogPosition at = new LogPosition(entry.id().term(), entry.index());
    if (entry.kind() != Entry.Kind.COMMAND) {
      RestoreEntry earlier = RestoreEntry.decode(entry.data());
      if (earlier != null) {
        machine.beginRestored(at, 0, earlier.dropsTokens());
      }
      return;
    }
    try {
      var _ = machine.apply(at, CommandEnvelope.decode(entry.data()));
    } catch (IllegalArgumentException e) {
      throw new StorageException(
          "entry %d has an unknown format".formatted(entry.index()),
          "use the version of raftctl that wrote it",
          e);
    }
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        options.raisesRevision()
            ? "revision   raised when the new cluster starts, so that no fence repeats"
            : "revision   kept: fences may repeat, and running watches may miss changes");
    if (!access.all().isEmpty()) {
      lines.add(
          options.dropsTokens()
              ? "tokens     these are dropped:"
              : "tokens     these work again, even if they were revoked later; --drop-tokens drops"
                  + " them:");
      access.all().forEach(token -> lines.add("           " + describe(token)));
    }
    return lines;
  }

  private static String describe(AccessToken token) {
    String name = Problem.oneLine(token.name());
    return "%s  %s  %s".formatted(token.id(), String.join(",", token.roles()), name).strip();
  }

  /// Names the tokens that work again, for a command whose output is about something else.
  public void warn(Report report) {
    if (!options.dropsTokens() && !access.all().isEmpty()) {
      report.warn(
          WarningCode.RESTORED_TOKENS,
          "these tokens work again, even if they were revoked later: %s; --drop-tokens drops them"
              .formatted(String.join(", ", access.all().stream().map(AccessToken::id).toList())));
    }
  }

  public void addTo(JsonObject json) {
    List<JsonData> all = access.all().stream().map(RestoreNotes::json).toList();
    json.put("revisionRaised", options.raisesRevision());
    json.put("tokens", options.dropsTokens() ? List.of() : all);
    json.put("droppedTokens", options.dropsTokens() ? all : List.of());
  }

  private static JsonData json(AccessToken token) {
    return JsonData.of("id", token.id())
        .and("name", token.name())
        .and("roles", token.roles())
        .and("prefix", token.prefix());
  }
}
