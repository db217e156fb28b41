package io.raftctl.storage;

/// The changes with which a restored or recovered cluster begins. Its data directories record them,
/// and its first leader makes them ([io.raftctl.raft.members.RestoreEntry]).
///
/// @param raisesRevision whether the store skips the revisions that the lost cluster may have used
/// @param dropsTokens whether all access tokens are revoked
public record RestoreOptions(boolean raisesRevision, boolean dropsTokens) {
  /// Keeps the revision and the tokens.
  public static final RestoreOptions NONE = new RestoreOptions(false, false);
}
