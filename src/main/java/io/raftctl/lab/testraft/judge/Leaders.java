package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.wire.Dialect;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step.Delivered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows the leader of each term, and checks its election (§5.2).
public final class Leaders {
  /// A program with threads may handle a message this long after its delivery.
  private static final long REORDERING_MICROS = 100_000;

  private final int majority;
  private final Dialect dialect;

  /// The first message of the leader of each term.
  private final TreeMap<Long, Packet> firsts = new TreeMap<>();

  /// The first request for votes of each node in each term.
  private final Map<String, Map<Long, Packet>> campaigns = new HashMap<>();

  private final List<Delivered> votes = new ArrayList<>();

  /// The first message of each term that has reached each node.
  private final Map<String, TreeMap<Long, Delivered>> termArrivals = new HashMap<>();

  Leaders(int majority, Dialect dialect) {
    this.majority = majority;
    this.dialect = dialect;
  }

  public @Nullable String of(long term) {
    Packet first = firsts.get(term);
    return first == null ? null : first.from();
  }

  /// The highest term that has had a leader.
  public long lastTerm() {
    return firsts.isEmpty() ? 0 : firsts.lastKey();
  }

  /// The candidate, and the nodes whose votes for this term may have reached it.
  public SortedSet<String> voters(String candidate, long term) {
    MessageMatcher asked = (dialect.hasGuessedPreVote() ? CAMPAIGN : VOTE).inTerm(term);
    MessageMatcher counts =
        YES.answering(asked).or(packet -> packet.requests().isEmpty() && packet.term() == term);
    TreeSet<String> voters = new TreeSet<>(List.of(candidate));
    votes(counts.to(candidate), 0).forEach(delivery -> voters.add(delivery.packet().from()));
    return voters;
  }

  private List<Delivered> votes(MessageMatcher kind, long sinceMicros) {
    return votes.stream()
        .filter(delivery -> delivery.micros() > sinceMicros && delivery.packet().is(kind))
        .toList();
  }

  /// A term has no entries before its election, except for a dummy entry of term 1.
  void campaigned(Packet request) {
    long term = request.term();
    boolean isFirst = of(term) == null && campaign(request).isEmpty();
    campaigns.computeIfAbsent(request.from(), _ -> new HashMap<>()).putIfAbsent(term, request);
    if (isFirst
        && term > 1
        && request.rpc().last().term() == term
        && dialect.knows(Rpc.Kind.APPEND)) {
      String act = "gave its current term %s as lastLogTerm, although no entry has this term";
      throw Requirement.UP_TO_DATE_VOTE.brokenBy(request, act, term);
    }
  }

  /// The first request for votes of the sender of a message, in its term.
  Optional<Packet> campaign(Packet sent) {
    return Optional.ofNullable(campaigns.getOrDefault(sent.from(), Map.of()).get(sent.term()));
  }

  private Map<Long, Delivered> termArrivals(String node) {
    return termArrivals.computeIfAbsent(node, _ -> new TreeMap<>());
  }

  void delivered(Delivered step) {
    termArrivals(step.packet().to()).putIfAbsent(step.packet().term(), step);
    if (step.packet().is(YES) && !step.packet().answers(APPEND)) {
      votes.add(step);
    }
  }

  void led(Packet append) {
    Packet first = firsts.putIfAbsent(append.term(), append);
    if (first != null && !first.from().equals(append.from())) {
      String act = "acted as a second leader of term %s, which %s leads";
      throw Requirement.ONE_LEADER.brokenBy(append, act, append.term(), first.from()).with(first);
    }
    // Until a granted vote has been recognized, votes may have a form that raftctl does not know.
    if (first == null && dialect.knows(Rpc.Kind.VOTE, Rpc.Kind.VOTE_REPLY) && !votes.isEmpty()) {
      requireMajority(append, voters(append.from(), append.term()));
    }
  }

  private void requireMajority(Packet append, SortedSet<String> voters) {
    if (voters.size() >= majority) {
      return;
    }
    Delivered arrival = termArrivals(append.from()).get(append.term());
    if (campaign(append).isEmpty() && arrival != null) {
      String act =
          "acted as the leader of term %s, which it had learnt from %s and never campaigned in";
      throw Requirement.MAJORITY_VOTE
          .brokenBy(append, act, append.term(), arrival.packet().from())
          .with(List.of(arrival));
    }
    // A vote that was delivered shortly before the request may have been handled after it.
    long since = campaign(append).orElse(append).micros() - REORDERING_MICROS;
    MessageMatcher grants = YES.answering(VOTE).to(append.from());
    List<Long> terms = votes(grants, since).stream().map(vote -> vote.packet().term()).toList();
    // The count of an old election may go on from the votes that arrived in time.
    List<Delivered> got = votes(grants.and(packet -> terms.contains(packet.term())), 0);
    boolean hasOld =
        got.stream().map(delivery -> delivery.packet().from()).distinct().count() + 1 >= majority;
    Requirement rule = hasOld ? Requirement.REPLY_TERM : Requirement.MAJORITY_VOTE;
    String act = "acted as the leader of term %s without a majority: it had the votes of %s";
    String old = hasOld ? ", and others of an earlier term" : " only";
    throw rule.brokenBy(append, act + old, append.term(), String.join(", ", voters)).with(got);
  }
}
