package io.raftctl.service.packets;

import io.raftctl.api.ErrorCode;
import io.raftctl.service.RequestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs the programs that change the packet filter.
///
/// @param prefix words before each command; tests use them to enter a network namespace
/// @param folders searched for the programs. The PATH often lacks the folders of administrators'
///   programs
/// @param timeout after this time, a program is killed
record FilterCommand(List<String> prefix, List<String> folders, Duration timeout) {
  private static final List<String> FOLDERS =
      List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin");

  /// Runs the programs of this machine.
  FilterCommand(List<String> prefix) {
    this(prefix, FOLDERS, Duration.ofSeconds(5));
  }

  /// The path of a program, or an empty string if it is not installed.
  String path(String program) {
    return folders.stream()
        .map(folder -> folder + "/" + program)
        .filter(path -> Files.isExecutable(Path.of(path)))
        .findFirst()
        .orElse("");
  }

  /// Runs a program to its end.
  ///
  /// Its streams are files. A program that hangs would keep pipes open, and reading from them has
  /// no time limit.
  ///
  /// @return its standard output
  String run(String input, String... command) {
    List<Path> streams = new ArrayList<>();
    try {
      for (String end : List.of(".in", ".out", ".err")) {
        streams.add(Files.createTempFile("raftctl", end));
      }
      Files.writeString(streams.get(0), input);
      run(streams, command);
      return Files.readString(streams.get(1));
    } catch (IOException e) {
      throw failed(command[0], String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failed(command[0], "interrupted");
    } finally {
      streams.forEach(stream -> stream.toFile().delete());
    }
  }

  private void run(List<Path> streams, String... command) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(prefix);
    line.addAll(List.of(command));
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectInput(streams.get(0).toFile())
            .redirectOutput(streams.get(1).toFile())
            .redirectError(streams.get(2).toFile());
    builder.environment().put("LC_ALL", "C"); // Because failed() looks for English words.
    Process process = builder.start();
    if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw failed(command[0], "it did not end within " + timeout.toSeconds() + " seconds");
    }
    if (process.exitValue() != 0) {
      String reason =
          Files.readString(streams.get(2)).lines().findFirst().orElse("no reason given");
      throw failed(command[0], reason);
    }
  }

  private static RequestException failed(String program, String reason) {
    String name = Path.of(program).getFileName().toString();
    boolean denied = reason.contains("ermi") && reason.matches(".*(not permitted|denied|root).*");
    return new RequestException(
        denied ? ErrorCode.DENIED : ErrorCode.UNAVAILABLE,
        "cannot change the packet filter: " + name + ": " + reason,
        denied
            ? "run the node with the capability NET_ADMIN, or without --packets"
            : "check that " + name + " works on this machine, or start without --packets");
  }
}
