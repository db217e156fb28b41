package io.raftctl.architecture.bad.server;

import io.grpc.InternalStatus;
import io.netty.handler.codec.http2.Http2Stream;

/// Breaks a rule: only one package may use HTTP/2 itself, or the internal classes of gRPC.
public interface BypassesGrpc {
  Http2Stream stream();

  InternalStatus internal();
}
