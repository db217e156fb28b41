package io.raftctl.server.etcd;

import io.raftctl.security.Passwords;
import java.util.List;

/// The flags of etcd that change how a node treats its clients.
///
/// @param grpc for the ports that only clients use
/// @param hasGateway whether these ports serve the JSON gateway
/// @param origins the web pages that may use the gateway from another site (CORS); `*` for all
/// @param passwordCost the cost of bcrypt for new passwords
public record ClientApiOptions(
    GrpcOptions grpc, boolean hasGateway, List<String> origins, int passwordCost) {
  public static final ClientApiOptions DEFAULT =
      new ClientApiOptions(GrpcOptions.DEFAULT, true, List.of(), Passwords.COST_DEFAULT);

  public ClientApiOptions {
    origins = List.copyOf(origins);
  }
}
