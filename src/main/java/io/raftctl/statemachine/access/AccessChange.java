package io.raftctl.statemachine.access;

/// A change of the tokens or the users of a cluster.
public sealed interface AccessChange
    permits AccessChange.CreateToken, AccessChange.RevokeToken, UserChange {
  /// Adds a token.
  record CreateToken(AccessToken token) implements AccessChange {}

  /// Removes a token. Nodes refuse it from then on.
  ///
  /// @param id [AccessToken#id()]
  record RevokeToken(String id) implements AccessChange {}
}
