/// Many commands at once on one gRPC stream to the leader.
///
/// ```
/// submit(command, done) -> StreamClient -> logic/StreamSender: what to send, and to which node
///                                               |
///                                         StreamConnection -> the leader
/// ```
///
/// Read [io.raftctl.client.stream.StreamClient] for the guarantees, then
/// [io.raftctl.client.stream.logic.StreamSender], which implements them without input or output.
/// Only this package of the client uses protobuf, gRPC and Netty.
@NullMarked
package io.raftctl.client.stream;

import org.jspecify.annotations.NullMarked;
