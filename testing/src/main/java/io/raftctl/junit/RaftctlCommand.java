package io.raftctl.junit;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The command that runs `raftctl`.
///
/// @param command the words before the arguments
record RaftctlCommand(List<String> command) {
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
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "-Xlog:disable",
          "-Xlog:all=error:stderr",
          "-Dio.netty.allocator.numHeapArenas=1",
          "-Dio.netty.allocator.numDirectArenas=1",
          "-Dio.netty.allocator.maxOrder=3",
          "-Dio.netty.eventLoopThreads=1",
          "-Dio.netty.leakDetection.level=disabled");

  /// Finds the jar of raftctl and a Java for it.
  ///
  /// @throws IllegalStateException if one of them is missing
  static RaftctlCommand find() {
    Map<String, String> environment = System.getenv();
    Path jar = jar(environment);
    JavaHome java = JavaHome.find(jar, environment);
    List<String> command = new ArrayList<>();
    command.add(java.folder().resolve("bin/java").toString());
    command.addAll(JVM);
    if (!choosesCollector(environment)) {
      command.add("-XX:+UseSerialGC");
    }
    new StartupCache(jar, java, environment).option().ifPresent(command::add);
    command.addAll(List.of("-jar", jar.toString()));
    return new RaftctlCommand(List.copyOf(command));
  }

  /// Whether one of Java's own variables chooses a collector. Java refuses a second one.
  private static boolean choosesCollector(Map<String, String> environment) {
    return Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .map(name -> environment.getOrDefault(name, ""))
        .anyMatch(
            it -> it.matches("(?s).*-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC.*"));
  }

  private static Path jar(Map<String, String> environment) {
    String named = System.getProperty(PROPERTY, environment.getOrDefault(VARIABLE, ""));
    Path jar = named.isEmpty() ? beside(ownJar()) : Path.of(named).toAbsolutePath();
    if (!Files.isRegularFile(jar)) {
      throw new IllegalStateException(
          "there is no %s: run 'mvn install' in a clone of raftctl, or name raftctl.jar in the"
                  .formatted(jar)
              + " system property %s or the variable %s".formatted(PROPERTY, VARIABLE));
    }
    return jar;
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
