package io.raftctl.server.connection;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The methods of a port that [GrpcCalls] treats in a special way, by their paths.
///
/// @param lasting the methods whose calls may stay open for long
/// @param direct the methods whose short calls become a [DirectCall]
public record GrpcMethods(
    Set<String> lasting, Map<String, ServerMethodDefinition<Object, ?>> direct) {
  /// These methods have one reply, but wait for other clients.
  private static final Set<String> WAITING =
      Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");

  /// Clients make a call of this service for each read and write.
  private static final String FREQUENT = "etcdserverpb.KV";

  public static GrpcMethods of(List<ServerServiceDefinition> services) {
    GrpcMethods all = new GrpcMethods(new HashSet<>(), new HashMap<>());
    services.forEach(service -> service.getMethods().forEach(all::add));
    return all;
  }

  private void add(ServerMethodDefinition<?, ?> method) {
    MethodDescriptor<?, ?> described = method.getMethodDescriptor();
    String name = described.getFullMethodName();
    if (described.getType() != MethodType.UNARY || WAITING.contains(name)) {
      lasting.add("/" + name);
    } else if (FREQUENT.equals(described.getServiceName())) {
      direct.put("/" + name, GuardedService.guarded(method));
    }
  }
}
