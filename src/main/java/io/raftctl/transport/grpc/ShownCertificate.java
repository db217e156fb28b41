package io.raftctl.transport.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftctl.security.CertifiedName;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Gives services the names in the certificate that the caller has shown.
public final class ShownCertificate implements ServerInterceptor {
  private static final Context.Key<CertifiedName> NAME = Context.key("caller");
  private static final String KEPT = CertifiedName.class.getName();

  /// The names in the certificate of the current call; null if it has shown none.
  public static @Nullable CertifiedName current() {
    return NAME.get();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CertifiedName name = name(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    return name == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(Context.current().withValue(NAME, name), call, headers, next);
  }

  /// Lets the certificate of a new connection name a node, even if it is not for servers.
  public static void ignoreUse(SSLSession session) {
    try {
      X509Certificate shown = (X509Certificate) session.getPeerCertificates()[0];
      session.putValue(KEPT, CertifiedName.of(shown, true));
    } catch (SSLPeerUnverifiedException e) {
      // The client has shown no certificate.
    }
  }

  /// The names in the certificate of the other side; null if it has shown none.
  public static @Nullable CertifiedName name(@Nullable SSLSession session) {
    if (session == null) {
      return null;
    }
    try {
      // Each request of a connection asks.
      if (session.getValue(KEPT) instanceof CertifiedName known) {
        return known;
      }
      CertifiedName name = CertifiedName.of((X509Certificate) session.getPeerCertificates()[0]);
      session.putValue(KEPT, name);
      return name;
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }
}
