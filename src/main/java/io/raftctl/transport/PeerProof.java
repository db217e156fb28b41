package io.raftctl.transport;

/// The part of a [Greeting] with which a node shows one peer that it is a member. Missing fields
/// are empty.
///
/// @param signature made with the cluster's key; only in a call
/// @param secret a random text of the process; only in a call
/// @param secretHash the hash of that secret; only in an answer, which anybody can get
public record PeerProof(String signature, String secret, String secretHash) {
  public static final PeerProof NONE = new PeerProof("", "", "");

  /// Leaves out the fields, which must not appear in a log.
  @Override
  public String toString() {
    return "PeerProof";
  }
}
