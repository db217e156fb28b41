package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.system.file.LocalFiles;
import io.raftctl.system.terminal.Browser;
import java.nio.file.Path;
import java.util.Map;

/// Opens pages in the [Browser], and says what to do if there is none.
public final class PageOpener {

  private static final String NO_BROWSER = "no browser can be opened from here";

  private final Map<String, String> env;

  /// @param env the environment of the command
  public PageOpener(Map<String, String> env) {
    this.env = env;
  }

  /// @throws ClusterException if no browser can be opened; the hint says what to do with the
  ///   address
  void open(String address) {
    if (shows(address)) {
      return;
    }
    int port = address.lastIndexOf(':') + 1;
    throw ClusterException.local(
        NO_BROWSER,
        "open %s on this machine; from another one, first run: ssh -L %2$s:127.0.0.1:%2$s HOST"
            .formatted(address, address.substring(port)));
  }

  /// @throws ClusterException if no browser can be opened; the hint names the file
  public void open(Path file) {
    Path page = file.toAbsolutePath().normalize();
    if (!shows(page.toUri().toString())) {
      throw ClusterException.local(NO_BROWSER, "open " + page + " in a browser, or set BROWSER");
    }
  }

  /// A directory for pages that are written only to be opened. They must outlast the command.
  /// Ubuntu's browser is a snap, which can read neither hidden folders nor the temporary folder.
  public Path folder() {
    Path home = LocalFiles.home(env);
    Path usual = ClusterRegistry.stateFolder(env).resolve("pages");
    boolean isHidden = usual.startsWith(home) && home.relativize(usual).toString().startsWith(".");
    return isHidden ? home.resolve("raftctl-pages") : usual;
  }

  private boolean shows(String address) {
    try {
      return new Browser(env).show(address);
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    }
  }
}
