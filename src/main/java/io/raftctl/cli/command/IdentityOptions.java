package io.raftctl.cli.command;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.client.UserLogin;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Supplier;
import picocli.CommandLine.Model.OptionSpec;

/// The access token or the user of a client: `--token-file`, or `--user` and `--password-file`, or
/// their environment variables.
///
/// No option takes a token or a password itself, because other users of the machine can see command
/// lines.
public final class IdentityOptions {
  /// A token or a password is shorter, even with blanks.
  private static final int CHARS_MAX = 1024;

  private final OptionSpec file;
  private final OptionSpec user;
  private final OptionSpec passwordFile;

  IdentityOptions(Syntax syntax) {
    file =
        syntax.option(
            "--token-file", "FILE", "File with an access token; - reads a line of standard input.");
    user = syntax.option("--user", "NAME", "Log in as this user.");
    passwordFile =
        syntax.option(
            "--password-file", "FILE", "File with the password; - reads a line of standard input.");
  }

  /// The credentials of the cluster, with the token of these options if they name one.
  ///
  /// @param cluster the nodes at which a user logs in
  /// @throws ClusterException if a file is unusable, or the login fails
  ClientCredentials credentials(Console console, Endpoints cluster, Duration timeout) {
    String ofToken = Options.file(file, console.env());
    String name = Options.valueOr(user, console.env().getOrDefault(Options.variable(user), ""));
    String ofPassword = Options.file(passwordFile, console.env());
    if (user.getValue() != null && file.getValue() != null) {
      throw ClusterException.usage(
          "--user and --token-file exclude each other", "give one of them");
    }
    if (name.contains(":")) {
      throw ClusterException.usage(
          "--user takes only a name", "put the password into a file, and give --password-file");
    }
    if (!ofToken.isEmpty() && user.getValue() == null) {
      String token = token(console, ofToken);
      return cluster.credentials().withToken(() -> token);
    } else if (name.isEmpty() != ofPassword.isEmpty()) {
      throw ClusterException.usage(
          name.isEmpty() ? "--password-file needs --user" : "--user needs --password-file",
          "give both, or set RAFTCTL_USER and RAFTCTL_PASSWORD_FILE");
    } else if (!name.isEmpty()) {
      UserLogin login = logIn(cluster, name, password(console, ofPassword), ofPassword, timeout);
      return new ClientCredentials(cluster.credentials().identity(), login::token, login::renew);
    }
    return cluster.credentials();
  }

  /// An empty password is enough while Auth is off. Otherwise the error names the real mistake.
  private static UserLogin logIn(
      Endpoints cluster, String user, Supplier<String> password, String file, Duration timeout) {
    try {
      return new UserLogin(cluster, user, password, timeout);
    } catch (ClusterException e) {
      if (!e.is(ErrorCode.DENIED) || !password.get().isEmpty()) {
        throw e;
      }
      throw ClusterException.usage(
          "the first line of %s is empty".formatted(file.equals("-") ? "standard input" : file),
          "put the password into that line");
    }
  }

  /// A regular file is read for each login, so that a long command follows a new password.
  private static Supplier<String> password(Console console, String name) {
    String first = firstLine(read(console, name, "password"));

    if (name.equals("-") || !Files.isRegularFile(console.directory().resolve(name))) {
      return () -> first;
    }
    return () -> {
      try {
        return firstLine(content(console, name));
      } catch (IOException gone) {
        return first;
      }
    };
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  private static String token(Console console, String name) {
    String token = read(console, name, "token").strip();
    if (!Tokens.isToken(token)) {
      throw ClusterException.usage(
          (name.equals("-") ? "the first line of standard input" : name)
              + " is not an access token",
          "'raftctl token create' prints one");
    }
    return token;
  }

  private static String read(Console console, String name, String secret) {
    try {
      return name.equals("-") ? line(console.in()) : content(console, name);
    } catch (IOException e) {
      throw FileErrors.failed(
          "cannot read the " + secret + " in " + name, e, "name a readable file");
    }
  }

  private static String content(Console console, String name) throws IOException {
    try (InputStream in = Files.newInputStream(console.directory().resolve(name))) {
      return new TextReader(in, name).readAtLeast(CHARS_MAX);
    }
  }

  /// Reads one line, and leaves the rest to the command.
  private static String line(InputStream in) throws IOException {
    Reader text = new TextReader(in, "standard input", 1);
    StringBuilder line = new StringBuilder();
    for (int next = text.read();
        next >= 0 && next != '\n' && line.length() < CHARS_MAX;
        next = text.read()) {
      line.append((char) next);
    }
    return line.toString();
  }
}
