package io.raftctl.cli.scenario;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.TextInput;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/// Reads the text files that users write for the laboratory, such as scenarios and lessons.
public final class ScenarioFiles {
  private ScenarioFiles() {}

  /// The text of a file; null if there is no such file.
  public static @Nullable String read(String name, Console console) throws IOException {
    try {
      return TextInput.read(console.directory().resolve(name));
    } catch (CharacterCodingException e) {
      throw ClusterException.usage(name + " is not valid UTF-8", TextInput.ADVICE);
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException e) {
      throw new IOException(
          "cannot read " + name + ": " + FileErrors.reason(e) + "; name a readable file", e);
    }
  }
}
