package io.raftctl.transport.grpc.bypass;

/// The switch for the fast paths, which an operator turns off to rule them out as the cause of a
/// fault.
///
/// Without them, grpc-java decodes each request and writes each message. The node still sees the
/// frames first, to limit their memory and to serve the HTTP routes.
public final class Bypass {
  public static final String VARIABLE = "RAFTCTL_GRPC_BYPASS";

  public static final boolean IS_ON = !"off".equals(System.getenv(VARIABLE));

  private Bypass() {}
}
