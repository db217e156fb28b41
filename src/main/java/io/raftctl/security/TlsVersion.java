package io.raftctl.security;

import java.util.List;

/// The lowest version of TLS that a port accepts. Nodes and commands always choose TLS 1.3.
public enum TlsVersion {
  TLS_1_2,
  TLS_1_3;

  /// The suites of TLS 1.3, and those of TLS 1.2 with forward secrecy and authenticated encryption.
  public static final List<String> SUITES =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /// This version and all higher ones, as Java names them.
  public List<String> protocols() {
    return switch (this) {
      case TLS_1_2 -> List.of("TLSv1.3", "TLSv1.2");
      case TLS_1_3 -> List.of("TLSv1.3");
    };
  }

  /// Reads `1.2`, or `TLS1.2` as etcd writes it.
  ///
  /// @throws IllegalArgumentException if it is another version than 1.2 or 1.3
  public static TlsVersion parse(String text) {
    return switch (text) {
      case "1.2", "TLS1.2" -> TLS_1_2;
      case "1.3", "TLS1.3" -> TLS_1_3;
      default -> throw new IllegalArgumentException("'" + text + "' is not TLS1.2 or TLS1.3");
    };
  }
}
