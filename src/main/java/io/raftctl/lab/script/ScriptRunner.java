package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs lines one after the other until one fails. Only the commands write to the output.
///
/// A line that begins with `expect` checks the output or the exit code of the line before it
/// ([Expectation]). A line may therefore fail if the next line expects it. Its error message then
/// goes to standard output, so that standard error is empty if everything is as expected.
public final class ScriptRunner {
  private static final String REPEAT = "repeat";

  /// The help for the lines that this class runs itself. The interpreter gets invalid ones only.
  static final List<Verb> VERBS =
      List.of(
          Verb.Kind.OTHER.verb(
              "repeat N LINE",
              "Run the line N times, with 1 to N in place of {}",
              ScriptRunner::refuseRepeat),
          Verb.Kind.OTHER.verb(
              "expect TEXT|exit N",
              "Check the output or the exit code of the last line",
              line -> line.require(false)));

  private static final Pattern REPEATED =
      Pattern.compile("\\s*" + REPEAT + "\\s+([0-9]{1,6})\\s+(.+)");

  /// The commands of this class. `repeat` cannot run them.
  private static final List<String> OWN = List.of(REPEAT, Expectation.WORD);

  /// The time for which a failed line waits for an `expect exit N`.
  private static final int EXPECTATION_SECONDS_MAX = 1;

  private final Function<String, Interpreter.Result> runner;
  private final PrintStream out;
  private final PrintStream err;
  private final Transcript transcript;
  private final Consumer<String> comments;
  private String name = "";

  private @Nullable Ran last;
  private @Nullable String failure;

  /// A line that has run, and its result.
  ///
  /// @param failed whether its exit code is neither 0 nor expected
  private record Ran(int number, String line, int exitCode, String written, boolean failed) {}

  /// @param transcript keeps the output of `runner`, and may delay its errors
  /// @param comments gets each line without a command, when the lines before it have run
  public ScriptRunner(
      Function<String, Interpreter.Result> runner,
      PrintStream out,
      PrintStream err,
      Transcript transcript,
      Consumer<String> comments) {
    this.comments = comments;
    this.runner = runner;
    this.out = out;
    this.err = err;
    this.transcript = transcript;
  }

  /// Whether any line has run.
  public boolean hasRun() {
    return last != null;
  }

  /// Returns 0 at the end or at `exit`, 1 if an expectation is not met, or the exit code of a line
  /// that failed.
  ///
  /// @param file the name of the script in messages; empty for standard input
  public int run(BufferedReader lines, String file) throws IOException {
    name = file;
    int number = 0;
    for (String line = next(lines); line != null; line = next(lines)) {
      number++;
      List<String> words = words(line);
      if (words.isEmpty()) {
        comments.accept(line);
        continue;
      }
      if (words.getFirst().equals(Expectation.WORD)) {
        String complaint = complaint(words);
        if (!complaint.isEmpty()) {
          transcript.release(err);
          fail(place(number) + ": " + line.strip() + ": " + complaint);
          return 1;
        }
        continue;
      }
      if (last != null && last.failed()) {
        break;
      }
      Interpreter.Result result = runLine(number, line);
      // If the next line is not there yet, an error is printed at once.
      if (result.exitCode() == 0 || !lines.ready()) {
        transcript.release(err);
      }
      if (result.ends()) {
        break;
      }
    }
    return verdict();
  }

  /// The next line, or null at the end. After a failed line, this does not wait forever for a
  /// program that keeps the input open.
  private @Nullable String next(BufferedReader lines) throws IOException {
    if (last == null || !last.failed() || lines.ready()) {
      return lines.readLine();
    }
    FutureTask<@Nullable String> reading = new FutureTask<>(lines::readLine);
    Thread.ofPlatform().name("next line").daemon().start(reading);
    try {
      return reading.get(EXPECTATION_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  /// Runs a line of an interactive session, which goes on after a failure.
  ///
  /// @return whether the session ends
  public boolean enter(String line) {
    List<String> words = words(line);
    if (words.isEmpty()) {
      return false;
    }
    if (!words.getFirst().equals(Expectation.WORD)) {
      return runLine(0, line).ends();
    }
    String complaint = complaint(words);
    if (!complaint.isEmpty()) {
      err.println("raftctl: " + complaint);
    }
    return false;
  }

  private Interpreter.Result runLine(int number, String line) {
    Interpreter.Result result = runAsOften(line);
    int code = result.exitCode();
    last = new Ran(number, line.strip(), code, transcript.take(), code != 0);
    return result;
  }

  /// Refuses a `repeat` without a number or a line, or with a line that cannot be repeated.
  private static void refuseRepeat(Line line) {
    List<String> arguments = line.words();
    boolean cannotRun = arguments.size() > 1 && OWN.contains(arguments.get(1));
    throw ClusterException.usage(
        cannotRun
            ? "'repeat' cannot run '" + arguments.get(1) + "'"
            : "usage: repeat N LINE, with N up to 999999",
        "for example: repeat 30 put k{} v");
  }

  /// `repeat 30 put k{} v` runs `put k1 v` to `put k30 v`, until one of them fails or this thread
  /// is interrupted.
  private Interpreter.Result runAsOften(String line) {
    Matcher repeated = REPEATED.matcher(line);
    if (!repeated.matches() || isOwn(repeated.group(2))) {
      return runner.apply(line);
    }
    Interpreter.Result result = Interpreter.Result.DONE;
    int times = Integer.parseInt(repeated.group(1));
    for (int i = 1; i <= times && result.exitCode() == 0 && !result.ends(); i++) {
      if (Thread.currentThread().isInterrupted()) {
        break;
      }
      result = runner.apply(repeated.group(2).replace("{}", Integer.toString(i)));
    }
    return result;
  }

  /// The line that runs first for this one: that behind a valid `repeat`, or itself.
  static String firstRun(String line) {
    Matcher repeated = REPEATED.matcher(line);
    return repeated.matches() && !isOwn(repeated.group(2))
        ? repeated.group(2).replace("{}", "1")
        : line;
  }

  private static boolean isOwn(String line) {
    List<String> words = words(line);
    return !words.isEmpty() && OWN.contains(words.getFirst());
  }

  /// The words of a line. An invalid line is one word, because the interpreter reports it later.
  public static List<String> words(String line) {
    try {
      return CommandWords.of(line);
    } catch (ClusterException e) {
      return List.of(line);
    }
  }

  /// The difference between the last line's result and the expectation; empty if it is met.
  private String complaint(List<String> words) {
    if (last == null) {
      return "there is no command before it";
    }
    try {
      Expectation expected = Expectation.of(words);
      String complaint = expected.complaint(last.line, last.exitCode, last.written);
      if (complaint.isEmpty() && expected instanceof Expectation.Exit) {
        last = new Ran(last.number, last.line, last.exitCode, last.written, false);
        transcript.release(out);
      }
      return complaint;
    } catch (ClusterException e) {
      return e.problem().line();
    }
  }

  private int verdict() {
    if (last == null || !last.failed()) {
      return 0;
    }
    transcript.release(err);
    fail("%s ended with exit code %s: %s".formatted(place(last.number), last.exitCode, last.line));
    return last.exitCode;
  }

  private void fail(String reason) {
    failure = reason;
    err.println("raftctl: " + reason);
  }

  /// The line that has failed, with the cause; null if none has.
  public @Nullable String failure() {
    return failure;
  }

  private String place(int number) {
    return name.isEmpty() ? "line " + number : name + ", line " + number;
  }
}
