package io.raftctl.transport;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;

/// The cluster does not accept this node as a member.
///
/// @param problem has a hint only if other settings of this node would help
public record Expulsion(Problem problem, RefusalKind kind) {
  public static Expulsion of(PeerRefusal refusal) {
    return new Expulsion(new Problem(ErrorCode.DENIED, refusal.why(), ""), refusal.kind());
  }
}
