package io.raftctl.transport;

import io.raftctl.security.CertifiedName;
import org.jspecify.annotations.Nullable;

/// Decides which nodes may send messages to this one. Called for each batch, on any thread; must
/// not wait.
@FunctionalInterface
public interface PeerCheck {
  /// The reason for refusing a node, or null.
  ///
  /// @param to the id that the sender expects at this address
  /// @param caller the names in the certificate that the sender has shown; null without one
  @Nullable PeerRefusal refusal(Greeting sender, String to, @Nullable CertifiedName caller);
}
