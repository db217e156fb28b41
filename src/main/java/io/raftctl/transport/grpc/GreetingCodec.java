package io.raftctl.transport.grpc;

import io.raftctl.api.Address;
import io.raftctl.proto.v1.DirectoryIdentity;
import io.raftctl.proto.v1.HistoryIdentity;
import io.raftctl.proto.v1.MemberProof;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.TermOpening;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerProof;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts a [Greeting] to the fields of a batch, and back.
public final class GreetingCodec {
  private GreetingCodec() {}

  static PeerBatch.Builder encode(Greeting greeting, PeerBatch.Builder batch) {
    batch
        .setCluster(greeting.cluster())
        .setFrom(greeting.id().value())
        .setAddress(Objects.toString(greeting.address(), ""))
        .setIncarnation(greeting.incarnation())
        .setFormats(greeting.formats())
        .setProcess(greeting.process())
        .setProof(
            MemberProof.newBuilder()
                .setSignature(greeting.proof().signature())
                .setSecret(greeting.proof().secret())
                .setSecretHash(greeting.proof().secretHash()));
    NodeIdentity identity = greeting.identity();
    if (identity != null) {
      batch.setIdentity(
          DirectoryIdentity.newBuilder()
              .setCluster(encode(identity.cluster()))
              .putAllRecords(encode(identity.records()))
              .setRejoins(identity.rejoins())
              .setMayRejoin(identity.mayRejoin())
              .setRolledBack(identity.isRolledBack())
              .addAllOpenings(encode(identity.openings())));
    }
    return batch;
  }

  public static HistoryIdentity encode(ClusterIdentity cluster) {
    return HistoryIdentity.newBuilder()
        .setKind(cluster.kind().code())
        .setOrigin(cluster.origin())
        .putAllFounders(encode(cluster.founders()))
        .build();
  }

  private static List<TermOpening> encode(TermOpenings openings) {
    return openings.all().stream()
        .map(it ->
            TermOpening.newBuilder()
                .setTerm(it.id().term())
                .setIndex(it.id().index())
                .setRun(it.run())
                .build())
        .toList();
  }

  private static Map<String, Long> encode(Map<NodeId, Long> incarnations) {
    Map<String, Long> wire = new TreeMap<>();
    incarnations.forEach((node, incarnation) -> wire.put(node.value(), incarnation));
    return wire;
  }

  /// @throws IllegalArgumentException if a field is invalid
  static Greeting decode(PeerBatch batch) {
    NodeId id = new NodeId(batch.getFrom());
    DirectoryIdentity wire = batch.getIdentity();
    NodeIdentity identity =
        batch.hasIdentity()
            ? new NodeIdentity(
                id,
                batch.getIncarnation(),
                decode(wire.getCluster()),
                decode(wire.getRecordsMap()),
                wire.getRejoins(),
                wire.getMayRejoin(),
                wire.getRolledBack(),
                decode(wire.getOpeningsList()))
            : null;
    Address address = batch.getAddress().isEmpty() ? null : Address.parse(batch.getAddress());
    MemberProof proof = batch.getProof();
    return new Greeting(
        batch.getCluster(),
        id,
        address,
        batch.getIncarnation(),
        batch.getFormats(),
        batch.getProcess(),
        identity,
        new PeerProof(proof.getSignature(), proof.getSecret(), proof.getSecretHash()));
  }

  /// @throws IllegalArgumentException if a field is invalid
  public static ClusterIdentity decode(HistoryIdentity wire) {
    return new ClusterIdentity(
        ClusterIdentity.Kind.of(wire.getKind()), wire.getOrigin(), decode(wire.getFoundersMap()));
  }

  private static TermOpenings decode(List<TermOpening> wire) {
    if (wire.size() > TermOpenings.KEPT_MAX) {
      throw new IllegalArgumentException("a greeting with " + wire.size() + " openings");
    }
    return new TermOpenings(
        wire.stream()
            .map(it ->
                new TermOpenings.Opening(new EntryId(it.getTerm(), it.getIndex()), it.getRun()))
            .toList());
  }

  private static SortedMap<NodeId, Long> decode(Map<String, Long> wire) {
    if (wire.size() > MessageCodec.NODES_MAX) {
      throw new IllegalArgumentException("a cluster of " + wire.size() + " nodes");
    }
    SortedMap<NodeId, Long> incarnations = new TreeMap<>();
    wire.forEach((node, incarnation) -> incarnations.put(new NodeId(node), incarnation));
    return incarnations;
  }
}
