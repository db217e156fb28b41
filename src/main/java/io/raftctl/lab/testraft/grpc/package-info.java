/// Stands between the nodes of a Raft that uses gRPC, as a proxy with a port for each link.
///
/// ```
/// n1 -> LinkServers -> CallRelay -> the network -> CallRelay -> GrpcNode -> n2
/// GrpcPrograms sets this up, from Schema, WriteCall and NodeTemplate (Placeholders)
/// ```
///
/// Read [GrpcPrograms] first. Messages are decoded only for the judge: each node gets the bytes
/// that its peer has sent.
@NullMarked
package io.raftctl.lab.testraft.grpc;

import org.jspecify.annotations.NullMarked;
