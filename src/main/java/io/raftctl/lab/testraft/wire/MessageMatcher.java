package io.raftctl.lab.testraft.wire;

import java.util.List;
import java.util.function.Predicate;

/// Selects packets, as in `VOTE.from(node)`.
@FunctionalInterface
public interface MessageMatcher extends Predicate<Packet> {
  MessageMatcher ALL = _ -> true;
  MessageMatcher NONE = _ -> false;
  MessageMatcher DELIVERED = packet -> packet.deliveredMicros() != Long.MAX_VALUE;
  MessageMatcher VOTE = packet -> packet.rpc().kind() == Rpc.Kind.VOTE;
  MessageMatcher PRE_VOTE = packet -> packet.rpc().kind() == Rpc.Kind.PRE_VOTE;
  MessageMatcher CAMPAIGN = VOTE.or(PRE_VOTE);
  MessageMatcher APPEND = packet -> packet.rpc().kind() == Rpc.Kind.APPEND;
  MessageMatcher ENTRIES = packet -> packet.rpc().log().size() > 1;

  /// A heartbeat of its own type, which names no entry.
  MessageMatcher HEARTBEAT = APPEND.and(packet -> packet.rpc().log().isEmpty());

  MessageMatcher HEARTBEAT_REPLY = packet -> packet.rpc().kind() == Rpc.Kind.HEARTBEAT_REPLY;
  MessageMatcher OTHER = packet -> packet.rpc().kind() == Rpc.Kind.OTHER;
  MessageMatcher SNAPSHOT = packet -> packet.rpc().hasSnapshot();
  MessageMatcher REPLY = ALL.but(CAMPAIGN).but(APPEND).but(OTHER);
  MessageMatcher YES = REPLY.and(packet -> packet.rpc().isYes());

  @Override
  default MessageMatcher and(Predicate<? super Packet> other) {
    return packet -> test(packet) && other.test(packet);
  }

  @Override
  default MessageMatcher or(Predicate<? super Packet> other) {
    return packet -> test(packet) || other.test(packet);
  }

  default MessageMatcher but(MessageMatcher other) {
    return and(other.negate());
  }

  default MessageMatcher from(String node) {
    return and(packet -> packet.from().equals(node));
  }

  default MessageMatcher to(String node) {
    return and(packet -> packet.to().equals(node));
  }

  default MessageMatcher inTerm(long term) {
    return and(packet -> packet.term() == term);
  }

  /// The replies that may answer such a request.
  default MessageMatcher answering(MessageMatcher request) {
    return and(packet -> packet.requests().stream().anyMatch(step -> step.packet().is(request)));
  }

  /// The packets from and to a node.
  static MessageMatcher at(String node) {
    return ALL.from(node).or(ALL.to(node));
  }

  static MessageMatcher between(String node, List<String> others) {
    return at(node)
        .and(packet -> others.contains(packet.from().equals(node) ? packet.to() : packet.from()));
  }

  /// The AppendEntries after whose acceptance a follower has the entry at an index.
  static MessageMatcher reaching(long index) {
    return APPEND.and(packet -> packet.rpc().last().index() >= index);
  }
}
