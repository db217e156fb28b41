package io.raftctl.client.stream.logic;

import io.raftctl.client.stream.logic.StreamSender.Sending;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The requests of a stream client: waiting, sent, or to be sent again. No command runs twice.
/// Commands run in the order in which they were added, except those whose outcome stays unknown.
/// Reads keep no order.
///
/// A node appends the commands of a stream in the order in which they were sent, but it may refuse
/// some, for example because it no longer leads. After the first refusal nothing is sent until
/// every sent request has its outcome or the stream has ended. Then the requests without an outcome
/// are sent again, first and in their order. Each command names its predecessor ([#take]), so it
/// does not run if the predecessor was lost; and each has its sequence number in the session, so it
/// does not run twice.
///
/// A request is in `waiting`, `sent` or `refused` until its outcome is known. One thread owns this;
/// it does no input or output.
final class InFlight {

  private static final long NONE = Long.MAX_VALUE;

  private final Deque<StreamRequest> waiting = new ArrayDeque<>();

  /// By sequence, on the current stream. Requests are sent in that order.
  private final SequencedMap<Long, StreamRequest> sent = new LinkedHashMap<>();

  /// By sequence: to be sent again on the next stream.
  private final TreeMap<Long, StreamRequest> refused = new TreeMap<>();

  /// Commands that may be in a log, because the outcome of an earlier attempt is unknown.
  private final TreeSet<Long> doubtful = new TreeSet<>();

  private long lastAdded;

  /// The last command that was sent on the current stream, or 0.
  private long lastSent;

  /// The last command of the session that is done, or 0.
  private long lastDone;

  /// The first command of the session whose outcome stayed unknown.
  private long firstUnknown = NONE;

  void add(StreamRequest request) {
    assert request.sequence() > lastAdded;
    lastAdded = request.sequence();
    waiting.add(request);
  }

  /// The next requests to send; none while a refusal holds the rest back.
  List<Sending> take(int countMax, int bytesMax) {
    List<Sending> taken = new ArrayList<>();
    int bytes = 0;
    while (refused.isEmpty() && taken.size() < countMax && !waiting.isEmpty()) {
      StreamRequest next = waiting.getFirst();
      bytes += next.command().length;
      if (bytes > bytesMax && !taken.isEmpty()) {
        break;
      }
      waiting.removeFirst();
      sent.put(next.sequence(), next);
      taken.add(new Sending(next, next.readOnly() ? 0 : follow(next.sequence())));
    }
    return taken;
  }

  private long follow(long sequence) {
    long before = lastSent > 0 ? lastSent : lastDone;
    lastSent = sequence;
    return before < sequence ? before : 0;
  }

  /// Requests of the session below this sequence are neither sent nor queried again.
  long settledBelow() {
    long lowest = Math.min(firstUnknown, lastAdded + 1);
    lowest = sent.isEmpty() ? lowest : Math.min(lowest, sent.sequencedKeySet().getFirst());
    lowest = refused.isEmpty() ? lowest : Math.min(lowest, refused.firstKey());
    return waiting.isEmpty() ? lowest : Math.min(lowest, waiting.getFirst().sequence());
  }

  /// Removes a request that was done, and returns it; null if it is not in flight.
  @Nullable StreamRequest done(long sequence) {
    StreamRequest request = sent.remove(sequence);
    if (request != null && !request.readOnly()) {
      doubtful.remove(sequence);
      lastDone = Math.max(lastDone, sequence);
    }
    return request;
  }

  /// Removes a request that ends without having been done, and returns it; null if it is not in
  /// flight.
  @Nullable StreamRequest remove(long sequence) {
    return sent.remove(sequence);
  }

  /// Whether some attempt of the command may be in a log. A read never is.
  boolean isDoubtful(long sequence) {
    return doubtful.contains(sequence);
  }

  boolean hasDoubtful() {
    return !doubtful.isEmpty();
  }

  /// Ends a request that was removed.
  ///
  /// @return whether its outcome is unknown
  boolean giveUp(StreamRequest request) {
    boolean unknown = doubtful.remove(request.sequence());
    if (unknown) {
      firstUnknown = Math.min(firstUnknown, request.sequence());
    }
    return unknown;
  }

  /// Records that an attempt was certainly not accepted. It may be repeated.
  void refuse(long sequence) {
    StreamRequest request = sent.remove(sequence);
    if (request != null) {
      refused.put(sequence, request);
    }
  }

  /// Records that none of the sent requests was accepted on this stream.
  void refuseAll() {
    refused.putAll(sent);
    sent.clear();
  }

  /// Records that the outcome of an attempt is unknown. It may be repeated.
  void doubt(long sequence) {
    StreamRequest request = sent.get(sequence);
    if (request != null) {
      markDoubtful(request);
      refuse(sequence);
    }
  }

  /// Records that the stream has ended. The outcome of all sent requests is then unknown.
  void lose() {
    sent.values().forEach(this::markDoubtful);
    refuseAll();
  }

  /// Puts the refused and lost requests first, to be sent on a new stream.
  void rewind() {
    assert sent.isEmpty() : "requests of the old stream may still get their outcomes";
    refused.descendingMap().values().forEach(waiting::addFirst);
    refused.clear();
    lastSent = 0;
  }

  /// Moves all requests to a new session.
  void renew() {
    assert sent.isEmpty() && doubtful.isEmpty() : "a request in doubt keeps its session";
    lastSent = 0;
    lastDone = 0;
    firstUnknown = NONE;
  }

  /// Removes and returns the requests whose time is over. If they were sent, their outcome is
  /// unknown.
  ///
  /// @param spareNanos the time that a request needs to be sent; one with less is removed too
  List<StreamRequest> expire(long nowNanos, long spareNanos) {
    List<StreamRequest> expired = expire(sent.values(), nowNanos);
    expired.forEach(this::markDoubtful);
    expired.addAll(expire(refused.values(), nowNanos + spareNanos));
    expired.addAll(expire(waiting, nowNanos + spareNanos));
    return expired;
  }

  /// Removes and returns the requests after a sequence that are not sent.
  List<StreamRequest> abandonAfter(long sequence) {
    Collection<StreamRequest> later = refused.tailMap(sequence, false).values();
    List<StreamRequest> abandoned = new ArrayList<>(later);
    later.clear();
    waiting.stream().filter(request -> request.sequence() > sequence).forEach(abandoned::add);
    waiting.removeIf(request -> request.sequence() > sequence);
    return abandoned;
  }

  /// Whether every sent request has its outcome.
  boolean isSettled() {
    return sent.isEmpty();
  }

  /// Whether a refusal holds the rest back.
  boolean isHeld() {
    return !refused.isEmpty();
  }

  /// Whether there is anything left to send.
  boolean hasUnsent() {
    return !waiting.isEmpty() || !refused.isEmpty();
  }

  private void markDoubtful(StreamRequest request) {
    if (!request.readOnly()) {
      doubtful.add(request.sequence());
    }
  }

  /// Removes and returns the expired requests. They come first, because all requests have the same
  /// time limit.
  private static List<StreamRequest> expire(Collection<StreamRequest> ordered, long nowNanos) {
    List<StreamRequest> expired = new ArrayList<>();
    Iterator<StreamRequest> requests = ordered.iterator();
    while (requests.hasNext()) {
      StreamRequest request = requests.next();
      if (request.deadlineNanos() - nowNanos > 0) {
        break;
      }
      requests.remove();
      expired.add(request);
    }
    return expired;
  }
}
