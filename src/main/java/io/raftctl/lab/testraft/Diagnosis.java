package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Call;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Explains why a cluster with a connected majority has made no progress since a time.
final class Diagnosis {
  /// A node that has answered none of more than this many requests is silent.
  private static final int UNANSWERED_MAX = 2;

  /// More leaders than this in the period mean that elections repeat.
  private static final int LEADERS_MAX = 3;

  /// A candidate is too fast if it begins more than [#FAST_TERMS] terms, each within this time.
  private static final int FAST_TERM_MILLIS = 75;

  private static final int FAST_TERMS = 10;

  /// An election within this part of the timeout after a heartbeat shows a timer that was not
  /// reset.
  private static final int EARLY_PERCENT = 40;

  private static final String HANGS =
      "check that it reads its input, flushes its output, and is not in a deadlock";

  private final TestedCluster cluster;
  private final Network network;
  private final long sinceMicros;

  Diagnosis(TestedCluster cluster, Network network, long sinceMicros) {
    this.cluster = cluster;
    this.network = network;
    this.sinceMicros = sinceMicros;
  }

  Finding finding() {
    Diagnosis lately = new Diagnosis(cluster, network, middleMicros());
    for (String node : network.nodes()) {
      MessageMatcher requests = DELIVERED.to(node).but(REPLY);
      var got = lately.sent(requests.and(packet -> packet.term() >= network.judge().term(node)));
      if (got.size() > UNANSWERED_MAX
          && lately.sent(ALL.from(node)).isEmpty()
          && !lately.sent(REPLY).isEmpty()) {
        return lately.silent(node, got.getLast());
      }
    }
    Call call = lastCall();
    if (sent(ALL).isEmpty() && call != null && !call.isAnswered()) {
      return silent(call.node(), call);
    }
    if (network.nodes().size() == 1 || (!cluster.followsElections() && !sent(OTHER).isEmpty())) {
      return aboutClients("no node has acknowledged a write");
    }
    if (sent(APPEND).stream().map(Packet::term).distinct().count() > LEADERS_MAX) {
      return repeatedElections();
    }
    if (cluster.ledTerm() == cluster.term() && !sent(APPEND).isEmpty()) {
      return aboutLeader(cluster.leader());
    }
    return sent(CAMPAIGN).isEmpty() ? noCandidate() : aboutCandidates(sent(CAMPAIGN).getLast());
  }

  private Finding silent(String node, Object request) {
    String act = "has neither asked for votes" + period() + " nor answered '" + request + "'";
    return Finding.ofProtocol(node, act, HANGS);
  }

  Finding noCandidate() {
    String message = "no node has asked for votes" + period() + " without a leader";
    return new Finding(Requirement.ELECTION_TIMEOUT, network.nodes().getFirst(), message);
  }

  private Finding aboutCandidates(Packet last) {
    for (Packet packet :
        sent(VOTE.and(request -> network.judge().leaders().of(request.term()) == null))) {
      if (network.judge().leaders().voters(packet.from(), packet.term()).size()
          > network.nodes().size() / 2) {
        String message =
            packet.from() + " won term " + packet.term() + ", but sent no AppendEntries";
        return of(
            Requirement.HEARTBEATS,
            packet.from(),
            message,
            YES.to(packet.from()).inTerm(packet.term()));
      }
    }
    String reason =
        sent(YES).isEmpty() ? "all votes are refused" : "the votes are split or refused";
    var terms = sent(VOTE.from(last.from())).stream().map(Packet::term).distinct().count();
    long pace = (last.micros() - sent(CAMPAIGN).getFirst().micros()) / Math.max(1, terms) / 1_000;
    if (terms > FAST_TERMS && pace < FAST_TERM_MILLIS) {
      reason = "a candidate begins a new term every " + pace + " ms, before the votes arrive";
    } else if (sent(REPLY).isEmpty()) {
      reason = "no node answers RequestVote";
    } else if (last.micros() < middleMicros()) {
      reason = "the candidates do not try again";
    }
    String message = "no leader was elected" + period() + ": " + reason;
    return of(
        Requirement.ELECTION_TIMEOUT,
        last.from(),
        message,
        MessageMatcher.between(last.from(), List.of(last.to())));
  }

  /// Of the elections that have deposed a leader, shows the one with the median time since the last
  /// heartbeat.
  Finding repeatedElections() {
    TreeMap<Long, List<Packet>> byAge = new TreeMap<>();
    HashSet<Long> terms = new HashSet<>();
    for (Packet ask : sent(VOTE.and(packet -> terms.add(packet.term())))) {
      MessageMatcher beats = APPEND.to(ask.from()).inTerm(ask.term() - 1);
      network
          .last(beats.and(packet -> packet.deliveredMicros() < ask.micros()))
          .ifPresent(
              packet -> byAge.put(ask.micros() - packet.deliveredMicros(), List.of(packet, ask)));
    }
    if (byAge.isEmpty()) {
      String message = "elections repeat: the leader, or a node without heartbeats, begins them";
      return of(Requirement.HEARTBEATS, cluster.leader(), message, VOTE.or(APPEND));
    }
    var median = List.copyOf(byAge.entrySet()).get(byAge.size() / 2);
    Packet beat = median.getValue().getFirst();
    boolean isEarly = median.getKey() < cluster.timeoutMicros() * EARLY_PERCENT / 100;
    String when = isEarly ? "although heartbeats arrive" : "between heartbeats";
    String message =
        "elections repeat %s: %s asked for votes %d ms after the last heartbeat of %s"
            .formatted(when, beat.to(), median.getKey() / 1_000, beat.from());
    Requirement rule = isEarly ? Requirement.TIMER_RESET : Requirement.HEARTBEATS;
    return new Finding(rule, isEarly ? beat.to() : beat.from(), message).with(median.getValue());
  }

  private Finding aboutLeader(String leader) {
    Call call = lastCall();
    for (String node : cluster.behind(sinceMicros, cluster.lastIndex())) {
      List<Packet> replies = network.sent(middleMicros(), REPLY.from(node));
      boolean refuses = replies.size() > 1 && replies.stream().noneMatch(YES);
      Optional<Finding> loss = refuses ? truncation(replies.getLast()) : Optional.empty();
      if (loss.isPresent()) {
        return loss.get();
      } else if (refuses || call == null || call.isDone()) {
        String act = refuses ? " has refused each AppendEntries of " : " has not caught up with ";
        Finding stall =
            of(
                Requirement.LOG_REPAIR,
                leader,
                node + act + leader + period(),
                MessageMatcher.at(node));
        // The last accepted request shows when the trouble began, and has often caused it.
        return network.last(YES.from(node).answering(APPEND)).map(stall::with).orElse(stall);
      }
    }
    boolean commits =
        sent(APPEND).stream().map(packet -> packet.rpc().commit()).distinct().count() > 1;
    String act = commits ? "committed entries, but acknowledged no write" : "committed no entry";
    return aboutClients(
        "the leader " + leader + " has " + (sent(ENTRIES).isEmpty() ? "sent no entry" : act));
  }

  /// A follower refuses forever the last entry that it has confirmed, and has accepted a shorter
  /// request since. The judge cannot report a single such refusal, which a snapshot could explain.
  private Optional<Finding> truncation(Packet refusal) {
    MessageMatcher accepted = YES.from(refusal.from()).inTerm(refusal.term());
    Position lost = (refusal.answers(APPEND) ? refusal.request() : refusal).rpc().previous();
    MessageMatcher whole = MessageMatcher.reaching(lost.index());
    MessageMatcher confirms =
        packet -> packet.answers(whole) || packet.rpc().matchIndex() >= lost.index();
    Packet promise = network.last(accepted.answering(whole).and(confirms)).orElse(null);
    MessageMatcher further = packet -> packet.answers(MessageMatcher.reaching(lost.index() + 1));
    if (promise == null || network.last(accepted.and(further)).isPresent()) {
      return Optional.empty();
    }
    String message =
        refusal.from() + " no longer had " + lost + " after it accepted a shorter request";
    Finding finding = new Finding(Requirement.TRUNCATE_AT_CONFLICT, refusal.from(), message);
    return network.sent(promise.askedMicros(), accepted.answering(APPEND.but(whole))).stream()
        .findFirst()
        .map(late -> finding.with(promise).with(late.requests()).with(late).with(refusal));
  }

  /// Waits for the answer to a call if a majority has confirmed the leader's last entry.
  ///
  /// @throws Finding if the leader goes on without committing that entry
  void requireCommit(Call call, long waitMicros) {
    Position last = network.judge().logs().last(cluster.ledTerm());
    MessageMatcher current = APPEND.from(call.node()).inTerm(last.term());
    MessageMatcher whole = current.and(MessageMatcher.reaching(last.index()));
    MessageMatcher confirms = YES.and(DELIVERED).and(packet -> packet.answers(whole));
    int holders = network.senders(sinceMicros, confirms).size() + 1;
    if (holders <= network.nodes().size() / 2 || network.await(waitMicros, call::isAnswered)) {
      return;
    }
    List<Packet> latest = network.sent(network.now() - cluster.timeoutMicros(), current);
    if (!latest.isEmpty()
        && latest.stream().allMatch(packet -> packet.rpc().commit() < last.index())) {
      String message =
          "%s has not answered '%s', although %d nodes have confirmed %s"
              .formatted(call.node(), call, holders, last);
      throw of(Requirement.CLIENT_ANSWER, call.node(), message, confirms).with(latest.getLast());
    }
  }

  private Finding aboutClients(String fact) {
    Finding finding = new Finding(Requirement.CLIENT_ANSWER, cluster.leader(), fact + period());
    Call call = lastCall();
    return call != null ? finding.with(call.steps()) : finding;
  }

  private @Nullable Call lastCall() {
    return network.clients().lastCall().orElse(null);
  }

  /// The trouble may have begun during the period, so its second half shows it best.
  private long middleMicros() {
    return (sinceMicros + network.now()) / 2;
  }

  private String period() {
    return " in " + (network.now() - sinceMicros) / 1_000_000 + " s";
  }

  private List<Packet> sent(MessageMatcher kind) {
    return network.sent(sinceMicros, kind);
  }

  private Finding of(Requirement rule, String node, String message, MessageMatcher proof) {
    return new Finding(rule, node, message).with(sent(proof));
  }
}
