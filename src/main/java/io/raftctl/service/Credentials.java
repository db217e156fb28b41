package io.raftctl.service;

import io.raftctl.security.CertifiedName;
import org.jspecify.annotations.Nullable;

/// The proof that a client sends with a request.
///
/// @param certificate the names in its certificate, or null
/// @param token its access token, or null
/// @param isCookie whether the token comes from a cookie. Browsers send cookies without being
///   asked, also to another cluster that has taken over the address
/// @param isPrivate whether nobody else can read the connection: false for plain text that leaves
///   the machine
public record Credentials(
    @Nullable CertifiedName certificate,
    @Nullable String token,
    boolean isCookie,
    boolean isPrivate) {
  private static final String BEARER = "Bearer ";

  /// The credentials of a client that sends no cookie.
  public Credentials(
      @Nullable CertifiedName certificate, @Nullable String token, boolean isPrivate) {
    this(certificate, token, false, isPrivate);
  }

  /// Reads the token from the header `Authorization`.
  ///
  /// @param header the value of the header, or null
  /// @return null without a token
  public static @Nullable String token(@Nullable String header) {
    return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? header.substring(BEARER.length()).strip()
        : null;
  }

  /// Leaves out the token, which must not appear in a log.
  @Override
  public String toString() {
    return "certificate " + certificate + (token == null ? "" : ", token");
  }
}
