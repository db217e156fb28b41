package io.raftctl.server.metrics;

import io.raftctl.node.NodeCounters;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.etcd.EtcdIds;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.store.StoreService;
import io.raftctl.transport.MessageCounts.OfPeer;
import java.util.List;
import java.util.function.BiConsumer;

/// The metrics that the alert rules and the dashboard of etcd use, under their names.
final class EtcdMetrics {
  private static final String METHOD = "grpc_type,grpc_service,grpc_method";

  private final LocalMember served;
  private final StoreService store;
  private final EtcdSettings settings;
  private final RequestReports requests;
  private final Connections connections;

  EtcdMetrics(
      LocalMember served,
      StoreService store,
      EtcdSettings settings,
      RequestReports requests,
      Connections connections) {
    this.served = served;
    this.store = store;
    this.settings = settings;
    this.requests = requests;
    this.connections = connections;
  }

  void register(MetricTable table) {
    registerServer(table);
    registerNetwork(table);
    registerCalls(table);
  }

  private NodeStatus status() {
    return served.node().status();
  }

  private void registerServer(MetricTable table) {
    NodeCounters counters = served.node().counters();
    table.gauge(
        "etcd_server_has_leader",
        "1 if the node knows a leader",
        () -> status().leader() == null ? 0 : 1);
    table.gauge("etcd_server_is_leader", "1 if the node leads", () -> status().leads() ? 1 : 0);
    table.counter("etcd_server_leader_changes_seen", "New leaders", counters.leaderChanges()::sum);
    table.counter(
        "etcd_server_proposals_failed",
        "Commands that were refused for the moment, or got no answer",
        counters.failedProposals()::sum);
    table.gauge(
        "etcd_server_proposals_pending",
        "Entries that are not applied",
        () -> {
          NodeStatus now = status();
          return Math.max(0, now.log().lastIndex() - now.log().appliedIndex());
        });
    // Etcd has these two as gauges. The library adds `_total` only to the names of counters.
    table.counter(
        "etcd_server_proposals_committed",
        "The last committed entry",
        () -> status().log().commitIndex());
    table.counter(
        "etcd_server_proposals_applied",
        "The last applied entry",
        () -> status().log().appliedIndex());
    table.gauge(
        "etcd_server_quota_backend_bytes",
        "The size at which writes are refused",
        () -> store.shownBytesMax(settings.quotaBytes(), Runtime.getRuntime().maxMemory()));
    table.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "The size of keys and history, and of the values that defrag would free",
        () -> store.bytesInUse() + store.unusedBytes());
    table.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "The size of keys and history",
        store::bytesInUse);
    table.histogram(
        "etcd_disk_wal_fsync_duration_seconds", "Fsyncs of the write-ahead log", counters.syncs());
    table.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Turns of the loop, which write the log and change the store",
        counters.turns());
  }

  private void registerNetwork(MetricTable table) {
    table.histogram(
        "etcd_network_peer_round_trip_time_seconds",
        "Round trips to a peer",
        "To",
        all -> eachPeer((peer, id) -> all.call(peer.roundTrips(), id)));
    table.counter(
        "etcd_network_peer_sent_failures",
        "Failed connections to a peer",
        "To",
        all -> eachPeer((peer, id) -> all.call(peer.failures().doubleValue(), id)));
    table.counter(
        "etcd_network_peer_sent_bytes",
        "Bytes sent to a peer",
        "To",
        all -> eachPeer((peer, id) -> all.call(peer.sentBytes().doubleValue(), id)));
    table.counter(
        "etcd_network_peer_received_bytes",
        "Bytes received from a peer",
        "From",
        all -> eachPeer((peer, id) -> all.call(peer.receivedBytes().doubleValue(), id)));
    table.counter(
        "etcd_network_client_grpc_sent_bytes",
        "Bytes of replies",
        connections.etcdSentBytes()::sum);
    table.counter(
        "etcd_network_client_grpc_received_bytes",
        "Bytes of requests",
        connections.etcdReceivedBytes()::sum);
  }

  private void eachPeer(BiConsumer<OfPeer, String> action) {
    for (NodeId peer : served.members().keySet()) {
      if (!peer.equals(served.id())) {
        action.accept(served.traffic().of(peer), Long.toHexString(EtcdIds.ofMember(peer)));
      }
    }
  }

  private void registerCalls(MetricTable table) {
    table.counter(
        "grpc_server_started",
        "Calls that have begun",
        METHOD,
        all -> methods().forEach(it -> all.call(it.started().doubleValue(), labels(it))));
    table.counter(
        "grpc_server_handled",
        "Calls that have ended",
        METHOD + ",grpc_code",
        all -> {
          for (RequestReports.Kind method : methods()) {
            String[] own = labels(method);
            method
                .ended()
                .forEach(
                    (code, count) -> all.call(count.doubleValue(), own[0], own[1], own[2], code));
          }
        });
    table.histogram(
        "grpc_server_handling_seconds",
        "The time of calls that are not streams",
        METHOD,
        all ->
            methods().stream()
                .filter(it -> !it.isStream())
                .forEach(it -> all.call(it.times(), labels(it))));
  }

  private List<RequestReports.Kind> methods() {
    return requests.kinds().stream()
        .filter(kind -> !kind.type().isEmpty() && !kind.name().startsWith("raftctl."))
        .toList();
  }

  private static String[] labels(RequestReports.Kind method) {
    String[] name = method.name().split("/", 2);
    return new String[] {method.type(), name[0], name[1]};
  }
}
