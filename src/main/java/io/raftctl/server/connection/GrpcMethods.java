package io.raftctl.server.connection;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.raftctl.transport.grpc.bypass.Bypass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The methods of a port, as [GrpcCalls] has to know them before gRPC begins a call.
public final class GrpcMethods {
  /// These methods have one reply, but wait for other clients.
  private static final Set<String> WAITING =
      Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");

  /// These methods have many replies, but end by themselves.
  private static final Set<String> FINITE_STREAMS =
      Set.of("etcdserverpb.KV/RangeStream", "etcdserverpb.Maintenance/Snapshot");

  /// Clients make a call of the first service for each read and write, and followers one of the
  /// second for each batch. Tools poll the status of the third.
  private static final Set<String> FREQUENT =
      Set.of("etcdserverpb.KV", "raftctl.v1.Relay", "etcdserverpb.Maintenance");

  private static final Method UNKNOWN = new Method(false, true, true, null);

  private final Map<String, Method> byPath = new HashMap<>();

  /// @param lasts whether a call may stay open for long
  /// @param endsSoon see [#endsSoon]
  /// @param hasOneRequest false if the client sends a stream
  /// @param direct null unless short calls become a [DirectCall]
  record Method(
      boolean lasts,
      boolean endsSoon,
      boolean hasOneRequest,
      @Nullable ServerMethodDefinition<Object, ?> direct) {}

  private GrpcMethods() {}

  public static GrpcMethods of(List<ServerServiceDefinition> services) {
    GrpcMethods all = new GrpcMethods();
    services.forEach(service -> service.getMethods().forEach(all::add));
    return all;
  }

  /// Whether a call gets its whole reply without a wait for other clients, unlike a watch or a
  /// lock. A stopping node finishes such calls.
  public static boolean endsSoon(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    return method.getType() == MethodType.UNARY
        ? !WAITING.contains(name)
        : FINITE_STREAMS.contains(name);
  }

  private void add(ServerMethodDefinition<?, ?> method) {
    MethodDescriptor<?, ?> described = method.getMethodDescriptor();
    String name = described.getFullMethodName();
    boolean lasts = described.getType() != MethodType.UNARY || WAITING.contains(name);
    boolean isDirect = Bypass.IS_ON && !lasts && FREQUENT.contains(described.getServiceName());
    byPath.put(
        "/" + name,
        new Method(
            lasts,
            endsSoon(described),
            described.getType().clientSendsOneMessage(),
            isDirect ? GuardedService.guarded(method) : null));
  }

  Method find(String path) {
    return byPath.getOrDefault(path, UNKNOWN);
  }
}
