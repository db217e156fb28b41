package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;

import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.lab.testraft.wire.Step.Delivered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that a leader has a reason for its commit index (§5.3, §5.4.2).
///
/// Programs confirm entries in many ways. So a follower counts for all entries that it has got and
/// not refused, as soon as any later message of it has reached the leader.
public final class CommitRules {
  private record Copy(Delivered request, Position last) {}

  private final int nodes;
  private final List<Copy> unconfirmed = new ArrayList<>();

  /// The last entry that each follower may have confirmed to the leader of each term.
  private final TreeMap<Long, TreeMap<String, Copy>> confirmed = new TreeMap<>();

  /// The last confirmation that has reached each node from each other one.
  private final TreeMap<String, TreeMap<String, Delivered>> lastConfirmations = new TreeMap<>();

  private final List<Step.Answered> acknowledgedWrites = new ArrayList<>();

  /// The highest index that any leader had a reason to commit.
  long possibleIndex;

  CommitRules(int nodes, long base) {
    this.nodes = nodes;
    this.possibleIndex = base;
  }

  void delivered(Delivered step, LeaderLogs logs) {
    Packet packet = step.packet();
    if (packet.is(MessageMatcher.YES) && packet.answers(APPEND)) {
      confirmationsAt(packet.to()).put(packet.from(), step);
    }
    MessageMatcher back = ALL.from(packet.to()).to(packet.from());
    for (Copy copy : List.copyOf(unconfirmed)) {
      if (copy.request.packet().is(back) && copy.request.micros() < packet.micros()) {
        unconfirmed.remove(copy);
        confirm(copy, copy.request.packet().term());
      }
    }
    if (packet.is(APPEND.or(OTHER)) && packet.term() > 0) {
      // An unknown message may carry entries in another form.
      Position last = packet.is(OTHER) ? logs.last(packet.term()) : packet.rpc().last();
      unconfirmed.add(new Copy(step, last));
    }
  }

  private Map<String, Delivered> confirmationsAt(String leader) {
    return lastConfirmations.computeIfAbsent(leader, _ -> new TreeMap<>());
  }

  /// The last confirmation of each follower that has reached a leader since a time.
  public List<Delivered> confirmationsSince(String leader, long micros) {
    return confirmationsAt(leader).values().stream()
        .filter(step -> step.micros() > micros)
        .toList();
  }

  void answered(Step.Answered answer) {
    if (answer.isWrite()) {
      acknowledgedWrites.add(answer);
    }
  }

  void refused(Packet reply) {
    unconfirmed.removeIf(copy -> reply.requests().equals(List.of(copy.request)));
  }

  private void confirm(Copy copy, long term) {
    String follower = copy.request.packet().to();
    copies(term)
        .merge(follower, copy, (old, _) -> old.last.index() < copy.last.index() ? copy : old);
    for (Copy each : copies(term).values()) {
      int holders = holders(term, each.last.index()).size() + 1;
      boolean mayBeOwn = each.last.term() == term || each.last.term() == 0;
      // §5.4.2 allows an entry of an earlier term if all nodes have it.
      if (holders == nodes || (holders > nodes / 2 && mayBeOwn)) {
        possibleIndex = Math.max(possibleIndex, each.last.index());
      }
    }
  }

  /// The followers that may have confirmed an entry to the leader of a term.
  public List<String> holders(long term, long index) {
    return copies(term).values().stream()
        .filter(copy -> copy.last.index() >= index)
        .map(copy -> copy.request.packet().to())
        .toList();
  }

  private Map<String, Copy> copies(long term) {
    return confirmed.computeIfAbsent(term, _ -> new TreeMap<>());
  }

  /// @param sent the message in which the leader first sent the entry; null if there is none
  void committed(Packet append, Position entry, @Nullable Packet sent) {
    if (entry.index() <= possibleIndex) {
      return;
    }
    int holders = holders(append.term(), entry.index()).size() + 1;
    if (holders > nodes / 2) {
      String act = "committed %s before a majority had an entry of its own term %s";
      // The furthest request that each follower may have confirmed.
      var copies = copies(append.term()).values().stream().map(Copy::request).toList();
      throw Requirement.OWN_TERM_COMMIT.brokenBy(append, act, entry, append.term()).with(copies);
    }
    String act = "committed %s, which only %s of %s nodes had confirmed";
    Finding finding = Requirement.MAJORITY_COMMIT.brokenBy(append, act, entry, holders, nodes);
    throw sent == null ? finding : withEventsSince(sent, finding);
  }

  /// Adds the entry's message, the confirmations that the leader has got since, and its first
  /// answer to a client's write.
  private Finding withEventsSince(Packet sent, Finding finding) {
    return finding
        .with(sent)
        .with(confirmationsSince(sent.from(), sent.micros()))
        .with(
            acknowledgedWrites.stream()
                .filter(
                    answer -> answer.micros() > sent.micros() && answer.node().equals(sent.from()))
                .limit(1)
                .toList());
  }
}
