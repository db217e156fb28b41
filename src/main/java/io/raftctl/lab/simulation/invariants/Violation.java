package io.raftctl.lab.simulation.invariants;

import org.jspecify.annotations.Nullable;

/// A broken invariant. The message names it and gives details.
public final class Violation extends RuntimeException {
  public Violation(String message) {
    super(message);
  }

  public Violation(String message, Throwable cause) {
    super(message, cause);
  }

  /// Throws unless the invariant holds.
  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be the only use of its library.
  public static void unless(boolean holds, String format, @Nullable Object... arguments) {
    if (!holds) {
      throw new Violation(format.formatted(arguments));
    }
  }

  /// The failure in one line. For other errors than violations it contains the position in the
  /// code.
  public static String text(Throwable cause) {
    if (cause instanceof Violation) {
      return String.valueOf(cause.getMessage());
    }
    StackTraceElement[] frames = cause.getStackTrace();
    return cause + (frames.length > 0 ? " at " + frames[0] : "");
  }
}
