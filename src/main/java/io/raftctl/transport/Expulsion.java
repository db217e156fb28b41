package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster does not accept this node as a member.
///
/// @param problem has a hint only if other settings of this node would help
/// @param former the cluster to which the node belongs although its options name no peer; or null
public record Expulsion(Problem problem, RefusalKind kind, @Nullable FormerCluster former) {
  /// @param name its name in messages between nodes
  /// @param members the addresses of those that have called the node
  public record FormerCluster(String name, List<Address> members) {}

  public Expulsion(Problem problem, RefusalKind kind) {
    this(problem, kind, null);
  }

  /// Whether the node must never use its data directory again.
  public boolean outdatesDirectory() {
    return kind == RefusalKind.OUTDATED || kind == RefusalKind.DIVERGED;
  }

  public static Expulsion of(PeerRefusal refusal) {
    return new Expulsion(new Problem(ErrorCode.DENIED, refusal.why(), ""), refusal.kind());
  }
}
