package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.service.admin.Peers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Detects that the address of this node in `--peers` is out of date, and tells the other nodes the
/// address on which this node listens.
///
/// `--peers` may rightly name another address than `--listen`, for example in a container or behind
/// NAT. In that case the other nodes connect to this node within a second. If some of them answer
/// this node and none connects to it, `--peers` is out of date.
final class MovedHost {
  /// `--peers` is out of date if other nodes answer this many requests in a row and none connects.
  private static final int ANSWERS = 8;

  private final NodeId self;
  private final Peers peers;
  private final KnownMembers knownMembers;
  private final Address listening;
  private final Consumer<String> log;
  private int answers;

  /// The requests for the status of the other nodes that are not evaluated yet.
  private final List<CompletableFuture<Peers.StatusAnswer>> requests = new ArrayList<>();

  /// @param listening the address on which this node listens
  MovedHost(
      NodeId self,
      Peers peers,
      KnownMembers knownMembers,
      Address listening,
      Consumer<String> log) {
    this.self = self;
    this.peers = peers;
    this.knownMembers = knownMembers;
    this.listening = listening;
    this.log = log;
  }

  /// Whether the log's address for this node should replace [KnownMembers#own]. It should if it is
  /// the address on which this node listens and `own` is not, or if only `own` is a wildcard.
  boolean listensAt(String address) {
    Address own = knownMembers.own();
    Address recorded = Address.parse(address);
    return own.isAnyHost()
        ? !recorded.isAnyHost()
        : !own.isSameAs(listening) && recorded.isSameAs(listening);
  }

  /// Called at intervals while this node knows no leader.
  void look() {
    Address reported = knownMembers.own();
    if (answers >= ANSWERS || knownMembers.wasReached() || reported.isSameAs(listening)) {
      return;
    }
    if (isAnswered()) {
      answers++;
    } else if (requests.stream().allMatch(CompletableFuture::isDone)) {
      answers = 0;
    } else {
      return;
    }
    requests.clear();
    if (answers < ANSWERS) {
      knownMembers.members().keySet().stream()
          .filter(node -> !node.equals(self))
          .map(peers::status)
          .forEach(requests::add);
      return;
    }
    String missed =
        "no other node reaches node %s at %s, its address in --peers; ".formatted(self, reported);
    if (listening.isAnyHost()) {
      log.accept(missed + "correct that address, or name the right one with --listen");
    } else if (reported.hasDnsName() && !listening.hasDnsName()) {
      // The record may only be late, and the IP address may change at the next start.
      log.accept(missed + "check that this name resolves to " + listening.host());
    } else {
      knownMembers.moveTo(listening);
      log.accept(missed + "it now reports its address to them: " + listening);
    }
  }

  private boolean isAnswered() {
    return requests.stream().anyMatch(it -> it.isDone() && it.join().report() != null);
  }
}
