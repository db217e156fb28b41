package io.raftctl.lab.repl;

import io.raftctl.cli.Shell;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.testing.Await;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The real program, in a directory and with an environment of the test's own.
///
/// @param folder where it runs, and where everything lies that it leaves behind
record RaftctlProcess(Path folder) {
  /// Actions of `local-cluster` that start no nodes, and find clusters without the working
  /// directory.
  private static final List<String> SHORT = List.of("ls", "stop");

  /// Runs it to its end, without input. `scenario` and most actions of `local-cluster` run in a
  /// process of their own. All other commands run in this process, which costs a hundredth of the
  /// time.
  ProcessRun run(String... arguments) throws IOException, InterruptedException {
    boolean isSeparate =
        arguments[0].equals("scenario")
            || (arguments[0].equals("local-cluster") && !SHORT.contains(arguments[1]));
    if (isSeparate) {
      return order(arguments).run();
    }
    Map<String, String> all = new TreeMap<>(System.getenv());
    all.putAll(environment());
    Shell.Run run = new Shell(InputStream.nullInputStream(), all, folder).run(arguments);
    return new ProcessRun(run.code().code(), run.out(), run.err());
  }

  /// Runs it to its end over lines of input.
  ProcessRun script(String lines, String... arguments) throws IOException, InterruptedException {
    return order(arguments).reading(lines).run();
  }

  Order order(String... arguments) {
    return Order.of(folder, command(arguments).toArray(String[]::new)).with(environment());
  }

  static List<String> command(String... arguments) {
    return Stream.concat(Stream.of(Launcher.PATH), Stream.of(arguments)).toList();
  }

  Map<String, String> environment() {
    Map<String, String> environment = new TreeMap<>(Launcher.environment());
    environment.put("XDG_STATE_HOME", folder.resolve("state").toString());
    environment.put("TERM", "xterm");
    return environment;
  }

  Path directory(String cluster) {
    return folder.resolve("raftctl-data").resolve(cluster);
  }

  ClusterDescription description(String cluster) throws Exception {
    return new ClusterDirectory(directory(cluster)).read().orElseThrow();
  }

  /// Waits until all nodes that `before` lists have ended.
  static void awaitNoProcess(ClusterDescription before) {
    Await.until(
        "all nodes of " + before.name() + " have ended",
        () -> before.nodes().stream().noneMatch(NodeDescription::running));
  }
}
