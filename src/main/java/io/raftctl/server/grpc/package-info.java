/// The gRPC services of a node, except the one for its peers and those of etcd.
///
/// [SubmitStream] is the hot path: commands and their outcomes on one stream. [AdminService] is for
/// operators, [LegacyService] for clients of raftctl's predecessor, a project in Go. The contracts
/// are in `proto/`; the services only translate between them and the node. [ReadableRequests]
/// refuses unreadable messages before they reach a service.
@NullMarked
package io.raftctl.server.grpc;

import org.jspecify.annotations.NullMarked;
