package io.raftctl.service.admin;

import io.raftctl.api.NodeLog;
import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.health.NodeHealth;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// Transfers the leadership if this node cannot do a duty on which all clients depend, and another
/// voter can. The core does that itself for a disk that hangs or is full, because it knows sooner.
public final class Handover {
  private static final Duration TRANSFER_TIME_MAX = Duration.ofSeconds(10);

  private final Node node;
  private final HealthService health;
  private final NodeLog log;

  public Handover(Node node, HealthService health, NodeLog log) {
    this.node = node;
    this.health = health;
    this.log = log;
  }

  /// It may wait for the other nodes.
  public void check(NodeHealth own) {
    if (own.status().leads()) {
      own.measurements().duties().stream()
          .filter(DutyReport::endsLeadership)
          .min(Comparator.comparing(report -> report.duty() == Duty.APPLY))
          .ifPresent(report -> handOver(own, report));
    }
  }

  private void handOver(NodeHealth own, DutyReport report) {
    List<NodeId> voters =
        node.status().members().voters().stream()
            .filter(id -> !id.value().equals(own.id()))
            .toList();
    // The entry itself may be the cause, unless another node has applied it.
    boolean mustBeAhead = report.duty() == Duty.APPLY;
    health.ask(voters).stream()
        .filter(Handover::canLead)
        .filter(it -> !mustBeAhead || it.status().appliedIndex() > own.status().appliedIndex())
        .max(Comparator.comparingLong(it -> it.status().lastIndex()))
        .ifPresent(target -> {
          log.warn("hands over to node %s: this node %s".formatted(target.id(), report.text()));
          var transfer = new NodeRequest.Transfer(new NodeId(target.id()));
          node.request(transfer, TRANSFER_TIME_MAX, _ -> {});
        });
  }

  private static boolean canLead(NodeHealth voter) {
    return !voter.status().details().storage().diskFull()
        && !voter.status().details().storage().memoryFull()
        && !voter.measurements().has(Duty.Consequence.NO_SUCCESSOR);
  }
}
