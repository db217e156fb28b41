package io.raftctl.service;

import io.raftctl.security.CertifiedName;
import io.raftctl.statemachine.access.UserTable;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// The proof that a client sends with a request.
///
/// @param certificate the names in its certificate, or null
/// @param token its access token or the token of its login, or null
/// @param isCookie whether the token comes from a cookie. Browsers send cookies without being
///   asked, also to another cluster that has taken over the address
/// @param isPrivate whether nobody else can read the connection: false for plain text that leaves
///   the machine
/// @param onBehalfOf the [Permissions#user] of the client whose request a node passes on, or null
/// @param address that of the client, for the log; null if it is not known
public record Credentials(
    @Nullable CertifiedName certificate,
    @Nullable String token,
    boolean isCookie,
    boolean isPrivate,
    @Nullable String onBehalfOf,
    @Nullable InetAddress address) {
  private static final String BEARER = "Bearer ";

  /// The credentials of a client that sends no cookie.
  public Credentials(
      @Nullable CertifiedName certificate, @Nullable String token, boolean isPrivate) {
    this(certificate, token, false, isPrivate, null, null);
  }

  /// Reads the token from the header `Authorization`. Clients of etcd send a login without a
  /// scheme.
  ///
  /// @param header the value of the header, or null
  /// @return null without a token
  public static @Nullable String token(@Nullable String header) {
    if (header == null || header.isEmpty()) {
      return null;
    }
    if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return header.substring(BEARER.length()).strip();
    }
    if (header.startsWith(UserTable.LOGIN)) {
      return header;
    }
    return header.contains(" ") ? null : UserTable.LOGIN; // Another server has issued it.
  }

  public String host() {
    return address == null ? "an unknown address" : address.getHostAddress();
  }

  public boolean hasAccessToken() {
    return token != null && !token.startsWith(UserTable.LOGIN);
  }

  /// Leaves out the token, which must not appear in a log.
  @Override
  public String toString() {
    return "certificate " + certificate + (token == null ? "" : ", token");
  }
}
