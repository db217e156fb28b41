package io.raftctl.service;

import io.raftctl.node.Node;
import java.util.function.Consumer;

/// Makes the access control of a port for clients.
public final class TestAccess {
  private TestAccess() {}

  public static AccessControl of(Node node, boolean needsCertificate, Consumer<String> log) {
    Identities identities =
        new Identities(node, Logins.Lifetime.DEFAULT, System::currentTimeMillis);
    return new AccessControl(
        identities, AccessControl.Port.forClients(needsCertificate, true), log);
  }
}
