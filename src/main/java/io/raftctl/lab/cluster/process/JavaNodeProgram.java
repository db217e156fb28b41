package io.raftctl.lab.cluster.process;

import io.raftctl.lab.cluster.directory.NodeDescription;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs `raftctl node` with the Java and the jar of this process.
///
/// @param jvm options of the virtual machine
public record JavaNodeProgram(List<String> jvm) implements NodeProgram {
  private static final String CACHE_FLAG = "-XX:AOTCache=";

  /// Java reads more options from these variables.
  private static final List<String> JAVA_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

  // Options for demos: all nodes start at once, beside a browser and an editor. A quick start and
  // little memory matter more than the last third of throughput, which the second compiler would
  // add.
  private static final List<String> SMALL =
      List.of(
          "-Xms16m",
          "-Xmx384m",
          "-Xss512k",
          "-XX:MaxMetaspaceSize=96m",
          "-XX:ReservedCodeCacheSize=48m",
          "-XX:TieredStopAtLevel=1",
          // Earlier compilation saves a third of the CPU time of an idle node. The start takes a
          // tenth longer.
          "-XX:Tier3InvocationThreshold=50",
          "-XX:Tier3MinInvocationThreshold=20",
          "-XX:Tier3CompileThreshold=300",
          // The serial collector pauses a node with a million keys for longer than an election
          // timeout. If that node leads, the others elect a new leader.
          "-XX:+UseG1GC",
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "-Xlog:all=off:stdout",
          "-Xlog:all=error:stderr");

  public JavaNodeProgram {
    jvm = List.copyOf(jvm);
  }

  /// Nodes that start quickly and need little memory. The options in `RAFTCTL_NODE_JAVA_OPTS` come
  /// last, so they win.
  public static JavaNodeProgram small() {
    List<String> options = new ArrayList<>(SMALL);
    String own = System.getenv().getOrDefault("RAFTCTL_NODE_JAVA_OPTS", "").strip();
    if (choosesCollector(own)) {
      options.removeIf(JavaNodeProgram::choosesCollector);
    }
    if (!own.isEmpty()) {
      options.addAll(List.of(own.split("\\s+")));
    }
    return new JavaNodeProgram(options);
  }

  /// Nodes with the options of this process. The launcher gives `bench` the same ones as a node.
  public static JavaNodeProgram fast() {
    return new JavaNodeProgram(
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> option.startsWith("-X") || option.startsWith("-Draftctl.sizeHeap"))
            .filter(option -> !option.startsWith(CACHE_FLAG))
            .toList());
  }

  @Override
  public List<String> command(
      NodeDescription node,
      String cluster,
      List<String> peerOptions,
      Path readyFile,
      boolean endsWithParent) {
    List<String> words = raftctl();
    words.add("node");
    words.addAll(List.of("--id", node.id(), "--cluster", cluster));
    words.addAll(peerOptions);
    words.addAll(List.of("--listen", node.address(), "--http", node.http()));
    words.addAll(List.of("--data-dir", node.data().toString()));
    words.addAll(List.of("--ready-file", readyFile.toString(), "--faults"));
    if (endsWithParent) {
      words.add("--exit-with-stdin");
    }
    return words;
  }

  /// The words that run raftctl, to which the caller adds a command.
  public List<String> raftctl() {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(jvm);
    if (JAVA_VARIABLES.stream().map(System::getenv).anyMatch(JavaNodeProgram::choosesCollector)) {
      words.removeIf(JavaNodeProgram::choosesCollector); // Java refuses two collectors.
    }
    words.addAll(programOfThisProcess());
    return words;
  }

  private static boolean choosesCollector(@Nullable String options) {
    return options != null && COLLECTOR.matcher(options).find();
  }

  private static List<String> programOfThisProcess() {
    CodeSource source = JavaNodeProgram.class.getProtectionDomain().getCodeSource();
    try {
      Path place = Path.of(source.getLocation().toURI());
      if (!place.toString().endsWith(".jar")) {
        // Editors and tests run from a folder of classes.
        return List.of("-cp", System.getProperty("java.class.path"), "io.raftctl.Launch");
      }
      List<String> words = new ArrayList<>();
      cacheOfThisProcess(place).ifPresent(words::add);
      words.addAll(List.of("-jar", place.toString()));
      return List.copyOf(words);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("this program's location is not a URI: " + source, e);
    }
  }

  /// The cache of loaded classes that the launcher chose for this process. It fits the nodes, too,
  /// unless the jar was replaced since; Java would then run old classes.
  private static Optional<String> cacheOfThisProcess(Path jar) {
    return ProcessHandle.current().info().arguments().stream()
        .flatMap(Arrays::stream)
        .filter(argument -> argument.startsWith(CACHE_FLAG))
        .filter(flag -> isUpToDate(Path.of(flag.substring(CACHE_FLAG.length())), jar))
        .findFirst();
  }

  /// In a package, the jar and its caches have the same time.
  static boolean isUpToDate(Path cache, Path jar) {
    try {
      return Files.getLastModifiedTime(cache).compareTo(Files.getLastModifiedTime(jar)) >= 0;
    } catch (IOException e) {
      return false;
    }
  }
}
