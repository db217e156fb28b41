package io.raftctl.lab.testraft.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Compiles a `.proto` file with the user's `protoc`, or with the one in Python's `grpcio-tools`.
final class Protoc {
  private static final List<List<String>> COMMANDS =
      List.of(List.of("protoc"), List.of("python3", "-m", "grpc_tools.protoc"));

  private static final Pattern WARNING = Pattern.compile("(?i)warning|^W[0-9]{4} ");

  private Protoc() {}

  /// Writes a descriptor set. Imports may be relative to the file, or to the user's directory.
  static void compile(Path file, Path directory, Path set) throws InterruptedException {
    List<String> arguments =
        List.of(
            "--proto_path=" + file.resolveSibling(".").normalize(),
            "--proto_path=" + directory,
            "--include_imports",
            "--descriptor_set_out=" + set,
            file.toString());
    for (List<String> command : COMMANDS) {
      List<String> words = Stream.concat(command.stream(), arguments.stream()).toList();
      if (run(new UserProgram(words, Map.of(), directory), file)) {
        return;
      }
    }
    throw ClusterException.unavailable(
        "reading " + file.getFileName() + " needs protoc, which is not on the PATH",
        "install it, or give --grpc a descriptor set from 'buf build' or your build");
  }

  /// Returns false if this compiler is not installed.
  private static boolean run(UserProgram compiler, Path file) throws InterruptedException {
    try {
      Process process = compiler.builder().redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.waitFor() == 0) {
        return true;
      }
      if (output.contains("No module named")) {
        return false;
      }
      String error =
          output.lines().filter(line -> !WARNING.matcher(line).find()).findFirst().orElse("");
      throw ClusterException.usage(
          "protoc cannot compile %s: %s".formatted(file.getFileName(), Problem.oneLine(error)),
          "correct that, or give --grpc a descriptor set from your build");
    } catch (IOException e) {
      return false;
    }
  }
}
