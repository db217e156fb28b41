package io.raftctl.service;

import io.raftctl.node.Node;

/// Makes the access control of a port for clients.
public final class TestAccess {
  private TestAccess() {}

  public static AccessControl of(Node node, boolean needsCertificate) {
    Identities identities =
        new Identities(node, Logins.Lifetime.DEFAULT, System::currentTimeMillis);
    return new AccessControl(
        identities, AccessControl.Port.forClients(needsCertificate, true, false));
  }
}
