package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.Ports;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// The user's options for the start of a local cluster, which may be new or stopped.
///
/// @param nodes the number of nodes; by default as many as the directory already has, else three
/// @param basePort the first port; by default the old one or a free one
/// @param ephemeral whether the directory is deleted when the nodes end
/// @param detached whether the nodes outlive this process
/// @param slow the factor by which timeouts and delays are longer than usual
/// @param paper whether the nodes run without PreVote and CheckQuorum
/// @param searchFrom where the search for free ports begins; by default at the usual ports
public record ClusterPlan(
    String name,
    ClusterDirectory directory,
    OptionalInt nodes,
    OptionalInt basePort,
    boolean ephemeral,
    boolean detached,
    int slow,
    boolean paper,
    OptionalInt searchFrom) {
  /// More nodes show nothing new and slow down a laptop.
  public static final int NODES_MAX = 9;

  public static final int NODES_DEFAULT = 3;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");

  /// A plan for a cluster at the usual speed.
  public ClusterPlan(
      String name,
      ClusterDirectory directory,
      OptionalInt nodes,
      OptionalInt basePort,
      boolean ephemeral,
      boolean detached) {
    this(name, directory, nodes, basePort, ephemeral, detached, 1, false, OptionalInt.empty());
  }

  /// A plan for a cluster that ends with this process, and is deleted then.
  public static ClusterPlan temporary(String name, ClusterDirectory directory, int nodes) {
    return new ClusterPlan(
        name, directory, OptionalInt.of(nodes), OptionalInt.empty(), true, false);
  }

  /// The same plan for another directory.
  public ClusterPlan in(ClusterDirectory elsewhere) {
    return new ClusterPlan(
        name, elsewhere, nodes, basePort, ephemeral, detached, slow, paper, searchFrom);
  }

  /// The same plan, but the search for free ports begins at `port`.
  public ClusterPlan searchingFrom(int port) {
    return new ClusterPlan(
        name, directory, nodes, basePort, ephemeral, detached, slow, paper, OptionalInt.of(port));
  }

  /// Refuses invalid options before anything is changed.
  public void check() {
    if (!NAME.matcher(name).matches()) {
      throw ClusterException.usage(
          "'" + name + "' is not a valid name for a cluster",
          "use a letter or digit, then up to 39 letters, digits, dots, dashes and underscores");
    }
    if (nodes.isPresent() && (nodes.getAsInt() < 1 || nodes.getAsInt() > NODES_MAX)) {
      throw ClusterException.usage(
          "a local cluster has 1 to " + NODES_MAX + " nodes, not " + nodes.getAsInt(), "");
    }
    if (slow < 1 || slow > ClusterDescription.SLOW_MAX) {
      throw ClusterException.usage(
          "--slow must be from 1 to " + ClusterDescription.SLOW_MAX + ", not " + slow,
          "with 20, an election takes about ten seconds");
    }
    int count = nodes.orElse(NODES_DEFAULT);
    if (basePort.isPresent() && !new Ports(basePort.getAsInt(), count).valid()) {
      throw ClusterException.usage(
          "--base-port must be from 1 to %d for %d nodes, not %d"
              .formatted(Ports.baseMax(count), count, basePort.getAsInt()),
          "each node uses one port from there on, and the port 1000 above it");
    }
  }
}
