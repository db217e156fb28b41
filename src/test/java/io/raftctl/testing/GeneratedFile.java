package io.raftctl.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Compares a committed file with the text that a test generates for it.
///
/// With `-DPROPERTY=rewrite` the test writes the text into the file. A run that changes it fails,
/// so that no build passes with its own output. It writes nothing if the environment has the
/// variable `CI`.
public final class GeneratedFile {
  private GeneratedFile() {}

  /// Fails if the file has another text, or if the system property asks to write it.
  public static void check(Path file, String text, String property) throws IOException {
    if ("rewrite".equals(System.getProperty(property)) && !text.equals(Files.readString(file))) {
      if (System.getenv("CI") != null) {
        fail("not rewritten, because the variable CI is set");
      }
      Files.writeString(file, text);
      fail("rewritten: read the difference, then run the test without -D" + property);
    }
    assertThat(text)
        .as("%s; -D%s=rewrite writes the generated text", file.getFileName(), property)
        .isEqualTo(Files.readString(file));
  }
}
