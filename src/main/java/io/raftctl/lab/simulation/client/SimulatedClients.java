package io.raftctl.lab.simulation.client;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.ShownStates;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.StoreRequest;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Answer;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.events.Event.Conclusion;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Raft;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.RequestFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Clients that write and read, and check every answer.
///
/// The committed log defines the order of operations. The answer to a write contains its index in
/// the log, and the answer to a read the index up to which it is current. The history is
/// linearizable if each answer agrees with the log at its index, and if its index is not lower than
/// any index that a client knew when the request was sent.
public final class SimulatedClients {
  private record Write(RequestId request, long index) {}

  /// The numbers that this class can increment: the next one surely has 64 bits.
  private static final Pattern SMALL_NUMBER = Pattern.compile("[0-9]{1,18}");

  private final World world;

  private final long seed;

  /// By number.
  private final SortedMap<Integer, SimulatedClient> clients = new TreeMap<>();

  /// The value of each key after each write, by index.
  private final SortedMap<String, TreeMap<Long, String>> versions = new TreeMap<>();

  /// Keys with writes that this class does not model. Their values are not checked.
  private final SortedSet<String> foreign = new TreeSet<>();

  /// Whether a request to the store with revisions has run.
  private boolean usesStore;

  private long versionsUpTo;

  /// The highest index in any answer so far.
  private long answeredIndex;

  private final List<Write> acknowledged = new ArrayList<>();
  private final List<RequestId> neverApplied = new ArrayList<>();

  /// The indexes of acknowledged writes in ordered sessions, by session and sequence.
  private final SortedMap<Long, TreeMap<Long, Long>> ordered = new TreeMap<>();

  private final ShownStates shown = new ShownStates("index");
  private final StoreClients store;
  private long lastSession;
  private long reads;

  public SimulatedClients(World world, long seed) {
    this.world = world;

    this.seed = seed;
    this.store = new StoreClients(world, seed);
  }

  /// Sends a request of a client.
  ///
  /// @param ended called when the client stops waiting for the answer
  public void send(Action.Ask ask, Runnable ended) {
    if (ask.request() instanceof Action.Request.Store(StoreRequest kind)) {
      store.send(ask.client() + "." + ask.number(), kind);
      ended.run(); // Each request to the store has a client of its own.
      return;
    }
    clients
        .computeIfAbsent(ask.client(), client -> new SimulatedClient(client, seed, world, this))
        .send(ask, ended);
  }

  /// The clients that use revisions.
  public StoreClients store() {
    return store;
  }

  ShownStates shown() {
    return shown;
  }

  public long acknowledged() {
    return acknowledged.size();
  }

  public long reads() {
    return reads;
  }

  /// Creates a session with the commit index of a random node.
  SimulatedSession newSession(RandomGenerator random) {
    Raft raft = world.anyNode(random).raft();
    return newSession(raft == null ? 0 : raft.commitIndex(), random.nextBoolean());
  }

  /// @param known a commit index that a node has reported
  public SimulatedSession newSession(long known, boolean ordered) {
    return new SimulatedSession(++lastSession, known, ordered);
  }

  /// The node that a client asks: mostly the leader, because clients follow hints to it; sometimes
  /// any node.
  SimulatedNode target(RandomGenerator random) {
    Optional<SimulatedNode> leader = random.nextInt(4) > 0 ? world.anyLeader() : Optional.empty();
    return leader.orElseGet(() -> world.anyNode(random));
  }

  /// The highest index in any answer so far. An operation that starts now must not get a lower
  /// index.
  public long answeredIndex() {
    return answeredIndex;
  }

  void onDone(SimulatedWrite write, long index, Reply reply) {
    onRan(write, index, reply);
    if (ReplyGate.isSkipped(reply)) {
      return;
    }
    checkOrder(write.id.toString(), index, write.floor + 1);
    acknowledged.add(new Write(write.id, index));
    world.coverage().reach(Mark.DONE_AFTER_UNKNOWN_OUTCOME, write.doubtful ? 1 : 0);
    if (write.session.ordered()) {
      checkTurn(write.id, index);
    }
  }

  /// A client learns that its request ran at this index with this reply.
  void onRan(SimulatedWrite write, long index, Reply reply) {
    if (ReplyGate.isSkipped(reply)) {
      onNeverApplied(write);
      return;
    }
    checkRan(write, index, reply);
    Object answer = write.counts() ? (Object) Long.valueOf(reply.text()) : reply.text();
    write.call.done(answer, world.nowMicros());
    ended(write.call, Conclusion.DONE, reply.text());
  }

  private void checkRan(SimulatedWrite write, long index, Reply reply) {
    Long ran = world.safety().indexOf(write.id);
    Violation.unless(
        ran != null && ran == index, "acknowledged: %s at %d, and ran at %s", write.id, index, ran);
    String expected = write.counts() ? valueAt(write.key, index) : "OK";
    Violation.unless(
        foreign.contains(write.key) || (reply.ok() && reply.text().equals(expected)),
        "first reply: %s was answered %s instead of %s",
        write.id,
        reply,
        expected);
  }

  /// Checks that the completed writes of an ordered session are in order.
  private void checkTurn(RequestId id, long index) {
    TreeMap<Long, Long> turns = ordered.computeIfAbsent(id.session(), _ -> new TreeMap<>());
    Map.Entry<Long, Long> before = turns.lowerEntry(id.sequence());
    Map.Entry<Long, Long> behind = turns.higherEntry(id.sequence());
    Violation.unless(
        (before == null || before.getValue() < index)
            && (behind == null || behind.getValue() > index),
        "order: %s ran at %d, its neighbours at %s and %s",
        id,
        index,
        before,
        behind);
    turns.put(id.sequence(), index);
  }

  /// Records that a request was reported as not applied. [#checkAtEnd] checks that it has not run.
  void onNeverApplied(SimulatedWrite write) {
    neverApplied.add(write.id);
    write.call.nothing(world.nowMicros());
    ended(write.call, Conclusion.NOT_APPLIED, null);
  }

  /// Records a request in the history.
  ClientHistory.Call ask(long client, String function, String key, @Nullable Object in) {
    ClientHistory.Call call = world.history().call(client, function, key, in, world.nowMicros());
    world.trace().show(call.who(), call::toString);
    world.events().asks(world.nowMicros(), null, call.number(), call.command());
    return call;
  }

  private void ended(ClientHistory.Call call, Conclusion outcome, @Nullable String reply) {
    world.trace().show(call.who(), call::toString);
    world.events().answered(world.nowMicros(), call.number(), outcome, reply);
  }

  void onUnknown(SimulatedWrite write) {
    world.coverage().reach(Mark.OUTCOME_UNKNOWN);
    world.events().answered(world.nowMicros(), write.call.number(), Conclusion.INDETERMINATE, null);
  }

  /// The nodes have forgotten a request whose client still needs the reply. So its session must
  /// have expired, which is impossible while all sessions are within the default limits.
  void onExpired(RequestId id) {
    SessionLimits limits = world.config().core().sessions();
    Violation.unless(
        !limits.equals(SessionLimits.DEFAULT) || lastSession > limits.sessionsMax(),
        "sessions: %s is forgotten, but no session can have expired",
        id);
    world.coverage().reach(Mark.SESSION_EXPIRED);
  }

  /// Checks that the request had not run when the log was applied up to this index.
  void checkNotApplied(RequestId id, long asOf) {
    Long ran = world.safety().indexOf(id);
    Violation.unless(
        ran == null || ran > asOf,
        "outcome: %s was not applied at %d, and ran at %s",
        id,
        asOf,
        ran);
  }

  /// @param call null if the answer may be old
  void onRead(ClientHistory.@Nullable Call call, String key, long floor, long index, Reply reply) {
    if (call != null) {
      call.done(reply.ok() ? reply.text() : null, world.nowMicros());
      ended(call, Conclusion.DONE, reply.text());
    }
    checkOrder("a read of " + key, index, floor);
    String expected = valueAt(key, index);
    boolean right = expected == null ? !reply.ok() : Reply.ok(expected).equals(reply);
    Violation.unless(
        right || foreign.contains(key) || (usesStore && RandomStoreRequests.mayWrite(key)),
        "read: %s at %d is %s, read as %s",
        key,
        index,
        expected,
        reply);
    reads++;
  }

  /// A read that was not answered.
  void onNoRead(ClientHistory.@Nullable Call call) {
    if (call != null) {
      call.nothing(world.nowMicros());
      ended(call, Conclusion.NOT_APPLIED, null);
    }
  }

  /// A command of the script has ended.
  ///
  /// @param floor [#answeredIndex()] before the first attempt
  public void onScriptedWrite(RequestId id, long floor, Answer answer) {
    if (answer instanceof Answer.Done done) {
      checkOrder(id.toString(), done.id().index(), floor + 1);
    } else if (answer instanceof Answer.Known) {
      onExpired(id);
    }
  }

  /// A read of the script was answered.
  ///
  /// @param floor [#answeredIndex()] before the first attempt; 0 if the answer may be old
  public void onScriptedRead(String command, long floor, Answer.Done done) {
    List<String> words = CommandText.split(command);
    long index = done.id().index();
    if (words.getFirst().equals("get")) {
      onRead(null, words.getLast(), floor, index, done.reply());
    } else {
      checkOrder(command, index, floor);
    }
  }

  private void checkOrder(String what, long index, long least) {
    Violation.unless(
        index >= least,
        "real time: %s has index %d, but earlier answers require at least %d",
        what,
        index,
        least);
    answeredIndex = Math.max(answeredIndex, index);
  }

  /// The value of a key after the entry at `index`, which must be committed.
  private @Nullable String valueAt(String key, long index) {
    while (versionsUpTo < index) {
      versionsUpTo++;
      Entry entry = world.safety().committed(versionsUpTo);
      if (entry != null && world.safety().hasRun(versionsUpTo)) {
        run(versionsUpTo, CommandEnvelope.decode(entry.data()));
      }
    }
    Map.Entry<Long, String> version = versions(key).floorEntry(index);
    return version == null ? null : version.getValue();
  }

  private void run(long index, SessionCommand command) {
    byte[] bytes = command.machineCommand();
    if (bytes == null) {
      Violation.unless(
          command instanceof SessionCommand.ChangeAccess, "a cancelled request ran: %s", command);
      return;
    }
    if (RequestFormat.isRequest(bytes)) {
      usesStore = true; // StoreClients check it.
      return;
    }
    List<String> words = CommandText.split(new String(bytes, StandardCharsets.UTF_8));
    String verb = words.getFirst();
    NavigableMap<Long, String> key = versions(words.get(1));
    String before = key.isEmpty() ? "0" : key.lastEntry().getValue();
    if (verb.equals("put") && words.size() == 3) {
      key.put(index, words.get(2));
    } else if (verb.equals("incr") && words.size() == 2 && SMALL_NUMBER.matcher(before).matches()) {
      key.put(index, Long.toString(Long.parseLong(before) + 1));
    } else {
      foreign.add(words.get(1));
    }
  }

  private NavigableMap<Long, String> versions(String key) {
    return versions.computeIfAbsent(key, _ -> new TreeMap<>());
  }

  /// Checks at the end that every acknowledged write has the index in its answer, and that requests
  /// reported as not applied have not run.
  public void checkAtEnd() {
    for (Write write : acknowledged) {
      Long index = world.safety().indexOf(write.request);
      Violation.unless(
          index != null && index == write.index, "lost: %s is at %s", write.request, index);
    }
    for (RequestId request : neverApplied) {
      Long ran = world.safety().indexOf(request);
      Violation.unless(ran == null, "refused and applied: %s ran at %s", request, ran);
    }
  }
}
