package io.raftctl.node.events;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges the events of several nodes, as JSON objects, into one order of time.
///
/// The clocks of the nodes differ a little. So an event is moved if necessary: no message arrives
/// before it is sent, and the times of the merged events never decrease.
///
/// If a node drops the messages of another node, the events of the sender do not show it. The merge
/// adds such a link to the `cut` links of the sender, and reports the messages as lost.
public final class EventMerge {
  /// If the clocks of two nodes differ by more than this, a message may seem to arrive before it is
  /// sent.
  private static final long CLOCKS_MICROS_MAX = 2_000_000;

  /// The events of one node that wait for their turn, and its links.
  private static final class Source {
    final ArrayDeque<JsonObject> waiting = new ArrayDeque<>();
    final TreeSet<String> cut = new TreeSet<>();
    final TreeSet<String> ignored = new TreeSet<>();

    /// Whether the node has reported its links. Before, `cut` and `ignored` are assumptions from
    /// earlier events.
    boolean hasLinks;

    /// The number of events that have left `waiting`.
    long taken;

    /// The cut links as the merged events report them; null before the first state.
    @Nullable Set<String> mergedCut;

    /// The changes up to the time `afterMicros` that the reader has not received yet. It gets them
    /// with the next later event.
    JsonObject before = new JsonObject();
  }

  private final TreeMap<String, Source> sources = new TreeMap<>();
  private final long afterMicros;
  private long lastMicros;

  /// @param afterMicros the reader already has the events up to this time. It gets the state of the
  ///   nodes at this time, and all later events. 0 for all events
  public EventMerge(long afterMicros) {
    this.afterMicros = afterMicros;
    this.lastMicros = afterMicros;
  }

  /// Takes the cut links that earlier merged events have reported. A paused or unreachable node
  /// cannot report its links, so they stay as they were until it answers.
  ///
  /// @param cut the nodes to which a node can send nothing, by the id of the sender
  public void startWith(Map<String, JsonArray> cut) {
    cut.forEach((node, receivers) -> {
      replace(source(node).cut, receivers);
      source(node).cut.forEach(receiver -> source(receiver).ignored.add(node));
    });
  }

  private Source source(String node) {
    return sources.computeIfAbsent(node, _ -> new Source());
  }

  /// Adds the next event of a node.
  public void add(String node, JsonObject event) {
    if ("starts".equals(event.getString("what")) && event.getLong("at") > afterMicros) {
      noteLostEvents(node); // They have ended with the earlier process.
    }
    source(node).waiting.add(event);
  }

  /// Makes the state of a node unknown from the reader's last event on, unless the node has already
  /// reported something.
  public void noteLostEvents(String node) {
    Source source = source(node);
    if (afterMicros > 0 && source.taken == 0 && source.waiting.isEmpty()) {
      source.waiting.add(unknown(node, afterMicros + 1));
    }
  }

  /// The event after which the state of a node is unknown.
  public static JsonObject unknown(String node, long atMicros) {
    JsonObject now =
        JsonData.of("up", false)
            .and("paused", false)
            .and("unrecorded", true)
            .and("obstacle", Obstacle.UNKNOWN.word())
            .and("cut", new JsonArray())
            .and("ignored", new JsonArray());
    return JsonData.of("at", atMicros).and("node", node).and("now", now);
  }

  /// The number of events of a node that wait.
  public int waiting(String node) {
    return source(node).waiting.size();
  }

  /// Takes the events up to a time, in their order.
  ///
  /// @param upToMicros all events up to then have been added
  public List<JsonObject> take(long upToMicros) {
    List<JsonObject> merged = new ArrayList<>();
    while (true) {
      Source first = null;
      for (Source source : sources.values()) {
        if (!source.waiting.isEmpty() && (first == null || at(source) < at(first))) {
          first = source;
        }
      }
      if (first == null || at(first) > upToMicros) {
        return merged;
      }
      takeNext(first, merged);
    }
  }

  private static long at(Source source) {
    return source.waiting.getFirst().getLong("at");
  }

  private void takeNext(Source source, List<JsonObject> merged) {
    JsonObject event = source.waiting.removeFirst();
    source.taken++;
    if ("receives".equals(event.getString("what"))) {
      takeSending(event, merged);
    }
    JsonObject now = event.getObject("now", new JsonObject());
    if (event.getLong("at") <= afterMicros) {
      source.before.putAll(now);
      return;
    }
    if (!source.before.isEmpty()) {
      source.before.putAll(now);
      event.put("now", source.before);
      source.before = new JsonObject();
    }
    lastMicros = Math.max(lastMicros, event.getLong("at"));
    event.put("at", lastMicros);
    List<JsonObject> consequences = followLinks(source, event);
    if (event.has("what") || !event.getObject("now").isEmpty()) {
      merged.add(event);
    }
    merged.addAll(consequences);
  }

  /// Takes the events of the sender up to the sending of this message.
  private void takeSending(JsonObject arrival, List<JsonObject> merged) {
    Source sender = sources.get(arrival.getString("from"));
    if (sender == null) {
      return;
    }
    long until = sender.taken;
    for (JsonObject event : sender.waiting) {
      until++;
      if (event.getLong("at") > arrival.getLong("at") + CLOCKS_MICROS_MAX) {
        return;
      }
      if (isSending(event, arrival)) {
        while (sender.taken < until) {
          JsonObject next = sender.waiting.getFirst();
          next.put("at", Math.min(next.getLong("at"), arrival.getLong("at")));
          takeNext(sender, merged);
        }
        return;
      }
    }
  }

  private static boolean isSending(JsonObject event, JsonObject arrival) {
    return event.getLong("id", -1) == arrival.getLong("id")
        && "sends".equals(event.getString("what"))
        && arrival.getString("node").equals(event.getString("to"))
        && arrival.getString("message").equals(event.getString("message"));
  }

  /// Follows the changes of links that an event reports, and completes its `cut` links. Returns the
  /// additional events: new `cut` links of other nodes, and the loss of a sent message.
  private List<JsonObject> followLinks(Source source, JsonObject event) {
    List<JsonObject> consequences = new ArrayList<>();
    String node = event.getString("node");
    JsonObject now = event.getObject("now");
    if (now != null) {
      boolean whole = source.mergedCut == null;
      replace(source.cut, now.getArray("cut"));
      replace(source.ignored, (JsonArray) now.remove("ignored"));
      boolean hasLinks = now.has("cut");
      if (hasLinks) {
        source.hasLinks = true;
        replaceAssumptions(node, source);
      }
      if (whole || hasLinks) {
        source.mergedCut = cut(node, source);
        // The links of a node that has not reported them are unknown, not healed.
        if (hasLinks || !source.mergedCut.isEmpty()) {
          now.put("cut", new JsonArray(source.mergedCut));
        }
      }
      sources.forEach((other, its) -> addCut(other, its, consequences));
    }
    String to = event.getString("to");
    Source receiver = to == null ? null : sources.get(to);
    if (receiver != null
        && "sends".equals(event.getString("what"))
        && receiver.ignored.contains(node)
        && !source.cut.contains(to)) {
      consequences.add(lost(event));
    }
    return consequences;
  }

  /// A node reports links that it has cut itself. The other ends of these links may not have
  /// reported theirs yet. There is then no reason to assume that they have cut them, too.
  private void replaceAssumptions(String node, Source source) {
    sources.forEach((other, its) -> {
      if (!its.hasLinks && source.cut.contains(other)) {
        its.ignored.remove(node);
      }
      if (!its.hasLinks && source.ignored.contains(other)) {
        its.cut.remove(node);
      }
    });
  }

  private static void replace(Set<String> nodes, @Nullable JsonArray now) {
    if (now != null) {
      nodes.clear();
      now.forEach(node -> nodes.add((String) node));
    }
  }

  /// The nodes that get no messages from this node, because the sender or the receiver drops them.
  private Set<String> cut(String node, Source source) {
    TreeSet<String> cut = new TreeSet<>(source.cut);
    sources.forEach((other, its) -> {
      if (its.ignored.contains(node)) {
        cut.add(other);
      }
    });
    return cut;
  }

  private void addCut(String node, Source source, List<JsonObject> events) {
    if (source.mergedCut == null) {
      return;
    }
    Set<String> cut = cut(node, source);
    if (!cut.equals(source.mergedCut)) {
      source.mergedCut = cut;
      JsonObject now = JsonData.of("cut", new JsonArray(cut));
      events.add(JsonData.of("at", lastMicros).and("node", node).and("now", now));
    }
  }

  private static JsonObject lost(JsonObject sent) {
    JsonObject event = new JsonObject();
    for (String field : List.of("at", "node", "to", "message", "id")) {
      event.put(field, sent.get(field));
    }
    event.put("what", "loses");
    return event;
  }
}
