package io.raftctl.cli.command;

import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.client.ClusterException;
import io.raftctl.client.FileErrors;
import io.raftctl.security.Tokens;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import picocli.CommandLine.Model.OptionSpec;

/// The file with an access token: `--token-file`, or the environment variable `RAFTCTL_TOKEN_FILE`.
///
/// No option takes the token itself, because other users of the machine can see command lines.
public final class TokenOption {
  /// The maximum number of bytes kept. A token is shorter, even with a byte-order mark and blanks.
  private static final int BYTES_MAX = 1024;

  private final OptionSpec file;

  TokenOption(Syntax syntax) {
    file =
        syntax.option(
            "--token-file", "FILE", "File with an access token; - reads a line of standard input.");
  }

  /// Sends the token in the file with all requests of this process from now on. Without a file,
  /// requests have no token, even if an earlier command at the same prompt had one.
  ///
  /// @throws ClusterException if the file has no token
  public void useInProcess(Console console) throws ClusterException {
    String name = Options.file(file, console.env());
    if (name.isEmpty()) {
      Tokens.useInProcess(null);
      return;
    }
    boolean isInput = name.equals("-");
    String token;
    try {
      token = isInput ? line(console.in()) : content(console, name);
    } catch (IOException e) {
      throw ClusterException.local(
          "cannot read the token in " + name + ": " + FileErrors.reason(e), "name a readable file");
    }
    if (!Tokens.isToken(token)) {
      throw ClusterException.usage(
          (isInput ? "the first line of standard input" : name) + " is not an access token",
          "'raftctl token create' prints one");
    }
    Tokens.useInProcess(token);
  }

  private static String content(Console console, String name) throws IOException {
    try (InputStream in = new TextInput(Files.newInputStream(console.directory().resolve(name)))) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip();
    }
  }

  /// Reads one line, and leaves the rest to the command.
  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      if (line.size() < BYTES_MAX) {
        line.write(next);
      }
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }
}
