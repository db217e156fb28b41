package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.DELIVERED;
import static io.raftctl.lab.trial.wire.Packets.ENTRIES;
import static io.raftctl.lab.trial.wire.Packets.OTHER;
import static io.raftctl.lab.trial.wire.Packets.REPLY;
import static io.raftctl.lab.trial.wire.Packets.VOTE;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.judge.Finding;
import io.raftctl.lab.trial.judge.Requirement;
import io.raftctl.lab.trial.network.Call;
import io.raftctl.lab.trial.network.Network;
import io.raftctl.lab.trial.wire.Packet;
import io.raftctl.lab.trial.wire.Packets;
import io.raftctl.lab.trial.wire.Position;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Explains why a cluster with a connected majority has made no progress since a time.
record Diagnosis(TestedCluster cluster, Network network, long sinceMicros) {
  private static final String HANGS =
      "check that it reads its input, flushes its output, and is not in a deadlock";

  Finding finding() {
    Diagnosis lately = new Diagnosis(cluster, network, middleMicros());
    for (String node : network.nodes) {
      Packets requests = DELIVERED.to(node).but(REPLY);
      var got = lately.sent(requests.and(it -> it.term() >= network.judge.term(node)));
      if (got.size() > 2
          && lately.sent(ALL.from(node)).isEmpty()
          && !lately.sent(REPLY).isEmpty()) {
        return lately.silent(node, got.getLast());
      }
    }
    Call call = lastCall();
    if (sent(ALL).isEmpty() && call != null && !call.isAnswered()) {
      return silent(call.node, call);
    }
    if (network.nodes.size() == 1 || (!cluster.followsElections() && !sent(OTHER).isEmpty())) {
      return aboutClients("no node has acknowledged a write");
    }
    if (sent(APPEND).stream().map(Packet::term).distinct().count() > 3) {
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
    return new Finding(Requirement.ELECTION_TIMEOUT, network.nodes.getFirst(), message);
  }

  private Finding aboutCandidates(Packet last) {
    for (Packet it : sent(VOTE.and(request -> network.judge.leaders.of(request.term()) == null))) {
      if (network.judge.leaders.voters(it.from, it.term()).size() > network.nodes.size() / 2) {
        String message = it.from + " won term " + it.term() + ", but sent no AppendEntries";
        return of(Requirement.HEARTBEATS, it.from, message, YES.to(it.from).inTerm(it.term()));
      }
    }
    String reason =
        sent(YES).isEmpty() ? "all votes are refused" : "the votes are split or refused";
    var terms = sent(VOTE.from(last.from)).stream().map(Packet::term).distinct().count();
    long pace = (last.micros() - sent(CAMPAIGN).getFirst().micros()) / Math.max(1, terms) / 1_000;
    if (terms > 10 && pace < 75) {
      reason = "a candidate begins a new term every " + pace + " ms, before the votes arrive";
    } else if (sent(REPLY).isEmpty()) {
      reason = "no node answers RequestVote";
    } else if (last.micros() < middleMicros()) {
      reason = "the candidates do not try again";
    }
    String message = "no leader was elected" + period() + ": " + reason;
    return of(
        Requirement.ELECTION_TIMEOUT,
        last.from,
        message,
        Packets.between(last.from, List.of(last.to)));
  }

  /// Of the elections that have deposed a leader, shows the one with the median time since the last
  /// heartbeat.
  Finding repeatedElections() {
    TreeMap<Long, List<Packet>> byAge = new TreeMap<>();
    HashSet<Long> terms = new HashSet<>();
    for (Packet ask : sent(VOTE.and(it -> terms.add(it.term())))) {
      Packets beats = APPEND.to(ask.from).inTerm(ask.term() - 1);
      network
          .last(beats.and(it -> it.deliveredMicros < ask.micros()))
          .ifPresent(it -> byAge.put(ask.micros() - it.deliveredMicros, List.of(it, ask)));
    }
    if (byAge.isEmpty()) {
      String message = "elections repeat: the leader, or a node without heartbeats, begins them";
      return of(Requirement.HEARTBEATS, cluster.leader(), message, VOTE.or(APPEND));
    }
    var median = List.copyOf(byAge.entrySet()).get(byAge.size() / 2);
    Packet beat = median.getValue().getFirst();
    boolean isEarly = median.getKey() < cluster.timeout * 2 / 5;
    String when = isEarly ? "although heartbeats arrive" : "between heartbeats";
    String message =
        "elections repeat %s: %s asked for votes %d ms after the last heartbeat of %s"
            .formatted(when, beat.to, median.getKey() / 1_000, beat.from);
    Requirement rule = isEarly ? Requirement.TIMER_RESET : Requirement.HEARTBEATS;
    return new Finding(rule, isEarly ? beat.to : beat.from, message).with(median.getValue());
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
        return of(Requirement.LOG_REPAIR, leader, node + act + leader + period(), Packets.at(node));
      }
    }
    boolean commits = sent(APPEND).stream().map(it -> it.rpc.commit()).distinct().count() > 1;
    String act = commits ? "committed entries, but acknowledged no write" : "committed no entry";
    return aboutClients(
        "the leader " + leader + " has " + (sent(ENTRIES).isEmpty() ? "sent no entry" : act));
  }

  /// A follower refuses forever the last entry that it has confirmed, and has accepted a shorter
  /// request since. The judge cannot report a single such refusal, which a snapshot could explain.
  private Optional<Finding> truncation(Packet refusal) {
    Packets accepted = YES.from(refusal.from).inTerm(refusal.term());
    Position lost = (refusal.answers(APPEND) ? refusal.request() : refusal).rpc.previous();
    Packets whole = Packets.reaching(lost.index());
    Packets confirms = it -> it.answers(whole) || it.rpc.matchIndex() >= lost.index();
    Packet promise = network.last(accepted.answering(whole).and(confirms)).orElse(null);
    Packets further = it -> it.answers(Packets.reaching(lost.index() + 1));
    if (promise == null || network.last(accepted.and(further)).isPresent()) {
      return Optional.empty();
    }
    String message =
        refusal.from + " no longer had " + lost + " after it accepted a shorter request";
    Finding finding = new Finding(Requirement.TRUNCATE_AT_CONFLICT, refusal.from, message);
    return network.sent(promise.askedMicros(), accepted.answering(APPEND.but(whole))).stream()
        .findFirst()
        .map(late -> finding.with(promise).with(late.requests).with(late).with(refusal));
  }

  /// Waits for the answer to a call if a majority has confirmed the leader's last entry.
  ///
  /// @throws Finding if the leader goes on without committing that entry
  void requireCommit(Call call, long waitMicros) {
    Position last = network.judge.logs.last(cluster.ledTerm());
    Packets current = APPEND.from(call.node).inTerm(last.term());
    Packets whole = current.and(Packets.reaching(last.index()));
    Packets confirms = YES.and(DELIVERED).and(it -> it.answers(whole));
    int holders = network.senders(sinceMicros, confirms).size() + 1;
    if (holders <= network.nodes.size() / 2 || network.await(waitMicros, call::isAnswered)) {
      return;
    }
    List<Packet> latest = network.sent(network.now() - cluster.timeout, current);
    if (!latest.isEmpty() && latest.stream().allMatch(it -> it.rpc.commit() < last.index())) {
      String message =
          "%s has not answered '%s', although %d nodes have confirmed %s"
              .formatted(call.node, call, holders, last);
      throw of(Requirement.CLIENT_ANSWER, call.node, message, confirms).with(latest.getLast());
    }
  }

  private Finding aboutClients(String fact) {
    Finding finding = new Finding(Requirement.CLIENT_ANSWER, cluster.leader(), fact + period());
    Call call = lastCall();
    return call != null ? finding.with(call.steps) : finding;
  }

  private @Nullable Call lastCall() {
    return network.clients.calls.get("c" + network.clients.calls.size());
  }

  /// The trouble may have begun during the period, so its second half shows it best.
  private long middleMicros() {
    return (sinceMicros + network.now()) / 2;
  }

  private String period() {
    return " in " + (network.now() - sinceMicros) / 1_000_000 + " s";
  }

  private List<Packet> sent(Packets kind) {
    return network.sent(sinceMicros, kind);
  }

  private Finding of(Requirement rule, String node, String message, Packets proof) {
    return new Finding(rule, node, message).with(sent(proof));
  }
}
