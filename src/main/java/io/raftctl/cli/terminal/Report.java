package io.raftctl.cli.terminal;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.Table;
import io.raftctl.api.file.FileErrors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Prints the data and the errors of a command, as text or as JSON.
///
/// Data go to standard output. An error is one line on standard error: what happened, and what to
/// do next. With JSON it is an object with `code`, `message`, `hint` and sometimes `requestId`.
public final class Report {
  private final Console console;
  private final boolean json;

  /// @param json whether data are wanted as JSON
  public Report(Console console, boolean json) {
    this.console = console;
    this.json = json;
  }

  public Console console() {
    return console;
  }

  public boolean json() {
    return json;
  }

  /// A line of data. A terminal gets its control characters as escapes, and a pipe the exact text.
  public void line(String text) {
    boolean isUnsafe = ControlCharacters.occurIn(text) && console.printsToTerminal();
    String line = (isUnsafe ? ControlCharacters.escaped(text) : text).concat("\n");
    console.out().writeBytes(line.getBytes(console.out().charset()));
  }

  /// An object of data, on a line of its own.
  public void line(JsonObject object) {
    line(JsonWriter.string(object));
  }

  /// Prints a result in the format that is wanted.
  public void print(String text, JsonObject object) {
    line(json ? JsonWriter.string(object) : text);
  }

  public void print(Table table, JsonObject object) {
    print(table.toString(console.columns()), object);
  }

  /// Reports the failure of an action that sends requests of its own, such as `torture`. Its user
  /// wrote only the command line. So if a node refuses a request as invalid, the command line is
  /// wrong.
  public ExitCode actionFailed(ClusterException failure) {
    Problem problem = failure.problem();
    return switch (problem.code()) {
      case INVALID, NOT_FOUND, TOO_LARGE -> misused(problem.message(), problem.hint());
      default -> fail(problem);
    };
  }

  /// A step after the result of a run, such as the writing of its page.
  public interface LastStep {
    void run() throws IOException;
  }

  /// Runs a last step, and reports its failure. A failed run still decides the exit code.
  public ExitCode finish(ExitCode result, LastStep step) {
    ExitCode failure = ExitCode.DONE;
    try {
      step.run();
    } catch (IOException e) {
      failure = fail(FileErrors.problem(e));
    } catch (ClusterException e) {
      failure = fail(e.problem());
    }
    return result == ExitCode.DONE ? failure : result;
  }

  public ExitCode fail(Problem problem) {
    say(problem.code().text(), problem.message(), problem.hint(), problem.requestId());
    return problem.code().exitCode();
  }

  /// The command line is wrong.
  public ExitCode misused(String message, String hint) {
    return fail(new Problem(ErrorCode.USAGE, message, hint));
  }

  /// A file, a port or a stream of this machine has failed.
  public ExitCode failed(String message, String hint) {
    return fail(new Problem(ErrorCode.FAILED, message, hint));
  }

  /// The answer is no.
  public ExitCode negative(NegativeCode code, String message, String hint) {
    say(code.word(), message, hint, null);
    return ExitCode.NEGATIVE;
  }

  /// Reports a problem that does not change the exit code.
  public void warn(WarningCode code, String message) {
    say(code.word(), message, "", null);
  }

  private void say(String code, String written, String advice, @Nullable RequestId request) {
    String message = console.wording().of(written);
    String hint = console.wording().of(advice);
    console.out().flush(); // So that on a terminal the error comes after the data before it.
    if (!json) {
      String text = hint.isEmpty() ? message : message + "; " + hint;
      console.err().append("raftctl: ").append(Problem.oneLine(text)).append('\n').flush();
      return;
    }
    JsonObject error = JsonData.of("code", code).and("message", message).and("hint", hint);
    if (request != null) {
      error.put("requestId", request.toString());
    }
    console.err().append(JsonWriter.string(error)).append('\n').flush();
  }
}
