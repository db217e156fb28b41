package io.raftctl.server.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.raftctl.api.Build;
import io.raftctl.node.NodeCounters;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.server.NodeCertificates;
import io.raftctl.server.NodeServices;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import io.raftctl.service.store.StoreService;
import io.raftctl.system.process.ProcessTable;
import io.raftctl.transport.MessageCounts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.DoubleConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The node's metrics in the text format of Prometheus.
///
/// The first request registers them and loads the library.
public final class NodeMetrics {
  public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private final LocalMember served;

  private final NodeServices services;
  private final EtcdSettings settings;
  private final NodeCertificates certificates;
  private final Connections connections;
  private @Nullable MetricTable registered;

  public NodeMetrics(
      LocalMember served,
      NodeServices services,
      EtcdSettings settings,
      NodeCertificates certificates,
      Connections connections) {
    this.served = served;
    this.services = services;
    this.settings = settings;

    this.certificates = certificates;

    this.connections = connections;
  }

  public synchronized byte[] text() throws IOException {
    if (registered == null) {
      MetricTable table = new MetricTable();
      registerNode(table);
      registerRequests(table);
      registerTraffic(table);
      registerBudget(table);
      registerCertificates(table);
      registerProcess(table);
      StoreService store = services.assembled().store();
      if (store != null) {
        registerStore(table, store);
        if (settings.isOfEtcdCommand()) {
          new EtcdMetrics(served, store, settings, services.reports(), connections).register(table);
        }
      }
      registered = table;
    }
    return registered.text();
  }

  private void registerNode(MetricTable table) {
    NodeCounters counters = served.node().counters();
    table.gauge(
        "raftctl_role",
        "1 for the role of the node, 0 for the others",
        "role",
        sample -> {
          NodeRole own = status().role();
          for (NodeRole role : NodeRole.values()) {
            sample.call(role == own ? 1 : 0, role.text());
          }
        });
    table.gauge(
        "raftctl_has_leader",
        "1 if the node knows a leader",
        () -> status().leader() == null ? 0 : 1);
    table.counter("raftctl_leader_changes", "New leaders", counters.leaderChanges()::sum);
    table.gauge(
        "raftctl_follower_lag_entries",
        "Entries that a follower lacks; only the leader has it",
        "peer",
        sample ->
            counters
                .progress()
                .followers()
                .forEach((peer, it) -> sample.call((double) it.lag(), peer.value())));
    table.gauge(
        "raftctl_duty_failing_seconds",
        "How long a duty of the node has been failing or behind",
        "duty",
        sample ->
            served
                .node()
                .duties()
                .reports()
                .forEach(it -> sample.call(it.millis() / 1e3, it.duty().word())));
    table.histogram(
        "raftctl_log_sync_duration_seconds", "Fsyncs of the write-ahead log", counters.syncs());
    table.gauge("raftctl_term", "The current term", () -> status().term());
    table.gauge(
        "raftctl_commit_index", "The last committed entry", () -> status().log().commitIndex());
    table.gauge(
        "raftctl_applied_index", "The last applied entry", () -> status().log().appliedIndex());
    table.gauge(
        "raftctl_last_index", "The last entry of the log", () -> status().log().lastIndex());
    table.gauge(
        "raftctl_first_index", "The first entry of the log", () -> status().log().firstIndex());
    table.gauge(
        "raftctl_snapshot_index",
        "The last entry in the newest snapshot",
        () -> status().log().snapshotIndex());
    table.gauge(
        "raftctl_damaged_entries",
        "Corrupt entries that are not repaired",
        () -> status().obstacles().damage().entries());
    table.counter(
        "raftctl_repaired_entries",
        "Corrupt entries that were repaired",
        () -> status().obstacles().damage().repaired());
    registerRoom(table);
    table.gauge(
        "raftctl_rejoining",
        "1 if the node has lost its term and vote, and takes no part in votes and commits",
        () -> status().obstacles().awaitedTerms() == null ? 0 : 1);
    table.gauge(
        "raftctl_blocked",
        "1 if all links of the node are blocked",
        () -> served.faults().blocked() ? 1 : 0);
    table.counter("raftctl_elections", "Elections started here", counters.elections()::sum);
    table.counter(
        "raftctl_proposals",
        "Commands from clients and from the node itself, such as those that end leases",
        counters.proposals()::sum);
    table.counter("raftctl_reads", "Reads of any consistency", counters.reads()::sum);
    table.counter(
        "raftctl_inbox_full",
        "Messages and requests refused because the queue was full",
        counters.inboxFull()::sum);
    table.counter("raftctl_log_syncs", "Fsyncs of the write-ahead log", counters.syncs()::count);
    table.counter(
        "raftctl_log_sync_seconds",
        "Time spent in fsyncs of the write-ahead log",
        counters.syncs()::sumSeconds);
    table.gauge(
        "raftctl_log_sync_seconds_max",
        "The longest fsync of the write-ahead log since the start",
        () -> counters.syncNanosMax().get() / 1e9);
  }

  private void registerRequests(MetricTable table) {
    RequestReports requests = services.reports();
    table.histogram(
        "raftctl_request_duration_seconds",
        "The time of requests that are not streams",
        "kind",
        sample ->
            requests.kinds().stream()
                .filter(kind -> !kind.isStream())
                .forEach(kind -> sample.call(kind.times(), kind.name())));
    table.counter(
        "raftctl_requests",
        "Requests that have ended, by their status of gRPC or HTTP",
        "kind,status",
        sample -> {
          for (RequestReports.Kind kind : requests.kinds()) {
            kind.ended()
                .forEach((status, count) -> sample.call(count.doubleValue(), kind.name(), status));
          }
        });
    table.gauge("raftctl_connections", "Open connections of all ports", connections::openCount);
  }

  private static void registerStore(MetricTable table, StoreService store) {
    table.gauge("raftctl_keys", "Keys", () -> store.localKeys().size());
    table.gauge("raftctl_leases", "Leases", () -> store.localKeys().leases().size());
    table.gauge("raftctl_watches", "Watches at this node", store.watches()::count);
    table.gauge(
        "raftctl_store_bytes",
        "The estimated size of keys and history",
        () -> store.localKeys().bytes());
    table.gauge(
        "raftctl_history_bytes",
        "The estimated size of the history",
        () -> store.localKeys().historyBytes());
  }

  private void registerRoom(MetricTable table) {

    double limit = (double) Runtime.getRuntime().maxMemory();
    table.gauge("raftctl_memory_limit_bytes", "The largest heap", () -> limit);
    table.gauge(
        "raftctl_memory_used_bytes",
        "The heap that keys and sessions take; a leader refuses writes at two thirds of the limit",
        served.node().counters()::memoryBytes);
    table.gauge(
        "raftctl_value_files_bytes",
        "The size of the files with large values, including values that are no longer needed",
        () -> ofValues(values -> values.files().bytes()));
    table.gauge(
        "raftctl_disk_free_bytes",
        "The free space on the disk of the data directory",
        "",
        sample ->
            Optional.ofNullable(served.node().freeBytes())
                .ifPresent(free -> sample.call(free.doubleValue())));
    table.gauge(
        "raftctl_corrupt_values",
        "Values that are corrupt on this disk, and not repaired yet",
        () -> ofValues(values -> values.corrupt().count()));
    table.counter(
        "raftctl_repaired_values",
        "Corrupt values that were repaired with the copy of another node",
        () -> ofValues(values -> values.corrupt().repaired()));
    table.gauge(
        "raftctl_disk_full",
        "1 if the disk is full, and the node takes no commands",
        () -> status().obstacles().diskFull() ? 1 : 0);
    table.gauge(
        "raftctl_memory_full",
        "1 if memory is full or at its quota, and the node takes at most commands that free memory",
        () -> status().obstacles().memoryFull() ? 1 : 0);
  }

  private long ofValues(ToLongFunction<ValueStore> figure) {
    ValueStore values = served.node().values();
    return values == null ? 0 : figure.applyAsLong(values);
  }

  private NodeStatus status() {
    return served.node().status();
  }

  private void registerTraffic(MetricTable table) {
    MessageCounts traffic = served.traffic();
    table.counter("raftctl_messages_sent", "Messages sent", traffic.sent()::sum);
    table.counter("raftctl_messages_received", "Messages received", traffic.received()::sum);
    table.counter(
        "raftctl_messages_dropped",
        "Messages dropped because a link was blocked (fault), or because the peer was"
            + " unreachable or too slow (queue)",
        "reason",
        sample -> {
          sample.call(traffic.droppedByFault().doubleValue(), "fault");
          sample.call(traffic.droppedByQueue().doubleValue(), "queue");
        });
    table.gauge(
        "raftctl_peer_round_trip_seconds",
        "Round trip to a peer",
        "peer",
        sample ->
            traffic
                .roundTrips()
                .shortest()
                .forEach((peer, time) -> sample.call(time.toNanos() / 1e9, peer.value())));
    table.counter(
        "raftctl_peers_refused", "Streams of peers that were refused", traffic.refused()::sum);
  }

  private void registerBudget(MetricTable table) {
    Budget budget = connections.budget();
    shareGauge(table, "raftctl_budget_limit_bytes", "The size of a memory pool", budget::limit);
    shareGauge(table, "raftctl_budget_used_bytes", "The used part of a memory pool", budget::used);
    shareGauge(
        table,
        "raftctl_budget_waiting",
        "Clients that wait for a memory pool (backpressure)",
        budget::waiting);
    table.counter(
        "raftctl_budget_refusals",
        "How often a memory pool was full",
        "share",
        sample -> eachShare(budget::refusals, sample::call));
  }

  private void shareGauge(
      MetricTable table, String name, String help, ToLongFunction<Share> value) {
    table.gauge(name, help, "share", sample -> eachShare(value, sample::call));
  }

  private static void eachShare(ToLongFunction<Share> value, BiConsumer<Double, String> sample) {
    for (Share share : Share.values()) {
      sample.accept((double) value.applyAsLong(share), share.name().toLowerCase(Locale.ROOT));
    }
  }

  private void registerCertificates(MetricTable table) {
    table.gauge(
        "raftctl_certificate_expiry_time_seconds",
        "When the node's certificate or its CA expires, in seconds since 1970",
        "file",
        sample ->
            certificates
                .firstToEnd()
                .forEach((file, first) ->
                    sample.call((double) first.getNotAfter().toInstant().getEpochSecond(), file)));
  }

  private void registerProcess(MetricTable table) {
    var runtime = ManagementFactory.getRuntimeMXBean();
    var memory = ManagementFactory.getMemoryMXBean();
    table.gauge(
        "raftctl_build_info",
        "Always 1; the label has the release",
        "version",
        sample -> sample.call(1, Build.version()));
    table.gauge(
        "process_start_time_seconds",
        "When the process started, in seconds since 1970",
        () -> runtime.getStartTime() / 1e3);
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      table.counter("process_cpu_seconds", "CPU time used", () -> system.getProcessCpuTime() / 1e9);
      table.gauge("process_open_fds", "Open files", system::getOpenFileDescriptorCount);
    }
    // `etcdctl check datascale` needs it.
    table.gauge(
        "process_resident_memory_bytes",
        "Memory that the process takes",
        "",
        sample -> sampleResidentBytes(sample::call));
    table.gauge(
        "jvm_memory_used_bytes",
        "Memory that the JVM uses",
        "area",
        sample -> {
          sample.call((double) memory.getHeapMemoryUsage().getUsed(), "heap");
          sample.call((double) memory.getNonHeapMemoryUsage().getUsed(), "nonheap");
        });
    table.gauge(
        "jvm_threads_current",
        "Platform threads",
        ManagementFactory.getThreadMXBean()::getThreadCount);
    table.counter(
        "jvm_gc_collection_seconds",
        "Time spent in garbage collection",
        "gc",
        sample ->
            ManagementFactory.getGarbageCollectorMXBeans()
                .forEach(gc -> sample.call(gc.getCollectionTime() / 1e3, gc.getName())));
  }

  private static void sampleResidentBytes(DoubleConsumer sample) {
    ProcessTable.residentBytes(ProcessHandle.current().pid()).ifPresent(sample::accept);
  }
}
