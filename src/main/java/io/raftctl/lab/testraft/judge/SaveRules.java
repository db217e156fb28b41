package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks that one node saves a new vote or entry before its reply (Figure 2, State).
///
/// The format of the saved state is unknown, so a reply only says whether it has changed. That
/// proves a bug only if no other request can have brought the same vote or entry.
final class SaveRules {
  private record Sender(String node, long term) {}

  /// The number of deliveries from each sender, and of each entry.
  private final Map<Sender, Integer> messages = new HashMap<>();

  private final Map<Position, Integer> entries = new HashMap<>();
  private String lastCandidate = "";

  /// A node with a snapshot may accept a request from before it without taking the entries.
  private boolean hasSnapshot;

  private @Nullable Finding first;

  void delivered(Packet packet) {
    messages.merge(new Sender(packet.from(), packet.term()), 1, Integer::sum);
    packet.rpc().entries().forEach(entry -> entries.merge(entry, 1, Integer::sum));
    hasSnapshot |= packet.is(MessageMatcher.SNAPSHOT);
  }

  void reportedSnapshot() {
    hasSnapshot = true;
  }

  void voted(Packet reply) {
    long term = reply.request().term();
    // A program that keeps votedFor in a new term has nothing to save for the same candidate.
    if (reply.isUnsaved()
        && !reply.to().equals(lastCandidate)
        && messages.getOrDefault(new Sender(reply.to(), term), 0) == 1) {
      String act = "voted for %s in term %s before it had saved that vote";
      keep(Requirement.STORED_VOTE.brokenBy(reply, act, reply.to(), term));
    }
    lastCandidate = reply.to();
  }

  void accepted(Packet reply, Leaders leaders) {
    Position last = reply.request().rpc().last();
    if (reply.isUnsaved()
        && !hasSnapshot
        && reply.answers(MessageMatcher.ENTRIES)
        && last.term() > 0
        && entries.getOrDefault(last, 0) == 1
        && !reply.from().equals(leaders.of(last.term()))) {
      keep(Requirement.STORED_LOG.brokenBy(reply, "confirmed %s before it had saved it", last));
    }
  }

  private void keep(Finding finding) {
    first = first == null ? finding : first;
  }

  Optional<Finding> first() {
    return Optional.ofNullable(first);
  }
}
