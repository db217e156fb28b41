package io.raftctl.raft.kit;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Several cores, and the messages between them in the order in which they were sent.
///
/// Nothing happens by itself. The test advances the time of each node, delivers, drops, duplicates
/// and reorders messages, syncs disks, and crashes nodes. After each step [CoreInvariants] checks
/// all nodes.
public final class CoreCluster {
  /// A direction of a link.
  private record Link(NodeId from, NodeId to) {}

  private final TreeMap<NodeId, CoreNode> nodes = new TreeMap<>();
  private final List<Message> wire = new ArrayList<>();
  private final List<Link> cuts = new ArrayList<>();
  private final CoreInvariants invariants = new CoreInvariants();
  private Consumer<Message> arrivals = _ -> {};
  private Consumer<CoreNode> steps = _ -> {};
  private long lastTicket;
  private boolean isChecked = true;

  /// A cluster of nodes 1 to `nodes`, which have never run.
  public CoreCluster(int nodes) {
    this(RaftConfig.Features.PAPER, RaftConfig.Limits.DEFAULT, nodes);
  }

  public CoreCluster(RaftConfig.Features features, int nodes) {
    this(features, RaftConfig.Limits.DEFAULT, nodes);
  }

  public CoreCluster(RaftConfig.Features features, RaftConfig.Limits limits, int nodes) {
    this(features, limits, Collections.nCopies(nodes, "").toArray(String[]::new));
  }

  /// The first `voters` nodes are a cluster, and the others wait to be added to it.
  public CoreCluster(
      RaftConfig.Features features, RaftConfig.Limits limits, int voters, int nodes) {
    for (int node = 1; node <= nodes; node++) {
      RaftConfig config = Shorthand.config(node, node <= voters ? voters : 0, features, limits);
      CoreNode core = new CoreNode(config, HardState.INITIAL, List.of());
      this.nodes.put(core.id, core);
    }
  }

  /// The same, with messages that contain the incarnations of the nodes.
  public static CoreCluster withIncarnations(int voters, int nodes) {
    return withIncarnations(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, voters, nodes);
  }

  public static CoreCluster withIncarnations(
      RaftConfig.Features features, RaftConfig.Limits limits, int voters, int nodes) {
    return withIncarnations(features, limits, voters, nodes, HardState.INITIAL, List.of());
  }

  /// A cluster of nodes 1 to `nodes` that was recovered from this log and has not run since.
  public static CoreCluster recovered(int nodes, String log) {
    List<Entry> entries = Shorthand.log(log);
    HardState hardState = new HardState(entries.getLast().term() + 1, null);
    return withIncarnations(
        RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, nodes, nodes, hardState, entries);
  }

  /// The same with a [RestoreEntry] for each node, whose revision is the number of the node.
  ///
  /// @param lastIndex the last entry of the old cluster in `log`
  public static CoreCluster restored(int nodes, String log, long lastIndex) {
    CoreCluster cluster = recovered(nodes, log);
    for (int node = 1; node <= nodes; node++) {
      cluster
          .node(node)
          .restore(new RaftConfig.Restored(lastIndex, 1, new RestoreEntry(node, false)));
    }
    return cluster;
  }

  private static CoreCluster withIncarnations(
      RaftConfig.Features features,
      RaftConfig.Limits limits,
      int voters,
      int nodes,
      HardState hardState,
      List<Entry> entries) {
    CoreCluster cluster = new CoreCluster(0);
    for (int node = 1; node <= nodes; node++) {
      RaftConfig config =
          Shorthand.config(node, 100L * node, node <= voters ? voters : 0, features, limits);
      CoreNode core = new CoreNode(config, hardState, entries);
      cluster.nodes.put(core.id, core);
    }
    return cluster;
  }

  /// One node for each log, written as in the paper; all are in the latest term of any log.
  public CoreCluster(RaftConfig.Features features, RaftConfig.Limits limits, String... logs) {
    long term = 0;
    for (String log : logs) {
      for (Entry entry : Shorthand.log(log)) {
        term = Math.max(term, entry.term());
      }
    }
    for (int node = 1; node <= logs.length; node++) {
      RaftConfig config = Shorthand.config(node, logs.length, features, limits);
      HardState hardState = new HardState(term, null);
      CoreNode core = new CoreNode(config, hardState, Shorthand.log(logs[node - 1]));
      nodes.put(core.id, core);
    }
  }

  public static CoreCluster ofLogs(String... logs) {
    return new CoreCluster(RaftConfig.Features.PAPER, RaftConfig.Limits.DEFAULT, logs);
  }

  public Collection<CoreNode> nodes() {
    return nodes.values();
  }

  public CoreNode node(int node) {
    return node(Shorthand.id(node));
  }

  public CoreNode node(NodeId id) {
    CoreNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("no node " + id);
    }
    return node;
  }

  public Raft raft(int node) {
    return node(node).raft();
  }

  /// Passes each message to `arrivals` right before it is delivered.
  public void observe(Consumer<Message> arrivals) {
    this.arrivals = arrivals;
  }

  /// Passes each node to `steps` after each of its turns.
  public void observeSteps(Consumer<CoreNode> steps) {
    this.steps = steps;
  }

  /// Lets time pass at a node without messages until it campaigns.
  public void timeout(int node) {
    at(node, CoreNode::timeout);
  }

  public void tick(int node, int ticks) {
    at(node, it -> it.tick(ticks));
  }

  /// Lets time pass at a leader, and delivers the heartbeats and their answers.
  public void tickWithHeartbeats(int leader, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      tick(leader, 1);
      deliver(every(Message.Heartbeat.class));
      deliver(every(Message.HeartbeatReply.class));
    }
  }

  /// The same, but node `deaf` receives nothing.
  public void tickWithoutHeartbeatsTo(int leader, int deaf, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      tick(leader, 1);
      drop(to(deaf));
      deliver(every(Message.Heartbeat.class));
      deliver(every(Message.HeartbeatReply.class));
    }
  }

  /// Lets time pass until the leader sends its next heartbeat.
  public void heartbeat(int node) {
    tick(node, Shorthand.HEARTBEAT_TICKS);
  }

  /// Lets a node campaign, and delivers all messages. If its log is empty and a voter is absent, it
  /// needs several rounds of pre-votes.
  public void campaign(int node) {
    int rounds = 0;
    do {
      assert rounds < 20 : "node " + node + " gets no pre-votes";
      timeout(node);
      deliverAll();
      rounds++;
    } while (raft(node).role() == NodeRole.PRE_CANDIDATE && raft(node).last().index() == 0);
  }

  /// @return the proposal's ticket
  public long propose(int node, String command) {
    long ticket = ++lastTicket;
    at(node, it -> it.propose(ticket, command));
    return ticket;
  }

  /// @return the read's ticket
  public long read(int node) {
    return read(node, Consistency.LINEARIZABLE);
  }

  public long read(int node, Consistency consistency) {
    long ticket = ++lastTicket;
    at(node, it -> it.step(new Input.Read(ticket, consistency)));
    return ticket;
  }

  /// @return the ticket of a transfer to `target`, or to any peer if it is 0
  public long transfer(int node, int target) {
    long ticket = ++lastTicket;
    NodeId wished = target == 0 ? null : Shorthand.id(target);
    at(node, it -> it.step(new Input.Transfer(ticket, wished)));
    return ticket;
  }

  /// Requests a change of the members that the leader `node` knows, and delivers the round of
  /// heartbeats that the request waits for.
  ///
  /// @param voters ids with commas between
  /// @return the ticket
  public long change(int node, String voters, String learners) {
    long ticket = requestChange(node, voters, learners);
    deliver(every(Message.Heartbeat.class).and(sentBy(node)));
    deliver(every(Message.HeartbeatReply.class).and(to(node)));
    return ticket;
  }

  /// Requests such a change, without the round of heartbeats.
  public long requestChange(int node, String voters, String learners) {
    return requestChange(
        node,
        new MembershipChange(
            Shorthand.nodes(voters), Shorthand.nodes(learners), new TreeSet<>(), new TreeMap<>()));
  }

  /// Requests learners that get a vote once they have caught up.
  public long join(int node, String voters, String learners) {
    SortedSet<NodeId> joining = Shorthand.nodes(learners);
    return requestChange(
        node, new MembershipChange(Shorthand.nodes(voters), joining, joining, new TreeMap<>()));
  }

  private long requestChange(int node, MembershipChange change) {
    long ticket = ++lastTicket;
    at(node, it -> it.step(new Input.ChangeMembers(ticket, it.raft().members(), change)));
    return ticket;
  }

  /// Sets the clocks of all nodes, in thousandths of a tick, without any ticks.
  public void clock(long milliTicks) {
    for (CoreNode node : nodes()) {
      node.step(new Input.Clock(milliTicks));
      stepped(node);
    }
  }

  public void slowDisk(int node) {
    node(node).slowDisk();
  }

  public void fastDisk(int node) {
    at(node, CoreNode::fastDisk);
  }

  /// Leaves so many free bytes on the node's disk, as [DiskSpace#bytesOf] counts them.
  public void fill(int node, long bytes) {
    at(node, it -> it.room(new DiskSpace(true, bytes, 0)));
  }

  /// Ends the shortage of space on the node's disk.
  public void makeRoom(int node) {
    at(node, it -> it.room(DiskSpace.AMPLE));
  }

  public void sync(int node) {
    at(node, CoreNode::sync);
  }

  public void sync(int node, long turn) {
    at(node, it -> it.sync(turn));
  }

  public void crash(int node) {
    at(node, CoreNode::crash);
    invariants.forget(node(node).id);
  }

  /// Lets a node take a snapshot of everything that it has applied.
  public void snapshot(int node) {
    at(node, CoreNode::snapshot);
  }

  /// Crashes a node, and starts it again on a disk that has lost these entries.
  public void restartWithout(int node, long... lost) {
    crash(node);
    for (long index : lost) {
      node(node).disk.damage(index);
    }
    restart(node);
  }

  /// Crashes a node, and starts it again with only the `kept` oldest snapshots.
  public void restartWithoutSnapshots(int node, int kept) {
    crash(node);
    node(node).disk.loseSnapshots(kept);
    restart(node);
  }

  /// Crashes a node, and starts it again without its term and vote.
  public void restartWithoutHardState(int node) {
    crash(node);
    node(node).disk.loseHardState();
    restart(node);
  }

  /// Crashes a node, and starts it again on an earlier [MemoryDisk#copy] of its disk.
  public void rollBack(int node, MemoryDisk copy) {
    crash(node);
    invariants.keepFormerDisk(node(node));
    node(node).disk.replaceWith(copy);
    restart(node);
  }

  /// Ends the checks of Figure 3, before a fault that Raft cannot survive.
  public void endChecks() {
    isChecked = false;
  }

  public void restart(int node) {
    at(node, CoreNode::restart);
  }

  /// Crashes a node, and starts it again with a release that understands the newest formats.
  public void upgrade(int node) {
    upgrade(node, FormatVersion.NEWEST);
  }

  public void upgrade(int node, int formats) {
    crash(node);
    at(node, core -> core.upgrade(formats));
  }

  /// Messages on the way, oldest first.
  public List<Message> wire() {
    return List.copyOf(wire);
  }

  /// Allows only messages within the same group from now on; messages on their way between groups
  /// are lost.
  ///
  /// @param groups such as `1 | 2 3`; other nodes are isolated
  public void cut(String groups) {
    heal();
    for (CoreNode from : nodes()) {
      for (CoreNode to : nodes()) {
        if (!together(groups, from.id, to.id)) {
          cuts.add(new Link(from.id, to.id));
        }
      }
    }
    wire.removeIf(this::isCut);
  }

  /// Cuts the direction from `from` to `to`, in addition to existing cuts; messages on their way
  /// there are lost.
  public void cutLink(int from, int to) {
    cuts.add(new Link(Shorthand.id(from), Shorthand.id(to)));
    wire.removeIf(this::isCut);
  }

  private static boolean together(String groups, NodeId one, NodeId other) {
    for (String group : groups.split("\\|", -1)) {
      List<String> members = List.of(group.strip().split(" +", -1));
      if (members.contains(one.value()) && members.contains(other.value())) {
        return true;
      }
    }
    return false;
  }

  public void heal() {
    cuts.clear();
  }

  /// Delivers messages until none is on the way.
  public void deliverAll() {
    for (int delivered = 0; !wire.isEmpty(); delivered++) {
      assert delivered < 100_000 : "the nodes never stop sending messages";
      deliver(wire.removeFirst());
    }
  }

  /// Delivers the matching messages that are on the way now, in their order.
  public void deliver(Predicate<Message> which) {
    take(which).forEach(this::deliver);
  }

  /// Delivers the oldest of these messages only.
  public void deliverNext(Predicate<Message> which) {
    Message next = wire.stream().filter(which).findFirst().orElseThrow();
    wire.remove(next);
    deliver(next);
  }

  public void drop(Predicate<Message> which) {
    take(which);
  }

  /// Duplicates the matching messages; the copies arrive last.
  public void duplicate(Predicate<Message> which) {
    wire.addAll(wire.stream().filter(which).toList());
  }

  /// Reverses the order of the matching messages, and lets them arrive last.
  public void reverse(Predicate<Message> which) {
    wire.addAll(take(which).reversed());
  }

  /// Removes the matching messages from the wire, for a later [#deliver(Message)].
  public List<Message> take(Predicate<Message> which) {
    List<Message> taken = wire.stream().filter(which).toList();
    wire.removeIf(which);
    return taken;
  }

  /// Delivers one message, which may be old or from an unknown sender. It is lost if the receiver
  /// is down or the link is cut.
  public void deliver(Message message) {
    CoreNode receiver = node(message.to());
    if (receiver.up() && !isCut(message)) {
      arrivals.accept(message);
      CoreNode sender = nodes.get(message.from());
      if (sender == null) {
        receiver.receive(message);
      } else {
        receiver.receive(message, sender);
      }
      stepped(receiver);
    }
  }

  /// Restarts the node with an empty disk; its earlier messages are lost.
  public void wipe(int node) {
    wipe(node, false);
  }

  public void wipe(int node, boolean mayRejoin) {
    CoreNode lost = node(node);
    drop(sentBy(node));
    invariants.forget(lost.id);
    invariants.keepFormerDisk(lost);
    nodes.put(lost.id, lost.wiped(mayRejoin));
  }

  public static Predicate<Message> to(int node) {
    return message -> message.to().equals(Shorthand.id(node));
  }

  public static Predicate<Message> sentBy(int node) {
    return message -> message.from().equals(Shorthand.id(node));
  }

  public static Predicate<Message> every(Class<? extends Message> type) {
    return type::isInstance;
  }

  private void at(int node, Consumer<CoreNode> action) {
    CoreNode acting = node(node);
    action.accept(acting);
    stepped(acting);
  }

  private void stepped(CoreNode node) {
    node.takeSent().stream().filter(message -> !isCut(message)).forEach(wire::add);
    steps.accept(node);
    if (isChecked) {
      invariants.check(nodes.values());
    }
  }

  private boolean isCut(Message message) {
    return cuts.contains(new Link(message.from(), message.to()));
  }
}
