package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.PRE_VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.lab.testraft.wire.Dialect;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step.Delivered;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the requests that a reply may answer, for the requests from one node to another one.
///
/// Without `in_reply_to`, replies are counted: each one settles the oldest open request that fits.
/// Threads may swap replies, so a settled request stays a candidate while others are open.
final class ReplyPairing {
  /// The longest time by which a program is assumed to swap two replies.
  private static final long SWAP_MICROS = 1_000_000;

  private static final long OPEN = Long.MAX_VALUE;

  /// The requests, each with the time at which it was settled.
  private final Map<Delivered, Long> requests = new LinkedHashMap<>();

  private final HashSet<Long> terms = new HashSet<>();

  void delivered(Delivered step) {
    Packet packet = step.packet();
    if (packet.is(CAMPAIGN) || (!packet.is(REPLY) && packet.term() > 0)) {
      requests.put(step, OPEN);
    }
    terms.add(packet.is(VOTE.or(APPEND)) ? packet.term() : 0);
  }

  List<Delivered> pair(Packet reply, Dialect dialect) {
    requests.values().removeIf(settled -> settled < reply.micros() - SWAP_MICROS);
    MessageMatcher byKind =
        switch (reply.rpc().kind()) {
          case PRE_VOTE_REPLY -> PRE_VOTE;
          case VOTE_REPLY -> dialect.knows(Rpc.Kind.PRE_VOTE_REPLY) ? VOTE : CAMPAIGN;
          case HEARTBEAT_REPLY -> MessageMatcher.HEARTBEAT;
          default ->
              (dialect.knows(Rpc.Kind.HEARTBEAT_REPLY)
                      ? APPEND.but(MessageMatcher.HEARTBEAT)
                      : APPEND)
                  .or(OTHER);
        };
    MessageMatcher fits =
        reply.inReplyTo() > 0 ? packet -> packet.id() == reply.inReplyTo() : byKind;
    boolean isCertain = reply.inReplyTo() > 0 && those(fits).size() == 1;
    if (reply.rpc().isYes() && terms.contains(reply.term()) && !isCertain) {
      // A right node says yes only in the term of the request, and may have ignored older requests.
      MessageMatcher older = packet -> packet.term() < reply.term() && !packet.is(PRE_VOTE);
      those(fits.and(older)).forEach(delivery -> requests.replace(delivery, OPEN, reply.micros()));
      fits = fits.but(older);
    }
    List<Delivered> fitting = those(fits);
    // An unknown message, such as a snapshot, may or may not get a reply of this kind.
    List<Delivered> unknown = those(fits.and(OTHER));
    unknown.forEach(delivery -> requests.replace(delivery, OPEN, reply.micros()));
    var open =
        fitting.stream().filter(delivery -> requests.getOrDefault(delivery, 0L) == OPEN).toList();
    open.stream()
        .min(Comparator.comparingLong(delivery -> delivery.packet().term()))
        .ifPresent(delivery -> requests.put(delivery, reply.micros()));
    if (open.size() <= 1 && unknown.isEmpty()) {
      fitting.forEach(requests::remove);
    }
    return fitting;
  }

  private List<Delivered> those(MessageMatcher kind) {
    return requests.keySet().stream().filter(delivery -> delivery.packet().is(kind)).toList();
  }
}
