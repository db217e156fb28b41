/// Serves the methods of etcd as JSON over HTTP/1.1, like the gateway of etcd.
///
/// ```
/// HTTP request -> JsonGateway -> the same RpcMethod as for gRPC -> JsonReplies
/// ```
@NullMarked
package io.raftctl.server.etcd.json;

import org.jspecify.annotations.NullMarked;
