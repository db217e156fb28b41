package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.page.PageFile;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.system.file.LocalFiles;
import io.raftctl.system.terminal.Browser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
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

  /// @param address its path is empty, or a secret
  /// @throws ClusterException if no browser can be opened; the hint says what to do with the
  ///   address
  void open(URI address) {
    if (!shows((address.getPath().isEmpty() ? address : redirectTo(address)).toString())) {
      throw ClusterException.local(
          NO_BROWSER,
          "open %s on this machine; from another one, first run: ssh -L %2$s:127.0.0.1:%2$s HOST"
              .formatted(address, address.getPort()));
    }
  }

  /// A private file that leads to the address, because all users can read the browser's command
  /// line.
  private URI redirectTo(URI address) {
    Path file = folder().resolve("web-ui-" + address.getPort() + ".html");
    try {
      Files.createDirectories(folder());
      PageFile.write(
          file, "<!doctype html><meta http-equiv=refresh content='0; url=" + address + "'>\n");
    } catch (IOException e) {
      throw FileErrors.failed("cannot write " + file, e, "open " + address + " in a browser");
    }
    file.toFile().deleteOnExit();
    return file.toUri();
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
