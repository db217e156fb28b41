package io.raftctl.server.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.MapEntry;
import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonStringWriter;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.ClusterStatus;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.keyspace.RequestFormat;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes the answers of a node as JSON. The names of the fields are part of the HTTP contract.
public final class JsonText {
  private static final int FIRST_OPTIONAL_FIELD = 40;

  private JsonText() {}

  /// The answer to a request that was refused or has failed.
  public static RouteResponse problem(RequestException problem) {
    RequestId requestId = problem.requestId();
    NodeId leader = problem.leader();
    Address address = problem.leaderAddress();
    JsonStringWriter json =
        JsonWriter.string()
            .object()
            .value("code", problem.code().text())
            .value("message", problem.message())
            .value("hint", problem.hint());
    if (requestId != null) {
      json.value("requestId", requestId.toString());
    }
    if (problem.code() == ErrorCode.NOT_LEADER) {
      json.value("leader", leader == null ? null : leader.value());
      json.value("leaderAddress", address == null ? null : address.toString());
    }
    return RouteResponse.json(problem.httpStatus(), json.end().done());
  }

  /// The answer to a request that was not read completely.
  public static RouteResponse refusal(Routes.Refusal refusal) {
    RequestException problem =
        switch (refusal) {
          case MALFORMED ->
              RequestException.invalid(
                  "this is not HTTP/1.1, its URL or header is too long, or its URL is not"
                      + " percent-encoded UTF-8");
          case ENCODED -> RequestException.invalid("unknown transfer encoding; use 'chunked'");
          case TOO_LARGE -> RequestException.tooLarge();
          case BUSY ->
              new RequestException(
                  ErrorCode.UNAVAILABLE,
                  "the node is busy with other large requests",
                  "nothing was changed; try again");
        };
    return problem(problem);
  }

  /// @param id null for a read
  static RouteResponse done(Answer.Done done, @Nullable RequestId id) {
    return ReplyBody.response(done.reply(), text -> done(done, id, text));
  }

  private static String done(Answer.Done done, @Nullable RequestId id, String reply) {
    JsonStringWriter json =
        JsonWriter.string()
            .object()
            .value("index", done.id().index())
            .value("term", done.id().term());
    if (id != null) {
      json.value("requestId", id.toString());
    }
    return json.value("ok", done.reply().ok()).value("reply", reply).end().done();
  }

  static RouteResponse requestState(Answer.Known known, RequestId id) {
    return known.requestState() instanceof RequestState.Applied(LogPosition _, Reply reply)
        ? ReplyBody.response(reply, text -> requestState(known, id, text))
        : RouteResponse.json(200, requestState(known, id, ""));
  }

  private static String requestState(Answer.Known known, RequestId id, String text) {
    JsonStringWriter json = JsonWriter.string().object().value("requestId", id.toString());
    switch (known.requestState()) {
      case RequestState.Applied(LogPosition at, Reply reply) ->
          place(json.value("state", "applied"), at).value("ok", reply.ok()).value("reply", text);
      case RequestState.Cancelled(LogPosition at) -> place(json.value("state", "cancelled"), at);
      case RequestState.NotYetApplied() -> json.value("state", "not-applied");
      case RequestState.Forgotten() -> json.value("state", "forgotten");
    }
    return json.value("asOf", known.asOf().index()).end().done();
  }

  private static JsonStringWriter place(JsonStringWriter json, LogPosition at) {
    return json.value("index", at.index()).value("term", at.term());
  }

  /// The answer to a stale read, with the known facts about its age.
  static RouteResponse stale(Answer.Done done, NodeStatus status) {
    return ReplyBody.response(done.reply(), text -> stale(done, status, text));
  }

  private static String stale(Answer.Done done, NodeStatus status, String reply) {
    Long leaderContact = status.leaderContactNanos();
    JsonStringWriter json =
        JsonWriter.string()
            .object()
            .value("index", done.id().index())
            .value("term", done.id().term())
            .value("commitIndex", Math.max(status.commitIndex(), done.id().index()));
    boolean leads = status.leads();
    number(
        json,
        "leaderSilentMillis",
        leads
            ? Long.valueOf(0)
            : leaderContact == null ? null : (System.nanoTime() - leaderContact) / 1_000_000);
    return json.value("ok", done.reply().ok()).value("reply", reply).end().done();
  }

  static String transferred(Answer.Done done) {
    return JsonWriter.string().object().value("target", done.reply().text()).end().done();
  }

  /// The members by the last configuration in the node's log.
  static String members(ServedNode served) {
    Configuration members = served.node().status().members();
    JsonStringWriter json =
        JsonWriter.string().object().value("cluster", served.cluster()).array("members");
    for (NodeId node : members.members()) {
      Address address = served.addressOf(node);
      json.object()
          .value("id", node.value())
          .value("address", address == null ? null : address.toString())
          .value("role", role(members, node))
          .end();
    }
    return json.end()
        .array("removed", members.removed().stream().map(NodeId::value).toList())
        .end()
        .done();
  }

  private static String role(Configuration members, NodeId node) {
    if (members.learners().contains(node)) {
      return members.joining().contains(node) ? "joining" : "learner";
    }
    return members.voters().contains(node) ? "voter" : "leaving";
  }

  public static String status(StatusReply status) {
    return JsonWriter.string(fields(status));
  }

  static String cluster(ClusterStatus view) {
    JsonArray nodes = new JsonArray();
    for (ClusterStatus.Row row : view.rows()) {
      StatusReply status = row.status();
      JsonObject node = fields(status);
      node.remove("cluster");
      node.remove("leader");
      node.put("id", row.id().value());
      node.put("address", row.address().toString());
      node.put("lag", status == null ? null : row.lag());
      node.put("reachable", status != null);
      nodes.add(node);
    }
    JsonObject json = new JsonObject();
    json.put("cluster", view.cluster());
    json.put("leader", view.leader() == null ? null : view.leader().value());
    json.put("term", view.term());
    json.put("nodes", nodes);
    return JsonWriter.string(json);
  }

  /// The fields of a node's status by their JSON names.
  ///
  /// Integers, and fields whose number is below [#FIRST_OPTIONAL_FIELD], are always there, with
  /// null for a node without a status. The others are there only if they are set; `awaitedTerms` is
  /// set with `rejoining`, even if it is empty.
  private static JsonObject fields(@Nullable StatusReply status) {
    JsonObject json = new JsonObject();
    for (FieldDescriptor field : StatusReply.getDescriptor().getFields()) {
      boolean always =
          field.getNumber() < FIRST_OPTIONAL_FIELD
              || field.getJavaType() == JavaType.LONG
              || field.getJavaType() == JavaType.INT;
      if (always || (status != null && isSet(field, status))) {
        json.put(field.getJsonName(), status == null ? null : value(status.getField(field), field));
      }
    }
    return json;
  }

  private static boolean isSet(FieldDescriptor field, StatusReply status) {
    return field.getNumber() == StatusReply.AWAITED_TERMS_FIELD_NUMBER
        ? status.getRejoining()
        : status.getAllFields().containsKey(field);
  }

  private static @Nullable Object value(Object value, FieldDescriptor field) {
    if (!field.isMapField()) {
      return value.equals("") ? null : value;
    }
    TreeMap<String, Object> map = new TreeMap<>();
    for (Object item : (List<?>) value) {
      MapEntry<?, ?> entry = (MapEntry<?, ?>) item;
      map.put(String.valueOf(entry.getKey()), entry.getValue());
    }
    return map;
  }

  private static void number(JsonStringWriter json, String name, @Nullable Long value) {
    if (value == null) {
      json.nul(name);
    } else {
      json.value(name, value.longValue());
    }
  }

  static String faults(FaultsReply faults) {
    JsonStringWriter json =
        JsonWriter.string()
            .object()
            .value("blocked", faults.getBlocked())
            .array("blockedLinks", faults.getBlockedLinksList());
    if (faults.getUndroppedCount() > 0) {
      json.array("undropped", faults.getUndroppedList());
    }
    return json.end().done();
  }

  /// @param applied whether the command was applied, or null if that is unknown
  static String entry(Entry entry, @Nullable Boolean applied) {
    JsonStringWriter json =
        JsonWriter.string().object().value("index", entry.index()).value("term", entry.term());
    switch (entry.kind()) {
      case NO_OP -> json.value("kind", "no-op");
      case CONFIGURATION -> json.value("kind", "configuration");
      case COMMAND -> command(CommandEnvelope.decode(entry.data()), applied, json);
    }
    return json.end().done();
  }

  private static void command(
      SessionCommand command, @Nullable Boolean applied, JsonStringWriter json) {
    json.value("kind", command.kind()).value("requestId", command.id().toString());
    switch (command) {
      case SessionCommand.Plain(RequestId _, byte[] bytes) -> bytes(bytes, json);
      case SessionCommand.Once(RequestHeader _, byte[] bytes) -> bytes(bytes, json);
      case SessionCommand.Cancel _, SessionCommand.ChangeTokens _ -> {}
    }
    if (!(command instanceof SessionCommand.Cancel) && applied != null) {
      json.value("applied", applied.booleanValue());
    }
  }

  private static void bytes(byte[] command, JsonStringWriter json) {
    String text = RequestFormat.isRequest(command) ? null : text(command);
    if (text != null) {
      json.value("command", text);
    } else {
      json.value("commandBase64", Base64.getEncoder().encodeToString(command));
    }
  }

  /// The bytes as text, or null if they are not UTF-8.
  private static @Nullable String text(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }
}
