package io.raftctl.health;

import io.raftctl.health.HealthFinding.Kind;
import java.util.List;

/// The finding for each duty that a node cannot do. The evidence is the node's own report, and the
/// remedy says where to look, because the same report can have many causes.
final class DutyFindings {
  private DutyFindings() {}

  static List<HealthFinding> of(NodeHealth node) {
    return node.measurements().duties().stream()
        .filter(report -> !hasKnownCause(node, report.duty()))
        .map(report ->
            new HealthFinding(
                kind(report.duty()),
                node.id(),
                "Node %s %s.".formatted(node.id(), report.text()),
                remedy(node, report.duty())))
        .toList();
  }

  /// Whether another finding of the node explains the delay.
  private static boolean hasKnownCause(NodeHealth node, Duty duty) {
    Measurements measured = node.measurements();
    return switch (duty) {
      case APPEND -> measured.reports(Duty.RUN);
      case COMMIT ->
          measured.reports(Duty.APPEND)
              || measured.peers().stream().anyMatch(it -> it.replication().stalledMillis() > 0);
      default -> false;
    };
  }

  private static Kind kind(Duty duty) {
    return switch (duty) {
      case RUN -> Kind.NOT_RUNNING;
      case APPEND -> Kind.SLOW_DISK;
      case COMMIT -> Kind.STALLED_COMMIT;
      case APPLY -> Kind.STALLED_APPLY;
      case SAVE_SNAPSHOTS -> Kind.SNAPSHOTS_FAIL;
      case FOLLOW -> Kind.STALLED_FOLLOWER;
      case RECEIVE -> Kind.CORRUPT_MESSAGES;
      case WRITE_LOG_LINES -> Kind.BLOCKED_OUTPUT;
      case ACCEPT_CONNECTIONS, ACCEPT_REQUESTS -> Kind.CONNECTION_LIMIT;
      case LOAD_CERTIFICATES -> Kind.WRONG_CERTIFICATE;
      case RUN_PROGRAM -> Kind.PROGRAM_FAILS;
      case AGREE -> Kind.PROGRAM_DIVERGES;
    };
  }

  static String remedy(NodeHealth node, Duty duty) {
    boolean mayTransfer = node.status().leads() && !node.measurements().peers().isEmpty();
    return switch (duty) {
      case RUN ->
          "Check its CPU limit, the other processes and the swapping on its host, as with 'top',"
              + " and the pauses of its garbage collector.";
      case APPEND ->
          "Check the disk and its other users, as with 'iostat -x 1'."
              + (mayTransfer ? " 'raftctl leader transfer' lets another node lead." : "");
      case COMMIT ->
          "Wait if a follower catches up in 'raftctl status --watch'. Otherwise check the disks"
              + " and the links.";
      case APPLY ->
          "Wait if it is loading a snapshot, or if its program is starting. Otherwise read its"
              + " log.";
      case SAVE_SNAPSHOTS ->
          "Remove the cause of this error. The node tries again by itself, and its log grows until"
              + " then.";
      case FOLLOW -> "Remove the cause of this error. The node tries again by itself.";
      case RECEIVE ->
          "Check the network devices and the memory of both hosts. Use TLS, which also protects"
              + " the requests of clients.";
      case WRITE_LOG_LINES ->
          "Check the program that reads it, such as journald or the container runtime. The node"
              + " keeps working, and drops log lines.";
      case ACCEPT_CONNECTIONS ->
          "Find the clients with 'ss -tn', and compare their number with the node's limits for"
              + " connections and open files (docs/reference/limits.md).";
      case ACCEPT_REQUESTS ->
          "Find the clients with 'ss -tn'. They may leak streams, or send too much at once. A"
              + " larger heap raises the node's limits (docs/reference/limits.md).";
      case LOAD_CERTIFICATES ->
          "Replace the certificate and the key of node %s before its next start. It uses the"
                  .formatted(node.id())
              + " earlier ones until then.";
      case RUN_PROGRAM -> "Correct the program; 'raftctl status' and the node's log say more.";
      case AGREE ->
          "Make the program deterministic. Keep all data directories until you know which node is"
              + " right (docs/use/exec.md).";
    };
  }
}
