package io.raftctl.lab.script;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The page of the session's cluster. The package `cli` implements this interface, because `script`
/// contains no code for HTTP or HTML.
public interface ClusterPages {
  /// Opens the live page in a browser, and returns a line for the user.
  String open();

  /// Writes the last events as a page, and returns a line for the user.
  ///
  /// @param last the period before now that the page shows; null for all known events
  String save(String file, @Nullable Duration last);
}
