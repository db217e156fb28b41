package io.raftctl.api;

/// The permissions of the person who opens the web UI.
///
/// @param isSignedIn whether the browser has a cookie with a token
public record Viewer(boolean mayWrite, boolean mayBreak, boolean isSignedIn) {
  /// The user who has started a local cluster.
  public static final Viewer OWNER = new Viewer(true, true, false);
}
