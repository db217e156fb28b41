package io.raftctl.cli.testraft;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.testraft.Trial.Stage;
import io.raftctl.lab.testraft.grpc.GrpcPrograms;
import io.raftctl.lab.testraft.grpc.NodeTemplate;
import io.raftctl.lab.testraft.mit.LabModule;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Processes;
import io.raftctl.lab.testraft.network.Programs;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The options that name the tested program: one for Maelstrom's protocol, a solution of MIT's lab,
/// or one that uses gRPC.
final class TestedProgramOptions {
  private static final String TEMPLATE_ENDING = ".template";

  private final ChildCommand command;
  private final OptionSpec durable;
  private final OptionSpec lab;
  private final OptionSpec race;
  private final OptionSpec grpc;
  private final OptionSpec call;
  private final OptionSpec config;

  TestedProgramOptions(Syntax syntax) {
    command = new ChildCommand(syntax, 0, "The program that is one node, after --.");
    durable =
        syntax.flag(
            "--durable", "The program keeps its state in RAFTCTL_DATA_DIR, so restart nodes too.");
    lab =
        syntax.naming(
            "folder", "--lab", "DIR", "Test the solution of MIT's Raft lab in this folder.");
    race = syntax.flag("--race", "With --lab: use Go's race detector.");
    grpc =
        syntax.repeated(
            "--grpc", "FILE", "The program uses gRPC, with this .proto file or descriptor set.");
    call =
        syntax.option(
            "--call",
            "CALL",
            "With --grpc: a client's write, as a method and its request in JSON.");
    config =
        syntax.repeated(
            "--config",
            "FILE",
            "With --grpc: give each node this file, with placeholders filled in.");
  }

  /// The arguments that name the same program again.
  List<String> arguments() {
    List<String> words = new ArrayList<>();
    Stream.of(durable, race).filter(Options::isSet).forEach(flag -> words.add(flag.longestName()));
    for (OptionSpec option : List.of(lab, grpc, call, config)) {
      option
          .originalStringValues()
          .forEach(value -> words.addAll(List.of(option.longestName(), value)));
    }
    if (!command.words().isEmpty()) {
      words.add("--");
      words.addAll(command.words());
    }
    return words;
  }

  /// The number of programs that the options name.
  int count() {
    return (command.words().isEmpty() ? 0 : 1) + (lab.getValue() == null ? 0 : 1);
  }

  /// @throws ClusterException if the options contradict each other, the size, or the chosen stage
  void check(int nodes, @Nullable Stage only) {
    boolean isLab = lab.getValue() != null;
    boolean isGrpc = !Options.all(grpc).isEmpty();
    boolean hasCall = call.getValue() != null;
    refuseIf(
        Options.isSet(race) && !isLab,
        "--race needs --lab",
        "build your own program with its race detector");
    refuseIf(
        isGrpc && command.words().isEmpty(),
        "--grpc needs a program",
        "put the command of a node after --");
    refuseIf(
        !isGrpc && (hasCall || !Options.all(config).isEmpty()),
        "--call and --config need --grpc",
        "name your .proto file with it");
    refuseIf(isGrpc && nodes < 2, "--grpc needs at least 2 nodes", "raftctl sees only their calls");
    refuseIf(
        only == Stage.SNAPSHOTS && !isLab,
        "--stage snapshots needs --lab",
        "other programs take their snapshots in any stage");
    refuseIf(
        isGrpc && !hasCall && only != null && only != Stage.ELECTION,
        "this stage needs --call",
        "name a client's write with it");
    refuseIf(
        only == Stage.RESTARTS && !isLab && !Options.isSet(durable),
        "--stage restarts needs --durable",
        "add it if the program keeps its state in RAFTCTL_DATA_DIR");
  }

  private static void refuseIf(boolean isWrong, String message, String hint) {
    if (isWrong) {
      throw ClusterException.usage(message, hint);
    }
  }

  /// Prepares the nodes, and starts none yet.
  ///
  /// @param folder the folder of the run
  Programs open(int nodes, Path folder, Console console) throws IOException, InterruptedException {
    if (lab.getValue() != null) {
      return buildLab(folder, console);
    }
    if (!Options.all(grpc).isEmpty()) {
      NodeTemplate node =
          new NodeTemplate(command.words(), console.env(), configs(console), console.directory());
      return new GrpcPrograms(
          new GrpcPrograms.Setup(
              node, Options.all(grpc), Options.valueOr(call, ""), nodes, Options.isSet(durable)),
          folder);
    }
    Set<Feature> features = EnumSet.of(Feature.WRITES, Feature.ANSWERS);
    if (Options.isSet(durable)) {
      features.add(Feature.RESTARTS);
    }
    UserProgram program = new UserProgram(command.words(), Map.of(), console.directory());
    return new Processes(_ -> program, features, Processes.Stdout.MESSAGES, folder);
  }

  private Programs buildLab(Path folder, Console console) throws IOException, InterruptedException {
    console.showProgress("building the lab ...");
    try {
      return LabModule.build(
          console.directory().resolve(lab.<String>getValue()), folder, Options.isSet(race));
    } finally {
      console.showProgress("");
    }
  }

  /// A template may stand beside the user's own file, with an ending that the nodes' copies lack.
  private Map<String, String> configs(Console console) {
    Map<String, String> configs = new TreeMap<>();
    for (String file : Options.all(config)) {
      String text = TextInput.ofOption("--config", file, console);
      String name = String.valueOf(Path.of(file).getFileName());
      configs.put(name.replaceFirst("(?<=.)" + Pattern.quote(TEMPLATE_ENDING) + "$", ""), text);
    }
    return configs;
  }
}
