package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates the messages of etcd's Raft library, and of TinyKV, into the fields of Figure 2.
///
/// All their messages are one struct, whose `index` and `logTerm` mean something else in each type,
/// and whose replies say `reject` instead of `success`.
final class EtcdMessages {
  /// The types that Figure 2 has, with etcd's name and number, and TinyKV's name.
  private enum Type {
    APPEND("MsgApp", 3, "MsgAppend"),
    APPEND_REPLY("MsgAppResp", 4, "MsgAppendResponse"),
    VOTE("MsgVote", 5, "MsgRequestVote"),
    VOTE_REPLY("MsgVoteResp", 6, "MsgRequestVoteResponse"),
    HEARTBEAT("MsgHeartbeat", 8, "MsgHeartbeat"),
    HEARTBEAT_REPLY("MsgHeartbeatResp", 9, "MsgHeartbeatResponse"),
    PRE_VOTE("MsgPreVote", 17, "MsgPreVote"),
    PRE_VOTE_REPLY("MsgPreVoteResp", 18, "MsgPreVoteResponse");

    private final String title;
    private final int number;
    private final String otherTitle;

    Type(String title, int number, String otherTitle) {
      this.title = title;
      this.number = number;
      this.otherTitle = otherTitle;
    }
  }

  /// All fields of the struct, and those of Maelstrom.
  private static final List<String> FIELDS =
      List.of(
          "type",
          "msgtype",
          "to",
          "from",
          "term",
          "logterm",
          "index",
          "entries",
          "commit",
          "snapshot",
          "reject",
          "rejecthint",
          "context",
          "vote",
          "responses",
          "msgid",
          "inreplyto");

  private EtcdMessages() {}

  /// The message in the fields of Figure 2; the same message if it is not etcd's.
  static JsonObject translate(JsonObject body) {
    JsonObject struct = struct(body);
    for (Object inner : body.values()) {
      struct = struct == null && inner instanceof JsonObject object ? struct(object) : struct;
    }
    if (struct == null) {
      return body;
    }
    Object written = struct.getOrDefault("msgtype", struct.get("type"));
    for (Type type : Type.values()) {
      if (List.of(type.title, type.number, type.otherTitle).contains(written)) {
        return translate(type, struct);
      }
    }
    // Such as a snapshot or a proposal, whose entries are not in the log yet.
    return JsonData.of("type", "Msg " + written).and("term", struct.getLong("term"));
  }

  private static JsonObject translate(Type type, JsonObject struct) {
    JsonData message = JsonData.of("type", type.title).and("term", struct.getLong("term"));
    long index = struct.getLong("index");
    long logTerm = struct.getLong("logterm");
    long commit = struct.getLong("commit");
    boolean isYes = !struct.getBoolean("reject");
    return switch (type) {
      case APPEND ->
          message
              .and("prevLogIndex", index)
              .and("prevLogTerm", logTerm)
              .and("entries", struct.getArray("entries", new JsonArray()))
              .and("leaderCommit", commit);
      // A reply without an index only tells a deposed leader the new term.
      case APPEND_REPLY ->
          isYes && index > 0
              ? message.and("success", true).and("matchIndex", index)
              : message.and("success", false);
      case VOTE, PRE_VOTE -> message.and("lastLogIndex", index).and("lastLogTerm", logTerm);
      case VOTE_REPLY, PRE_VOTE_REPLY -> message.and("voteGranted", isYes);
      case HEARTBEAT -> message.and("leaderCommit", commit);
      case HEARTBEAT_REPLY -> message;
    };
  }

  /// The object with plain names, if it is etcd's struct.
  private static @Nullable JsonObject struct(JsonObject json) {
    JsonObject plain = new JsonObject();
    json.forEach((name, value) -> plain.put(FieldNames.plain(name), value));
    Object type = plain.getOrDefault("msgtype", plain.get("type"));
    boolean hasType =
        type instanceof Integer || (type instanceof String name && name.startsWith("Msg"));
    return hasType && plain.has("to") && plain.has("from") && FIELDS.containsAll(plain.keySet())
        ? plain
        : null;
  }
}
