package io.raftctl.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/// An installed Java that can run the nodes. The tests themselves may run on an older one.
///
/// @param folder the folder with `bin/java`
/// @param version such as `25.0.1+8-LTS`
record JavaHome(Path folder, String version) {
  private static final int VERSION_MIN = 25;
  private static final String VARIABLE = "RAFTCTL_JAVA_HOME";

  /// The places of a Java in its folder: the folder itself, that of macOS, and that of Homebrew.
  private static final List<String> PLACES =
      List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home");

  /// Finds a Java for the nodes, in nearly the same places as the launcher `raftctl`
  /// (docs/develop/building.md). The Java of the tests comes before those in the usual folders.
  ///
  /// @throws IllegalStateException if there is none
  static JavaHome find(Path jar, Map<String, String> environment) {
    String chosen = environment.getOrDefault(VARIABLE, "");
    if (!chosen.isEmpty()) {
      return at(Path.of(chosen))
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "%s=%s has no Java %d or newer; ".formatted(VARIABLE, chosen, VERSION_MIN)
                          + "set it to the folder of such a Java, or unset it"));
    }
    List<Path> folders = new ArrayList<>(List.of(jar.resolveSibling("runtime")));
    folders.add(Path.of(environment.getOrDefault("JAVA_HOME", "/nonexistent")));
    folders.add(Path.of(System.getProperty("java.home")));
    String user = System.getProperty("user.home");
    Stream.of(
            "/usr/lib/jvm",
            "/opt/java",
            "/usr/java",
            "/usr/local",
            "/opt",
            user + "/.sdkman/candidates/java",
            user + "/.jdks",
            "/Library/Java/JavaVirtualMachines",
            "/opt/homebrew/opt")
        .map(Path::of)
        .flatMap(JavaHome::inside)
        .forEach(folders::add);
    ofCommand(environment.getOrDefault("PATH", "")).ifPresent(folders::add);
    return folders.stream()
        .flatMap(folder -> at(folder).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the nodes of the cluster need a Java %d or newer, and there is none: install"
                            .formatted(VERSION_MIN)
                        + " one, or set "
                        + VARIABLE
                        + " to its folder. The tests may run on an older Java"));
  }

  /// The Java in a folder, if it is new enough by its file `release`.
  static Optional<JavaHome> at(Path folder) {
    if (!Files.isExecutable(folder.resolve("bin/java"))) {
      return Optional.empty();
    }
    Properties release = new Properties();
    try (InputStream file = Files.newInputStream(folder.resolve("release"))) {
      release.load(file);
    } catch (IOException e) {
      return Optional.empty();
    }
    String version = release.getProperty("JAVA_VERSION", "0").replace("\"", "");
    String full = release.getProperty("JAVA_RUNTIME_VERSION", version).replace("\"", "");
    return Integer.parseInt("0" + version.split("\\D", 2)[0]) >= VERSION_MIN
        ? Optional.of(new JavaHome(folder, full))
        : Optional.empty();
  }

  /// The folder of the command `java`, which may be a link.
  static Optional<Path> ofCommand(String path) {
    Optional<Path> command =
        Stream.of(path.split(File.pathSeparator))
            .filter(folder -> !folder.isEmpty())
            .map(folder -> Path.of(folder, "java"))
            .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst();
    try {
      return command.isEmpty()
          ? Optional.empty()
          : Optional.of(command.get().toRealPath().resolve("../..").normalize());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// The folders in a folder that has several versions of Java.
  static Stream<Path> inside(Path parent) {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent)) {
      folders.forEach(found::add);
    } catch (IOException e) {
      return Stream.empty(); // This system has no such folder.
    }
    return found.stream().sorted().flatMap(folder -> PLACES.stream().map(folder::resolve));
  }
}
