package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.node.events.Event;
import io.raftctl.node.events.Event.Conclusion;
import io.raftctl.node.events.MessageSummary;
import io.raftctl.node.events.MessageSummary.Range;
import io.raftctl.node.events.MessageSummary.Rejection;
import io.raftctl.node.events.MessageSummary.Vote;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.node.events.VoteRefusal;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Chooses the sentence for each event of a run. `sentences.js` does the same.
final class EventSentences {
  private static final Pattern READ = Pattern.compile("(get|keys)\\b.*", Pattern.DOTALL);

  /// The content of each entry. Term and index name the same entry on all nodes.
  private final Map<EntryId, String> contents = new TreeMap<>();

  /// The command of each request.
  private final Map<Long, String> commands = new TreeMap<>();

  private long firstAtMicros = -1;

  /// The highest index that any leader has committed.
  private long committed;

  /// The name of an entry, with its term and content if they are known.
  String entry(EntryId id) {
    return Texts.entry(id.term(), id.index(), contents.get(id));
  }

  /// All entries with this index whose content is known.
  List<EntryId> appended(long index) {
    return contents.keySet().stream().filter(it -> it.index() == index).toList();
  }

  /// The sentences for the next event. There are two if a leader steps down and its log changes:
  /// one message of its successor can cause both.
  ///
  /// @param was the state of the node before the event; null before the node's first state
  List<Sentence> next(Event event, @Nullable NodeState was) {
    Sentence main = mainSentence(event, was);
    if (main == null) {
      return List.of();
    }
    NodeId node = event.node();
    NodeState now = event.now();
    if (node == null || was == null || now == null || !stepsDown(was, now)) {
      return List.of(main);
    }
    Sentence log = log(node, was, now);
    return log == null ? List.of(main) : List.of(main, log);
  }

  private static boolean stepsDown(NodeState was, NodeState now) {
    return was.process().up() && was.leads() && !now.leads();
  }

  /// The first sentence for an event; null if it needs none.
  private @Nullable Sentence mainSentence(Event event, @Nullable NodeState was) {
    boolean first = firstAtMicros < 0;
    firstAtMicros = first ? event.atMicros() : firstAtMicros;
    note(event);
    if (first && (event.now() == null || event.now().term() == 0)) {
      return say("begin");
    }
    NodeId node = event.node();
    return switch (event.what()) {
      case Event.Asks(_, String command) ->
          node == null
              ? say("asks", Map.of("command", command))
              : say("asks.node", Map.of("command", command, "node", node));
      case Event.Finishes finished -> answer(finished);
      case Event.Says(String text) -> say("says", Map.of("text", text));
      case Event.Gap _ when node == null -> say("gap");
      case null -> node == null ? null : change(node, was, event.now());
      case Event.Occurrence of when node == null -> null;
      case Event.Sends(NodeId to, MessageSummary message) -> message(node, to, message);
      case Event.Appends(EntryId id, var entry) ->
          entry.inWords().command() ? appends(node, id) : null;
      case Event.Commits(long index, List<NodeId> by) -> commits(index, by, was);
      case Event.Damaged() -> say("deposed.damaged", Map.of("node", node));
      case Event.ProcessChange process ->
          process == Event.ProcessChange.STARTS && event.atMicros() == firstAtMicros
              ? null // All nodes start at the beginning.
              : say(process.name().toLowerCase(Locale.ROOT), Map.of("node", node));
      case Event.Receives _, Event.Loses _, Event.Holds _, Event.Gap _ ->
          change(node, was, event.now());
    };
  }

  /// Keeps the texts that later sentences need.
  private void note(Event event) {
    if (event.what() instanceof Event.Appends(EntryId id, var entry)) {
      contents.put(id, entry.inWords().text());
    } else if (event.what() instanceof Event.Holds(EntryId id, var entry)) {
      contents.put(id, entry.inWords().text());
    } else if (event.what() instanceof Event.Asks(long call, String command)) {
      commands.put(call, command);
    }
  }

  /// The reply to a write is given too, unless it is OK: a `cas` whose condition does not hold is
  /// committed, but changes nothing.
  private @Nullable Sentence answer(Event.Finishes finished) {
    String command = commands.get(finished.call());
    if (command == null) {
      return null; // The request is older than the first event.
    }
    boolean reads = READ.matcher(command).matches();
    if (finished.outcome() != Conclusion.DONE) {
      String outcome = reads ? "nothing" : finished.outcome().word();
      return say("finishes." + outcome, Map.of("command", command));
    }
    String reply = finished.reply() == null ? "" : finished.reply();
    if (!reply.isEmpty() && (reads || !reply.equals("OK"))) {
      return say("finishes.reply", Map.of("command", command, "reply", reply));
    }
    return say(reads ? "finishes.empty" : "finishes.done", Map.of("command", command));
  }

  private static @Nullable Sentence message(NodeId node, NodeId to, MessageSummary message) {
    Map<String, ?> ends = Map.of("node", node, "to", to);
    return switch (message.kind()) {
      case TRANSFER -> say("transfer", ends);
      case SNAPSHOT -> message.id() == 0 ? say("snapshot", ends) : null;
      case REPAIR ->
          message.detail() instanceof Range(long first, long last)
              ? say("repair", Map.of("node", node, "to", to, "entries", Texts.range(first, last)))
                  .about(first, last)
              : null;
      case REJECTED -> rejection(node, to, message);
      case VOTE, PRE_VOTE ->
          message.detail() instanceof Vote vote ? vote(node, to, message, vote) : null;
      default -> null;
    };
  }

  /// The id of a rejection is the index of the entry that the follower lacks.
  private static Sentence rejection(NodeId node, NodeId to, MessageSummary message) {
    long index = message.id();
    Map<String, Object> values = new TreeMap<>(Map.of("node", node, "to", to, "index", index));
    if (message.detail() instanceof Rejection(EntryId previous, long conflict) && conflict > 0) {
      values.putAll(Map.of("conflict", conflict, "expected", previous.term()));
      return say("rejects.conflict", values).about(index, index);
    }
    return say("rejects", values).about(index, index);
  }

  private static @Nullable Sentence vote(
      NodeId node, NodeId to, MessageSummary message, Vote vote) {
    boolean real = message.kind() == MessageSummary.Kind.VOTE;
    if (vote.granted()) {
      return real ? say("vote", Map.of("node", node, "to", to, "term", message.term())) : null;
    }
    String refuses =
        Texts.phrase(real ? "refuses.vote" : "refuses.pre-vote", Map.of("node", node, "to", to));
    VoteRefusal because = vote.because();
    if (because == null) {
      return say("refusal", Map.of("refuses", refuses));
    }
    Map<String, Object> values = new TreeMap<>(Map.of("refuses", refuses, "to", to));
    values.put("term", message.term());
    values.put("ownTerm", because.own().term());
    values.put("ownIndex", because.own().index());
    values.put("theirTerm", because.theirs().term());
    values.put("theirIndex", because.theirs().index());
    return say("refusal." + because.reason().name().toLowerCase(Locale.ROOT), values);
  }

  private Sentence appends(NodeId node, EntryId id) {
    String content = Texts.brief(contents.getOrDefault(id, ""));
    return say(
            "appends",
            Map.of("node", node, "content", content, "term", id.term(), "index", id.index()))
        .about(id.index(), id.index());
  }

  /// A new leader reports the commits of earlier leaders again. Only entries that no leader has
  /// committed before get a sentence.
  private @Nullable Sentence commits(long index, List<NodeId> by, @Nullable NodeState was) {
    long first = Math.max(was == null ? 0 : was.log().commit(), committed) + 1;
    if (first > index) {
      return null;
    }
    committed = index;
    if (was == null) {
      return null; // Some of them may be older than the first event.
    }
    long term = was.termAt(first);
    boolean earlier = term > 0 && term < was.term();
    boolean one = first == index;
    String entries = one ? entry(new EntryId(term, first)) : Texts.range(first, index);
    return say(
            earlier ? "commits.earlier" : "commits",
            Map.of("entries", entries, "count", index - first + 1, "by", by))
        .about(first, index);
  }

  /// The sentence for a new state of a node. The first state is not a change, nor is the first one
  /// after a gap.
  private @Nullable Sentence change(NodeId node, @Nullable NodeState was, @Nullable NodeState now) {
    if (was == null || now == null || was.isSilentFor(Obstacle.UNKNOWN)) {
      return null;
    }
    Sentence role = role(node, was, now);
    return role == null ? log(node, was, now) : role;
  }

  private static @Nullable Sentence role(NodeId node, NodeState was, NodeState now) {
    boolean begun = now.term() > was.term();
    if (now.role() == was.role() && !(now.role() == NodeRole.CANDIDATE && begun)) {
      return null;
    }
    Map<String, ?> values =
        Map.of("node", node, "term", now.term(), "votes", now.election().votes());
    return switch (now.role()) {
      case PRE_CANDIDATE ->
          say(was.role() == NodeRole.CANDIDATE ? "pre-candidate.again" : "pre-candidate", values);
      case CANDIDATE, LEADER -> say(now.role().text(), values);
      default -> {
        if (!was.leads()) {
          yield null;
        }
        boolean member = now.members().votes(node);
        yield say(begun ? "deposed.term" : member ? "deposed.alone" : "deposed.removed", values);
      }
    };
  }

  /// The sentence for an installed snapshot, or for replaced or deleted entries; null for other
  /// changes of the log. Only uncommitted entries can be replaced.
  private @Nullable Sentence log(NodeId node, NodeState was, NodeState now) {
    if (now.log().snapshot() > was.log().last() && !was.unrecorded()) {
      return say("installs", Map.of("node", node, "index", now.log().snapshot()));
    }
    boolean hasOtherTerms = !now.log().termStarts().equals(was.log().termStarts());
    for (long index = was.log().commit() + 1; hasOtherTerms && index <= was.log().last(); index++) {
      long old = was.termAt(index);
      long other = now.termAt(index);
      if (other != 0 && other != old) {
        String entry = entry(new EntryId(old, index));
        return say("replaces", Map.of("node", node, "entry", entry)).about(index, was.log().last());
      }
    }
    // The last index of a leader may be derived from its followers, and a restart loses entries.
    if (now.log().last() < was.log().last()
        && was.process().up()
        && !was.unrecorded()
        && !was.leads()) {
      long first = now.log().last() + 1;
      return say("deletes", Map.of("node", node, "entries", Texts.range(first, was.log().last())))
          .about(first, was.log().last());
    }
    return null;
  }
}
