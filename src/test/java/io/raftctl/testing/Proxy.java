package io.raftctl.testing;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.raftctl.api.Address;
import java.io.IOException;
import java.net.InetSocketAddress;

/// A gRPC server that denies every call, as a proxy or firewall in front of a node may do.
public final class Proxy implements AutoCloseable {
  private final Server server;

  public Proxy() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                    return forbidden(name);
                  }
                })
            .build()
            .start();
  }

  private static ServerMethodDefinition<byte[], byte[]> forbidden(String name) {
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(new RawCall.Bytes(), new RawCall.Bytes())
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .build(),
        (call, headers) -> {
          call.close(
              Status.PERMISSION_DENIED.withDescription("forbidden\nby the rules of this network"),
              new Metadata());
          return new ServerCall.Listener<>() {};
        });
  }

  public Address address() {
    return new Address("127.0.0.1", server.getPort());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
