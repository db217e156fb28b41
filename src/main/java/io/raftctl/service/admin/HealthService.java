package io.raftctl.service.admin;

import io.raftctl.api.Build;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.Measurements;
import io.raftctl.health.NodeHealth;
import io.raftctl.node.Node;
import io.raftctl.node.NodeCounters;
import io.raftctl.node.snapshot.SnapshotSaver;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.transport.MessageCounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures this node, and collects the reports of the others. Any thread may call.
public final class HealthService {
  /// Asks another node for its report. The result is empty if it gives none in time.
  @FunctionalInterface
  public interface PeerHealth {
    CompletableFuture<Optional<NodeHealth>> ask(NodeId node);
  }

  private final LocalMember served;
  private final PeerHealth peers;
  private final long quotaBytes;
  private final LongSupplier retransmittedPercent;
  private final Supplier<List<Measurements.Certificate>> certificates;

  public HealthService(
      LocalMember served,
      PeerHealth peers,
      long quotaBytes,
      LongSupplier retransmittedPercent,
      Supplier<List<Measurements.Certificate>> certificates) {
    this.served = served;
    this.peers = peers;
    this.quotaBytes = quotaBytes;
    this.retransmittedPercent = retransmittedPercent;
    this.certificates = certificates;
  }

  /// Waits for the other nodes. They may elect a leader while one of them is silent, so the rest is
  /// then asked again.
  public ClusterHealth cluster() {
    SortedMap<String, String> members = new TreeMap<>();
    served.members().forEach((id, address) -> members.put(id.value(), address.toString()));
    served
        .clientAddresses()
        .forEach((id, address) -> members.replace(id.value(), address.toString()));
    List<NodeId> others = others();
    List<NodeHealth> answers = ask(others);
    if (answers.size() < others.size()) {
      answers = ask(answers.stream().map(node -> new NodeId(node.id())).toList());
    }
    return new ClusterHealth(members, Stream.concat(answers.stream(), Stream.of(own())).toList());
  }

  private List<NodeId> others() {
    return served.members().keySet().stream().filter(id -> !id.equals(served.id())).toList();
  }

  /// Waits for the reports of these nodes, and leaves out those that give none in time.
  List<NodeHealth> ask(List<NodeId> nodes) {
    List<CompletableFuture<Optional<NodeHealth>>> requests =
        nodes.stream().map(peers::ask).toList();
    return requests.stream().flatMap(request -> request.join().stream()).toList();
  }

  /// It may wait for the file system.
  public NodeHealth own() {
    Node node = served.node();
    KeyValueStore store = served.store();
    KeySpace keys =
        Objects.requireNonNullElse(store == null ? null : store.keySpace(), KeySpace.EMPTY);
    NodeCounters counters = node.counters();
    SnapshotSaver saver = node.saver();
    var space =
        new Measurements.Space(
            keys.bytes(),
            saver == null ? 0 : saver.snapshotBytes(),
            node.freeBytes(),
            counters.memoryBytes(),
            counters.heapBytes(),
            100 * keys.bytes() / quotaBytes);
    Configuration members = node.status().members();
    Instant now = Instant.EPOCH.plusNanos(node.clock().wallNanos());
    Map<NodeId, Long> ahead =
        served.traffic().clocks().aheadMillis(now, node.clock().steadyNanos());
    return new NodeHealth(
        served.report(),
        new Measurements(
            Build.version(),
            now.toEpochMilli(),
            LocalMember.texts(members.voters()),
            LocalMember.texts(members.outgoing()),
            !keys.alarms().isEmpty(),
            node.duties().reports(),
            space,
            counters.progress().measure(retransmittedPercent.getAsLong()),
            others().stream().map(id -> peer(id, ahead.get(id))).toList(),
            certificates.get()));
  }

  private Measurements.Peer peer(NodeId id, @Nullable Long clockAheadMillis) {
    MessageCounts traffic = served.traffic();
    long now = served.node().clock().steadyNanos();
    var link =
        new Measurements.Link(
            traffic.linkFailure(id),
            clockAheadMillis,
            traffic.of(id).history().latePercent(now),
            traffic.of(id).history().recentRestarts(now));
    Map<NodeId, Measurements.Replication> followers =
        served.node().counters().progress().followers();
    return new Measurements.Peer(
        id.value(),
        String.valueOf(served.addressOf(id)),
        link,
        followers.getOrDefault(id, Measurements.Replication.NONE));
  }
}
