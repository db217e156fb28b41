package io.raftctl.service.admin;

import java.util.List;

/// The properties of a member that only clients of etcd use. Its other properties are in the log.
///
/// @param name the name that lists of members show
/// @param clientUrls the URLs at which clients reach the member, such as `http://10.0.0.1:2379`
public record MemberAttributes(String name, List<String> clientUrls) {
  /// The attributes of a node with one address for clients and nodes. Lists of members show its id
  /// and this address.
  public static final MemberAttributes NONE = new MemberAttributes("", List.of());

  public MemberAttributes {
    clientUrls = List.copyOf(clientUrls);
  }
}
