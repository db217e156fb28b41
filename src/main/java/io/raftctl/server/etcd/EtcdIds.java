package io.raftctl.server.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftctl.node.Node;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.service.admin.LocalMember;

/// The numbers that stand for names in etcd's protocol, and the headers of this node's replies.
/// Clients compare the ids in the headers to see which node they are connected to.
public final class EtcdIds {
  private final Node node;
  private final long clusterId;
  private final long memberId;

  public EtcdIds(LocalMember served) {
    this.node = served.node();
    this.clusterId = CallHeaders.hash("cluster " + served.cluster());
    this.memberId = ofMember(served.id());
  }

  public static long ofMember(NodeId node) {
    return CallHeaders.hash("member " + node.value());
  }

  /// The same reply with a header of this node.
  @SuppressWarnings("unchecked") // A builder creates messages of the same type.
  public <A extends Message> A withHeader(A reply, long revision) {
    FieldDescriptor field = reply.getDescriptorForType().findFieldByName("header");
    return (A) reply.toBuilder().setField(field, header(revision)).build();
  }

  /// @param revision 0 for replies that do not concern keys
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId)
        .setRevision(revision)
        .setRaftTerm(node.status().term())
        .build();
  }
}
