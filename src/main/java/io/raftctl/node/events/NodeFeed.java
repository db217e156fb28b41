package io.raftctl.node.events;

import io.raftctl.node.NodeLoop;
import io.raftctl.node.events.Event.ProcessChange;
import io.raftctl.node.events.EventRing.Numbered;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.transport.Link;
import io.raftctl.transport.LinkFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The events of a real node, for readers on other threads.
///
/// Without readers it keeps only rare events: refused votes, and changes of processes, roles,
/// leaders, terms, votes, voters, links and obstacles. With readers it also reports the events that
/// [LiveChoice] chooses, up to 500 a second. States from a time without readers are marked as
/// [NodeState#unrecorded].
///
/// The thread of the node's loop writes. It never waits for a reader, and creates no text.
public final class NodeFeed {
  private static final int EVENTS_PER_SECOND_MAX = 500;
  private static final int RARE_MAX = 4096;
  private static final int RECENT_MAX = 2048;

  /// The node keeps reporting for this long after its last reader has gone, since a reader that has
  /// only lost its connection comes back.
  private static final long LINGER_MICROS = 10_000_000;

  /// The settings that decide which links are cut.
  private record LinkSettings(boolean blocked, List<Link> single, Configuration members) {
    static final LinkSettings NONE = new LinkSettings(false, List.of(), Configuration.EMPTY);

    boolean match(LinkFaults faults) {
      return blocked == faults.blocked() && single.equals(faults.links());
    }
  }

  private final NodeId id;
  private final LinkFaults faults;
  private final LongSupplier clockMicros;
  private final BooleanSupplier programFails;
  private final EventRing rare = new EventRing(RARE_MAX);
  private final EventRing recent = new EventRing(RECENT_MAX);

  // These fields belong to the thread of the loop.
  private final NodeEvents events;
  private final RateLimit limit = new RateLimit(EVENTS_PER_SECOND_MAX, EVENTS_PER_SECOND_MAX / 2);
  private final LiveChoice choice = new LiveChoice(this::hasReaders);
  private final TreeMap<NodeId, MessageSummary> refusals = new TreeMap<>();
  private @Nullable NodeLoop loop;

  /// The number of events so far, including those that an [Event.Gap] counts.
  private long number;

  /// The time of the last turn.
  private long turnedMicros;

  /// Whether the last turn had readers. If not, the commits in this turn may be old, and the last
  /// reported indexes too.
  private boolean hadReaders;

  /// The number of events that were left out since the last reported one.
  private long leftOut;

  /// The state in the last rare event.
  private NodeState rareState = NodeState.NEW;

  // These fields are used by other threads, too.
  private final Queue<Message> snapshotParts = new ConcurrentLinkedQueue<>();
  private volatile LinkSettings links = LinkSettings.NONE;
  private volatile NodeState state = NodeState.NEW;

  /// The number of turns since the start that had readers.
  private volatile long turnsWithReaders;

  private volatile boolean hasReaders;
  private volatile long readersUntilMicros;
  private volatile long viewedUntilMicros;
  private volatile Runnable wake = () -> {};

  /// @param clockMicros the time since 1970, which never goes back
  /// @param programFails whether the program that is the state machine does not run, or does not
  ///   answer; called in each turn
  public NodeFeed(
      NodeId id, LinkFaults faults, LongSupplier clockMicros, BooleanSupplier programFails) {
    this.id = id;
    this.faults = faults;
    this.clockMicros = clockMicros;
    this.programFails = programFails;
    this.events = new NodeEvents(id, choice, this::add);
  }

  /// The node is about to take its first turn. The thread that starts the node calls this method,
  /// and the thread of the loop those up to [#turned]; any thread may call [#open].
  ///
  /// @param wake lets the loop take a turn soon; any thread may call it
  public void starts(NodeLoop started, long tickMicros, Runnable wake) {
    loop = started;
    this.wake = wake;
    events.starts(clockMicros.getAsLong(), started, tickMicros);
  }

  /// The next turn has these inputs.
  public void arrived(List<Input> inputs) {
    for (Input input : inputs) {
      if (input instanceof Input.Received received) {
        reportArrival(received.message());
      }
    }
  }

  /// The node sends these messages. Those over cut links are lost. Another thread may call it with
  /// parts of a snapshot, which are reported in the next turn.
  public void sends(List<Message> messages) {
    for (Message message : messages) {
      if (message instanceof Message.WithChunk part) {
        if (hasReaders) {
          snapshotParts.add(part);
        }
      } else if (NodeEvents.refuses(message) || isChosen(message, message.to())) {
        reportSending(message);
      }
    }
  }

  private void reportArrival(Message message) {
    if (message instanceof Message.FromCandidate || isChosen(message, message.from())) {
      events.receives(clockMicros.getAsLong(), message);
    }
  }

  private boolean hasReaders() {
    return hasReaders;
  }

  private boolean isChosen(Message message, NodeId peer) {
    return choice.takesMessage(turnedMicros, message, peer);
  }

  private void reportSending(Message message) {
    long now = clockMicros.getAsLong();
    if (events.sends(now, message) && faults.cutsTo(message.to())) {
      events.loses(now, message);
    }
  }

  /// The node has taken a turn.
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes `turnsWithReaders`.
  public void turned() {
    NodeLoop running = loop;
    if (running == null) {
      return;
    }
    for (Message part = snapshotParts.poll(); part != null; part = snapshotParts.poll()) {
      if (isChosen(part, part.to())) {
        reportSending(part);
      }
    }
    long now = clockMicros.getAsLong();
    turnedMicros = now;
    Configuration members = running.raft().members();
    if (!links.match(faults) || !Objects.equals(members, links.members)) {
      links = new LinkSettings(faults.blocked(), faults.links(), members);
      events.links(now, peers(members, faults::cutsTo), peers(members, faults::cutsFrom));
    }
    boolean hasReadersNow = hasReaders;
    events.programFails(programFails.getAsBoolean());
    events.turned(now);
    hadReaders = hasReadersNow;
    if (state.unrecorded() == hasReadersNow) {
      add(new Event(now, id, null, state)); // The first reader has come, or the last one has gone.
    }
    if (hasReadersNow) {
      if (leftOut > 0 && limit.allows(now)) {
        addGap(now);
      }
      turnsWithReaders++;
      hasReaders = now < readersUntilMicros;
      choice.setViewed(now < viewedUntilMicros);
    }
  }

  private List<NodeId> peers(Configuration members, Predicate<NodeId> chosen) {
    return members.members().stream()
        .filter(peer -> !peer.equals(id) && chosen.test(peer))
        .toList();
  }

  private void add(Event reported) {
    // Without a reader in the last turn, these commits may be old. Then only the state is reported.
    Event event =
        marked(
            reported.what() instanceof Event.Commits && !hadReaders
                ? new Event(reported.atMicros(), reported.node(), null, reported.now())
                : reported,
            !hadReaders);
    if (event.now() != null) {
      state = event.now();
    }
    boolean isRare = isRare(event);
    if (!isRare && !hasReaders) {
      return;
    }
    if (!isRare && !limit.allows(event.atMicros())) {
      leftOut++;
      return;
    }
    if (leftOut > 0) {
      addGap(event.atMicros());
    }
    Numbered numbered = new Numbered(++number, event);
    recent.add(numbered);
    if (isRare) {
      rare.add(numbered);
    }
  }

  /// The event with this mark in its state, if it has one.
  private static Event marked(Event event, boolean unrecorded) {
    NodeState now = event.now();
    return now == null || now.unrecorded() == unrecorded
        ? event
        : new Event(event.atMicros(), event.node(), event.what(), now.withUnrecorded(unrecorded));
  }

  private void addGap(long nowMicros) {
    number += leftOut;
    recent.add(new Numbered(number, new Event(nowMicros, id, new Event.Gap(leftOut), state)));
    leftOut = 0;
  }

  /// Whether the event is kept for later readers. Repeated refusals are not kept, because a removed
  /// node asks for votes forever.
  private boolean isRare(Event event) {
    if (event.what() instanceof Event.Sends(NodeId to, MessageSummary message)) {
      return isRefusal(message) && !isSameRefusal(message, refusals.put(to, message));
    }
    NodeState now = event.now();
    if (now == null
        || (!(event.what() instanceof ProcessChange) && now.equalsExceptLogAndTimeout(rareState))) {
      return false;
    }
    rareState = now;
    return true;
  }

  private static boolean isRefusal(MessageSummary message) {
    return message.detail() instanceof MessageSummary.Vote vote && !vote.granted();
  }

  private static boolean isSameRefusal(MessageSummary message, @Nullable MessageSummary last) {
    return last != null && message.kind() == last.kind() && message.id() == last.id();
  }

  /// A new reader, which gets the kept events first.
  public Reader open(Purpose purpose) {
    return new Reader(purpose);
  }

  /// Reads the events in their order. One thread uses it, and calls [#next] again and again; while
  /// it does, the node reports its events.
  public final class Reader {
    private final long firstTurn = turnsWithReaders;
    private final Purpose purpose;
    private long last;

    private Reader(Purpose purpose) {
      this.purpose = purpose;
      keepReporting();
      wake.run();
    }

    private void keepReporting() {
      long until = clockMicros.getAsLong() + LINGER_MICROS;
      readersUntilMicros = until;
      if (purpose == Purpose.VIEW) {
        viewedUntilMicros = until;
      }
      hasReaders = true;
      if (!links.match(faults)) {
        wake.run(); // An idle node would report the cut links much later.
      }
    }

    /// Whether the node has taken a turn since this reader came, so that [#state] is up to date.
    public boolean isCurrent() {
      return turnsWithReaders > firstTurn;
    }

    /// The events since the last call. Of the events that were replaced before they could be read,
    /// only rare ones are included, and an [Event.Gap] after them counts the others. The first call
    /// reports no such gap.
    public List<Event> next() {
      keepReporting();
      List<Numbered> found = recent.after(last);
      List<Event> events = new ArrayList<>();
      long first = found.isEmpty() ? 0 : firstNumber(found.getFirst());
      if (first > last + 1) {
        for (Numbered event : rare.after(last)) {
          if (event.number() < first) {
            events.add(marked(event.event(), true)); // The changes after it were replaced.
          }
        }
        long missed = first - 1 - last - events.size();
        if (last > 0 && missed > 0) {
          long at = found.getFirst().event().atMicros();
          events.add(new Event(at, id, new Event.Gap(missed), null));
        }
      }
      found.forEach(event -> events.add(event.event()));
      last = found.isEmpty() ? last : found.getLast().number();
      return events;
    }

    private static long firstNumber(Numbered event) {
      return event.event().what() instanceof Event.Gap(long count)
          ? event.number() - count + 1
          : event.number();
    }

    /// The present state of the node as an event; null if it has not started yet.
    public @Nullable Event state() {
      NodeState now = state;
      return now.equals(NodeState.NEW) ? null : new Event(clockMicros.getAsLong(), id, null, now);
    }
  }
}
