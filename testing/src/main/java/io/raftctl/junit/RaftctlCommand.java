package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs the jar of raftctl with the launcher `raftctl`, of which this package has a copy. The
/// launcher finds a Java, and trains and uses the start-up cache (docs/develop/building.md).
///
/// @param environment the variables of the tests
record RaftctlCommand(Path jar, Map<String, String> environment) {
  private static final String PROPERTY = "raftctl.jar";
  private static final String VARIABLE = "RAFTCTL_JAR";

  // Similar to the options of `local-cluster` for its nodes: a quick start and little memory matter
  // more than the last third of throughput.
  private static final List<String> JVM =
      List.of(
          "-Xms16m",
          "-Xmx384m",
          "-Xss512k",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=10", // Most clusters end before more compiled code pays.
          "-XX:+UseSerialGC",
          "-XX:+IgnoreUnrecognizedVMOptions", // Only Javas for Linux know the next option.
          "-XX:-UseTransparentHugePages",
          "-Xlog:all=error:stderr",
          "-Dio.netty.allocator.numHeapArenas=1",
          "-Dio.netty.allocator.numDirectArenas=1",
          "-Dio.netty.allocator.maxOrder=3",
          "-Dio.netty.eventLoopThreads=1",
          "-Dio.netty.leakDetection.level=disabled");

  /// The variables that are meant for other nodes, or for the Java of the tests.
  private static final String UNWANTED = "RAFTCTL_(?!(JAVA_HOME|AOT)$).*|_?J.*_OPTIONS";

  private static final int NODE_JAVA_MIN = 25;

  /// Finds the jar of raftctl.
  ///
  /// @throws IllegalStateException if it is missing
  static RaftctlCommand find(Map<String, String> environment) {
    String named = System.getProperty(PROPERTY, environment.getOrDefault(VARIABLE, ""));
    Path jar = named.isEmpty() ? beside(ownJar()) : Path.of(named).toAbsolutePath().normalize();
    if (!Files.isRegularFile(jar) || !jar.toString().endsWith(".jar")) {
      throw new IllegalStateException(
          "there is no jar %s: run 'mvn install' in a clone of raftctl, or name raftctl.jar in the"
                  .formatted(jar)
              + " system property %s or the variable %s".formatted(PROPERTY, VARIABLE));
    }
    return new RaftctlCommand(jar, environment);
  }

  /// Prepares a process. For a node, the launcher replaces itself by Java, so the process is the
  /// node itself.
  ProcessBuilder process(List<String> arguments) {
    // The launcher takes the name after its text as the jar to run.
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", launcher(), jar.toString()));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    Map<String, String> variables = builder.environment();
    variables.putAll(environment);
    variables.keySet().removeIf(name -> name.matches(UNWANTED));
    variables.put("RAFTCTL_JAVA_OPTS", String.join(" ", JVM));
    if (Runtime.version().feature() >= NODE_JAVA_MIN) {
      // The launcher may not find it otherwise, as when an IDE has downloaded it.
      variables.put("JAVA_HOME", System.getProperty("java.home"));
    }
    return builder;
  }

  private static String launcher() {
    try (InputStream script = requireNonNull(RaftctlCommand.class.getResourceAsStream("raftctl"))) {
      return new String(script.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the launcher of raftctl", e);
    }
  }

  /// The jar of raftctl in a Maven repository.
  ///
  /// @param own the jar of this class: `…/raftctl-testing/VERSION/raftctl-testing-VERSION.jar`
  static Path beside(Path own) {
    Path version = own.resolveSibling(".").normalize();
    String name = String.valueOf(version.getFileName());
    return version.resolve("../../raftctl/" + name + "/raftctl-" + name + ".jar").normalize();
  }

  private static Path ownJar() {
    try {
      return Path.of(
          RaftctlCommand.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("this class is in no file", e);
    }
  }
}
