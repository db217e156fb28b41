package io.raftctl.lab.cluster.directory;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.raftctl.api.ClusterException;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.ProcessTable;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A local cluster that was found by the processes of its nodes. It can thus be stopped even if its
/// directory was moved or deleted, or its entry in the registry is lost.
///
/// The command line of a node (`JavaNodeProgram`) names its cluster and directory. Windows does not
/// show it, so no cluster is found there. Only Linux also shows the environment and the working
/// directory.
public final class RunningCluster {
  /// Has the cluster's name in the environment of its nodes.
  public static final String NAME_VARIABLE = "RAFTCTL_LOCAL_CLUSTER";

  /// The cluster id: the name at the first start, and a random part.
  private static final Pattern CLUSTER = Pattern.compile("(.+)-[0-9a-f]{16}");

  /// @param detached whether it outlives the process that started it
  private record FoundNode(
      String cluster,
      Path startedIn,
      ProcessHandle process,
      boolean detached,
      NodeDescription description) {}

  private final ClusterDescription description;
  private final Path startedIn;
  private final ClusterRegistry registry;

  /// @param description the content of `cluster.json`, even if the directory was moved; if it was
  ///   deleted, a description of the running nodes
  /// @param startedIn the path of the directory when the nodes were started
  /// @param registry the registry that the nodes' environment names; the default one if the system
  ///   does not show it
  public RunningCluster(ClusterDescription description, Path startedIn, ClusterRegistry registry) {
    this.description = description;
    this.startedIn = startedIn;
    this.registry = registry;
  }

  ClusterDescription description() {
    return description;
  }

  Path startedIn() {
    return startedIn;
  }

  ClusterRegistry registry() {
    return registry;
  }

  /// All clusters whose processes this user may inspect.
  static List<RunningCluster> all() {
    Map<String, List<FoundNode>> nodes =
        ProcessHandle.allProcesses()
            .flatMap(process -> node(process).stream())
            .collect(groupingBy(it -> it.cluster() + " " + it.startedIn(), TreeMap::new, toList()));
    return nodes.values().stream().map(RunningCluster::of).toList();
  }

  private static RunningCluster of(List<FoundNode> nodes) {
    FoundNode any = nodes.getFirst();
    Map<String, String> environment = ProcessTable.environment(any.process());
    String firstName = CLUSTER.matcher(any.cluster()).replaceFirst("$1");
    // The working directory stays correct if the directory is renamed.
    ClusterDescription description =
        read(any.startedIn(), any.cluster())
            .or(() ->
                ProcessTable.workingDirectory(any.process())
                    .flatMap(place -> read(place, any.cluster())))
            .orElseGet(() -> describe(nodes, environment.getOrDefault(NAME_VARIABLE, firstName)));
    return new RunningCluster(description, any.startedIn(), ClusterRegistry.ofUser(environment));
  }

  /// The clusters whose nodes were started in this directory.
  public static List<ClusterDescription> in(ClusterDirectory directory) {
    return all().stream()
        .filter(it -> it.startedIn().equals(directory.path()))
        .map(RunningCluster::description)
        .toList();
  }

  private static Optional<FoundNode> node(ProcessHandle process) {
    List<String> words = ProcessTable.arguments(process);
    int command = words.indexOf("node");
    Map<String, String> options = new HashMap<>();
    for (int i = command + 1; command >= 0 && i + 1 < words.size(); i++) {
      options.putIfAbsent(words.get(i), words.get(i + 1));
    }
    String id = options.getOrDefault("--id", "");
    String cluster = options.getOrDefault("--cluster", "");
    Path data = Path.of(options.getOrDefault("--data-dir", ""));
    Path directory = data.getParent();
    if (directory == null
        || !CLUSTER.matcher(cluster).matches()
        || !new ClusterDirectory(directory).data(id).equals(data)
        || !options.containsKey("--ready-file")) {
      return Optional.empty(); // This is another program, or a node outside of local clusters.
    }
    String address = options.getOrDefault("--listen", "");
    String http = options.getOrDefault("--http", "");
    Path log = new ClusterDirectory(directory).log(id);
    NodeDescription node =
        new NodeDescription(id, address, http, ProcessIdentity.of(process), data, log);
    boolean detached = !words.contains("--exit-with-stdin");
    return Optional.of(new FoundNode(cluster, directory, process, detached, node));
  }

  /// Describes a cluster whose `cluster.json` is lost.
  private static ClusterDescription describe(List<FoundNode> nodes, String name) {
    FoundNode any = nodes.getFirst();
    return new ClusterDescription(
        name,
        any.cluster(),
        any.startedIn(),
        null,
        null,
        any.detached(),
        false,
        1,
        false,
        NodeTimes.UNKNOWN,
        "",
        nodes.stream().map(FoundNode::description).toList());
  }

  private static Optional<ClusterDescription> read(Path directory, String cluster) {
    try {
      return new ClusterDirectory(directory).read().filter(it -> it.cluster().equals(cluster));
    } catch (ClusterException e) {
      return Optional.empty(); // The processes have enough information to be stopped.
    }
  }
}
