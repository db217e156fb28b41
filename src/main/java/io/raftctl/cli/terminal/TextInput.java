package io.raftctl.cli.terminal;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.system.file.TextReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/// The text files and the standard input of commands, with limits for their size. [TextReader]
/// decodes them.
public final class TextInput {
  /// The limit of scripts, scenarios, lessons and transactions. A transaction with the largest
  /// value in Base64 fits.
  private static final int TEXT_BYTES_MAX = 16 << 20;

  private TextInput() {}

  /// The lines of standard input. Reading ends with a [ClusterException] at a line of more than 32
  /// MiB.
  public static BufferedReader lines(InputStream in) {
    return new BufferedReader(new TextReader(new LimitedLines(in), "standard input"));
  }

  /// The whole text of a script or the like.
  ///
  /// @param name of the input, for messages
  /// @throws ClusterException if it has more than 16 MiB
  public static String read(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(TEXT_BYTES_MAX + 1);
    if (bytes.length > TEXT_BYTES_MAX) {
      throw ClusterException.usage(
          name + " is larger than 16 MiB", "check that it is the intended input");
    }
    return TextReader.text(bytes, name);
  }

  /// The text of a file that the user has named; empty if there is no such file.
  public static Optional<String> find(String name, Console console) {
    try (InputStream in = Files.newInputStream(console.directory().resolve(name))) {
      return Optional.of(read(in, name));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }

  /// The text of the file that an option names.
  public static String ofOption(String option, String name, Console console) {
    String hint = "check the name after " + option;
    return find(name, console)
        .orElseThrow(() -> ClusterException.local("there is no file " + name, hint));
  }
}
