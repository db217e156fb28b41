package io.raftctl.apis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.Locale;

/// The clients of the table. All connect with TLS, and only [#NODE] has a certificate.
enum Identity {
  NONE("", ""),
  UNKNOWN("", ""),
  READER("read", ""),
  WRITER("write", ""),
  INSIDE("write", "app/"),
  OUTSIDE("write", "other/"),
  OPERATOR("operate", ""),
  BREAKER("break", ""),
  NODE("", "");

  /// The role of its token; empty if the cluster has no token for it.
  final String role;

  final String prefix;

  Identity(String role, String prefix) {
    this.role = role;
    this.prefix = prefix;
  }

  /// Its name in the table.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean sendsToken() {
    return this != NONE && this != NODE;
  }

  String token() {
    return "token-of-" + word();
  }

  String tokenHash() {
    return Hashing.sha256().hashString(token(), UTF_8).toString();
  }

  /// Its name in the messages of a node.
  String holder() {
    return "token " + tokenHash().substring(0, 8) + " (" + word() + ")";
  }
}
