package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows the term and the votes of one node (§5.1, §5.2).
final class TermRules {
  /// The first message of each term that the node has shown, by time.
  private final TreeMap<Long, Packet> shown = new TreeMap<>();

  /// The first promise in each term. A refusal or a request for votes promises nothing, and may
  /// leave before the term and the vote are stored.
  private final TreeMap<Long, Packet> stored = new TreeMap<>();

  /// The vote in each term: a reply, or the request with which a candidate votes for itself.
  private final TreeMap<Long, Packet> votes = new TreeMap<>();

  private @Nullable Step killed;

  /// The terms in which the node has accepted a leader.
  private final Set<Long> followed = new TreeSet<>();

  long term() {
    return shown.isEmpty() ? 0 : shown.lastEntry().getValue().term();
  }

  /// A request of an old term may be a retry. So it proves something only after a restart.
  void sent(Packet packet) {
    long started = killed == null ? 0 : killed.micros();
    var before = shown.lowerEntry(packet.is(REPLY) ? packet.askedMicros() : started);
    if (before != null) {
      requireTermOf(before.getValue(), packet);
    }
    if (packet.term() > term()) {
      shown.put(packet.micros(), packet);
    }
    if (packet.is(YES) && packet.answers(APPEND)) {
      followed.add(packet.request().term());
    }
    if (packet.is(YES.or(APPEND))) {
      stored.putIfAbsent(packet.term(), packet);
    }
  }

  private void requireTermOf(Packet earlier, Packet packet) {
    long term = earlier.term();
    if (packet.term() > 0 && packet.term() < term) {
      String act = "had reached term %s, and then sent a message with term %s";
      throw Requirement.RISING_TERM
          .brokenBy(packet, act, term, packet.term())
          .after(earlier, killed, Requirement.STORED_VOTE);
    }
    if (packet.is(YES) && packet.answers(sent -> sent.term() < term)) {
      String act = "accepted a request of term %s, although it had reached term %s";
      throw Requirement.OLD_TERM.brokenBy(packet, act, packet.request().term(), term).with(earlier);
    }
  }

  void voted(Packet vote, long term) {
    Packet first = votes.computeIfAbsent(term, _ -> vote);
    if (!candidate(first).equals(candidate(vote))) {
      String act = "gave a second vote in term %s: to %s, and before to %s";
      Finding finding =
          Requirement.ONE_VOTE.brokenBy(vote, act, term, candidate(vote), candidate(first));
      // A later term between the two votes suggests that the term has gone back.
      finding.with(
          shown.values().stream().filter(packet -> packet.term() > term).limit(1).toList());
      // A candidate that has lost is not among its leader's voters, so no rival can get a majority.
      boolean hasYielded = first.is(VOTE) && followed.contains(term) && term() == term;
      throw (hasYielded ? finding.asHarmless() : finding)
          .after(first, killed, Requirement.STORED_VOTE);
    }
  }

  private static String candidate(Packet vote) {
    return vote.is(REPLY) ? vote.to() : "itself";
  }

  void killed(Step step) {
    killed = step;
    votes.values().removeIf(packet -> packet.is(VOTE) && !stored.containsKey(packet.term()));
    shown.clear();
    stored.reversed().values().stream()
        .limit(1)
        .forEach(packet -> shown.put(packet.micros(), packet));
  }
}
