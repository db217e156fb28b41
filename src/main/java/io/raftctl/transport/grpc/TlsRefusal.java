package io.raftctl.transport.grpc;

import io.grpc.Status;
import io.raftctl.security.TlsFailure;
import io.raftctl.security.TlsIdentity;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Recognizes calls that failed because the two sides do not agree about TLS or certificates. Such
/// a failure lasts until somebody changes the settings or the files. Other failures of TLS are
/// temporary: a peer that ends or restarts breaks the connection, also during the handshake.
final class TlsRefusal {
  /// The name of the error with which a node refuses plain text, as gRPC writes it.
  private static final String NO_PLAIN_TEXT = "INADEQUATE_SECURITY";

  private TlsRefusal() {}

  static boolean is(Throwable failure) {
    SSLException tls = TlsFailure.in(failure);
    return tls == null
        ? refusesPlainText(failure)
        : TlsFailure.isDistrust(tls) || TlsFailure.isPlainText(tls);
  }

  private static boolean refusesPlainText(Throwable failure) {
    return String.valueOf(Status.fromThrowable(failure).getDescription()).contains(NO_PLAIN_TEXT);
  }

  /// The behaviour of the other side, such as "does not speak TLS".
  static String describe(Throwable failure, @Nullable TlsIdentity own) {
    SSLException tls = TlsFailure.in(failure);
    return tls == null
        ? "speaks TLS only; give this node --secret-file, or --tls-ca, --tls-cert and --tls-key"
        : TlsFailure.describe(tls, own);
  }
}
