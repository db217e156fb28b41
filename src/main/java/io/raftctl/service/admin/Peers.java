package io.raftctl.service.admin;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.status.NodeReport;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Link;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends requests of operators to other nodes. Links that are cut inside the process do not affect
/// these requests, because an operator must be able to reach the nodes behind a cut.
///
/// A change ends as [io.raftctl.api.ErrorCode#UNAVAILABLE] only if the other node cannot have read
/// it, or if it refuses the change with this code.
public interface Peers {
  /// The result of a request for a node's status.
  ///
  /// @param report null if the node gave no valid answer
  /// @param silent whether nothing came back at all. The node may then still be running
  record StatusAnswer(@Nullable NodeReport report, boolean silent) {}

  CompletableFuture<StatusAnswer> status(NodeId node);

  /// Cuts or heals links at a node, and waits for it.
  ///
  /// @param link one direction, or null for all links
  BlockedLinks changeLinks(NodeId node, @Nullable Link link, boolean cuts);

  /// Passes a change of the members on to the leader, without waiting. Cancelling the result
  /// cancels the call.
  ///
  /// @param incarnation as in [MemberService#changeThroughAnyNode]
  CompletableFuture<?> changeMembers(NodeId leader, MemberRequest change, long incarnation);

  /// Asks a member to record this node's address in the log. If this node is not a member yet, it
  /// is added, and becomes a voter once it has caught up.
  ///
  /// @param incarnation the incarnation of this node's data directory
  CompletableFuture<?> introduce(Address member, Address own, long incarnation);
}
