package io.raftctl.server.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.CommandSize;
import io.raftctl.api.Json;
import io.raftctl.api.status.NodeReport;
import io.raftctl.health.Measurements;
import io.raftctl.health.NodeHealth;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The status of a node as a message.
final class WireStatus {
  private WireStatus() {}

  /// Loads the classes of the message. Without an AOT cache that can take longer than an election
  /// timeout, so it must not wait for the first request, on the thread that also serves heartbeats.
  static void load() {
    StatusReply sample = StatusReply.newBuilder().putRoundTripMicros("1", 1).build();
    try {
      var _ = encode(decode(StatusReply.parseFrom(sample.toByteArray()))).toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("protobuf reads what it has written", e);
    }
  }

  static StatusReply encode(NodeReport report) {
    NodeReport.Details details = report.details();
    return StatusReply.newBuilder()
        .setCluster(details.names().cluster())
        .setId(report.id())
        .setAddress(details.names().address())
        .setRole(report.role().text())
        .setState(details.state())
        .setTerm(report.term())
        .setLeader(Objects.toString(report.leader(), ""))
        .setCommitIndex(report.commitIndex())
        .setAppliedIndex(report.appliedIndex())
        .setLastIndex(report.lastIndex())
        .setLastTerm(report.lastTerm())
        .setBlocked(report.blocked())
        .addAllBlockedLinks(report.blockedLinks())
        .setFirstIndex(details.storage().firstIndex())
        .setSnapshotIndex(details.storage().snapshotIndex())
        .setProgram(details.program())
        .setDamage(details.storage().damage())
        .setDiskFull(details.storage().diskFull())
        .setMemoryFull(details.storage().memoryFull())
        .setRejoining(details.storage().awaitedTerms() != null)
        .addAllAwaitedTerms(Objects.requireNonNullElse(details.storage().awaitedTerms(), List.of()))
        .addAllMembersWithOldFormats(details.formats().membersWithOldFormats())
        .setFormats((int) details.formats().newest())
        .addAllUndropped(details.links().undropped())
        .setDroppedByFault(details.links().droppedByFault())
        .putAllRoundTripMicros(details.links().roundTripMicros())
        .setName(details.names().name())
        .addAllClientUrls(details.names().clientUrls())
        .setMaxRequestBytes(details.commandBytesMax())
        .addAllConflicts(details.conflicts())
        .build();
  }

  static StatusReply encode(NodeHealth node) {
    return encode(node.status()).toBuilder()
        .setMeasurements(JsonWriter.string(node.measurements().json()))
        .build();
  }

  static Optional<Measurements> measurements(StatusReply reply) {
    return Optional.ofNullable(Json.object(reply.getMeasurements())).map(Measurements::of);
  }

  static NodeReport decode(StatusReply reply) {
    return new NodeReport(
        reply.getId(),
        NodeRole.of(reply.getRole()),
        reply.getTerm(),
        reply.getLeader().isEmpty() ? null : reply.getLeader(),
        reply.getCommitIndex(),
        reply.getAppliedIndex(),
        reply.getLastIndex(),
        reply.getLastTerm(),
        reply.getBlocked(),
        new TreeSet<>(reply.getBlockedLinksList()),
        new NodeReport.Details(
            new NodeReport.Names(
                reply.getCluster(), reply.getAddress(), reply.getName(), reply.getClientUrlsList()),
            reply.getState(),
            new NodeReport.Storage(
                reply.getFirstIndex(),
                reply.getSnapshotIndex(),
                reply.getDamage(),
                reply.getDiskFull(),
                reply.getMemoryFull(),
                reply.getRejoining() ? reply.getAwaitedTermsList() : null),
            reply.getProgram(),
            new NodeReport.Formats(reply.getFormats(), reply.getMembersWithOldFormatsList()),
            new NodeReport.Links(
                reply.getUndroppedList(),
                reply.getDroppedByFault(),
                new TreeMap<>(reply.getRoundTripMicrosMap())),
            CommandSize.limit(reply.getMaxRequestBytes()),
            reply.getConflictsList()));
  }
}
