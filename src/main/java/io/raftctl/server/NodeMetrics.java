package io.raftctl.server;

import static java.util.Objects.requireNonNull;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftctl.node.NodeCounters;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.admin.ServedNode;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.MessageCounts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The node's metrics in the text format of Prometheus.
///
/// The first request registers them and loads the library.
final class NodeMetrics {
  static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private static final List<String> ROLES =
      List.of("leader", "candidate", "pre-candidate", "follower", "learner");

  /// The state of this process, which only Linux has as a file.
  private static final Path PROCESS = Path.of("/proc/self/status");

  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+([0-9]+) kB");

  private final ServedNode served;
  private final MessageCounts traffic;
  private final NodeCertificates certificates;
  private final Budget budget;
  private @Nullable PrometheusRegistry registry;

  NodeMetrics(ServedNode served, NodeCertificates certificates, Budget budget) {
    this.budget = budget;
    this.served = served;
    this.traffic = served.traffic();
    this.certificates = certificates;
  }

  synchronized byte[] text() throws IOException {
    if (registry == null) {
      registry = new PrometheusRegistry();
      registerNode();
      registerTraffic();
      registerBudget();
      registerCertificates();
      registerProcess();
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create()
        .write(text, registry.scrape(), EscapingScheme.UNDERSCORE_ESCAPING);
    return text.toByteArray();
  }

  private void registerNode() {
    gauge(
        "raftctl_role",
        "1 for the role of the node, 0 for the others",
        "role",
        sample -> {
          String role = status().role().text();
          ROLES.forEach(name -> sample.call(name.equals(role) ? 1 : 0, name));
        });
    gauge("raftctl_term", "The current term", () -> status().term());
    gauge("raftctl_commit_index", "The last committed entry", () -> status().commitIndex());
    gauge("raftctl_applied_index", "The last applied entry", () -> status().appliedIndex());
    gauge("raftctl_last_index", "The last entry of the log", () -> status().lastIndex());
    gauge("raftctl_first_index", "The first entry of the log", () -> status().firstIndex());
    gauge(
        "raftctl_snapshot_index",
        "The last entry in the newest snapshot",
        () -> status().snapshotIndex());
    gauge(
        "raftctl_damaged_entries",
        "Damaged entries that are not repaired",
        () -> status().damage().entries());
    counter(
        "raftctl_repaired_entries",
        "Damaged entries that were repaired",
        () -> status().damage().repaired());
    registerRoom();
    gauge(
        "raftctl_rejoining",
        "1 if the node has lost its term and vote, and takes no part in votes and commits",
        () -> status().awaitedTerms() == null ? 0 : 1);
    gauge(
        "raftctl_blocked",
        "1 if all links of the node are blocked",
        () -> served.faults().blocked() ? 1 : 0);
    counter("raftctl_elections", "Elections started here", () -> counters().elections.sum());
    counter(
        "raftctl_proposals",
        "Commands from clients and from the node itself, such as those that end leases",
        () -> counters().proposals.sum());
    counter("raftctl_reads", "Reads of any consistency", () -> counters().reads.sum());
    counter(
        "raftctl_inbox_full",
        "Messages and requests refused because the queue was full",
        () -> counters().inboxFull.sum());
    counter("raftctl_log_syncs", "Syncs of the log", () -> counters().syncs.sum());
    counter(
        "raftctl_log_sync_seconds",
        "Time spent in syncs of the log",
        () -> counters().syncNanos.sum() / 1e9);
    gauge(
        "raftctl_log_sync_seconds_max",
        "The longest sync of the log since the start",
        () -> counters().syncNanosMax.get() / 1e9);
  }

  private void registerRoom() {
    gauge(
        "raftctl_disk_full",
        "1 if the disk is full, and the node takes no commands",
        () -> status().diskFull() ? 1 : 0);
    gauge(
        "raftctl_memory_full",
        "1 if memory is full or at its quota, and the node takes at most commands that free memory",
        () -> status().memoryFull() ? 1 : 0);
  }

  private NodeStatus status() {
    return served.node().status();
  }

  private NodeCounters counters() {
    return served.node().counters();
  }

  private void registerTraffic() {
    counter("raftctl_messages_sent", "Messages sent", traffic.sent::sum);
    counter("raftctl_messages_received", "Messages received", traffic.received::sum);
    counter(
        "raftctl_messages_dropped",
        "Messages dropped because a link was blocked (fault), or because the peer was"
            + " unreachable or too slow (queue)",
        "reason",
        sample -> {
          sample.call(traffic.droppedByFault.doubleValue(), "fault");
          sample.call(traffic.droppedByQueue.doubleValue(), "queue");
        });
    gauge(
        "raftctl_peer_round_trip_seconds",
        "Round trip to a peer",
        "peer",
        sample ->
            traffic
                .roundTrips
                .shortest()
                .forEach((peer, time) -> sample.call(time.toNanos() / 1e9, peer.value())));
    counter("raftctl_peers_refused", "Streams of peers that were refused", traffic.refused::sum);
  }

  private void registerBudget() {
    shareGauge("raftctl_budget_limit_bytes", "The size of a share", budget::limit);
    shareGauge("raftctl_budget_used_bytes", "The part of a share in use", budget::used);
    shareGauge("raftctl_budget_waiting", "Clients that wait for a share", budget::waiting);
    counter(
        "raftctl_budget_refusals",
        "How often a share had no room",
        "share",
        sample -> eachShare(budget::refusals, sample::call));
  }

  private void shareGauge(String name, String help, ToLongFunction<Share> value) {
    gauge(name, help, "share", sample -> eachShare(value, sample::call));
  }

  private static void eachShare(ToLongFunction<Share> value, BiConsumer<Double, String> sample) {
    for (Share share : Share.values()) {
      sample.accept((double) value.applyAsLong(share), share.name().toLowerCase(Locale.ROOT));
    }
  }

  private void registerCertificates() {
    gauge(
        "raftctl_certificate_expiry_time_seconds",
        "When a certificate of the node or its authority expires, in seconds since 1970",
        "file",
        sample ->
            certificates
                .firstToEnd()
                .forEach(
                    (file, first) ->
                        sample.call(
                            (double) first.getNotAfter().toInstant().getEpochSecond(), file)));
  }

  private void registerProcess() {
    var runtime = ManagementFactory.getRuntimeMXBean();
    var memory = ManagementFactory.getMemoryMXBean();
    gauge(
        "process_start_time_seconds",
        "When the process started, in seconds since 1970",
        () -> runtime.getStartTime() / 1e3);
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      counter("process_cpu_seconds", "Processor time used", () -> system.getProcessCpuTime() / 1e9);
      gauge("process_open_fds", "Open files", system::getOpenFileDescriptorCount);
    }
    // `etcdctl check datascale` needs it.
    GaugeWithCallback.builder()
        .name("process_resident_memory_bytes")
        .help("Memory that the process takes")
        .callback(sample -> residentBytes().ifPresent(sample::call))
        .register(requireNonNull(registry));
    gauge(
        "jvm_memory_used_bytes",
        "Memory that the JVM uses",
        "area",
        sample -> {
          sample.call(used(memory.getHeapMemoryUsage()), "heap");
          sample.call(used(memory.getNonHeapMemoryUsage()), "nonheap");
        });
    gauge(
        "jvm_threads_current",
        "Platform threads",
        ManagementFactory.getThreadMXBean()::getThreadCount);
    counter(
        "jvm_gc_collection_seconds",
        "Time spent in garbage collection",
        "gc",
        sample ->
            ManagementFactory.getGarbageCollectorMXBeans()
                .forEach(gc -> sample.call(gc.getCollectionTime() / 1e3, gc.getName())));
  }

  /// The memory that this process takes; nothing on other systems than Linux.
  private static OptionalDouble residentBytes() {
    try {
      Matcher resident = RESIDENT.matcher(Files.readString(PROCESS));
      return resident.find()
          ? OptionalDouble.of(Double.parseDouble(resident.group(1)) * 1024)
          : OptionalDouble.empty();
    } catch (IOException e) {
      return OptionalDouble.empty();
    }
  }

  private static double used(MemoryUsage usage) {
    return usage.getUsed();
  }

  private void gauge(String name, String help, DoubleSupplier value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(sample -> sample.call(value.getAsDouble()))
        .register(requireNonNull(registry));
  }

  private void gauge(
      String name, String help, String label, Consumer<GaugeWithCallback.Callback> samples) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(samples)
        .register(requireNonNull(registry));
  }

  private void counter(String name, String help, DoubleSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(sample -> sample.call(value.getAsDouble()))
        .register(requireNonNull(registry));
  }

  private void counter(
      String name, String help, String label, Consumer<CounterWithCallback.Callback> samples) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(samples)
        .register(requireNonNull(registry));
  }
}
