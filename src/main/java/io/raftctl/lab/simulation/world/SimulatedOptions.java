package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.api.status.Members;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.raft.NodeId;
import io.raftctl.service.lifecycle.InitialMembers;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.service.peers.PeerSettings;
import io.raftctl.storage.Disk;
import io.raftctl.transport.Expulsion;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The command line of a simulated node: the options of `raftctl node`, or the flags of `raftctl
/// etcd`.
public final class SimulatedOptions implements InitialMembers.Flags {
  private final SimulatedNode node;
  private final World world;
  private final NodeId id;

  /// The nodes in `--peers`; null for the usual ones.
  private @Nullable SortedMap<NodeId, Address> peers;

  /// The addresses in `--join`. A running node sees their changes.
  private final List<Address> join = new CopyOnWriteArrayList<>();

  private String cluster = SimulatedNode.CLUSTER;
  private boolean isOfEtcdCommand;

  /// Whether `raftctl node` has `--bootstrap-majority`. Scripts need it, because they may cut links
  /// before the first election.
  private boolean bootstrapsWithMajority = true;

  /// The content of the file `initial-cluster`; null if there is none.
  private @Nullable InitialMembers stored;

  /// The options for the next start alone, with which the node returns to its cluster; or null.
  private @Nullable PeerSettings returning;

  SimulatedOptions(SimulatedNode node, World world, NodeId id) {
    this.node = node;
    this.world = world;
    this.id = id;
  }

  void setPeers(@Nullable SortedMap<NodeId, Address> others) {
    peers = others;
  }

  void setCluster(String name) {
    cluster = name;
  }

  void useEtcdCommand() {
    isOfEtcdCommand = true;
  }

  void waitForAllPeers() {
    bootstrapsWithMajority = false;
  }

  public void joinThrough(List<Address> addresses) {
    join.clear();
    join.addAll(addresses);
  }

  /// @return whether the next start returns to that cluster
  boolean returnTo(Expulsion.FormerCluster former) {
    returning = ofNodeCommand().returningTo(former);
    return returning != null;
  }

  /// The options of one start.
  ///
  /// @param given as the command line has them
  /// @param running the same, with the addresses that a founder gets when it has moved
  /// @param voters the members of a new cluster; empty if the node waits to be added
  record Start(PeerSettings given, PeerSettings running, List<NodeId> voters) {}

  Start nextStart(Disk disk) throws IOException {
    PeerSettings once = returning;
    returning = null;
    if (once == null && !isOfEtcdCommand) {
      PeerSettings given = ofNodeCommand();
      PeerSettings running =
          new PeerSettings(cluster, id, given.members(), join, false, bootstrapsWithMajority);
      return new Start(
          given, running, isFounder() ? List.copyOf(given.members().keySet()) : List.of());
    }
    PeerSettings chosen = once == null ? ofEtcdCommand(disk) : once;
    return new Start(
        chosen,
        chosen,
        chosen.join().isEmpty() ? List.copyOf(chosen.members().keySet()) : List.of());
  }

  private PeerSettings ofNodeCommand() {
    InitialMembers listed = listed();
    return new PeerSettings(
        cluster,
        id,
        listed.peers(),
        isFounder() ? List.of() : join,
        isOfEtcdCommand,
        isOfEtcdCommand || bootstrapsWithMajority);
  }

  private PeerSettings ofEtcdCommand(Disk disk) throws IOException {
    InitialMembers found =
        InitialMembers.choose(NodeDirectory.owner(disk), stored, this, disk.toString());
    Violation.unless(found.id().equals(id), "identity: node %s starts as node %s", id, found.id());
    stored = found;
    return new PeerSettings(found.cluster(), id, found.peers(), found.join(), true, true);
  }

  /// The machine has got another disk.
  void forgetStored() {
    stored = null;
  }

  private boolean isFounder() {
    return peers != null || world.voters().contains(id);
  }

  @Override
  public InitialMembers listed() {
    SortedMap<NodeId, Address> members = new TreeMap<>();
    if (isFounder()) {
      members.putAll(peers == null ? world.settings() : peers);
    }
    members.put(id, node.address());
    return new InitialMembers(cluster, id, members, List.of());
  }

  @Override
  public boolean isExisting() {
    return !isFounder();
  }

  @Override
  public boolean rejoins() {
    return node.directory().mayRejoin();
  }

  @Override
  public List<Address> others() {
    Collection<Address> all = isFounder() ? listed().peers().values() : join;
    return all.stream().filter(address -> !isOwn(address)).toList();
  }

  @Override
  public String ownUrl() {
    return "http://" + node.address();
  }

  @Override
  public boolean isOwn(Address address) {
    return address.equals(node.address());
  }

  @Override
  public Members askOthers() {
    return ask(
        others().stream().filter(other -> runAt(other) != null).findFirst().orElse(node.address()));
  }

  @Override
  public Members ask(Address other) {
    NodeRun run = runAt(other);
    if (run == null) {
      throw new ClusterException(Problem.unavailable("no member answers", ""));
    }
    return run.services().assembled().members().list();
  }

  private @Nullable NodeRun runAt(Address address) {
    SimulatedNode machine = world.route(node, address);
    return machine == null ? null : machine.run();
  }
}
