package io.raftctl.service.packets;

/// The packets of some or all peers could not be blocked or released. The message says what
/// happened in one line, the hint what to do next.
public final class PacketFilterException extends Exception {
  private static final long serialVersionUID = 1;

  private final String hint;
  private final boolean denied;

  PacketFilterException(String message, String hint, boolean denied) {
    super(message);
    this.hint = hint;
    this.denied = denied;
  }

  public String hint() {
    return hint;
  }

  /// Whether only permissions are missing.
  public boolean denied() {
    return denied;
  }
}
