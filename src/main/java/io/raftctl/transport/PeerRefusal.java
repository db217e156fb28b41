package io.raftctl.transport;

/// A node does not take the messages of a peer.
///
/// @param why the reason in one line. Both nodes log it after the mention of the sender, so "its"
///   always refers to the sender
public record PeerRefusal(RefusalKind kind, String why) {
  /// The beginning of the reason if the sender has the certificate of somebody else.
  public static final String OTHER_CERTIFICATE = "its certificate is that of ";

  private static final int NAME_CHARS_MAX = 64;

  /// A name from an unknown sender, in a form that is safe for a line of the log.
  public static String shown(String name) {
    return shown(name, NAME_CHARS_MAX);
  }

  public static String shown(String text, int charsMax) {
    String front = text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    return front.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
