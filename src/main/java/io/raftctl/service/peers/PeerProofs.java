package io.raftctl.service.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerProof;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Makes and checks the proofs of members that have no certificate. With Auth on, a sender needs
/// one of two:
/// - **A signature** with the cluster's key ([UserTable#sign]), of both ids and its address.
/// - **A member's address.** A node that is new, rejoins, or has missed `auth enable` lacks the
///   key. Its calls have a secret, and its answers have the hash of that secret. So the receiver
///   can tell whether the caller is the process that answers at the address which it knows for this
///   member.
///
/// Neither stops somebody who reads packets, or who takes a member's address. That needs TLS. Any
/// thread may call.
final class PeerProofs {
  /// Other machines choose the ids and addresses, so the caches are limited.
  private static final int CACHED_MAX = 256;

  private record Signature(String key, @Nullable Address address, String text) {}

  private record Secret(String text, String hash) {}

  private final NodeId self;
  private final Node local;
  private final KnownMembers known;
  private final PeerResponses responses;

  /// Each peer's secret is derived from it, so that no peer can pose as this node to another one.
  private final String seed = Tokens.create();

  // Each batch of messages needs these, in both nodes.
  private final Map<NodeId, Signature> sent = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Signature> expected = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Secret> secrets = new ConcurrentSkipListMap<>();

  PeerProofs(NodeId self, Node local, KnownMembers known, PeerResponses responses) {
    this.self = self;
    this.local = local;
    this.known = known;
    this.responses = responses;
  }

  /// The proof in this node's calls to a peer.
  PeerProof ofCall(NodeId peer) {
    return new PeerProof(signature(self, peer, known.own()), secret(peer).text, "");
  }

  /// The proof in this node's answers to anybody who uses the id of a peer.
  PeerProof ofAnswer(NodeId peer) {
    return new PeerProof("", "", secret(peer).hash);
  }

  /// Whether the sender needs no proof, or has shown one.
  boolean accepts(Greeting sender) {
    return !isRequired() || hasSigned(sender) || answersAtItsAddress(sender);
  }

  private boolean isRequired() {
    if (!local.access().users().isEnabled()) {
      return false;
    }
    Configuration members = local.status().members();
    // A log that no leader has continued yet, such as a restored one, has no agreed version.
    return members.formats() >= FormatVersion.RELEASE_0_8 || members.incarnations().isEmpty();
  }

  private boolean hasSigned(Greeting sender) {
    String right = signature(sender.id(), self, sender.address());
    return !right.isEmpty()
        && MessageDigest.isEqual(right.getBytes(UTF_8), sender.proof().signature().getBytes(UTF_8));
  }

  private boolean answersAtItsAddress(Greeting sender) {
    Greeting answer = responses.answeringWithAnyDirectory(sender.id());
    return answer != null
        && known.members().containsKey(sender.id())
        && answer.proof().secretHash().equals(Tokens.hash(sender.proof().secret()));
  }

  /// Empty if this node has no key.
  private String signature(NodeId from, NodeId to, @Nullable Address address) {
    UserTable users = local.access().users();
    if (users.loginKey().isEmpty()) {
      return "";
    }
    Map<NodeId, Signature> cache = limited(from.equals(self) ? sent : expected);
    NodeId peer = from.equals(self) ? to : from;
    Signature last = cache.get(peer);
    if (last == null
        || !last.key.equals(users.loginKey())
        || !Objects.equals(last.address, address)) {
      last =
          new Signature(
              users.loginKey(), address, users.sign("peer %s %s %s".formatted(from, to, address)));
      cache.put(peer, last);
    }
    return last.text;
  }

  private Secret secret(NodeId peer) {
    return limited(secrets)
        .computeIfAbsent(
            peer,
            _ -> {
              String text = Tokens.hash(peer + " " + seed);
              return new Secret(text, Tokens.hash(text));
            });
  }

  private static <K, V> Map<K, V> limited(Map<K, V> cache) {
    if (cache.size() > CACHED_MAX) {
      cache.clear();
    }
    return cache;
  }
}
