package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.ProgramTrial;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.system.process.UserProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `--exec` and `--exec-protocol`: the program that is the state machine of each node.
final class ProgramOptions {
  private static final List<String> PROTOCOLS = List.of("lines", "jsonl");

  private final OptionSpec exec;
  private final OptionSpec protocol;

  /// @param standard the default program, as the help describes it
  ProgramOptions(Syntax syntax, String standard) {
    exec =
        syntax.option(
            "--exec",
            "CMD",
            "State machine program of each node (default: %s); see docs/use/exec.md."
                .formatted(standard));
    protocol =
        syntax.option(
            "--exec-protocol",
            "NAME",
            PROTOCOLS,
            "Protocol of that program: lines or jsonl (default: lines).");
  }

  OptionSpec[] all() {
    return new OptionSpec[] {exec, protocol};
  }

  /// The program and its protocol, or nulls for those that were not chosen.
  record Choice(@Nullable String command, @Nullable String protocol) {
    String protocolOrDefault() {
      return protocol == null ? PROTOCOLS.getFirst() : protocol;
    }

    /// Refuses wrong values before a cluster is started.
    void check() {
      if (command != null && command.isBlank()) {
        throw ClusterException.usage("--exec needs a command", "see docs/use/exec.md");
      }
      if (protocol != null && command == null) {
        throw ClusterException.usage("--exec-protocol needs --exec", "add --exec CMD");
      }
      if (protocol != null && !PROTOCOLS.contains(protocol)) {
        throw ClusterException.usage("'" + protocol + "' is not a protocol", "use lines or jsonl");
      }
    }
  }

  /// The options, else the variables `RAFTCTL_EXEC` and `RAFTCTL_EXEC_PROTOCOL`. The second
  /// variable describes the program of the first one, so it does not count with `--exec`.
  ///
  /// @param env the environment, or an empty map if its variables do not count
  Choice choice(Map<String, String> env) {
    String command = exec.getValue();
    String name = protocol.getValue();
    String other = env.getOrDefault(Options.variable(exec), "");
    if (command != null || other.isBlank()) {
      return new Choice(command, name);
    }
    String itsProtocol = env.getOrDefault(Options.variable(protocol), "");
    return new Choice(other, name != null || itsProtocol.isEmpty() ? name : itsProtocol);
  }

  /// The choice for a cluster that may have been started before. If it remembers its state machine,
  /// the variables do not count, and `--exec-protocol` alone changes the protocol of its program.
  Choice choice(Map<String, String> env, ClusterDirectory directory) {
    if (!directory.remembersProgram()) {
      return choice(env);
    }
    Choice given = choice(Map.of());
    return given.command == null && given.protocol != null
        ? new Choice(directory.program(), given.protocol)
        : given;
  }

  /// Refuses a program for a cluster whose log has the commands of the built-in store.
  void requireFit(ClusterPlan plan) {
    ClusterDirectory directory = plan.directory();
    if (exec.getValue() != null && directory.remembersProgram() && directory.program() == null) {
      throw ClusterException.usage(
          "the cluster in %s holds the data of the built-in store, not those of a program"
              .formatted(directory.path()),
          "start another with --name, or leave out --exec");
    }
  }

  /// Makes a temporary cluster use the chosen program. Its own directory has no files of the user,
  /// so the program runs in another one.
  ClusterPreparation preparationIn(Path workingDirectory) {
    Choice choice = choice(Map.of());
    return cluster -> {
      ClusterDirectory directory = new ClusterDirectory(cluster.directory());
      if (choice.command == null) {
        directory.writeStore();
      } else {
        ProgramTrial.require(choice.command, workingDirectory); // Its error names that directory.
        directory.writeProgram(
            UserProgram.inDirectory(choice.command, workingDirectory), choice.protocolOrDefault());
      }
    };
  }

  /// Makes the cluster use the chosen program, or else the built-in store. Without the options, a
  /// cluster keeps the state machine of its last start.
  ///
  /// @param env as in [#choice(Map)]
  ClusterPreparation preparation(Map<String, String> env) {
    return cluster -> {
      ClusterDirectory directory = new ClusterDirectory(cluster.directory());
      Choice choice = choice(env, directory);
      if (choice.command != null) {
        directory.writeProgram(choice.command, choice.protocolOrDefault());
      } else if (!directory.remembersProgram()) {
        directory.writeStore();
      }
    };
  }
}
