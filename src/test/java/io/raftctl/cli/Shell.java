package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs command lines in this process, and keeps their output.
public record Shell(InputStream in, Map<String, String> env, Path directory) {
  /// The result of a command line.
  public record Run(ExitCode code, String out, String err) {
    /// The data, which must be one object.
    public JsonObject json() {
      return parse(out);
    }

    /// The error, which must be one object.
    public JsonObject error() {
      return parse(err);
    }

    private static JsonObject parse(String text) {
      try {
        return JsonParser.object().from(text);
      } catch (JsonParserException e) {
        throw new AssertionError("not JSON: " + text, e);
      }
    }
  }

  public Shell(Map<String, String> env) {
    this(InputStream.nullInputStream(), env, Path.of("/"));
  }

  public Shell reading(String input) {
    return new Shell(new ByteArrayInputStream(input.getBytes(UTF_8)), env, directory);
  }

  public Run run(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Run run = run(out, arguments);
    return new Run(run.code, out.toString(UTF_8), run.err);
  }

  /// The data as bytes, for output that is not text.
  public byte[] printed(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var _ = run(out, arguments);
    return out.toByteArray();
  }

  /// The first lines of a command that runs until its output is closed.
  public String firstLines(int count, String... arguments) {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    OutputStream head =
        new OutputStream() {
          private int left = count;

          @Override
          public void write(int next) throws IOException {
            if (left == 0) {
              throw new IOException("Broken pipe");
            }
            lines.write(next);
            left -= next == '\n' ? 1 : 0;
          }

          @Override
          public void flush() throws IOException {
            if (left == 0) {
              throw new IOException("Broken pipe");
            }
          }
        };
    var _ = run(head, arguments);
    return lines.toString(UTF_8);
  }

  /// Runs a command whose reader has closed the pipe.
  public Run runWithClosedOutput(String... arguments) {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    return run(closed, arguments);
  }

  private Run run(OutputStream out, String... arguments) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            in,
            new PrintStream(out, false, UTF_8),
            new PrintStream(err, true, UTF_8),
            env,
            directory);
    ExitCode code = new Raftctl(console).run(List.of(arguments));
    console.out().flush();
    return new Run(code, "", err.toString(UTF_8));
  }
}
