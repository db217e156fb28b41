package io.raftctl.security;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The versions and cipher suites of TLS that a port accepts.
///
/// @param suites those of TLS 1.2, from [#SUITES_1_2]. As in etcd, those of TLS 1.3 are fixed
public record TlsProtocols(TlsVersion lowest, TlsVersion highest, List<String> suites) {
  /// The suites of TLS 1.2 with forward secrecy and authenticated encryption.
  public static final List<String> SUITES_1_2 =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  public static final List<String> SUITES_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  public TlsProtocols {
    suites = List.copyOf(suites);
  }

  /// This version and all higher ones, with all their suites.
  public static TlsProtocols from(TlsVersion lowest) {
    return new TlsProtocols(lowest, TlsVersion.TLS_1_3, SUITES_1_2);
  }

  /// The versions that have a suite, as Java names them.
  public List<String> versions() {
    List<String> versions = new ArrayList<>();
    if (highest == TlsVersion.TLS_1_3) {
      versions.add("TLSv1.3");
    }
    if (lowest == TlsVersion.TLS_1_2 && !suites.isEmpty()) {
      versions.add("TLSv1.2");
    }
    return versions;
  }

  public List<String> allSuites() {
    return Stream.concat(SUITES_1_3.stream(), suites.stream()).toList();
  }
}
