package io.raftctl.node.events;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.node.events.Event.Occurrence;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Events as JSON objects, in the format of `docs/test/events.md`.
///
/// Of a node's state, each object has only the fields that have changed since the last object. So
/// each reader needs its own instance, and must read all objects that this instance creates.
public final class EventJson {
  /// The state of each node in the objects so far.
  private final TreeMap<NodeId, JsonObject> sent = new TreeMap<>();

  public JsonObject of(Event event) {
    JsonObject json = JsonData.of("at", event.atMicros());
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
    json.put("up", now.up());
    json.put("paused", now.paused());
    json.put("role", now.role().text());
    json.put("term", now.term());
    json.put("leader", value(now.leader()));
    json.put("vote", value(now.vote()));
    json.put("votes", ids(now.votes()));
    json.put("due", now.timeout().dueMicros());
    json.put("wait", now.timeout().wholeMicros());
    json.put("log", runs(now.log()));
    json.put("last", now.last());
    json.put("commit", now.commit());
    json.put("applied", now.applied());
    json.put("snapshot", now.snapshot());
    json.put("peers", new JsonArray(now.peers().stream().map(EventJson::peer).toList()));
    json.put("unrecorded", now.unrecorded());
    json.put("obstacle", now.obstacle() == null ? null : word(now.obstacle()));
    json.put("voters", ids(now.voters()));
    json.put("cut", ids(now.cut()));
    json.put("ignored", ids(now.ignored()));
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

  private static JsonArray pair(long first, long second) {
    return new JsonArray(List.of(first, second));
  }

  private static JsonArray ids(Collection<NodeId> nodes) {
    return new JsonArray(nodes.stream().map(NodeId::value).toList());
  }

  private static void put(JsonObject json, Occurrence what) {
    switch (what) {
      case Event.Sends(NodeId to, MessageSummary message) -> {
        json.put("what", "sends");
        json.put("to", to.value());
        put(json, message);
        json.put("term", message.term());
        if (message.detail() != null) {
          put(json, message.detail());
        }
      }
      case Event.Receives(NodeId from, MessageSummary message) -> {
        json.put("what", "receives");
        json.put("from", from.value());
        put(json, message);
      }
      case Event.Loses(NodeId to, MessageSummary message) -> {
        json.put("what", "loses");
        json.put("to", to.value());
        put(json, message);
      }
      case Event.Appends(EntryId id, EntryContent entry) -> put(json, "appends", id, entry);
      case Event.Holds(EntryId id, EntryContent entry) -> put(json, "holds", id, entry);
      case Event.Commits(long index, List<NodeId> by) -> {
        json.put("what", "commits");
        json.put("index", index);
        json.put("by", ids(by));
      }
      case Event.Damaged() -> json.put("what", "damaged");
      case Event.Gap(long count) -> {
        json.put("what", "gap");
        json.put("count", count);
      }
      case Event.Asks(long call, String command) -> {
        json.put("what", "asks");
        json.put("call", call);
        json.put("command", command);
      }
      case Event.Finishes(long call, Event.Conclusion outcome, String reply) -> {
        json.put("what", "finishes");
        json.put("call", call);
        json.put("outcome", outcome.word());
        if (reply != null) {
          json.put("reply", reply);
        }
      }
      case Event.Says(String text) -> {
        json.put("what", "says");
        json.put("text", text);
      }
      case Event.ProcessChange process -> json.put("what", word(process));
    }
  }

  private static void put(JsonObject json, String what, EntryId id, EntryContent entry) {
    EntryText text = entry.inWords();
    json.put("what", what);
    json.put("index", id.index());
    json.put("term", id.term());
    if (text.equals(EntryText.JOINT)) {
      json.put("kind", EntryText.CONFIGURATION.text());
      json.put("joint", true);
    } else {
      json.put(text.command() ? "command" : "kind", text.text());
    }
  }

  private static void put(JsonObject json, MessageSummary message) {
    json.put("message", word(message.kind()));
    json.put("id", message.id());
  }

  private static void put(JsonObject json, MessageSummary.Detail detail) {
    switch (detail) {
      case MessageSummary.Range(long first, long last) -> json.put("entries", pair(first, last));
      case MessageSummary.Append(EntryId previous, long last, long commit) -> {
        json.put("entries", pair(previous.index() + 1, last));
        json.put("previous", pair(previous.term(), previous.index()));
        json.put("commit", commit);
      }
      case MessageSummary.Commit(long index) -> json.put("commit", index);
      case MessageSummary.Rejection(EntryId previous, long conflict) -> {
        json.put("previous", pair(previous.term(), previous.index()));
        json.put("conflict", conflict);
      }
      case MessageSummary.Candidate(EntryId last) ->
          json.put("last", pair(last.term(), last.index()));
      case MessageSummary.Vote(boolean granted, VoteRefusal because) -> {
        json.put("granted", granted);
        if (because != null) {
          json.put("because", word(because.reason()));
          json.put("own", pair(because.own().term(), because.own().index()));
          json.put("theirs", pair(because.theirs().term(), because.theirs().index()));
        }
      }
    }
  }

  /// The name of a constant in the objects.
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
