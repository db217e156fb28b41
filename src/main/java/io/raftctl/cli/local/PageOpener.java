package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.process.InheritedState;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Opens pages in a browser. It tries the browsers in `$BROWSER` first, then the desktop's default.
///
/// @param env the environment of the command
public record PageOpener(Map<String, String> env) {
  /// A program that still runs after this time is assumed to show the page.
  private static final long FAILURE_SECONDS_MAX = 3;

  private static final String NO_BROWSER = "no browser can be opened from here";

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
  public Path folder() {
    return ClusterRegistry.stateFolder(env).resolve("pages");
  }

  private boolean shows(String address) {
    return commands(address).stream().anyMatch(PageOpener::starts);
  }

  /// The commands to try, one after the other.
  List<List<String>> commands(String address) {
    List<List<String>> commands = new ArrayList<>();
    // The variable may list several browsers, and "%s" stands for the address.
    for (String browser : env.getOrDefault("BROWSER", "").split(":", -1)) {
      if (!browser.isBlank()) {
        String command = browser.contains("%s") ? browser : browser.strip() + " %s";
        commands.add(
            Arrays.stream(command.strip().split(" +", -1))
                .map(word -> word.replace("%s", address))
                .toList());
      }
    }
    if (System.getProperty("os.name", "").startsWith("Mac")) {
      commands.add(List.of("open", address));
    } else if (env.containsKey("DISPLAY") || env.containsKey("WAYLAND_DISPLAY")) {
      // Without a display, `xdg-open` could start a browser in the terminal of the prompt.
      commands.add(List.of("xdg-open", address));
    }
    return commands;
  }

  private static boolean starts(List<String> command) {
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(Redirect.from(new File("/dev/null")))
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD);
      Process browser = InheritedState.CURRENT.applyTo(builder, Map.of()).start();
      return !browser.waitFor(FAILURE_SECONDS_MAX, TimeUnit.SECONDS) || browser.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    }
  }
}
