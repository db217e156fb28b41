package io.raftctl.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Explains why a connection with TLS has failed.
public final class TlsFailure {
  private static final String ALERT = "Received fatal alert: ";

  static final String NOT_FOR_CLIENTS =
      "is not for clients: its extended key usage lacks clientAuth";

  private TlsFailure() {}

  /// The failure of TLS among the causes of a failure; null if there is none.
  public static @Nullable SSLException in(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException found) {
        return found;
      }
    }
    return null;
  }

  /// The behaviour of the other side, such as "does not speak TLS".
  ///
  /// @param own the identity that the other side saw
  public static String describe(SSLException failure, @Nullable TlsIdentity own) {
    String reason = certificateProblem(failure);
    if (reason != null) {
      return "is not trusted: " + reason;
    }
    String message = String.valueOf(failure.getMessage());
    String alert = alert(failure);
    if (alert != null) {
      return isAboutCertificate(alert)
          ? "refuses " + ownCertificate(own)
          : "ends the handshake of TLS: " + alert;
    }
    return isPlainText(failure) || failure instanceof SSLHandshakeException
        ? "does not speak TLS"
        : "closed the connection: " + message;
  }

  /// Whether the other side has sent plain text. Java and Netty say so in different words.
  public static boolean isPlainText(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("Unsupported or unrec")
        || message.startsWith("not an SSL/TLS record");
  }

  /// The reason why a port has refused a client's versions or cipher suites; null if it has not.
  public static @Nullable String disagreement(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    if (alert(failure) != null) {
      return null;
    }
    if (message.contains("(protocol_version)")) {
      return "its version of TLS is too old; nodes accept 1.2 and 1.3, or only 1.3 with"
          + " --tls-min-version TLS1.3";
    }
    return message.contains("no cipher suites in common")
        ? "it offers no cipher suite with ECDHE and either AES-GCM or ChaCha20 that fits the key"
        : null;
  }

  /// Whether one side does not trust the certificate of the other one. No request was read then.
  public static boolean isDistrust(Throwable failure) {
    String alert = alert(failure);
    return certificateProblem(failure) != null || (alert != null && isAboutCertificate(alert));
  }

  /// The reason for which the other side has ended the connection, such as "unknown ca"; null
  /// without one.
  private static @Nullable String alert(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    int alert = message.indexOf(ALERT);
    return alert < 0 ? null : message.substring(alert + ALERT.length()).replace('_', ' ');
  }

  private static boolean isAboutCertificate(String alert) {
    String words = alert.toLowerCase(Locale.ROOT);
    return words.contains("certificate") || words.equals("unknown ca");
  }

  /// The reason why a certificate was refused here; null if none was.
  public static @Nullable String certificateProblem(Throwable failure) {
    String reason = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (reason == null && cause instanceof CertificateException problem) {
        reason = problem.getMessage();
      }
    }
    return reason;
  }

  /// Describes the certificate of this process. The other side does not say why it refuses the
  /// certificate, so the text names a wrong date or use, or else the hosts and the authority.
  public static String ownCertificate(@Nullable TlsIdentity own) {
    List<X509Certificate> chain = own == null ? List.of() : own.current().chain();
    if (chain.isEmpty()) {
      return "the certificate of this process";
    }
    X509Certificate certificate = chain.getFirst();
    CertifiedName names = CertifiedName.of(certificate);
    String date = dateProblem(certificate);
    if (date != null) {
      return "the certificate of %s, which %s".formatted(names, date);
    }
    String authority = authorityProblem(chain);
    if (authority != null) {
      return "the certificate of %s, whose %s".formatted(names, authority);
    }
    if (!CertificateUse.CLIENT.isAllowedBy(certificate)) {
      return "the certificate of %s, which %s".formatted(names, NOT_FOR_CLIENTS);
    }
    return "the certificate of %s%s, which is from '%s'"
        .formatted(
            names,
            names.nodes().isEmpty() ? "" : " for " + String.join(", ", names.hosts()),
            certificate.getIssuerX500Principal().getName());
  }

  /// The first authority in a chain that is invalid now, such as "authority 'CN=...' expired on
  /// ..."; null if all are valid.
  static @Nullable String authorityProblem(List<X509Certificate> chain) {
    for (X509Certificate authority : chain.subList(1, chain.size())) {
      String date = dateProblem(authority);
      if (date != null) {
        return "CA '%s' %s".formatted(authority.getSubjectX500Principal().getName(), date);
      }
    }
    return null;
  }

  /// The date that makes a certificate invalid now, such as "expired on ..."; null if it is valid.
  static @Nullable String dateProblem(X509Certificate certificate) {
    Instant now = Instant.now();
    Instant begin = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return "expired on " + end;
    }
    return now.isBefore(begin) ? "is not valid before " + begin + "; check the clocks" : null;
  }
}
