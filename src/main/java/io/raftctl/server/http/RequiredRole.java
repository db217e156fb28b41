package io.raftctl.server.http;

import io.raftctl.security.ClientRole;

/// The role that a client needs for each request, over HTTP and gRPC.
public final class RequiredRole {
  private RequiredRole() {}

  /// @param route the method and the path
  static ClientRole ofRoute(String route) {
    return switch (route) {
      case "POST /v1/submit", "POST /v1/outcome" -> ClientRole.WRITE;
      case "POST /v1/leader/transfer",
          "POST /v1/members",
          "GET /v1/snapshot",
          "GET /v1/tokens",
          "POST /v1/tokens",
          "POST /v1/tokens/revoke" ->
          ClientRole.OPERATE;
      case "POST /v1/block", "POST /v1/unblock" -> ClientRole.BREAK;
      default -> {
        if (route.startsWith("PUT ") || route.startsWith("DELETE ")) {
          yield ClientRole.WRITE;
        }
        String path = route.substring(route.indexOf(' ') + 1);
        yield switch (path) {
          case "/block", "/unblock", "/disk", "/clock" -> ClientRole.BREAK;
          default -> ClientRole.READ;
        };
      }
    };
  }

  /// Whether this is a route for the role `READ` whose answer may contain any key or command of the
  /// cluster. A client that may use only some keys can have this role, so these routes also require
  /// access to all keys.
  static boolean showsAllKeys(String route) {
    return route.equals("GET /v1/log") || route.equals("GET /v1/events");
  }

  /// @param method the full name of a method of gRPC
  public static ClientRole ofMethod(String method) {
    return switch (method) {
      case "raftctl.v1.Client/Submit", "raftctl.v1.Client/Outcome", "proto.Rpc/ClientRequest" ->
          ClientRole.WRITE;
      // KV/Txn is not listed: some transactions only read, so `KeyAccess` checks whether one needs
      // WRITE.
      case "etcdserverpb.KV/Put",
          "raftctl.v1.Relay/Puts",
          "etcdserverpb.KV/DeleteRange",
          "etcdserverpb.KV/Compact",
          "etcdserverpb.Lease/LeaseGrant",
          "etcdserverpb.Lease/LeaseRevoke",
          "etcdserverpb.Lease/LeaseKeepAlive",
          "v3lockpb.Lock/Lock",
          "v3lockpb.Lock/Unlock",
          "v3electionpb.Election/Campaign",
          "v3electionpb.Election/Proclaim",
          "v3electionpb.Election/Resign" ->
          ClientRole.WRITE;
      case "raftctl.v1.Admin/ChangeMembers",
          "etcdserverpb.Cluster/MemberAdd",
          "etcdserverpb.Cluster/MemberRemove",
          "etcdserverpb.Cluster/MemberUpdate",
          "etcdserverpb.Cluster/MemberPromote",
          "etcdserverpb.Maintenance/MoveLeader" ->
          ClientRole.OPERATE;
      case "raftctl.v1.Admin/Block", "raftctl.v1.Admin/Unblock" -> ClientRole.BREAK;
      default -> ClientRole.READ;
    };
  }

  /// Whether only nodes call this method of gRPC.
  public static boolean isOfNodes(String method) {
    return method.startsWith("raftctl.v1.Peer/");
  }
}
