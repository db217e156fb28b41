package io.raftctl.server;

import io.raftctl.health.Duty;
import io.raftctl.health.Measurements;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.duties.DutyState;
import io.raftctl.security.CertificateUse;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsIdentity;
import io.raftctl.transport.grpc.IoThread;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports certificates of a node that others refuse, or will refuse soon. The files may change at
/// any time, so each check uses their current content.
public final class NodeCertificates {
  private static final Duration NOTICE = Duration.ofDays(30);
  private static final Duration CHECKS = Duration.ofMinutes(1);
  private static final Duration REPETITIONS = Duration.ofDays(1);

  private final String id;
  private final @Nullable NodeTls tls;
  private final List<TlsIdentity> all;

  // Only one thread calls `check`, which owns these fields.
  private List<String> logged = List.of();
  private Instant loggedAt = Instant.EPOCH;

  NodeCertificates(NodeSettings settings) {
    this.id = settings.id().value();
    this.tls = settings.network().tls();
    Stream<TlsIdentity> ofPeers =
        tls == null ? Stream.empty() : Stream.of(tls.identity(), tls.outgoing());
    Stream<TlsIdentity> others =
        Stream.concat(settings.etcd().clients().stream(), settings.etcd().monitoring().stream())
            .flatMap(port -> Stream.ofNullable(port.identity()));
    this.all = Stream.concat(ofPeers, others).toList();
  }

  /// For each file with a certificate of this node, the certificate that ends first: the node's
  /// own, or that of one of its authorities. Any thread may call it.
  public SortedMap<String, X509Certificate> firstToEnd() {
    SortedMap<String, X509Certificate> first = new TreeMap<>();
    for (TlsIdentity identity : all) {
      identity.chainWithAuthority().stream()
          .min(Comparator.comparing(X509Certificate::getNotAfter))
          .ifPresent(it -> first.putIfAbsent(String.valueOf(identity.files().certificate()), it));
    }
    return first;
  }

  List<Measurements.Certificate> expiries() {
    return firstToEnd().entrySet().stream()
        .map(it ->
            new Measurements.Certificate(
                it.getKey(), it.getValue().getNotAfter().toInstant().toEpochMilli()))
        .toList();
  }

  /// Keeps the node from loading the certificate of another node, with which its peers would refuse
  /// it, and reports all files that it cannot load.
  void guard(Duties duties) {
    if (tls != null) {
      tls.outgoing().refuseReplacements(this::otherHolder);
    }
    for (TlsIdentity identity : all) {
      DutyState loading = duties.add(Duty.LOAD_CERTIFICATES);
      identity.onReload(loading::succeeded, loading::failed);
    }
  }

  /// A certificate that names only hosts may be right by an address that this node does not know.
  private @Nullable String otherHolder(X509Certificate certificate) {
    CertifiedName holder = CertifiedName.of(certificate);
    boolean namesSomebody = !holder.nodes().isEmpty() || !holder.clients().isEmpty();
    return namesSomebody && !holder.nodes().contains(id) ? "it is that of " + holder : null;
  }

  /// Checks the certificates now, and again until the thread is closed.
  void follow(IoThread io, Consumer<String> log) {
    if (!all.isEmpty()) {
      check(Instant.now(), log);
      io.schedule(CHECKS, () -> follow(io, log));
    }
  }

  /// Logs the problems when they change, and once a day.
  void check(Instant now, Consumer<String> log) {
    List<String> problems = problems(now);
    if (!problems.equals(logged) || !now.isBefore(loggedAt.plus(REPETITIONS))) {
      problems.forEach(log);
      logged = problems;
      loggedAt = now;
    }
  }

  private List<String> problems(Instant now) {
    List<String> problems = new ArrayList<>();
    firstToEnd()
        .forEach((file, certificate) -> {
          if (!certificate.getNotAfter().toInstant().isAfter(now.plus(NOTICE))) {
            problems.add(expiry(file, certificate, now));
          }
        });
    if (tls != null) {
      checkUse(tls.identity(), CertificateUse.SERVER, problems);
      checkUse(tls.outgoing(), CertificateUse.CLIENT, problems);
    }
    return problems;
  }

  private static void checkUse(TlsIdentity identity, CertificateUse use, List<String> problems) {
    X509Certificate own = identity.certificate();
    if (own != null && !use.isAllowedBy(own)) {
      problems.add(
          "other nodes refuse the certificate in %s; its extended key usage needs %sAuth"
              .formatted(identity.files().certificate(), use.name().toLowerCase(Locale.ROOT)));
    }
  }

  private static String expiry(String file, X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    String authority =
        certificate.getBasicConstraints() < 0
            ? ""
            : "the CA '%s' of ".formatted(certificate.getSubjectX500Principal().getName());
    return "%sthe certificate in %s %s on %s; replace it, or new connections fail"
        .formatted(authority, file, now.isAfter(end) ? "expired" : "expires", end);
  }
}
