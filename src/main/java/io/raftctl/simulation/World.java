package io.raftctl.simulation;

import io.raftctl.api.Address;
import io.raftctl.node.NodeLoop;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.simulation.SimulatedNetwork.Packet;
import io.raftctl.simulation.config.WorldConfig;
import io.raftctl.simulation.coverage.Coverage;
import io.raftctl.simulation.invariants.Safety;
import io.raftctl.simulation.observers.ClientHistory;
import io.raftctl.simulation.observers.RunEvents;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The environment of a simulated node.
interface World {
  WorldConfig config();

  /// All nodes, ascending.
  List<NodeId> nodes();

  /// The nodes of the initial cluster, ascending.
  List<NodeId> voters();

  /// The initial addresses of the nodes in [#voters()]. Each of these nodes gets them at its start.
  SortedMap<NodeId, Address> settings();

  /// The machine with this address, or null.
  @Nullable SimulatedNode at(Address address);

  Safety safety();

  /// The requests of clients and their answers.
  ClientHistory history();

  /// The counts of the reached states.
  Coverage coverage();

  /// Reports the events of this world to a listener.
  RunEvents events();

  /// Records the state of a node after a turn, or after the node has ended.
  ///
  /// @param loop null if it is down
  void seen(NodeId node, @Nullable NodeLoop loop);

  InjectedBug injectedBug();

  long nowMicros();

  /// The machine of a node.
  SimulatedNode node(NodeId id);

  /// Plans an event.
  void after(long delayMicros, Runnable action);

  /// Sends a message over the network.
  void send(Packet packet);

  /// Sends something other than a message of Raft; see [SimulatedNetwork#carry].
  void carry(NodeId from, NodeId to, Runnable arrival, Runnable loss);

  /// Whether the links between two nodes are uncut in both directions.
  boolean areLinked(NodeId one, NodeId other);

  /// Sends the address of `from` to the node `to`, if that node has the address `there`.
  void introduce(SimulatedNode from, NodeId to, Address there);

  /// Whether a node may lose its term and vote now. Two nodes that have lost theirs cannot help
  /// each other.
  boolean mayForget(NodeId node);

  /// Whether a node may lose all snapshots that reach the beginning of its log, because other nodes
  /// can replace them. The log begins after `base`.
  boolean mayLoseSnapshot(NodeId node, EntryId base);

  /// Whether a node may lose its disk now, because the others have a majority without it and know
  /// its incarnation.
  boolean mayLoseDisk(SimulatedNode node);

  /// Whether a node may get another address now. The log must contain the current addresses of all
  /// members: two nodes that move at the same time might never find each other.
  boolean mayMove(SimulatedNode node);

  /// Whether others could commit the entries of this leader: a majority without it runs on disks
  /// that have room and do not hang.
  boolean othersTakeEntries(Raft leader);

  /// A number for a session or a lease, which differs from all others.
  long nextSession();

  /// Whether a client has begun to use the store with revisions.
  boolean isStoreUsed();

  void useStore();

  /// The longest duration of a sync at the moment.
  long syncMicrosMax();

  /// Shows an event to the reader of the trace. The hash of the trace does not include it.
  ///
  /// @param who a node, a client, or `-`
  /// @param what its `toString()` is the text
  void show(String who, Object what);

  /// Adds a line to the trace.
  void note(String what);

  /// Adds a line about a node to the trace.
  void note(NodeId node, String what);
}
