package io.raftctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A process that has ended: its exit code and what it wrote.
///
/// @param exit the exit code, 128 + n after signal n
/// @param out all of standard output
/// @param err all of standard error
public record ProcessRun(int exit, String out, String err) {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  static {
    // Ctrl-C does not reach other sessions.
    Runnable killAll =
        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(killAll));
  }

  /// Expects this exit code. A failure also shows what the process wrote.
  public void assertExit(int expected) {
    assertThat(exit).as("the exit code after%n%s%n%s", out, err).isEqualTo(expected);
  }

  /// A command to run, with its folder, additional environment and input.
  ///
  /// @param environment added to ours; an empty value removes the variable
  public record Order(
      List<String> command, Path folder, Map<String, String> environment, String input) {

    /// A command in this folder, with the environment of the tests and without input.
    public static Order of(Path folder, String... command) {
      return new Order(List.of(command), folder, new TreeMap<>(), "");
    }

    /// The same with one more variable.
    public Order with(String variable, String value) {
      TreeMap<String, String> more = new TreeMap<>(environment);
      more.put(variable, value);
      return new Order(command, folder, more, input);
    }

    /// The same with more variables.
    public Order with(Map<String, String> variables) {
      TreeMap<String, String> more = new TreeMap<>(environment);
      more.putAll(variables);
      return new Order(command, folder, more, input);
    }

    /// The same with text on standard input.
    public Order reading(String text) {
      return new Order(command, folder, environment, text);
    }

    /// The same in a session of its own, like the nodes of a local cluster. Linux shares the
    /// processors equally among sessions, so nodes that share one session would get too little
    /// time.
    public Order inOwnSession() {
      Stream<String> prefix = Files.exists(SETSID) ? Stream.of(SETSID.toString()) : Stream.of();
      return new Order(
          Stream.concat(prefix, command.stream()).toList(), folder, environment, input);
    }

    /// Starts the command, and returns the running process with an open standard input. The output
    /// goes to these files, because a pipe that is not read stops the process when it is full.
    public Process start(Path out, Path err) throws IOException {
      ProcessBuilder builder =
          new ProcessBuilder(DefaultSignals.with(command))
              .directory(folder.toFile())
              .redirectOutput(out.toFile())
              .redirectError(err.toFile());
      for (Map.Entry<String, String> variable : environment.entrySet()) {
        if (variable.getValue().isEmpty()) {
          builder.environment().remove(variable.getKey());
        } else {
          builder.environment().put(variable.getKey(), variable.getValue());
        }
      }
      return builder.start();
    }

    /// Runs the command to its end. Kills it and fails after a minute.
    public ProcessRun run() throws IOException, InterruptedException {
      return run(DEADLINE);
    }

    /// Runs the command to its end. Kills it and fails after this time.
    public ProcessRun run(Duration atMost) throws IOException, InterruptedException {
      return all(List.of(this), atMost).getFirst();
    }
  }

  /// Starts all of them at once and waits for them.
  public static List<ProcessRun> all(List<Order> orders) throws IOException, InterruptedException {
    return all(orders, DEADLINE);
  }

  private static List<ProcessRun> all(List<Order> orders, Duration atMost)
      throws IOException, InterruptedException {
    List<Path> files = new ArrayList<>();
    List<Process> processes = new ArrayList<>();
    try {
      for (Order order : orders) {
        Path out = Files.createTempFile("raftctl-test", ".out");
        Path err = Files.createTempFile("raftctl-test", ".err");
        files.addAll(List.of(out, err));
        processes.add(start(order, out, err));
      }
      List<ProcessRun> runs = new ArrayList<>();
      for (int i = 0; i < processes.size(); i++) {
        Process process = processes.get(i);
        boolean ended = process.waitFor(atMost.toSeconds(), TimeUnit.SECONDS);
        String out = Files.readString(files.get(2 * i));
        String err = Files.readString(files.get(2 * i + 1));
        if (!ended) {
          throw new AssertionError(
              "still running: %s\n%s%s\n%s".formatted(orders.get(i), mainStack(process), out, err));
        }
        runs.add(new ProcessRun(process.exitValue(), out, err));
      }
      return runs;
    } finally {
      for (Process process : processes) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }

  /// The stack of the main thread of a Java process: this one, or else its first Java descendant.
  /// Empty if there is no Java process, or if it does not answer.
  private static String mainStack(Process process) throws IOException, InterruptedException {
    Optional<ProcessHandle> java =
        Stream.concat(Stream.of(process.toHandle()), process.descendants())
            .filter(it -> it.info().command().orElse("").endsWith("/java"))
            .findFirst();
    if (java.isEmpty()) {
      return "";
    }
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    Path threads = Files.createTempFile("raftctl-test", ".threads");
    Process dump =
        new ProcessBuilder(jcmd, Long.toString(java.get().pid()), "Thread.print")
            .redirectOutput(threads.toFile())
            .start();
    try {
      dump.waitFor(DEADLINE);
      Matcher main = Pattern.compile("\"main\" (.+\n)+").matcher(Files.readString(threads));
      return main.find() ? main.group() : "";
    } finally {
      dump.destroyForcibly();
      Files.delete(threads);
    }
  }

  private static Process start(Order order, Path out, Path err) throws IOException {
    Process process = order.start(out, err);
    try (var in = process.outputWriter()) {
      in.write(order.input());
    } catch (IOException e) {
      // The process may end without reading all its input.
      assert !order.input().isEmpty() : "closing an empty input does not fail";
    }
    return process;
  }
}
