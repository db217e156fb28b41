package io.raftctl.transport;

import io.raftctl.api.Problem;

/// The cluster does not accept this node as a member.
///
/// @param problem has a hint only if other settings of this node would help
public record Expulsion(Problem problem, RefusalKind kind) {}
