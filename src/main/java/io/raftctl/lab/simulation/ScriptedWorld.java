package io.raftctl.lab.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.raftctl.api.RequestId;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.lab.simulation.client.MembershipRequests;
import io.raftctl.lab.simulation.client.SimulatedClients;
import io.raftctl.lab.simulation.client.SimulatedSession;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.disk.EntryRot;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.recovery.CompetingWorkers;
import io.raftctl.lab.simulation.recovery.ExpiringCounter;
import io.raftctl.lab.simulation.recovery.FullDisks;
import io.raftctl.lab.simulation.recovery.LostBlocks;
import io.raftctl.lab.simulation.recovery.LostValues;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.world.HarmFinder;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.NodePicture;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.store.CommandText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated world for scripts and scenarios: production nodes with simulated disks, network and
/// clocks. Time passes only when a method lets it pass.
///
/// Each [Action] takes effect immediately, whatever the nodes are doing, and is recorded for
/// [#script]. The faults of [#pause] and [#rot] take effect immediately too, but are not recorded.
/// All other faults come from the world's configuration. All rules are checked at every step, and a
/// broken one ends the run with a violation.
public final class ScriptedWorld {

  private static final long UNTIL_RESUMED = Long.MAX_VALUE;
  private static final long TURN_MICROS_MAX = 1_000;

  private final long seed;
  private final World cluster;

  private final SimulatedClients workload;
  private final FaultInjector injector;
  private final ScriptedClient client;
  private final Script.Recorder recorder = new Script.Recorder();
  private final TreeSet<NodeId> begun = new TreeSet<>();
  private long endMicros = -1;

  /// Creates a world whose nodes are down until [#begin].
  public ScriptedWorld(
      long seed, WorldConfig config, RunObservers observers, InjectedBug injectedBug) {
    this.seed = seed;
    cluster = new World(seed, config, observers, injectedBug);

    workload = new SimulatedClients(cluster, seed);
    injector = new FaultInjector(cluster, workload);
    client = new ScriptedClient(this);
  }

  /// Whether a node has taken a step that the missing rule forbids.
  public boolean hasDeviated() {
    HarmFinder harms = cluster.injectedBug().harms();
    return harms != null && harms.hasDeviated();
  }

  /// Starts the nodes of the cluster.
  public void begin() {
    begun.addAll(cluster.voters());
    cluster.voters().forEach(id -> cluster.node(id).start());
  }

  long seed() {
    return seed;
  }

  World cluster() {
    return cluster;
  }

  /// The time since the start of the world.
  public long nowMicros() {
    return cluster.nowMicros();
  }

  /// The numbers of the run so far.
  public Simulation.Report report() {
    return new Simulation.Report(
        seed,
        cluster.trace().hash(),
        cluster.steps(),
        nowMicros(),
        workload.acknowledged(),
        workload.reads());
  }

  /// Performs an action; false if it is impossible in the current state.
  public boolean perform(Action action) {
    recorder.moveTo(cluster.steps(), nowMicros());
    if (!injector.isPossible(action)) {
      return false;
    }
    recorder.add(action);
    injector.perform(action);
    if (action instanceof Action.Start(NodeId started)) {
      begun.add(started);
    }
    return true;
  }

  /// Sends a request of a client.
  ///
  /// @param ended called when the client stops waiting for the answer
  void ask(Action.Ask ask, Runnable ended) {
    recorder.moveTo(cluster.steps(), nowMicros());
    recorder.add(ask);
    workload.send(ask, ended);
  }

  /// The actions so far.
  Script script() {
    boolean settles = endMicros >= 0;
    return recorder.script(seed, cluster.config(), settles ? endMicros : nowMicros(), settles);
  }

  /// Ends all faults and starts all nodes. They must agree within a minute, or later if elections
  /// are slow, and all answers to clients must be right. Finally one node crashes, and a new
  /// cluster is created from its disk, as if all other machines were lost. Then the node starts
  /// again.
  public void settle() {
    endMicros = nowMicros();
    cluster.note("faults end");
    injector.perform(new Action.Heal());
    cluster.network().endFaults();
    for (SimulatedNode machine : cluster.machines()) {
      machine.endFaults();
      machine.start();
      begun.add(machine.id());
    }
    cluster.beginSettling();
    FinalAgreement agreement = new FinalAgreement(cluster);
    boolean agrees = agreement.await();
    if (agrees) {
      if (leader().isPresent()) {
        workload.store().checkAtEnd();
      }
      // This check comes last, because its reads must not wait behind those of other clients.
      if (cluster.config().links().areLong()) {
        agreement.requireStable();
      }
    }
    workload.checkAtEnd();
    boolean hasNewestFormats =
        leader().filter(id -> members(id).formats() == FormatVersion.NEWEST).isPresent();
    if (agrees && cluster.config().core().isToScale() && hasNewestFormats) {
      RandomGenerator random = RandomSources.of(seed, "recovery");
      new LostBlocks(cluster, RandomSources.of(seed, "blocks")).check();
      new FullDisks(cluster, random).check();
      new LostValues(cluster, random).check();
      new ExpiringCounter(cluster, random).check();
      new CompetingWorkers(cluster, random).check();
    }
    recoverOne();
  }

  /// Creates a new cluster from the data of one machine. The machine's own node restarts.
  private void recoverOne() {
    List<SimulatedNode> survivors =
        cluster.machines().stream()
            .filter(node -> node.running() && node.remembers() && !node.lostDisk())
            .toList();
    if (!survivors.isEmpty()) {
      int chosen = RandomSources.of(seed, "survivor").nextInt(survivors.size());
      SimulatedNode survivor = survivors.get(chosen);
      survivor.recoverCluster();
      survivor.start();
    }
  }

  /// All nodes, running or not, including those that may be added later.
  public List<NodeId> nodes() {
    return cluster.nodes();
  }

  /// All nodes that have been started.
  public List<NodeId> begun() {
    return List.copyOf(begun);
  }

  /// Lets time pass.
  public void pass(long micros) {
    cluster.pass(micros);
  }

  /// Lets time pass until the condition holds, which is checked after each event; false if it does
  /// not hold in time.
  public boolean passUntil(BooleanSupplier so, long micros) {
    long deadline = cluster.nowMicros() + micros;
    while (!so.getAsBoolean()) {
      if (!cluster.runNext(deadline)) {
        return so.getAsBoolean();
      }
    }
    return true;
  }

  public NodePicture picture(NodeId id) {
    return new NodePicture(cluster.node(id));
  }

  /// The directions that are cut, each as `FROM>TO`.
  public SortedSet<String> cutLinks() {
    return cluster.network().cutLinks();
  }

  /// Delays the messages that a node sends from now on.
  public void delay(NodeId sender, long micros) {
    cluster.network().delay(sender, micros);
  }

  /// Ends the election timeouts of running nodes, and lets time pass until they have noticed it.
  public void timeOut(List<NodeId> nodes, long microsMax) {
    List<NodeStatus> before = nodes.stream().map(id -> picture(id).status()).toList();
    long jump = 10 * cluster.config().core().electionMicros();
    nodes.forEach(node -> perform(new Action.Jump(node, jump)));
    Predicate<NodeStatus> waits =
        it ->
            it.term() == picture(it.id()).status().term()
                && it.role() == picture(it.id()).status().role();
    passUntil(() -> before.stream().noneMatch(waits), microsMax);
  }

  /// Sends a request to a node once, and lets time pass until the node has taken it.
  public void send(NodeId to, List<String> words, Consumer<Answer> answered) {
    String command = CommandText.join(words);
    long call = cluster.history().nextNumber();
    cluster.events().asks(nowMicros(), to, call, command);
    Consumer<Answer> done =
        answer -> {
          cluster.events().answered(nowMicros(), call, answer);
          answered.accept(answer);
        };
    SimulatedNode node = cluster.node(to);
    if (words.getFirst().equals("get")) {
      node.read(command.getBytes(UTF_8), Consistency.LINEARIZABLE, done);
    } else {
      SimulatedSession session = workload.newSession(known(to), false);
      node.submit(session.header(session.next()), command.getBytes(UTF_8), done);
    }
    passUntil(() -> node.run() == null || !node.run().hasInput(), TURN_MICROS_MAX);
  }

  /// The members as the node knows them.
  public Configuration members(NodeId id) {
    return cluster.node(id).members();
  }

  /// The reports that the members would send now. A node that is down or paused sends none.
  public Observation observe() {
    SortedSet<String> cutLinks = cluster.network().cutLinks();
    List<NodeReport> reports = new ArrayList<>();
    for (SimulatedNode node : cluster.machines()) {
      NodeReport report = node.report(cutLinks);
      if (report != null) {
        reports.add(report);
      }
    }
    Configuration members =
        reports.stream()
            .max(NodeReport.NEWEST_LOG_LAST)
            .map(best -> members(new NodeId(best.id())))
            .orElse(Configuration.EMPTY);
    reports.removeIf(report -> !members.contains(new NodeId(report.id())));
    TreeSet<String> voters = new TreeSet<>();
    members.voters().forEach(voter -> voters.add(voter.value()));
    List<String> oldVoters = members.outgoing().stream().map(NodeId::value).toList();
    return new Observation(voters, oldVoters, reports, new TreeSet<>());
  }

  /// The leader by [Observation#leader()].
  public Optional<NodeId> leader() {
    return observe().leader().map(leader -> new NodeId(leader.id()));
  }

  /// Pauses a process until it is resumed; messages wait. False if it is down, or was paused by
  /// this method already. A pause with an end is extended.
  public boolean pause(NodeId id) {
    SimulatedNode node = cluster.node(id);
    if (!node.running() || node.pausedUntilMicros() == UNTIL_RESUMED) {
      return false;
    }
    node.pauseUntil(UNTIL_RESUMED);
    return true;
  }

  /// Resumes a process; false if it is not paused.
  public boolean resume(NodeId id) {
    SimulatedNode node = cluster.node(id);
    if (!node.isPaused()) {
      return false;
    }
    node.pauseUntil(0);
    return true;
  }

  /// Damages the data of an entry on the disk of a node that is down; false if the disk does not
  /// hold them.
  public boolean rot(NodeId id, long index) {
    SimulatedNode node = cluster.node(id);
    EntryId hit =
        EntryRot.inject(node.storage(), new SplittableRandom(index), it -> it.index() == index);
    if (hit != null) {
      cluster.note(id, hit + " is corrupt on the disk of " + id);
      cluster.safety().disk(id).rots(hit);
    }
    return hit != null;
  }

  /// Sends a command as a client that repeats it whenever this is allowed.
  ///
  /// @param at the node that is asked first; null for the leader
  public Answer submit(String command, @Nullable NodeId at, long micros) {
    SimulatedSession session = workload.newSession(known(at), false);
    RequestId id = session.next();
    RequestHeader header = session.header(id);
    byte[] bytes = command.getBytes(UTF_8);
    long floor = workload.answeredIndex();
    Answer last =
        client.ask(command, at, micros, true, (node, answer) -> node.submit(header, bytes, answer));
    if (!hasDeviated()) {
      workload.onScriptedWrite(id, floor, last);
    }
    return last;
  }

  /// A commit index that a client may know: that of the node that it asks, if this node leads.
  private long known(@Nullable NodeId asked) {
    return Optional.ofNullable(asked)
        .filter(id -> picture(id).actsAs(NodeRole.LEADER))
        .or(this::leader)
        .map(id -> picture(id).status().log().commitIndex())
        .orElse(0L);
  }

  /// Reads as a client.
  public Answer read(byte[] query, Consistency consistency, @Nullable NodeId at, long micros) {
    String command = new String(query, UTF_8);
    // A stale read may return older data than earlier answers. So may a lease read after a clock
    // was moved.
    long floor = consistency == Consistency.LINEARIZABLE ? workload.answeredIndex() : 0;
    Answer last =
        client.ask(
            command, at, micros, false, (node, answer) -> node.read(query, consistency, answer));
    if (last instanceof Answer.Done done && !hasDeviated()) {
      workload.onScriptedRead(command, floor, done);
    }
    return last;
  }

  /// Removes nodes as an operator.
  public Answer remove(List<NodeId> leaving, @Nullable NodeId at, long micros) {
    String command = "remove " + leaving.stream().map(NodeId::value).collect(joining(" "));
    return client.ask(command, at, micros, true, (node, answer) -> removeAt(node, leaving, answer));
  }

  private static void removeAt(SimulatedNode node, List<NodeId> leaving, Consumer<Answer> answer) {
    Configuration members = node.members();
    TreeSet<NodeId> voters = new TreeSet<>(members.voters());
    TreeSet<NodeId> learners = new TreeSet<>(members.learners());
    leaving.forEach(voters::remove);
    leaving.forEach(learners::remove);
    SortedMap<NodeId, String> addresses = MembershipRequests.addresses(node, members);
    addresses.keySet().removeAll(leaving);
    TreeSet<NodeId> joining = new TreeSet<>(members.joining());
    leaving.forEach(joining::remove);
    node.change(members, new MembershipChange(voters, learners, joining, addresses), answer);
  }

  /// Adds a node as an operator; it becomes a voter once it has caught up.
  public Answer add(NodeId joining, long micros) {
    return client.ask(
        "add " + joining, null, micros, true, (node, answer) -> addAt(node, joining, answer));
  }

  private void addAt(SimulatedNode leader, NodeId joining, Consumer<Answer> answer) {
    Configuration members = leader.members();
    TreeSet<NodeId> learners = new TreeSet<>(members.learners());
    TreeSet<NodeId> all = new TreeSet<>(members.joining());
    learners.add(joining);
    all.add(joining);
    SortedMap<NodeId, String> addresses = MembershipRequests.addresses(leader, members);
    addresses.put(joining, cluster.node(joining).address().toString());
    leader.change(
        members, new MembershipChange(members.voters(), learners, all, addresses), answer);
  }

  /// Requests a transfer of leadership as an operator. The states of the nodes show whether it
  /// succeeded.
  public void transfer(NodeId target) {
    leader().ifPresent(leader -> cluster.node(leader).transfer(target));
  }
}
