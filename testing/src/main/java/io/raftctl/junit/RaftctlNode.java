package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A node of a [RaftctlCluster].
public final class RaftctlNode {
  private static final long CHECK_MILLIS = 10;
  private static final int LINES_QUOTED = 3;

  /// Freezes a process until this shell gets a line. If its input ends without a line, the tests
  /// were killed. The shell then kills the frozen process, which could not end by itself. A signal
  /// that ends the tests may also reach the shell, which ignores it.
  private static final String FREEZE =
      "trap '' HUP INT TERM; kill -STOP \"$1\" || exit; echo frozen;"
          + " if read -r line; then kill -CONT \"$1\"; else kill -KILL \"$1\"; fi";

  private final String id;
  private final int port;
  private final int operatorPort;
  private final Path folder;

  // Guarded by this.
  private Optional<Process> process = Optional.empty();
  private Optional<Process> freezer = Optional.empty();

  /// @param port for clients and other nodes
  /// @param folder the folder of the cluster
  RaftctlNode(int id, int port, int operatorPort, Path folder) {
    this.id = Integer.toString(id);
    this.port = port;
    this.operatorPort = operatorPort;
    this.folder = folder;
  }

  /// `1`, `2` and so on.
  public String id() {
    return id;
  }

  /// The address for clients, such as `http://127.0.0.1:20011`.
  public URI endpoint() {
    return URI.create("http://" + address(port));
  }

  /// The file with the output of the node.
  public Path log() {
    return folder.resolve("node-" + id + TestFolder.LOG);
  }

  private static String address(int port) {
    return RandomPorts.HOST + ":" + port;
  }

  private Path readyFile() {
    return folder.resolve("node-" + id + ".ready");
  }

  /// Whether the node runs and is not paused.
  synchronized boolean serves() {
    return process.filter(Process::isAlive).isPresent() && freezer.isEmpty();
  }

  /// Starts the process if it does not run.
  ///
  /// @param peers all nodes, in the form of `--peers`
  /// @return whether it was started
  synchronized boolean launch(RaftctlCommand program, String cluster, String peers) {
    if (process.filter(Process::isAlive).isPresent()) {
      return false;
    }
    List<String> command = new ArrayList<>();
    command.addAll(List.of("node", "--id", id, "--cluster", cluster, "--peers", peers));
    command.addAll(List.of("--listen", address(port), "--http", address(operatorPort)));
    command.addAll(List.of("--data-dir", folder.resolve("node-" + id).toString()));
    command.addAll(List.of("--ready-file", readyFile().toString()));
    command.addAll(List.of("--faults", "--exit-with-stdin"));
    ProcessBuilder builder =
        program
            .process(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    try {
      Files.deleteIfExists(readyFile());
      process = Optional.of(builder.start());
      return true;
    } catch (IOException e) {
      throw new IllegalStateException("cannot start node " + id + ": " + e.getMessage(), e);
    }
  }

  void awaitReady(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!Files.exists(readyFile())) {
      if (!serves()) {
        throw new IllegalStateException("node " + id + " ended: " + lastLines());
      }
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("node " + id + " does not get ready: " + lastLines());
      }
      pauseBetweenChecks();
    }
  }

  synchronized void kill() {
    process.ifPresent(running -> {
      running.destroyForcibly();
      awaitEnd(running);
    });
    resume();
  }

  synchronized void pause() {
    if (!serves()) {
      throw new IllegalStateException("cannot pause node " + id + ": it is down or already paused");
    }
    try {
      freezer = Optional.of(freeze(process.orElseThrow().pid()));
    } catch (IOException e) {
      throw new IllegalStateException("cannot pause node " + id + ": " + e.getMessage(), e);
    }
  }

  /// Freezes a process.
  ///
  /// @return the shell that ends the pause when it gets a line
  static Process freeze(long pid) throws IOException {
    Process shell =
        new ProcessBuilder("/bin/sh", "-c", FREEZE, "sh", Long.toString(pid))
            .redirectError(new File("/dev/null"))
            .start();
    if (shell.inputReader().readLine() == null) {
      throw new IOException("it has ended");
    }
    return shell;
  }

  /// Ends a pause. Returns false if there was none.
  synchronized boolean resume() {
    boolean paused = freezer.isPresent();
    freezer.ifPresent(shell -> {
      try (OutputStream input = shell.getOutputStream()) {
        input.write('\n');
      } catch (IOException e) {
        throw new IllegalStateException("cannot resume node " + id, e);
      }
      awaitEnd(shell);
    });
    freezer = Optional.empty();
    return paused;
  }

  private static void awaitEnd(Process process) {
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        throw new IllegalStateException("process " + process.pid() + " does not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String lastLines() {
    try {
      List<String> lines = Files.readString(log(), UTF_8).lines().toList();
      String last =
          String.join(" / ", lines.subList(Math.max(0, lines.size() - LINES_QUOTED), lines.size()));
      return last + "; its log is " + log();
    } catch (IOException e) {
      return "its log " + log() + " cannot be read";
    }
  }

  static void pauseBetweenChecks() {
    try {
      Thread.sleep(CHECK_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the cluster", e);
    }
  }
}
