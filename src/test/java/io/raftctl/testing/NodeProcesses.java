package io.raftctl.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.Shell;
import io.raftctl.testing.ProcessRun.Order;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs nodes as processes in a folder, and shell commands that use them.
///
/// The output of a node is in `NAME.out` and `NAME.err`. The file `NAME.ready` exists once the node
/// serves.
public final class NodeProcesses {
  private final Path folder;
  private final List<String> endpoints;
  private final List<Process> processes = new ArrayList<>();

  /// @param endpoints the addresses of the cluster for the commands
  public NodeProcesses(Path folder, List<String> endpoints) {
    this.folder = folder;
    this.endpoints = List.copyOf(endpoints);
  }

  /// The value of `--peers` for nodes 1, 2, … at these addresses.
  public static String peers(List<String> addresses) {
    return IntStream.range(0, addresses.size())
        .mapToObj(i -> (i + 1) + "=" + addresses.get(i))
        .collect(Collectors.joining(","));
  }

  /// Runs `raftctl node` and returns when it serves.
  public Process start(String name, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("node", "--ready-file=" + name + ".ready"));
    arguments.addAll(List.of(options));
    return start(name, command(arguments.toArray(String[]::new)));
  }

  /// Runs a node whose name is its id, and returns when it serves.
  ///
  /// @param addresses of nodes 1, 2, …
  /// @param directory for the data of this node
  public Process startMember(int id, List<String> addresses, String directory, String... more)
      throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--id=" + id,
                "--listen=" + addresses.get(id - 1),
                "--http=127.0.0.1:0",
                "--peers=" + peers(addresses),
                "--data-dir=" + directory));
    options.addAll(List.of(more));
    return start(String.valueOf(id), options.toArray(String[]::new));
  }

  /// Runs a program that becomes a node and writes `NAME.ready`, and returns once the node serves.
  public Process start(String name, Order order) throws Exception {
    Path ready = folder.resolve(name + ".ready");
    Files.deleteIfExists(ready);
    Process process =
        order.inOwnSession().start(folder.resolve(name + ".out"), folder.resolve(name + ".err"));
    processes.add(process);
    Await.until(
        "node " + name + " serves",
        () -> {
          boolean ended = !process.isAlive();
          boolean served = Files.exists(ready);
          assertThat(ended && !served).as("it ended before: %s", log(name)).isFalse();
          return served;
        });
    return process;
  }

  /// The node's standard error so far.
  public String log(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".err"));
  }

  /// A command line of `raftctl`, which is not started yet.
  public Order command(String... arguments) {
    List<String> words = new ArrayList<>(List.of(Launcher.PATH));
    words.addAll(List.of(arguments));
    return inOurEnvironment(Order.of(folder, words.toArray(String[]::new)));
  }

  /// A script of the shell, in which `$RAFTCTL` is the launcher.
  public Order script(String script) {
    return inOurEnvironment(Order.of(folder, "sh", "-c", script)).with("RAFTCTL", Launcher.PATH);
  }

  /// Runs `raftctl` to its end. Only nodes run as processes; other commands run in this process,
  /// which costs a hundredth of the time.
  public ProcessRun run(String... arguments) throws Exception {
    return arguments[0].equals("node")
        ? command(arguments).run()
        : run(InputStream.nullInputStream(), arguments);
  }

  /// Sends these commands, one a line, over one connection.
  public ProcessRun submit(String lines) {
    // The timeout includes loading gRPC into this process, which takes 5 s on a busy machine.
    return run(new ByteArrayInputStream(lines.getBytes(UTF_8)), "submit", "--timeout=1m", "-");
  }

  private ProcessRun run(InputStream input, String... arguments) {
    Map<String, String> environment = new TreeMap<>(System.getenv());
    environment.put("RAFTCTL_ENDPOINTS", String.join(",", endpoints));
    Shell.Run run = new Shell(input, environment, folder).run(arguments);
    return new ProcessRun(run.code().code(), run.out(), run.err());
  }

  /// Expects success, this output, and silence on standard error.
  public void assertOk(String out, String... arguments) throws Exception {
    assertThat(run(arguments)).isEqualTo(new ProcessRun(0, out, ""));
  }

  /// The leader by `status`; empty if there is none.
  public String leader() throws Exception {
    String[] words = run("status").out().split("leader ", 2);
    return words.length < 2 ? "" : words[1].split(",", 2)[0];
  }

  /// Waits for a leader: on a slow machine there may be an election at any time.
  public String awaitLeader() {
    AtomicReference<String> found = new AtomicReference<>("");
    Await.until(
        "somebody leads",
        () -> {
          found.set(leader());
          return !found.get().isEmpty();
        });
    return found.get();
  }

  /// Sends a signal to any process.
  public static void signal(long pid, String signal) throws Exception {
    new ProcessBuilder("kill", "-" + signal, Long.toString(pid)).start().waitFor();
  }

  /// Kills the nodes and waits for their end.
  public void killAll() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    processes.clear();
  }

  private Order inOurEnvironment(Order order) {
    return order
        .with(Launcher.environment())
        .with("RAFTCTL_ENDPOINTS", String.join(",", endpoints));
  }
}
