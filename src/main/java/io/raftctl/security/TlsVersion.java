package io.raftctl.security;

/// A version of TLS that a port may accept. Nodes and commands always choose TLS 1.3.
public enum TlsVersion {
  TLS_1_2,
  TLS_1_3;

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
