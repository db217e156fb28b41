package io.raftctl.lab.simulation.script;

import io.raftctl.api.Times;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An action on a world from outside: a fault, a request of a client or an order of an operator.
/// Its text is a line of a scenario.
public sealed interface Action {
  /// An action on one node.
  sealed interface OnNode extends Action {
    NodeId node();
  }

  /// The power of a machine fails, or its process is killed.
  record Kill(NodeId node) implements OnNode {}

  /// A machine starts with its disk.
  record Start(NodeId node) implements OnNode {}

  /// A process is paused for this time; messages wait.
  record Pause(NodeId node, long micros) implements OnNode {}

  /// A machine is suspended for this time, with its monotonic clock; the wall clock continues.
  record Suspend(NodeId node, long micros) implements OnNode {}

  /// A clock jumps ahead.
  record Jump(NodeId node, long micros) implements OnNode {}

  /// The messages of some nodes no longer reach others, in addition to existing cuts.
  record Cut(LinkCut linkCut) implements Action {}

  /// The connections of a node are reset, as by a proxy or a firewall. New ones succeed.
  record Reset(NodeId node) implements OnNode {}

  /// All cuts end.
  record Heal() implements Action {}

  /// A transfer of leadership is requested.
  ///
  /// @param successor the new leader; null for the best peer
  record HandOver(NodeId asked, @Nullable NodeId successor) implements Action {}

  /// A change of members is requested.
  record Change(NodeId asked, List<NodeId> voters, List<NodeId> learners) implements Action {}

  /// A node asks to join until the cluster knows it.
  record Join(NodeId node) implements OnNode {}

  /// A machine gets another address; its node restarts and tells the cluster.
  record Move(NodeId node) implements OnNode {}

  /// A disk is replaced by an empty one, and the node restarts under its old id.
  record LoseDisk(NodeId node) implements OnNode {}

  /// A disk is copied for a later [RollBack].
  record CopyDisk(NodeId node) implements OnNode {}

  /// A node restarts with the copy of its disk.
  record RollBack(NodeId node) implements OnNode {}

  /// A node with an empty or rolled-back disk restarts with `--rejoin`.
  record Rejoin(NodeId node) implements OnNode {}

  /// A second cluster runs for a while, and has this node's address for one of its own.
  record Neighbour(NodeId node, boolean isClone) implements OnNode {}

  /// A disk gets a fault.
  record Disk(NodeId node, DiskFault fault) implements OnNode {}

  /// This part of a node's memory is in use.
  record Memory(NodeId node, int percent) implements OnNode {}

  /// A client sends a request, and repeats it whenever this is allowed.
  ///
  /// @param client counts from 1
  /// @param number counts the requests of this client; it also determines the random decisions
  ///   about this request
  record Ask(int client, int number, Request request) implements Action {}

  /// A fault of a disk.
  sealed interface DiskFault {
    /// The disk has space for only this many more bytes.
    record Full(long bytes) implements DiskFault {}

    /// The same, starting when a snapshot is next written or received.
    record FullInSnapshot(boolean received, long bytes) implements DiskFault {}

    /// The disk has space again.
    record Room() implements DiskFault {}

    /// The node crashes during the n-th operation from now. A node that is down crashes during its
    /// next start.
    record Crash(int operations) implements DiskFault {}

    /// The n-th operation from now fails.
    record Fail(int operations) implements DiskFault {}

    /// The disk hangs for this time.
    record Hang(long micros) implements DiskFault {}

    /// The disk hangs until the node is killed.
    record HangForGood() implements DiskFault {}
  }

  /// The request of a client.
  sealed interface Request {
    /// Writes a unique value: the numbers of the client and of the request.
    record Put(String key) implements Request {}

    /// Increments the client's own counter.
    record Incr() implements Request {}

    record Get(String key, Consistency consistency) implements Request {}

    /// Uses the store with revisions.
    record Store(StoreRequest kind) implements Request {}
  }

  /// The fault that the world must allow for this action; null if every world allows it.
  default @Nullable FaultConfig neededFault() {
    return switch (this) {
      case Kill _ -> FaultConfig.CRASHES;
      case Pause _ -> FaultConfig.PAUSES;
      case Suspend _ -> FaultConfig.SUSPENSIONS;
      case Jump _ -> FaultConfig.JUMPS;
      case Cut _, Reset _ -> FaultConfig.PARTITIONS;
      case HandOver _ -> FaultConfig.TRANSFERS;
      case Change _ -> FaultConfig.CHANGES;
      case Join _ -> FaultConfig.JOINS;
      case Move _ -> FaultConfig.MOVES;
      case LoseDisk _, CopyDisk _, RollBack _, Rejoin _, Neighbour _ -> FaultConfig.LOST_DISKS;
      case Disk(_, DiskFault.Full _), Disk(_, DiskFault.FullInSnapshot _), Memory _ ->
          FaultConfig.FULL_DISKS;
      case Disk(_, DiskFault.Crash _) -> FaultConfig.CRASHES;
      case Disk(_, DiskFault.Fail _) -> FaultConfig.FAILING_DISKS;
      case Disk(_, DiskFault.Hang _), Disk(_, DiskFault.HangForGood _) -> FaultConfig.HANGING_DISKS;
      case Start _, Heal _, Ask _, Disk(_, DiskFault.Room _) -> null;
    };
  }

  /// The nodes that must exist.
  default List<NodeId> nodes() {
    return switch (this) {
      case OnNode action -> List.of(action.node());
      case HandOver(NodeId asked, NodeId successor) ->
          successor == null ? List.of(asked) : List.of(asked, successor);
      case Change(NodeId asked, _, _) -> List.of(asked);
      case Cut _, Heal _, Ask _ -> List.of();
    };
  }

  /// The line of a scenario for this action.
  default String line() {
    return switch (this) {
      case Kill(NodeId node) -> "kill " + node;
      case Start(NodeId node) -> "start " + node;
      case Pause(NodeId node, long micros) -> "pause " + node + " " + Times.millisText(micros);
      case Suspend(NodeId node, long micros) -> "suspend " + node + " " + Times.millisText(micros);
      case Jump(NodeId node, long micros) -> "clock " + node + " " + Times.millisText(micros);
      case Cut(LinkCut linkCut) -> "cut " + linkCut;
      case Reset(NodeId node) -> "reset " + node;
      case Heal _ -> "heal";
      case HandOver(NodeId asked, NodeId successor) ->
          "hand-over " + asked + (successor == null ? "" : " " + successor);
      case Change(NodeId asked, List<NodeId> voters, List<NodeId> learners) ->
          "change " + asked + words(" voters", voters) + words(" learners", learners);
      case Join(NodeId node) -> "join " + node;
      case Move(NodeId node) -> "move " + node;
      case LoseDisk(NodeId node) -> "lose-disk " + node;
      case CopyDisk(NodeId node) -> "copy-disk " + node;
      case RollBack(NodeId node) -> "roll-back " + node;
      case Rejoin(NodeId node) -> "rejoin " + node;
      case Neighbour(NodeId node, boolean isClone) ->
          "neighbour " + node + (isClone ? " clone" : " foreign");
      case Disk(NodeId node, DiskFault fault) -> "disk " + node + " " + line(fault);
      case Memory(NodeId node, int percent) -> "memory " + node + " " + percent;
      case Ask(int client, int number, Request request) ->
          "client " + client + "." + number + " " + line(request);
    };
  }

  private static String line(DiskFault fault) {
    return switch (fault) {
      case DiskFault.Full(long bytes) -> "full " + bytes;
      case DiskFault.FullInSnapshot(boolean received, long bytes) ->
          "full " + bytes + (received ? " receiving" : " writing");
      case DiskFault.Room _ -> "room";
      case DiskFault.Crash(int operations) -> "crash " + operations;
      case DiskFault.Fail(int operations) -> "fail " + operations;
      case DiskFault.Hang(long micros) -> "hang " + Times.millisText(micros);
      case DiskFault.HangForGood _ -> "hang";
    };
  }

  private static String line(Request request) {
    return switch (request) {
      case Request.Put(String key) -> "put " + key;
      case Request.Incr _ -> "incr";
      case Request.Get(String key, Consistency consistency) ->
          "get " + key + " " + consistency.name().toLowerCase(Locale.ROOT);
      case Request.Store(StoreRequest kind) -> "store " + kind.word();
    };
  }

  private static String words(String before, List<NodeId> nodes) {
    return nodes.isEmpty()
        ? ""
        : nodes.stream().map(NodeId::value).collect(Collectors.joining(" ", before + " ", ""));
  }
}
