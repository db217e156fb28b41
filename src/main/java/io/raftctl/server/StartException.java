package io.raftctl.server;

import org.jspecify.annotations.Nullable;

/// The reason why a node did not start. The message is one line: what happened, and after the last
/// semicolon what to do.
public final class StartException extends Exception {
  private static final long serialVersionUID = 1;

  private final Kind kind;

  /// The kind of problem, which decides the exit code.
  public enum Kind {
    /// The settings are wrong or contradict each other.
    USAGE,
    /// A port, a file or a directory of this machine cannot be used.
    LOCAL_IO
  }

  private StartException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  static StartException usage(String message) {
    return new StartException(Kind.USAGE, message, null);
  }

  static StartException local(String message, @Nullable Throwable cause) {
    return new StartException(Kind.LOCAL_IO, message, cause);
  }

  /// The message without the hint.
  public String what() {
    return message()
        .substring(0, message().length() - (hint().isEmpty() ? 0 : hint().length() + 2));
  }

  /// The advice after the last semicolon, or an empty text.
  public String hint() {
    int end = message().lastIndexOf("; ");
    return end < 0 ? "" : message().substring(end + 2);
  }

  private String message() {
    return String.valueOf(getMessage());
  }

  public Kind kind() {
    return kind;
  }
}
