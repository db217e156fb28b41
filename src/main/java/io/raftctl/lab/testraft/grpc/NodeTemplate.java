package io.raftctl.lab.testraft.grpc;

import io.raftctl.api.ClusterException;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The command of a node, with placeholders in its arguments, variables and configuration files.
///
/// @param environment the caller's variables; only those with a placeholder are changed
/// @param configs the template of each configuration file, by the name that a node reads
/// @param directory the folder in which the user has given the command
public record NodeTemplate(
    List<String> words,
    Map<String, String> environment,
    Map<String, String> configs,
    Path directory) {
  static final String FIXED_ADDRESSES =
      "a program with fixed addresses must read its own from {listen} or {port}, and those of the"
          + " others from {peers} or {nodes} (docs/learn/grpc.md)";

  /// Fills in a cluster of two, to see which placeholders the command has.
  ///
  /// @throws ClusterException if one is wrong, or the addresses are missing
  Placeholders check() {
    List<Placeholders.Member> two =
        List.of(new Placeholders.Member(0, 1, 1), new Placeholders.Member(1, 2, 2));
    Placeholders values = new Placeholders(two.getFirst(), two);
    Stream.of(words, templateVariables().values(), configs.values())
        .flatMap(Collection::stream)
        .forEach(values::fill);
    if (!values.hasOwnPort() || !(values.hasUsed("peers") || values.hasUsed("nodes"))) {
      String missing = values.hasOwnPort() ? "the addresses of the peers" : "the node's address";
      throw ClusterException.usage(
          "the command has no placeholder for " + missing, FIXED_ADDRESSES);
    }
    return values;
  }

  /// Writes the configuration files into a node's own folder, in which it then runs. So no node
  /// finds the files of another one, or of an earlier run.
  UserProgram prepare(Placeholders values, Path folder) throws IOException {
    Files.createDirectories(folder);
    for (var config : configs.entrySet()) {
      Files.writeString(folder.resolve(config.getKey()), values.fill(config.getValue()));
    }
    Map<String, String> variables = templateVariables();
    variables.replaceAll((_, value) -> values.fill(value));
    variables.put("PYTHONUNBUFFERED", "1"); // Otherwise a kill loses the end of the node's log.
    List<String> filled =
        words.stream().flatMap(word -> values.fillArgument(word).stream()).toList();
    List<String> located = new ArrayList<>(filled.stream().map(this::located).toList());
    if (Path.of(filled.getFirst()).getNameCount() == 1) {
      located.set(0, filled.getFirst()); // A program without a folder comes from the PATH.
    }
    return new UserProgram(located, variables, folder);
  }

  private Map<String, String> templateVariables() {
    Map<String, String> variables = new TreeMap<>(environment);
    variables.values().removeIf(value -> !Placeholders.occurIn(value));
    return variables;
  }

  /// The name of one of the user's files must also work in the node's folder.
  private String located(String word) {
    try {
      Path file = directory.resolve(word).toAbsolutePath();
      String name = String.valueOf(file.getFileName());
      if (configs.containsKey(name)) {
        return name;
      }
      return Files.isRegularFile(file) ? file.toString() : word;
    } catch (InvalidPathException e) {
      return word;
    }
  }
}
