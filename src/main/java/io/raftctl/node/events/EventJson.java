package io.raftctl.node.events;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.node.events.Event.Occurrence;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Events as JSON objects, in the format of `docs/develop/events.md`.
///
/// Of a node's state, each object has only the fields that have changed since the last object. So
/// each reader needs its own instance, and must read all objects that this instance creates.
public final class EventJson {
  /// The state of each node in the objects so far.
  private final TreeMap<NodeId, JsonObject> sent = new TreeMap<>();

  public JsonObject of(Event event) {
    JsonData json = JsonData.of("at", event.atMicros());
    if (event.node() != null) {
      json.put("node", event.node().value());
    }
    if (event.what() != null) {
      put(json, event.what());
    }
    if (event.node() != null && event.what() instanceof Event.Gap) {
      sent.remove(event.node()); // The next state has all fields.
    }
    if (event.node() != null && event.now() != null) {
      JsonObject now = state(event.now());
      json.put("now", difference(sent.put(event.node(), now), now));
    }
    return json;
  }

  /// The fields that have changed, or all fields if there is no earlier state.
  private static JsonObject difference(@Nullable JsonObject before, JsonObject now) {
    JsonObject changed = new JsonObject(now);
    if (before != null) {
      changed.keySet().removeIf(field -> Objects.equals(before.get(field), now.get(field)));
    }
    return changed;
  }

  private static JsonObject state(NodeState now) {
    JsonObject json = new JsonObject();
    json.put("up", now.process().up());
    json.put("paused", now.process().paused());
    json.put("role", now.role().text());
    json.put("term", now.term());
    json.put("leader", value(now.election().leader()));
    json.put("vote", value(now.election().vote()));
    json.put("votes", ids(now.election().votes()));
    json.put("due", now.timeout().dueMicros());
    json.put("wait", now.timeout().wholeMicros());
    json.put("log", runs(now.log().termStarts()));
    json.put("last", now.log().last());
    json.put("commit", now.log().commit());
    json.put("applied", now.log().applied());
    json.put("snapshot", now.log().snapshot());
    json.put("peers", new JsonArray(now.peers().stream().map(EventJson::peer).toList()));
    json.put("unrecorded", now.unrecorded());
    json.put("obstacle", now.obstacle() == null ? null : word(now.obstacle()));
    Configuration members = now.members();
    json.put("voters", ids(members.allVoters()));
    json.put("oldVoters", ids(members.outgoing()));
    json.put("newVoters", ids(members.joint() ? members.voters() : List.of()));
    json.put("learners", ids(members.learners()));
    json.put("cut", ids(now.links().cut()));
    json.put("ignored", ids(now.links().ignored()));
    return json;
  }

  private static @Nullable String value(@Nullable NodeId node) {
    return node == null ? null : node.value();
  }

  private static JsonArray runs(List<EntryId> starts) {
    return new JsonArray(starts.stream().map(it -> pair(it.index(), it.term())).toList());
  }

  private static JsonArray peer(NodeState.Peer peer) {
    return new JsonArray(List.of(peer.node().value(), peer.nextIndex(), peer.matchIndex()));
  }

  private static JsonArray pair(EntryId entry) {
    return pair(entry.term(), entry.index());
  }

  private static JsonArray pair(long first, long second) {
    return new JsonArray(List.of(first, second));
  }

  private static JsonArray ids(Collection<NodeId> nodes) {
    return new JsonArray(nodes.stream().map(NodeId::value).toList());
  }

  private static void put(JsonData json, Occurrence what) {
    switch (what) {
      case Event.Sends(NodeId to, MessageSummary message) -> {
        put(json.and("what", "sends").and("to", to.value()), message);
        put(json.and("term", message.term()), message.detail());
      }
      case Event.Receives(NodeId from, MessageSummary message) ->
          put(json.and("what", "receives").and("from", from.value()), message);
      case Event.Loses(NodeId to, MessageSummary message) ->
          put(json.and("what", "loses").and("to", to.value()), message);
      case Event.Appends it -> put(json.and("what", "appends"), it.id(), it.entry().inWords());
      case Event.Holds it -> put(json.and("what", "holds"), it.id(), it.entry().inWords());
      case Event.Commits(long index, List<NodeId> by) ->
          json.and("what", "commits").and("index", index).and("by", ids(by));
      case Event.Damaged() -> json.and("what", "damaged");
      case Event.Gap(long count) -> json.and("what", "gap").and("count", count);
      case Event.Asks(long call, String command) ->
          json.and("what", "asks").and("call", call).and("command", command);
      case Event.Finishes(long call, Event.Conclusion outcome, String reply) -> {
        json.and("what", "finishes").and("call", call).and("outcome", outcome.word());
        if (reply != null) {
          json.and("reply", reply);
        }
      }
      case Event.Says(String text) -> json.and("what", "says").and("text", text);
      case Event.ProcessChange process -> json.and("what", word(process));
    }
  }

  private static void put(JsonData json, EntryId id, EntryText text) {
    json.and("index", id.index()).and("term", id.term());
    if (text.equals(EntryText.JOINT)) {
      json.and("kind", EntryText.CONFIGURATION.text()).and("joint", true);
    } else {
      json.and(text.command() ? "command" : "kind", text.text());
    }
  }

  private static void put(JsonData json, MessageSummary message) {
    json.and("message", word(message.kind())).and("id", message.id());
  }

  private static void put(JsonData json, MessageSummary.@Nullable Detail detail) {
    switch (detail) {
      case null -> {}
      case MessageSummary.Range(long first, long last) -> json.and("entries", pair(first, last));
      case MessageSummary.Append(EntryId previous, long last, long commit) ->
          json.and("entries", pair(previous.index() + 1, last))
              .and("previous", pair(previous))
              .and("commit", commit);
      case MessageSummary.Commit(long index) -> json.and("commit", index);
      case MessageSummary.Rejection(EntryId previous, long conflict) ->
          json.and("previous", pair(previous)).and("conflict", conflict);
      case MessageSummary.Candidate(EntryId last) -> json.and("last", pair(last));
      case MessageSummary.Vote(boolean granted, VoteRefusal because) -> {
        json.and("granted", granted);
        if (because != null) {
          json.and("because", word(because.reason()))
              .and("own", pair(because.own()))
              .and("theirs", pair(because.theirs()));
        }
      }
    }
  }

  /// The name of a constant in the objects.
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
