package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.JsonData;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Judge;
import io.raftctl.lab.testraft.network.Call;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns the steps of a run into the events of the page (docs/develop/events.md). The state of a
/// node is the one that its last messages have shown. Entries have the indexes of the paper, from 1
/// on.
public final class TrialEvents {
  /// A packet that was sent this shortly before the end of the run is on its way, and not lost.
  private static final long IN_FLIGHT_MICROS = 5_000;

  /// Earlier steps show only the states, so that a browser can open a long run.
  private static final int STEPS_WITH_MESSAGES = 30_000;

  private final Network network;
  private final Consumer<JsonObject> page;
  private final Judge judge;
  private final @Nullable Finding finding;
  private final long findingMicros;
  private final TreeMap<String, JsonObject> states = new TreeMap<>();
  private final HashSet<Position> appended = new HashSet<>();
  private int stepsLeft;
  private long micros;

  /// Whether the current step breaks a rule. The page must not explain such a commit as a right
  /// one.
  private boolean isBroken;

  public TrialEvents(Trial trial, Consumer<JsonObject> page) {
    this.network = trial.network();
    this.finding = trial.finding();
    this.findingMicros = trial.findingMicros();
    this.page = page;
    this.judge = new Judge(network.nodes().size(), network.dialect(), network.judge().numbering());
    this.stepsLeft = network.steps().size();
  }

  /// Takes all steps, in their order.
  public void add(Step step) {
    micros = step.micros();
    stepsLeft--;
    isBroken = judge.accept(step) != null;
    switch (step) {
      case Packet packet -> sent(packet);
      case Step.Delivered(_, Packet packet) -> message("receives", packet.to(), packet);
      case Step.Killed(_, String node) -> report(node, "crashes", JsonData.of("up", false));
      case Step.Applied _ -> {}
      case Step.Snapshot snapshot -> emit(JsonData.of("what", "says").and("text", snapshot + "."));
      case Step.Answered answer -> emit(answer.note().event());
      case Step.Note note when note.event().containsValue("starts") ->
          started(note.event().getString("node"));
      case Step.Note note -> emit(note.event());
    }
    if (finding != null && micros == findingMicros) {
      String text =
          "This step breaks the rule %s: %s."
              .formatted(finding.rule().word(), finding.getMessage());
      emit(JsonData.of("what", "says").and("text", text));
    }
  }

  private void started(String node) {
    report(
        node,
        "starts",
        JsonData.of("up", true).and("role", "follower").and("voters", network.nodes()));
  }

  private void sent(Packet packet) {
    String node = packet.from();
    long term = judge.term(node);
    JsonData now = JsonData.of("term", term).and("leader", judge.leaders().of(term));
    if (term > state(node).getLong("term")) {
      now.and("role", "follower").and("vote", null);
    }
    if (packet.is(CAMPAIGN.or(APPEND.inTerm(term)))) {
      now.put(
          "role", packet.is(APPEND) ? "leader" : packet.is(VOTE) ? "candidate" : "pre-candidate");
      now.put("votes", judge.leaders().voters(node, term));
    }
    if (packet.is(VOTE.or(YES.answering(VOTE)))) {
      now.put("vote", packet.is(VOTE) ? node : packet.to());
    } else if (packet.is(APPEND.inTerm(term))) {
      follow(node, packet, now);
    } else if (packet.is(YES) && packet.answers(APPEND)) {
      follow(node, packet.request(), now.and("role", "follower"));
    }
    report(node, null, now);
    appendEntries(packet);
    message("sends", node, packet);
    if (!packet.is(DELIVERED) && micros + IN_FLIGHT_MICROS < network.steps().getLast().micros()) {
      message("loses", node, packet);
    }
  }

  /// Gives a node the log and the commit index of a request, unless it has had more in this term.
  private void follow(String node, Packet append, JsonData now) {
    long last = index(append.rpc().last());
    if (last > state(node).getLong("last") || state(node).getLong("logTerm") < append.term()) {
      List<List<Long>> log = new ArrayList<>();
      for (long term = append.rpc().last().term(); term > 0; ) {
        Position before = judge.logs().beforeTerm().getOrDefault(term, new Position(0, 0));
        log.addFirst(List.of(index(before) + 1, term));
        term = before.term();
      }
      now.and("log", log).and("last", last);
      state(node).put("logTerm", append.term());
    }
    long commit = Math.min(last, commit(append));
    if (commit > state(node).getLong("commit")) {
      now.and("commit", commit).and("applied", commit);
      var by =
          new ArrayList<>(
              judge.commits().holders(append.term(), commit + judge.numbering().base()));
      by.addFirst(node);
      if (node.equals(append.from()) && !isBroken) {
        emit(JsonData.of("node", node).and("what", "commits").and("index", commit).and("by", by));
      }
    }
  }

  private void appendEntries(Packet packet) {
    for (Position entry : packet.rpc().entries().stream().filter(appended::add).toList()) {
      Object json = network.dialect().entries(packet).get(packet.rpc().entries().indexOf(entry));
      String command = Packet.excerpt(requests(json).findFirst().orElse(payload(json)));
      JsonData event = JsonData.of("node", packet.from()).and("what", "appends");
      emit(event.and("index", index(entry)).and("term", entry.term()).and("command", command));
    }
  }

  /// The texts of an entry, without the names and numbers with which all entries begin.
  private static String payload(Object entry) {
    if (!(entry instanceof JsonObject json)) {
      return JsonWriter.string(entry);
    }
    String texts =
        json.values().stream()
            .map(value ->
                value instanceof String text
                    ? text
                    : value instanceof Map || value instanceof List ? payload(value) : "")
            .collect(Collectors.joining(" "))
            .strip();
    return texts.isEmpty() ? "(no text)" : texts;
  }

  /// The requests of clients inside an entry. The page has a short form for `put`.
  private static Stream<String> requests(Object value) {
    if (value instanceof String text
        && text.matches("\\w+ key=\\d+ value=.*")) { // From the lab's adapter.
      return Stream.of(
          text.replaceFirst(" from=.*", "")
              .replaceFirst(" key=(.*) value=", " k$1 ")
              .replaceFirst("^write", "put")
              .replaceFirst("^read (.*) 0", "get $1"));
    }
    JsonObject json = value instanceof JsonObject object ? object : new JsonObject();
    return json.has("type") && json.has("key")
        ? Stream.of(Call.text(json).replaceFirst("^write key=(.*) value=", "put k$1 "))
        : json.values().stream().flatMap(TrialEvents::requests);
  }

  /// As for raftctl's own nodes, accepted heartbeats are left out.
  private void message(String what, String node, Packet packet) {
    Packet request = packet.requests().isEmpty() ? packet : packet.request();
    Rpc rpc = request.rpc();
    JsonData event = JsonData.of("node", node).and("what", what).and("term", packet.term());
    event.and("from", packet.from()).and("to", packet.to()).and("id", index(rpc.last()));
    List<Long> first = List.of(rpc.previous().term(), index(rpc.previous()));
    if (request.is(CAMPAIGN)) {
      String kind = (request.is(VOTE) ? "vote" : "pre-vote") + (packet.is(REPLY) ? "" : "-request");
      event.and("message", kind).and("id", rpc.term());
      event.putAll(packet.is(REPLY) ? Map.of("granted", packet.is(YES)) : Map.of("last", first));
    } else if (packet.is(ENTRIES)) {
      event.and("message", "entries").and("previous", first).and("commit", commit(packet));
      event.put("entries", List.of(first.getLast() + 1, index(rpc.last())));
    } else if (packet.is(APPEND)) {
      event.and("message", "heartbeat").and("id", packet.micros()).and("commit", commit(packet));
    } else if (packet.is(YES) && request.is(ENTRIES)) {
      event.put("message", "accepted");
    } else if (!packet.is(YES.or(MessageMatcher.HEARTBEAT_REPLY))
        && request.is(APPEND.inTerm(packet.term()))) {
      event.and("message", "rejected").and("id", first.getLast()).and("previous", first);
    }
    if (event.has("message") && stepsLeft < STEPS_WITH_MESSAGES) {
      emit(event);
    }
  }

  /// Reports the fields of a state that have changed.
  private void report(String node, @Nullable String what, JsonData now) {
    now.entrySet().removeAll(state(node).entrySet());
    state(node).putAll(now);
    JsonData event = JsonData.of("node", node).and("now", now);
    if (!now.isEmpty()) {
      emit(what == null ? event : event.and("what", what));
    }
  }

  private void emit(JsonObject event) {
    event.put("at", micros);
    page.accept(event);
  }

  private long index(Position position) {
    return judge.numbering().isEntry(position) ? position.index() - judge.numbering().base() : 0;
  }

  private long commit(Packet append) {
    return judge.numbering().commitIndex(append) - judge.numbering().base();
  }

  private JsonObject state(String node) {
    return states.computeIfAbsent(node, _ -> new JsonObject());
  }
}
