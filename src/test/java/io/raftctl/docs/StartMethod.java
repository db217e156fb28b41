package io.raftctl.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// How the commands of a [ConsoleText] start raftctl.
enum StartMethod {
  LAUNCHER,
  JAR,
  /// A JDK for Windows under Wine. The shell around it is still bash.
  WINE;

  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));

  /// Provides `dist/raftctl` in the folder, and returns the folder for `PATH`.
  Path install(Path folder) throws IOException {
    Path dist = folder.resolve("dist");
    if (this == LAUNCHER) {
      return Files.readSymbolicLink(Files.createSymbolicLink(dist, BASE.resolve("dist")));
    }
    String program =
        this == WINE
            ? "'%s/.ci/windows'".formatted(BASE)
            : "'%s/bin/java' -jar '%s'"
                .formatted(System.getProperty("java.home"), System.getProperty("raftctl.jar"));
    Path script = Files.createDirectory(dist).resolve("raftctl");
    Files.writeString(script, "#!/bin/sh\nexec " + program + " \"$@\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    // For the commands that raftctl runs under Wine.
    Files.writeString(
        dist.resolve("raftctl.cmd"), "@%JAVA_HOME%\\bin\\java -jar %RAFTCTL_TEST_JAR% %*\r\n");
    return dist;
  }

  /// Windows has no `sh`, so its scripts are for `cmd`.
  String translate(String command) {
    if (this != WINE || !command.contains("-- sh -c ")) {
      return command;
    }
    return command
        .replace("sh -c", "cmd /c")
        .replace("\"running with fence $RAFTCTL_FENCE\"", "running with fence %RAFTCTL_FENCE%")
        .replace("'raftctl ", "'call dist\\raftctl.cmd ")
        .replace("; raftctl ", " & call dist\\raftctl.cmd ");
  }

  /// Removes the notes of Wine and of Java's options, and gives paths and hints the form of Linux.
  String cleaned(String output) {
    return this == WINE
        ? output
            .replace("\r", "")
            .replaceAll("(?m)^(wine: |NOTE: Picked up ).*\n", "")
            .replaceAll("set \"(RAFTCTL_ENDPOINTS=.*)\"", "export $1")
            .replace("Z:", "")
            .replace('\\', '/')
        : output;
  }
}
