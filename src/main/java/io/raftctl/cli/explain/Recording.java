package io.raftctl.cli.explain;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.page.RecordedPage;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The events of a run that was written as a page.
final class Recording {
  private static final String HINT =
      "give an HTML report of 'scenario run --report', 'simulate --report' or 'torture --report',"
          + " or one that 'save' wrote at the prompt of a local cluster";

  /// Decoding needs a growing buffer and the string, with up to two bytes for a character.
  private static final int COPIES = 4;

  private Recording() {}

  /// @return a run with at least one event
  /// @throws ClusterException if the file is not such a page
  static RecordedPage read(Path directory, String name) {
    try {
      Path file = directory.resolve(name);
      long bytesMax = Runtime.getRuntime().maxMemory() / COPIES;
      if (Files.size(file) > bytesMax) {
        throw ClusterException.local(
            "%s is larger than %d MiB, the limit for this heap".formatted(name, bytesMax >> 20),
            "give Java more memory, as with RAFTCTL_JAVA_OPTS=-Xmx8g");
      }
      RecordedPage page = RecordedPage.of(TextReader.text(file, name));
      if (page.events().isEmpty()) {
        throw ClusterException.usage(name + " is a recording without events", HINT);
      }
      return page;
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(name + " is not a recorded run: " + e.getMessage(), HINT);
    } catch (NoSuchFileException e) {
      throw ClusterException.local("the file " + name + " does not exist", "check its name");
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }
}
