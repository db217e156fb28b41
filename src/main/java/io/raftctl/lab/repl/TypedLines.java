package io.raftctl.lab.repl;

import org.jline.reader.LineReader;
import org.jline.reader.MaskingCallback;
import org.jline.reader.impl.LineReaderImpl;

/// The lines that the user enters at a terminal.
///
/// JLine returns pasted text as one line, with its line ends. Each line end counts as Enter here.
/// The text after the last one stays in the editor.
final class TypedLines {
  private final LineReaderImpl reader;
  private volatile String pasted = ""; // The text after the line that was returned last.

  TypedLines(LineReaderImpl reader) {
    this.reader = reader;
    reader.getWidgets().put(LineReader.ACCEPT_LINE, this::accept);
    reader.getWidgets().put(LineReader.BEGIN_PASTE, this::paste);
  }

  /// Waits for the next line.
  String next(String prompt) {
    String text = pasted;
    int end = text.indexOf('\n');
    pasted = end < 0 ? "" : text.substring(end + 1);
    if (end < 0) {
      return reader.readLine(prompt, null, (MaskingCallback) null, text);
    }
    reader.runMacro("\n"); // The line is shown and added to the history as if it were typed.
    return reader.readLine(prompt, null, (MaskingCallback) null, text.substring(0, end));
  }

  /// Discards pasted lines that were not returned yet. Any thread may call.
  void dropPasted() {
    pasted = "";
  }

  private boolean paste() {
    boolean done = reader.beginPaste();
    if (reader.getBuffer().toString().indexOf('\n') >= 0) {
      reader.callWidget(LineReader.ACCEPT_LINE);
    }
    return done;
  }

  /// Accepts the first line if there are several. Pasted text can have several lines. An entry of
  /// the history can too, if an older version of raftctl saved it.
  private boolean accept() {
    String text = reader.getBuffer().toString();
    int end = text.indexOf('\n');
    if (end >= 0) {
      pasted = text.substring(end + 1);
      reader.getBuffer().clear();
      reader.getBuffer().write(text.substring(0, end));
    }
    reader.callWidget("." + LineReader.ACCEPT_LINE); // The dot calls JLine's own widget.
    return true;
  }
}
