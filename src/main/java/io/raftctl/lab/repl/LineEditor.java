package io.raftctl.lab.repl;

import java.io.IOException;
import org.jline.reader.EndOfFileException;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/// Reads single lines at the terminal, with the keys for editing and for earlier lines.
public final class LineEditor implements AutoCloseable {
  private final Terminal terminal;
  private final TypedLines lines;

  private LineEditor(Terminal terminal) {
    this.terminal = terminal;
    this.lines = new TypedLines(Prompt.reader(terminal));
  }

  public static LineEditor open() throws IOException {
    return new LineEditor(Prompt.terminal());
  }

  /// @return null after Ctrl-C or Ctrl-D
  public @Nullable String next(String prompt) {
    try {
      return lines.next(prompt);
    } catch (UserInterruptException | EndOfFileException e) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    terminal.close();
  }
}
