package io.raftctl.node.events;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.node.events.Event.Occurrence;
import io.raftctl.node.events.NodeState.Timeout;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads events from the objects of [EventJson], in their order. One instance reads one recording.
///
/// A newer release may add occurrences and fields. They are ignored.
public final class EventParser {
  /// The state of each node in the events so far.
  private final TreeMap<NodeId, NodeState> states = new TreeMap<>();

  private final long originMicros;

  public EventParser() {
    this(0);
  }

  /// @param originMicros the time in the objects that becomes time 0 of the events
  public EventParser(long originMicros) {
    this.originMicros = originMicros;
  }

  /// @throws IllegalArgumentException if the object is not an event
  public Event parse(JsonObject json) {
    if (!json.isNumber("at")) {
      throw new IllegalArgumentException("an event has no time \"at\"");
    }
    NodeId node = json.has("node") ? id(json, "node") : null;
    JsonObject changes = json.getObject("now");
    NodeState now = null;
    if (node != null && changes != null) {
      now = changed(states.getOrDefault(node, NodeState.NEW), changes);
      states.put(node, now);
    }
    return new Event(json.getLong("at") - originMicros, node, occurrence(json), now);
  }

  private NodeState changed(NodeState old, JsonObject now) {
    return new NodeState(
        new NodeState.ProcessState(
            now.getBoolean("up", old.process().up()),
            now.getBoolean("paused", old.process().paused())),
        NodeRole.of(now.getString("role", old.role().text())),
        now.getLong("term", old.term()),
        new NodeState.Election(
            now.has("leader") ? idOrNull(now, "leader") : old.election().leader(),
            now.has("vote") ? idOrNull(now, "vote") : old.election().vote(),
            ids(now, "votes", old.election().votes())),
        new Timeout(
            due(now, old.timeout().dueMicros()), now.getLong("wait", old.timeout().wholeMicros())),
        new NodeState.Log(
            rows(
                now,
                "log",
                run -> new EntryId(run.getLong(1), run.getLong(0)),
                old.log().termStarts()),
            now.getLong("last", old.log().last()),
            now.getLong("commit", old.log().commit()),
            now.getLong("applied", old.log().applied()),
            now.getLong("snapshot", old.log().snapshot())),
        rows(now, "peers", EventParser::peer, old.peers()),
        now.getBoolean("unrecorded", old.unrecorded()),
        now.has("obstacle")
            ? constant(Obstacle.values(), now.getString("obstacle"))
            : old.obstacle(),
        members(now, old.members()),
        new NodeState.Links(
            ids(now, "cut", old.links().cut()), ids(now, "ignored", old.links().ignored())));
  }

  private static Configuration members(JsonObject now, Configuration old) {
    if (Stream.of("voters", "oldVoters", "newVoters", "learners").noneMatch(now::has)) {
      return old;
    }
    List<NodeId> outgoing = ids(now, "oldVoters", List.copyOf(old.outgoing()));
    return Configuration.of(
        outgoing.isEmpty()
            ? ids(now, "voters", List.copyOf(old.allVoters()))
            : ids(now, "newVoters", List.copyOf(old.voters())),
        outgoing,
        ids(now, "learners", List.copyOf(old.learners())));
  }

  /// 0 if there is no timeout.
  private long due(JsonObject now, long old) {
    long due = now.getLong("due");
    return !now.has("due") ? old : due == 0 ? 0 : due - originMicros;
  }

  private static @Nullable Occurrence occurrence(JsonObject json) {
    String what = json.getString("what", "");
    return switch (what) {
      case "sends", "receives", "loses" -> message(json, what);
      case "appends" -> new Event.Appends(entryId(json), text(json));
      case "holds" -> new Event.Holds(entryId(json), text(json));
      case "commits" -> new Event.Commits(json.getLong("index"), ids(json, "by", List.of()));
      case "damaged" -> new Event.Damaged();
      case "asks" -> new Event.Asks(json.getLong("call"), json.getString("command", ""));
      case "finishes" -> {
        Event.Conclusion outcome = Event.Conclusion.of(json.getString("outcome"));
        yield outcome == null
            ? null
            : new Event.Finishes(json.getLong("call"), outcome, json.getString("reply"));
      }
      case "gap" -> new Event.Gap(json.getLong("count"));
      case "says" -> new Event.Says(json.getString("text", ""));
      default -> constant(Event.ProcessChange.values(), what);
    };
  }

  private static EntryId entryId(JsonObject json) {
    return new EntryId(json.getLong("term"), json.getLong("index"));
  }

  private static EntryText text(JsonObject json) {
    if (json.getBoolean("joint")) {
      return EntryText.JOINT;
    }
    boolean command = json.isString("command");
    return new EntryText(command, json.getString(command ? "command" : "kind", ""));
  }

  private static @Nullable Occurrence message(JsonObject json, String what) {
    MessageSummary.Kind kind = constant(MessageSummary.Kind.values(), json.getString("message"));
    if (kind == null) {
      return null;
    }
    MessageSummary message =
        new MessageSummary(kind, json.getLong("id"), json.getLong("term"), detail(json));
    return switch (what) {
      case "sends" -> new Event.Sends(id(json, "to"), message);
      case "receives" -> new Event.Receives(id(json, "from"), message);
      default -> new Event.Loses(id(json, "to"), message);
    };
  }

  private static MessageSummary.@Nullable Detail detail(JsonObject json) {
    JsonArray entries = json.getArray("entries");
    if (entries != null) {
      return json.has("previous")
          ? new MessageSummary.Append(
              entry(json, "previous"), entries.getLong(1), json.getLong("commit"))
          : new MessageSummary.Range(entries.getLong(0), entries.getLong(1));
    }
    if (json.has("previous")) {
      return new MessageSummary.Rejection(entry(json, "previous"), json.getLong("conflict"));
    }
    if (json.has("commit")) {
      return new MessageSummary.Commit(json.getLong("commit"));
    }
    if (json.has("last")) {
      return new MessageSummary.Candidate(entry(json, "last"));
    }
    if (!json.has("granted")) {
      return null;
    }
    VoteRefusal.Reason reason = constant(VoteRefusal.Reason.values(), json.getString("because"));
    return new MessageSummary.Vote(
        json.getBoolean("granted"),
        reason == null ? null : new VoteRefusal(reason, entry(json, "own"), entry(json, "theirs")));
  }

  /// An entry as `[term, index]`.
  private static EntryId entry(JsonObject json, String field) {
    JsonArray pair = json.getArray(field, new JsonArray());
    return new EntryId(pair.getLong(0), pair.getLong(1));
  }

  /// An array of arrays, such as the runs `[first index, term]` of a log.
  private static <T> List<T> rows(
      JsonObject now, String field, Function<JsonArray, T> parser, List<T> old) {
    JsonArray rows = now.getArray(field);
    return rows == null
        ? old
        : rows.stream()
            .map(row -> parser.apply(row instanceof JsonArray it ? it : new JsonArray()))
            .toList();
  }

  private static NodeState.Peer peer(JsonArray row) {
    return new NodeState.Peer(new NodeId(row.getString(0, "")), row.getLong(1), row.getLong(2));
  }

  private static NodeId id(JsonObject json, String field) {
    return new NodeId(json.getString(field, ""));
  }

  private static @Nullable NodeId idOrNull(JsonObject json, String field) {
    return json.isNull(field) ? null : id(json, field);
  }

  private static List<NodeId> ids(JsonObject json, String field, List<NodeId> old) {
    JsonArray ids = json.getArray(field);
    return ids == null ? old : ids.stream().map(it -> new NodeId(String.valueOf(it))).toList();
  }

  /// The constant with this word; null if there is none.
  private static <E extends Enum<E>> @Nullable E constant(E[] all, @Nullable String word) {
    return Arrays.stream(all).filter(it -> EventJson.word(it).equals(word)).findAny().orElse(null);
  }
}
