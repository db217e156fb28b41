package io.raftctl.node;

import io.raftctl.node.NodeRequest.Query;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.statemachine.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests of clients that this node has not answered yet.
///
/// Any thread may call [#open], [#query] and [#settle]. Only the loop's thread calls the others,
/// except [#close], which is called after that thread has ended. Every request gets exactly one
/// outcome. Time is counted in the loop's ticks.
public final class PendingRequests implements WaitingClients {
  /// The most requests that are checked in one tick, or answered at once after a leader lost its
  /// quorum. The limit leaves the loop time for its other work, however many requests wait.
  static final int PER_TICK = 4096;

  private record Request(
      Consumer<? super Answer> done,
      @Nullable Query query,
      long lastTick,
      Cancellation cancellation) {}

  /// A proposal of this node and its entry. `older` is a proposal at the same index from an earlier
  /// term of this node.
  private record Placed(long ticket, EntryId id, @Nullable Placed older) {}

  private final AtomicLong lastTicket = new AtomicLong();
  private final ConcurrentHashMap<Long, Request> requests = new ConcurrentHashMap<>();

  private final ForwardedWrites forwarded = new ForwardedWrites();

  /// Proposals by index that are in the log and have no outcome yet.
  private SequencedMap<Long, Placed> placed = new LinkedHashMap<>();

  /// Proposals whose outcome this node cannot learn any more, and whose clients are still to be
  /// answered.
  private final ArrayDeque<Unknown> unknown = new ArrayDeque<>();

  private record Unknown(SequencedMap<Long, Placed> places, String reason) {}

  /// Iterates over the requests to find those that timed out.
  private Iterator<Map.Entry<Long, Request>> search = Collections.emptyIterator();

  private volatile long tick;

  /// The entry to which the program has given no reply for a while; 0 if there is none. Owned by
  /// the loop.
  private long unanswered;

  /// Any thread may call.
  public ForwardedWrites forwarded() {
    return forwarded;
  }

  /// How many ticks have passed.
  long ticks() {
    return tick;
  }

  /// Sets the entry that the errors of timed-out requests name as the reason.
  ///
  /// @param entry the entry without a reply; 0 if there is none
  void waitFor(long entry) {
    unanswered = entry;
  }

  /// Registers a request.
  ///
  /// @param ticks its time limit
  /// @return the input for the loop
  public Input.Request open(NodeRequest request, long ticks, Consumer<? super Answer> done) {
    return open(request, ticks, Cancellation.NEVER, done);
  }

  Input.Request open(
      NodeRequest request, long ticks, Cancellation cancellation, Consumer<? super Answer> done) {
    long ticket = lastTicket.incrementAndGet();
    requests.put(
        ticket,
        new Request(done, request instanceof Query it ? it : null, tick + ticks, cancellation));
    return switch (request) {
      case NodeRequest.Submit it ->
          new Input.Propose(ticket, CommandEnvelope.encode(it.command()), it.term(), false);
      case NodeRequest.Transfer it -> new Input.Transfer(ticket, it.target());
      case NodeRequest.ChangeMembers it ->
          new Input.ChangeMembers(ticket, it.before(), it.change());
      case NodeRequest.Read it -> new Input.Read(ticket, it.consistency());
      case Query _ -> new Input.Read(ticket, Consistency.LINEARIZABLE);
    };
  }

  /// The inputs without the requests whose clients have given up. These are answered.
  List<Input> withoutCancelled(List<Input> inputs) {
    List<Input> kept = new ArrayList<>(inputs.size());
    for (Input input : inputs) {
      if (input instanceof Input.Request request && isCancelled(request.ticket())) {
        settle(request.ticket(), new Answer.Unavailable("the client has cancelled the request"));
      } else {
        kept.add(input);
      }
    }
    return kept;
  }

  private boolean isCancelled(long ticket) {
    Request request = requests.get(ticket);
    return request != null && request.cancellation.isCancelled();
  }

  /// The number of requests without an outcome.
  public int size() {
    return requests.size();
  }

  @Override
  public @Nullable Query query(long ticket) {
    Request request = requests.get(ticket);
    return request == null ? null : request.query;
  }

  @Override
  public boolean awaits(Entry entry) {
    for (Placed at = placed.get(entry.index()); at != null; at = at.older) {
      if (requests.containsKey(at.ticket)) {
        return true;
      }
    }
    return forwarded.awaits(entry);
  }

  void accepted(Effects.Accepted accepted) {
    EntryId id = accepted.id();
    placed.merge(
        id.index(),
        new Placed(accepted.ticket(), id, null),
        (older, newer) -> new Placed(newer.ticket, newer.id, older));
  }

  void refused(Effects.Refused refused) {
    settle(
        refused.ticket(),
        switch (refused.reason()) {
          case NOT_LEADER -> new Answer.NotLeader(refused.leader());
          case BUSY -> new Answer.Unavailable("the node has too many unfinished requests");
          case NO_ROOM ->
              new Answer.Unavailable(
                  "the disk of node %s, which leads, is full; make room on it"
                      .formatted(refused.leader()),
                  true);
          case NO_ROOM_AT_QUORUM ->
              new Answer.Unavailable(
                  "the disk or the memory of too many nodes is full; make room on those that"
                      + " 'raftctl status' names",
                  true);
          case TRANSFERRING -> new Answer.Unavailable("the leadership is being transferred");
          case NO_TARGET ->
              new Answer.Unavailable(
                  "the leadership can only go to another voter that answers the leader and has free"
                      + " disk space");
          case CHANGE_UNDER_WAY ->
              new Answer.Unavailable("another change of the members is in progress");
          case MEMBERS_CHANGED ->
              new Answer.Unavailable("the members have changed meanwhile; see 'raftctl member ls'");
          case INVALID_CHANGE ->
              new Answer.Denied(
                  "this change of the members is not possible", "see 'raftctl member ls'");
          case NOT_CAUGHT_UP ->
              new Answer.Unavailable(
                  "a new voter has not caught up, or does not answer the leader");
          case NO_QUORUM ->
              new Answer.Denied(
                  "no majority of the remaining voters, or of the current ones, answers the leader",
                  "start the voters that are down, or remove them in the same change");
          case TARGET_BEHIND ->
              new Answer.Unavailable(
                  "the target did not get the whole log in time, so the leader still leads");
          case TOO_LATE ->
              new Answer.Indeterminate(
                  "the target has not won its election in time; it may still win");
        });
  }

  void transferred(Effects.Transferred transferred) {
    Reply reply = Reply.ok(transferred.target().value());
    settle(transferred.ticket(), new Answer.Done(EntryId.NONE, reply));
  }

  /// Called when this leader has stepped down without a new term, for example because it has lost
  /// contact with a majority. The outcome of its proposals is unknown then.
  void steppedDown() {
    SequencedMap<Long, Placed> lost = placed;
    placed = new LinkedHashMap<>();
    giveUp(lost, "the leader stepped down before the commit");
  }

  /// Answers the clients of these proposals that the outcome is unknown: some at once, the others
  /// in later ticks.
  private void giveUp(SequencedMap<Long, Placed> places, String reason) {
    unknown.addLast(new Unknown(places, reason));
    answerUnknown();
  }

  private void answerUnknown() {
    for (int count = 0; count < PER_TICK && !unknown.isEmpty(); count++) {
      Unknown next = unknown.getFirst();
      Map.Entry<Long, Placed> first = next.places.pollFirstEntry();
      if (first == null) {
        unknown.removeFirst();
        continue;
      }
      for (Placed at = first.getValue(); at != null; at = at.older) {
        settle(at.ticket, new Answer.Indeterminate(next.reason));
      }
    }
  }

  /// Called when these reads have been passed to the applier. Calls `delayed` for those of the
  /// first [#PER_TICK] reads that have no outcome yet, because their answers take time.
  void passedToApplier(List<Effects.ReadIndex> reads) {
    for (Effects.ReadIndex read : reads.subList(0, Math.min(reads.size(), PER_TICK))) {
      if (query(read.ticket()) instanceof NodeRequest.Read slow) {
        slow.delayed().run();
      }
    }
  }

  @Override
  public void applied(Entry entry, Answer outcome) {
    forwarded.applied(entry, outcome);
    for (Placed at = placed.remove(entry.index()); at != null; at = at.older) {
      settle(
          at.ticket,
          at.id.equals(entry.id())
              ? outcome
              : new Answer.Unavailable(
                  "another leader replaced the entry of the request in the log"));
    }
  }

  /// The outcome of the skipped commands is unknown here.
  @Override
  public void skippedTo(long index) {
    forwarded.skipped();
    SequencedMap<Long, Placed> skipped = new LinkedHashMap<>(placed);
    skipped.keySet().removeIf(at -> at > index);
    placed.keySet().removeIf(at -> at <= index);
    giveUp(skipped, "this node continued from a snapshot; the request may or may not be applied");
  }

  @Override
  public void settle(long ticket, Answer outcome) {
    Request request = requests.remove(ticket);
    if (request != null) {
      request.done.accept(outcome);
    }
  }

  /// Counts a tick and answers requests that timed out; this may be up to ten ticks late, and later
  /// if there are many requests. A proposal may still be committed; a read has no effect in any
  /// case.
  void tick() {
    long now = tick + 1; // Only the loop writes it.
    tick = now;
    answerUnknown();
    forwarded.endEarlierTerms();
    if (!search.hasNext() && now % 10 == 0) {
      search = requests.entrySet().iterator();
    }
    List<Long> late = new ArrayList<>();
    for (int seen = 0; seen < PER_TICK && search.hasNext(); seen++) {
      Map.Entry<Long, Request> next = search.next();
      if (next.getValue().lastTick <= now) {
        late.add(next.getKey());
      }
    }
    if (unanswered == 0) {
      end(
          late,
          "the read got no answer in time: no quorum confirmed it, or the state machine is slow",
          "the request was not committed and applied in time; it may still be");
    } else {
      end(
          late,
          "the program has not replied to entry %d, and answers no read before that"
              .formatted(unanswered),
          "the request was not applied in time: the program has not replied to entry %d"
              .formatted(unanswered));
    }
  }

  /// Answers all requests, because the node stops.
  public void close() {
    end(
        new ArrayList<>(requests.keySet()),
        "the node stopped before it answered the read",
        "the node stopped while the request was in progress; it may still take effect");
  }

  /// Answers these requests in the order of their arrival.
  ///
  /// @param ofReads why the reads among them have failed
  /// @param ofOthers why the outcome of the others is unknown
  private void end(List<Long> tickets, String ofReads, String ofOthers) {
    tickets.sort(null);
    for (long ticket : tickets) {
      boolean read = query(ticket) != null;
      settle(ticket, read ? new Answer.Unavailable(ofReads) : new Answer.Indeterminate(ofOthers));
    }
  }
}
