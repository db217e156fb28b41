package io.raftctl.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.security.TlsIdentity;
import io.raftctl.system.OperatingSystem;
import io.raftctl.system.terminal.OutputReader;
import io.raftctl.system.terminal.Terminals;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The streams, the environment and the directory of a command.
///
/// @param inputName the name of `in` in messages; empty for standard input
/// @param out data; buffered, so flush it before a wait
/// @param err errors and progress
/// @param wording how messages name other commands
/// @param certificates for a command that names none: at a prompt, those of its cluster
/// @param isOfProcess whether the data end up on the standard output of this process
public record Console(
    InputStream in,
    String inputName,
    PrintStream out,
    PrintStream err,
    Map<String, String> env,
    Path directory,
    Wording wording,
    @Nullable TlsIdentity certificates,
    boolean isOfProcess) {
  /// The `in` of commands at a prompt or in a script, which have no standard input.
  public static final InputStream NO_INPUT = new ByteArrayInputStream(new byte[0]);

  /// Creates the console of a command that was started in a shell.
  public Console(
      InputStream in, PrintStream out, PrintStream err, Map<String, String> env, Path directory) {
    this(in, "", out, err, env, directory, Wording.SHELL, null, false);
  }

  /// The streams of this process. Text is always written as UTF-8, whatever the locale is.
  public static Console ofProcess(StandardOutput out) {
    return new Console(
        new StandardInput(),
        "",
        new PrintStream(new BufferedOutputStream(out, 1 << 15), false, UTF_8),
        new StandardError(),
        System.getenv(),
        Path.of(""),
        Wording.SHELL,
        null,
        true);
  }

  /// The same with another input.
  ///
  /// @param name the name of the input in messages
  public Console reading(InputStream data, String name) {
    return new Console(data, name, out, err, env, directory, wording, certificates, isOfProcess);
  }

  /// The same with other streams to write to.
  public Console writing(PrintStream data, PrintStream everythingElse) {
    return new Console(
        in, inputName, data, everythingElse, env, directory, wording, certificates, isOfProcess);
  }

  /// The same with other environment variables.
  public Console withEnvironment(Map<String, String> variables) {
    return new Console(
        in, inputName, out, err, variables, directory, wording, certificates, isOfProcess);
  }

  /// The same with other names for recommended commands.
  public Console wording(Wording other) {
    return new Console(in, inputName, out, err, env, directory, other, certificates, isOfProcess);
  }

  public Console withCertificates(@Nullable TlsIdentity other) {
    return new Console(in, inputName, out, err, env, directory, wording, other, isOfProcess);
  }

  /// Replaces a leading `~/` by the home directory, as a shell does.
  public String withHome(String file) {
    return file.startsWith("~/")
        ? env.getOrDefault("HOME", System.getProperty("user.home")) + file.substring(1)
        : file;
  }

  /// Whether the command has a standard input. Otherwise the argument `-` cannot stand for it.
  public boolean hasInput() {
    return in != NO_INPUT;
  }

  /// Whether standard input was redirected from a file.
  public boolean isInputAFile() {
    return in instanceof StandardInput && Terminals.isInputAFile();
  }

  /// Whether `err` is a terminal on which a line can be overwritten.
  public boolean isWatched() {
    return err instanceof StandardError && Terminals.isError() && !"dumb".equals(env.get("TERM"));
  }

  /// Replaces the last line of `err`, if that is a terminal. An empty text erases the line.
  public void showProgress(String text) {
    if (isWatched()) {
      err.append("\r\033[K").append(text).flush();
    }
  }

  /// Whether `in` and `out` are the terminal of this process.
  @SuppressWarnings("SystemConsoleNull") // In Java 25 it is null without a terminal.
  public boolean isTerminal() {
    java.io.Console terminal = in instanceof StandardInput ? System.console() : null;
    return terminal != null && terminal.isTerminal();
  }

  /// Whether `out` ends up at a terminal, directly or through a prompt.
  public boolean printsToTerminal() {
    return isOfProcess && Terminals.isOutput();
  }

  /// The longest line that fits `out`. Pipes and files have no limit.
  public int columns() {
    int columns = printsToTerminal() ? Terminals.outputColumns() : 0;
    return columns > 0 ? columns : Integer.MAX_VALUE;
  }

  /// Whether a person sees `err`, even if the data go through pipes.
  public boolean isAttended() {
    return err instanceof StandardError
        && (Terminals.isError() || (OperatingSystem.WINDOWS.isCurrent() && isTerminal()));
  }

  /// Ends this process as soon as the reader of its output has ended, as `tail -f` does. It has no
  /// effect at a prompt.
  public void exitWithReader() {
    whenReaderEnds(() -> System.exit(0));
  }

  /// Runs an action on another thread once the reader of the output has ended. It has no effect at
  /// a prompt.
  public void whenReaderEnds(Runnable action) {
    if (in instanceof StandardInput) {
      OutputReader.whenGone(action);
    }
  }

  /// Whether `in` is the terminal of this process, wherever `out` goes.
  public boolean isTyped() {
    return in instanceof StandardInput && Terminals.isInput();
  }

  /// Whether data can no longer be written, for example because `head` has closed the pipe.
  public boolean isClosed() {
    return out.checkError();
  }
}
