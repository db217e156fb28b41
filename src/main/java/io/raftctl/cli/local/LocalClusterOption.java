package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/// Finds the local cluster on which a fault acts: the named one, or the one that other commands
/// would ask, or else the only detached one, or else the one of this folder.
final class LocalClusterOption {
  /// `with-cluster` sets it to its directory, because its command may use another registry.
  static final String DIRECTORY_VARIABLE = "RAFTCTL_CLUSTER_DIR";

  private final OptionSpec name;

  LocalClusterOption(Syntax syntax) {
    name =
        syntax.naming(
            "cluster",
            "--name",
            "CLUSTER",
            "Name or directory of the local cluster (default: that of $RAFTCTL_ENDPOINTS, else that"
                + " of cluster.json, here or in a parent directory, else the only detached one,"
                + " else the one that runs in raftctl-data).");
  }

  ClusterDescription find(Console console) throws IOException {
    ClusterRegistry registry = ClusterRegistry.ofUser(console.env());
    String named = name.getValue();
    if (named != null) {
      return one(
          registry.find(named),
          ClusterException.usage("there is no cluster " + named, ClusterActions.LIST_HINT));
    }
    Endpoints endpoints =
        Options.read(() -> Endpoints.find(List.of(), console.env(), console.directory()));
    ClusterException none =
        ClusterException.unavailable(
            "no detached cluster is running",
            "start one with 'raftctl local-cluster --detach', or use 'raftctl with-cluster'");
    Path directory = endpoints.localCluster();
    if (directory != null) {
      return one(new ClusterDirectory(directory).read().stream().toList(), none);
    }
    Endpoints nearby = console.isAttended() ? endpoints.inThisFolder() : null;
    Path ofFolder = nearby == null ? null : nearby.localCluster();
    if (ofFolder != null) {
      console.err().println("raftctl: using the local cluster in " + ofFolder);
      return one(new ClusterDirectory(ofFolder).read().stream().toList(), none);
    }
    if (endpoints.directory() != null) { // Nothing has named a node.
      List<ClusterDescription> all = registry.list();
      List<ClusterDescription> detached =
          all.stream().filter(it -> it.state() == State.DETACHED).toList();
      Path folder = console.directory().resolve("raftctl-data").toAbsolutePath().normalize();
      List<ClusterDescription> here =
          all.stream()
              .filter(it -> it.state() == State.SUPERVISED && it.directory().startsWith(folder))
              .toList();
      return one(detached.isEmpty() ? here : detached, none);
    }
    String own = console.env().getOrDefault(DIRECTORY_VARIABLE, "");
    List<ClusterDescription> found =
        own.isEmpty()
            ? List.of()
            : serving(endpoints, new ClusterDirectory(Path.of(own)).read().stream().toList());
    return one(
        found.isEmpty() ? serving(endpoints, registry.list()) : found,
        ClusterException.unavailable(
            "no local cluster runs at " + endpoints + ", which " + Endpoints.VARIABLE + " names",
            "name one with --name, or use 'raftctl block', which works on all clusters"));
  }

  private static List<ClusterDescription> serving(
      Endpoints endpoints, List<ClusterDescription> clusters) {
    return clusters.stream().filter(it -> it.runsAt(endpoints.all())).toList();
  }

  /// A detached cluster counts as running even if all its nodes were killed.
  private static ClusterDescription one(List<ClusterDescription> found, ClusterException none) {
    if (found.isEmpty()) {
      throw none;
    }
    List<ClusterDescription> running =
        found.stream().filter(it -> it.detached() || it.state() == State.SUPERVISED).toList();
    if (running.isEmpty()) {
      throw ClusterException.unavailable(
          "the cluster " + found.getFirst().name() + " is not running", ClusterActions.LIST_HINT);
    }
    if (running.size() > 1) {
      throw ClusterActions.severalMatch(running, "with --name");
    }
    return running.getFirst();
  }
}
