package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step;
import java.util.Comparator;
import java.util.HashSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Follows the log of one node between two bounds: the entries that it may have, because it has got
/// them, and those that it must have, because it has confirmed them (§5.3, §5.4.1).
final class FollowerLog {
  /// The node has all entries up to `last`, until the leader of a later term replaces them.
  private record Promise(Position last, Packet by) {}

  private final Judge judge;
  private final HashSet<Position> received = new HashSet<>();

  /// A snapshot may have brought the entries up to this index.
  private long snapshotIndexMax = Rpc.NO_INDEX;

  /// The highest term whose leader may have changed the log, and the promises in it by time.
  private long term;

  private final TreeMap<Long, Promise> promises = new TreeMap<>();

  /// The time at which the newest of the delivered AppendEntries was sent.
  private long newestMicros;

  /// The last step that can explain a loss: a kill, a snapshot, or a request that lacked promised
  /// entries.
  private @Nullable Step danger;

  FollowerLog(Judge judge) {
    this.judge = judge;
  }

  void delivered(Step.Delivered step) {
    Packet packet = step.packet();
    if (packet.is(OTHER) || packet.rpc().hasSnapshot()) {
      snapshotIndexMax = judge.commits().possibleIndex;
    }
    enter(packet.is(APPEND.or(OTHER)) ? packet.term() : 0);
    received.addAll(packet.rpc().entries());
    Promise promise = promiseBefore(step.micros());
    if (packet.is(APPEND.inTerm(term)) && !packet.rpc().log().isEmpty()) {
      newestMicros = Math.max(newestMicros, packet.micros());
      if (promise != null
          && packet.rpc().last().isOlderThan(promise.last)
          && !isInDanger(promise)) {
        danger = step;
      }
    } else if (packet.is(MessageMatcher.SNAPSHOT.inTerm(term))
        && promise != null
        && !isInDanger(promise)) {
      danger = step;
    }
  }

  private void enter(long leaderTerm) {
    if (leaderTerm > term) {
      term = leaderTerm;
      promises.clear();
    }
  }

  void accepted(Packet reply) {
    if (reply.answers(packet -> !mayHave(packet.rpc().previous(), reply.from()))) {
      Position previous = reply.request().rpc().previous();
      String other =
          received.stream()
              .filter(entry -> entry.index() == previous.index())
              .max(Comparator.comparingLong(Position::term))
              .map(entry -> "; it had got " + entry)
              .orElse("");
      String act = "accepted AppendEntries after %s, which it had never got%s";
      throw Requirement.LOG_MATCHING.brokenBy(reply, act, previous, other);
    }
    // A node may answer a request from before its commit index without taking the entries.
    Position last =
        reply.requests().stream()
            .map(delivery -> delivery.packet().rpc())
            .map(rpc -> mayBeCompacted(rpc) ? rpc.previous() : rpc.last())
            .min(Comparator.comparingLong(Position::index))
            .orElseThrow();
    if (reply.rpc().matchIndex() == Rpc.NO_INDEX || reply.rpc().matchIndex() >= last.index()) {
      promise(reply, last, reply.request().term());
    }
  }

  private boolean mayHave(Position entry, String node) {
    String author = judge.leaders().of(entry.term());
    boolean mayBeOwn = author == null || author.equals(node) || !judge.numbering().isEntry(entry);
    return mayBeOwn || entry.index() <= snapshotIndexMax || received.contains(entry);
  }

  private boolean mayBeCompacted(Rpc append) {
    return append.previous().index() < judge.commits().possibleIndex;
  }

  /// @param by an acceptance, or a leader's request: a leader has the entries that it sends
  void promise(Packet by, Position last, long leaderTerm) {
    enter(leaderTerm);
    Promise before = promiseBefore(by.micros());
    boolean isLess = before != null && last.isOlderThan(before.last);
    if (leaderTerm == term && judge.numbering().isEntry(last) && !isLess) {
      promises.put(by.micros(), new Promise(last, by));
    }
  }

  /// A node may refuse an outdated request, or one from before its snapshot. So a refusal shows a
  /// loss only if the request is the newest one, and if a restart or a late request explains it.
  void refused(Packet reply) {
    Promise promise = promiseBefore(reply.askedMicros());
    boolean isCurrent = reply.term() == term && reply.request().micros() == newestMicros;
    if (promise != null
        && isCurrent
        && isInDanger(promise)
        && reply.answers(packet -> packet.term() == term && !mayBeCompacted(packet.rpc()))
        && reply.answers(packet -> packet.rpc().previous().index() <= promise.last.index())) {
      String act = "no longer had %s, which it had confirmed";
      Position lost = reply.request().rpc().previous();
      throw explained(Requirement.STORED_LOG.brokenBy(reply, act, lost), promise);
    }
  }

  /// @param vote a reply, or the request with which a candidate votes for itself
  void voted(Packet vote) {
    Promise promise = promiseBefore(vote.askedMicros());
    Packet request = vote.is(VOTE) ? vote : vote.request();
    Position last = request.rpc().last();
    if (promise != null
        && request.term() > term
        && !request.rpc().log().isEmpty()
        && judge.logs().meantBy(last).isOlderThan(promise.last)) {
      String deed =
          vote.is(VOTE) ? "asked for votes with" : "voted for " + vote.to() + ", which has";
      String act = deed + " a log that ends with %s, although its own log had %s";
      throw explained(Requirement.UP_TO_DATE_VOTE.brokenBy(vote, act, last, promise.last), promise);
    }
  }

  /// A leader may send its entries before it stores them (thesis §10.2.1).
  void killed(Step step) {
    danger = step;
    promises.values().removeIf(promise -> promise.by.is(APPEND));
  }

  private boolean isInDanger(Promise promise) {
    return danger != null && danger.micros() > promise.by.micros();
  }

  private Finding explained(Finding finding, Promise promise) {
    Requirement rule =
        switch (danger) {
          case Step.Killed _ -> Requirement.STORED_LOG;
          case Step.Delivered step when step.packet().is(OTHER) -> Requirement.STALE_SNAPSHOT;
          case null, default -> Requirement.TRUNCATE_AT_CONFLICT;
        };
    return finding.after(promise.by, danger, rule);
  }

  private @Nullable Promise promiseBefore(long micros) {
    var last = promises.lowerEntry(micros);
    return last == null ? null : last.getValue();
  }
}
