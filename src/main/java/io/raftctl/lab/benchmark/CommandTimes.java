package io.raftctl.lab.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.client.Endpoints;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Durations of two raftctl commands, from the start of the launcher to the end of the process.
///
/// @param get of `raftctl get KEY`
/// @param status of `raftctl status`
/// @param cached whether all runs used the AOT cache for short commands
public record CommandTimes(List<Duration> get, List<Duration> status, boolean cached) {
  /// The first runs read the program from the disk, and do not count.
  private static final int UNCOUNTED = 3;

  /// Runs the two commands alternately, so that other load on the machine affects both.
  ///
  /// @param launcher the script that users call
  public static CommandTimes measure(Path launcher, Endpoints endpoints, int runs)
      throws InterruptedException {
    FirstWrite.awaitAccepted(endpoints);
    boolean cached = usesCache(launcher);
    List<Duration> get = new ArrayList<>();
    List<Duration> status = new ArrayList<>();
    for (int run = 0; run < runs + UNCOUNTED; run++) {
      get.add(time(launcher, endpoints, "get", "bench"));
      status.add(time(launcher, endpoints, "status"));
    }
    return new CommandTimes(
        get.subList(UNCOUNTED, get.size()), status.subList(UNCOUNTED, status.size()), cached);
  }

  /// Whether short commands find their AOT cache. This process uses another one.
  private static boolean usesCache(Path launcher) {
    ProcessBuilder version =
        new ProcessBuilder(launcher.toString(), "version", "-o", "json")
            .redirectError(Redirect.DISCARD);
    try (InputStream out = version.start().getInputStream()) {
      return new String(out.readAllBytes(), UTF_8).contains("\"aotCache\":true");
    } catch (IOException e) {
      throw notStarted(launcher, e);
    }
  }

  private static ClusterException notStarted(Path launcher, IOException e) {
    return ClusterException.local(
        "cannot run " + launcher + ": " + e.getMessage(), "check that it exists and is executable");
  }

  /// The duration of one command for this cluster.
  static Duration time(Path launcher, Endpoints endpoints, String... arguments)
      throws InterruptedException {
    List<String> words =
        Stream.concat(Stream.of(launcher.toString()), Stream.of(arguments)).toList();
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
    endpoints.credentials().passTo(builder.environment());
    builder.environment().put(Endpoints.VARIABLE, endpoints.toString());
    try {
      long start = System.nanoTime();
      int code = builder.start().waitFor();
      long nanos = System.nanoTime() - start;
      if (code != 0) {
        throw ClusterException.local(
            "'" + String.join(" ", words) + "' ended with exit code " + code, "run it in a shell");
      }
      return Duration.ofNanos(nanos);
    } catch (IOException e) {
      throw notStarted(launcher, e);
    }
  }
}
