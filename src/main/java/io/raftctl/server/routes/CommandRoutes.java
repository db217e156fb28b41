package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.JsonData;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.JsonRequest;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.storage.snapshot.SnapshotHeader;
import io.raftctl.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The routes for commands of the state machine (docs/use/http.md).
public final class CommandRoutes {
  private final LocalMember served;
  private final CommandService commands;

  public CommandRoutes(LocalMember served, CommandService commands) {
    this.served = served;
    this.commands = commands;
  }

  public CompletableFuture<RouteResponse> submit(RouteRequest request, Caller caller) {
    JsonRequest json =
        request.json(
            "command", "commandBase64", "requestId", "since", "settledBelow", "timeoutMillis");
    byte[] command = json.command();
    RequestHeader header = header(json);
    Duration timeout = json.timeout();
    String node = request.query().getOrDefault("node", served.id().value());
    if (!node.equals(served.id().value())) {
      commands.admission().admit(caller, command);
      if (!NodeId.isLegal(node)) {
        throw RequestException.noNode(node, served.members().keySet());
      }
      Address other = served.requireAddress(new NodeId(node));
      return Blocking.start(
          () -> PassedRequest.send(other, served.credentials(), request, caller, timeout));
    }
    CompletableFuture<Answer> outcome = new CompletableFuture<>();
    commands.submit(caller.withTimeout(timeout), header, command, outcome::complete);
    return outcome.thenApply(answer -> {
      if (!(answer instanceof Answer.Done(EntryId entry, Reply reply))) {
        throw commands.problem(answer).about(header.id());
      }
      JsonObject fields = place(entry.index(), entry.term());
      fields.put("requestId", header.id().toString());
      return ReplyBody.response(fields, reply, Map.of());
    });
  }

  private RequestHeader header(JsonRequest json) {
    RequestId given = json.requestId();
    Long since = json.number("since", 0);
    Long settledBelow = json.number("settledBelow", 1);
    if ((since != null && given == null) || (settledBelow != null && since == null)) {
      throw RequestException.invalid("'since' needs a 'requestId', and 'settledBelow' needs both");
    }
    RequestId id = given == null ? commands.newId() : given;
    return since == null
        ? commands.firstTry(id)
        : new RequestHeader(id, since, settledBelow == null ? 1 : settledBelow, 0);
  }

  public CompletableFuture<RouteResponse> read(RouteRequest request, Caller caller) {
    JsonRequest json = request.json("command", "commandBase64", "consistency", "timeoutMillis");
    Consistency consistency = json.consistency();
    CompletableFuture<RouteResponse> response = new CompletableFuture<>();
    SlowAnswer slow = new SlowAnswer(request, response::complete);
    commands.read(
        caller.withTimeout(json.timeout()),
        json.command(),
        consistency,
        slow::delayed,
        answer ->
            slow.accept(
                answer instanceof Answer.Done done
                    ? found(done, consistency)
                    : HttpProblems.json(commands.problem(answer))));
    return response;
  }

  /// The answer to a stale read has the known facts about its age.
  private RouteResponse found(Answer.Done done, Consistency consistency) {
    JsonObject fields = place(done.id().index(), done.id().term());
    if (consistency == Consistency.STALE) {
      NodeStatus status = served.node().status();
      Long contact = status.leaderContactNanos();
      Long silentMillis = contact == null ? null : (System.nanoTime() - contact) / 1_000_000;
      fields.put("commitIndex", Math.max(status.log().commitIndex(), done.id().index()));
      fields.put("leaderSilentMillis", status.leads() ? Long.valueOf(0) : silentMillis);
    }
    return ReplyBody.response(fields, done.reply(), Map.of());
  }

  public CompletableFuture<RouteResponse> outcome(RouteRequest request, Caller caller) {
    JsonRequest json = request.json("requestId", "since", "cancel", "timeoutMillis");
    RequestId id = json.requestId();
    if (id == null) {
      throw RequestException.invalid("'requestId' is missing");
    }
    long since = Objects.requireNonNullElse(json.number("since", 0), 0L);
    return commands
        .outcome(caller.withTimeout(json.timeout()), id, since, json.flag("cancel"))
        .thenApply(known -> requestState(known, id));
  }

  private static RouteResponse requestState(Answer.Known known, RequestId id) {
    JsonObject fields = JsonData.of("requestId", id.toString());
    switch (known.requestState()) {
      case RequestState.Applied(LogPosition at, Reply reply) -> {
        fields.put("state", "applied");
        fields.putAll(place(at.index(), at.term()));
        return ReplyBody.response(fields, reply, Map.of("asOf", known.asOf().index()));
      }
      case RequestState.Cancelled(LogPosition at) -> {
        fields.put("state", "cancelled");
        fields.putAll(place(at.index(), at.term()));
      }
      case RequestState.NotYetApplied() -> fields.put("state", "not-applied");
      case RequestState.Forgotten() -> fields.put("state", "forgotten");
    }
    fields.put("asOf", known.asOf().index());
    return RouteResponse.ok(fields);
  }

  private static JsonObject place(long index, long term) {
    return JsonData.of("index", index).and("term", term);
  }

  /// Streams a snapshot of everything that is committed now, while the node continues.
  public CompletableFuture<RouteResponse> snapshot(RouteRequest request, Caller caller) {
    Long millis = request.number("timeoutMillis", 1, Limits.TIMEOUT_MAX.toMillis());
    return commands
        .state(
            millis == null ? caller : caller.withTimeout(Duration.ofMillis(millis)),
            Boolean.TRUE.equals(request.flag("stale")))
        .thenApply(state ->
            RouteResponse.inPieces("application/octet-stream", 400 << 10, to -> write(state, to)));
  }

  /// Stores such a snapshot on this node's disk.
  public CompletableFuture<RouteResponse> storeSnapshot(RouteRequest request, Caller caller) {
    return commands
        .storeSnapshot(caller.withTimeout(request.json("timeoutMillis").timeout()))
        .thenApply(index -> RouteResponse.ok(Map.of("index", index)));
  }

  private void write(AppliedState state, OutputStream target) throws IOException {
    SnapshotHeader header =
        new SnapshotHeader(state.last(), served.cluster(), state.configuration());
    SnapshotWriter writer = new SnapshotWriter(target, header);
    state.forBackup().write(writer);
    writer.finish();
  }
}
