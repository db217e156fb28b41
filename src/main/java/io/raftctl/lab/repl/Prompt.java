package io.raftctl.lab.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.ScriptRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;

/// The interactive session: reads lines, runs them, and prints notices in between.
///
/// The thread that calls `run` reads and runs lines. Other threads add notices, which appear above
/// the line that is being typed. Notices that come while a command runs are printed after its end.
public final class Prompt {
  // JLine logs to standard error, which belongs to the commands. The field keeps the logger from
  // being garbage-collected.
  private static final Logger JLINE = Logger.getLogger("org.jline");

  private static final int HISTORY_LINES = 5000;
  private static final int COLUMNS = 80;
  private static final int ROWS = 24;

  private final Interpreter interpreter;
  private final ScriptRunner script;
  private final Path historyFile;
  private final Queue<String> pending = new ArrayDeque<>(); // Guarded by this.
  private boolean commandRuns; // Guarded by this.

  /// @param script runs the lines with `interpreter`
  /// @param historyFile keeps the typed lines between sessions
  public Prompt(Interpreter interpreter, ScriptRunner script, Path historyFile) {
    this.interpreter = interpreter;
    this.script = script;
    this.historyFile = historyFile;
  }

  /// Returns when the user ends the session.
  public void run() throws IOException {
    try (Terminal terminal = terminal()) {
      LineReaderImpl reader = reader(terminal);
      if (HistoryFile.prepare(historyFile)) {
        reader.setVariable(LineReader.HISTORY_FILE, historyFile);
      }
      TypedLines lines = new TypedLines(reader);
      Thread commandThread = Thread.currentThread();
      terminal.handle(
          Terminal.Signal.INT,
          signal -> {
            lines.dropPasted();
            commandThread.interrupt();
          });
      Monitor.Listener listener = (leader, notices) -> showChange(leader, notices, reader);
      try (Monitor monitor = new Monitor(interpreter.cluster(), listener)) {
        reader.setCompleter(new Completion(interpreter, monitor));
        monitor.start();
        runLines(lines, reader, monitor);
        saveHistory(reader);
      }
    }
  }

  private static void saveHistory(LineReader reader) {
    try {
      reader.getHistory().save();
    } catch (IOException e) {
      // The session has worked without it.
    }
  }

  private void runLines(TypedLines lines, LineReaderImpl reader, Monitor monitor) {
    boolean ended = false;
    while (!ended) {
      try {
        String line = lines.next(prompt(monitor.leaderInWords()));
        if (List.of("clear", "cls").contains(line.strip())) {
          reader.getTerminal().puts(Capability.clear_screen);
        } else if (line.indexOf('\uFFFD') >= 0) {
          reader.printAbove("raftctl: the line is not valid UTF-8; set the terminal to UTF-8");
        } else {
          ended = runCommand(line, reader);
        }
      } catch (UserInterruptException e) {
        ended = false; // Ctrl-C discards the line only.
      } catch (EndOfFileException e) {
        ended = true;
      }
    }
  }

  private boolean runCommand(String line, LineReaderImpl reader) {
    synchronized (this) {
      commandRuns = true;
    }
    try {
      return script.enter(line);
    } finally {
      var _ = Thread.interrupted(); // Ctrl-C ended the command only.
      synchronized (this) {
        commandRuns = false;
        pending.forEach(reader::printAbove);
        pending.clear();
      }
    }
  }

  private String prompt(String leader) {
    return "raftctl " + interpreter.cluster().name() + " " + leader + "> ";
  }

  /// Prints notices while a line is being typed.
  private void showChange(String leader, List<String> notices, LineReaderImpl reader) {
    synchronized (this) {
      if (commandRuns) {
        pending.addAll(notices);
        return;
      }
    }
    reader.setPrompt(prompt(leader));
    if (!notices.isEmpty()) {
      reader.printAbove(String.join("\n", notices));
    } else if (reader.isReading()) {
      reader.redisplay();
    }
  }

  static LineReaderImpl reader(Terminal terminal) {
    // `CommandWords` splits the line. This parser only finds the word under the cursor.
    DefaultParser parser = new DefaultParser();
    parser.setEofOnUnclosedQuote(false);
    parser.setEscapeChars(new char[0]);
    LineReader reader =
        LineReaderBuilder.builder()
            .appName("raftctl")
            .terminal(terminal)
            .parser(parser)
            .variable(LineReader.HISTORY_SIZE, HISTORY_LINES)
            .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES)
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.HISTORY_TIMESTAMPED, false)
            .build();
    return (LineReaderImpl) reader;
  }

  /// A JLine terminal that uses the system's own calls. It unpacks no native libraries, and accepts
  /// terminals with few features. Text is UTF-8 in every locale, as in all other input and output.
  static Terminal terminal() throws IOException {
    JLINE.setLevel(Level.OFF);
    Terminal terminal =
        TerminalBuilder.builder()
            .name("raftctl")
            .system(true)
            // With `| tee`, a prompt on standard error would overtake the output.
            .systemOutput(TerminalBuilder.SystemOutput.SysOut)
            .encoding(UTF_8)
            .stdinEncoding(UTF_8)
            .stdoutEncoding(UTF_8)
            .stderrEncoding(UTF_8)
            .providers("ffm,exec")
            // Asking the terminal for this feature would delay the first prompt.
            .graphemeCluster(false)
            .dumb(true)
            .nativeSignals(true)
            .build();
    if (terminal.getColumns() == 0) {
      terminal.setSize(Size.of(COLUMNS, ROWS)); // Some shells in containers report no size.
    }
    return terminal;
  }
}
