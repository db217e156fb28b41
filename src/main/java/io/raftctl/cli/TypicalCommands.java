package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.system.process.UserProgram;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The short commands that each training of a cache runs.
final class TypicalCommands {
  /// Training runs with the lowest priority, so an election may take long.
  static final Duration LEADER_TIME_MAX = Duration.ofSeconds(30);

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("put", "k", "v"),
          List.of("get", "k"),
          List.of("get", "k", "-o", "json"),
          List.of("get", "no such key"),
          List.of("get", "k", "--prefix"),
          List.of("put", "k", "v", "--if-absent"),
          List.of("cas", "k", "v", "w", "-o", "json"),
          List.of("incr", "n", "-1"),
          List.of("del", "k"),
          List.of("get", "n", "--take"),
          List.of("keys"),
          List.of("export"),
          List.of("submit", "put", "k", "two words"),
          List.of("submit", "no such command"),
          List.of("put", "k", "-"),
          List.of("status"),
          List.of("status", "-o", "json"),
          List.of("block", "--from", "1", "--to", "2"),
          List.of("unblock", "--all"),
          List.of("version"),
          List.of("help"),
          List.of("help", "status"),
          List.of("completion", "bash"),
          List.of("completion", "zsh"),
          List.of("stauts"),
          List.of("status", "--wach"));

  private TypicalCommands() {}

  static void run(Console console) {
    runWithoutLog(console);
    Raftctl raftctl = new Raftctl(console);
    raftctl.run(List.of("log"));
    raftctl.run(List.of("log", "-o", "json"));
  }

  /// For a cluster that has been under load, whose log would take seconds to print.
  static void runWithoutLog(Console console) {
    Raftctl raftctl = new Raftctl(console);
    awaitLeader(raftctl, LEADER_TIME_MAX);
    COMMANDS.forEach(raftctl::run);
    for (String start : List.of("lock job --", "get k --prefix --take --")) {
      List<String> words = new ArrayList<>(List.of(start.split(" ")));
      words.addAll(UserProgram.doingNothing());
      raftctl.run(words);
    }
  }

  /// Without a leader, each command would only wait for one, and the cache would lack the classes
  /// that the commands need.
  static void awaitLeader(Raftctl raftctl, Duration atMost) {
    Deadline deadline = Deadline.after(atMost);
    while (raftctl.run(List.of("status")) != ExitCode.DONE) {
      if (deadline.isOver()) {
        throw ClusterException.unavailable(
            "the training cluster had no leader for " + atMost.toSeconds() + " s",
            "try again while the machine is less busy");
      }
      Thread.onSpinWait();
    }
  }

  static Console quiet(String endpoint, Path directory) {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    byte[] lines = "put a 1\nput b 2\n".getBytes(UTF_8);
    return new Console(
        new ByteArrayInputStream(lines),
        nowhere,
        nowhere,
        Map.of(Endpoints.VARIABLE, endpoint),
        directory);
  }
}
