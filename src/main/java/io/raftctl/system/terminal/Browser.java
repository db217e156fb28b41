package io.raftctl.system.terminal;

import io.raftctl.system.OperatingSystem;
import io.raftctl.system.process.BackgroundProcess;
import io.raftctl.system.process.UserProgram;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Shows pages in a browser. It tries the browsers in `$BROWSER` first, then the desktop's default.
///
/// @param environment that of the command
public record Browser(Map<String, String> environment) {
  /// A program that still runs after this time is assumed to show the page.
  private static final long FAILURE_SECONDS_MAX = 3;

  /// Returns false if no browser has started.
  public boolean show(String address) throws InterruptedException {
    for (List<String> command : commands(address)) {
      if (starts(command)) {
        return true;
      }
    }
    return false;
  }

  /// The commands to try, one after the other.
  private List<List<String>> commands(String address) {
    List<List<String>> commands = new ArrayList<>();
    // The variable may list several browsers, and "%s" stands for the address.
    for (String browser : environment.getOrDefault("BROWSER", "").split(File.pathSeparator, -1)) {
      if (!browser.isBlank()) {
        String command = browser.contains("%s") ? browser : browser.strip() + " %s";
        commands.add(
            Arrays.stream(command.strip().split(" +", -1))
                .map(word -> word.replace("%s", address))
                .toList());
      }
    }
    switch (OperatingSystem.CURRENT) {
      case MAC -> commands.add(List.of("open", address));
      case WINDOWS -> commands.add(List.of("rundll32", "url.dll,FileProtocolHandler", address));
      case LINUX, OTHER -> {
        // Without a display, `xdg-open` could start a browser in the terminal of the prompt.
        if (environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY")) {
          commands.add(List.of("xdg-open", address));
        }
      }
    }
    return commands;
  }

  private static boolean starts(List<String> command) throws InterruptedException {
    try {
      Process browser =
          new UserProgram(command, Map.of(), Path.of(""))
              .builder()
              .redirectInput(BackgroundProcess.NO_INPUT)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
      return !browser.waitFor(FAILURE_SECONDS_MAX, TimeUnit.SECONDS) || browser.exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
