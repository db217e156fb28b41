/// Stands between the nodes of a Raft that uses gRPC, as a proxy with a port for each link.
///
/// ```
/// n1 -> LinkServers -> GrpcPrograms -> the network -> GrpcPrograms -> n2
///                      Schema, MessageJson, WriteCall, NodeTemplate (Placeholders)
/// ```
///
/// Read [GrpcPrograms] first. Messages are decoded only for the judge: each node gets the bytes
/// that its peer has sent.
@NullMarked
package io.raftctl.lab.testraft.grpc;

import org.jspecify.annotations.NullMarked;
