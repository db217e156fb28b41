package io.raftctl.lab.cluster.directory;

import io.raftctl.api.ClusterException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The ports of a local cluster. The i-th node (from 1) uses `base + i - 1` for clients and peers,
/// and `base + i - 1 + 1000` for operators. Nodes that are added later use free ports of the same
/// block.
public record Ports(int base, int nodes) {
  /// Local clusters are not reachable from other machines.
  public static final String HOST = "127.0.0.1";

  /// The variable with the first port to try. With different values, users who do not see each
  /// other's clusters use different ports.
  private static final String VARIABLE = "RAFTCTL_BASE_PORT";

  /// The first port to try without that variable.
  private static final int DEFAULT_BASE = 7001;

  // Random ports lie above those of servers, and below those that systems assign to clients.
  private static final int RANDOM_BASE_MIN = 20_001;
  private static final int RANDOM_BLOCKS = 1000;

  private static final int HTTP_DISTANCE = 1000;
  private static final int PORT_MAX = 65_535;

  /// The number of ports that are reserved for each cluster, however many nodes it has.
  public static final int BLOCK = 10;

  static final int BLOCKS_TRIED = 90;

  /// The first port to try if the command names none.
  public static int defaultBase() {
    return defaultBase(System.getenv(VARIABLE));
  }

  /// The first port to try for a cluster whose ports nobody needs to know in advance. If the
  /// variable is set, its port is used here, too.
  public static int randomBase() {
    String wanted = System.getenv(VARIABLE);
    return wanted == null || wanted.isEmpty() ? anyBase() : defaultBase(wanted);
  }

  /// A random first port to try, whatever the variable says. Clusters that start at the same time,
  /// and do not know each other, rarely try the same ports.
  public static int anyBase() {
    return RANDOM_BASE_MIN + BLOCK * ThreadLocalRandom.current().nextInt(RANDOM_BLOCKS);
  }

  /// @param wanted the value of the variable, or null
  static int defaultBase(@Nullable String wanted) {
    if (wanted == null || wanted.isEmpty()) {
      return DEFAULT_BASE;
    }
    int base = wanted.matches("[0-9]{1,5}") ? Integer.parseInt(wanted) : 0;
    if (!new Ports(base, BLOCK).valid()) {
      throw ClusterException.usage(
          VARIABLE + " is '" + wanted + "', which is not a port below 64527",
          "for example: " + VARIABLE + "=" + DEFAULT_BASE);
    }
    return base;
  }

  /// The first block at or after `from` whose ports are all free.
  public static Ports firstFree(int from, int nodes, IntPredicate reserved) {
    for (int block = 0; block < BLOCKS_TRIED; block++) {
      Ports ports = new Ports(from + block * BLOCK, nodes);
      if (ports.valid() && ports.firstTaken(reserved) == 0) {
        return ports;
      }
    }
    throw ClusterException.unavailable(
        "no free block of ports from " + from + " on",
        "set " + VARIABLE + " to another first port");
  }

  /// A free place in this block for one more node: the wanted one, or else the first one.
  ///
  /// @param known the nodes of the cluster, running or not
  /// @param reserved whether a port is reserved, even if no process listens on it yet
  public int freePlace(int wanted, List<NodeDescription> known, IntPredicate reserved) {
    String message = "no port from " + base + " to " + (base + nodes - 1) + " is free";
    String hint = "stop the programs that use them, or start the cluster at another --base-port";
    return IntStream.concat(IntStream.of(wanted), IntStream.range(0, nodes))
        .filter(i -> i < nodes && http(i) <= PORT_MAX)
        .filter(i -> known.stream().noneMatch(node -> node.port() == client(i)))
        .filter(i -> firstTaken(IntStream.of(client(i), http(i)), reserved) == 0)
        .findFirst()
        .orElseThrow(() -> ClusterException.local(message, hint));
  }

  /// The first port of these nodes that is reserved, or that another program uses; 0 if there is
  /// none.
  public static int firstTaken(List<NodeDescription> places, IntPredicate reserved) {
    return firstTaken(
        places.stream().flatMapToInt(node -> IntStream.of(node.port(), node.httpPort())), reserved);
  }

  private static int firstTaken(IntStream ports, IntPredicate reserved) {
    return ports.filter(port -> reserved.test(port) || !canListen(port)).findFirst().orElse(0);
  }

  /// Whether a running cluster has reserved the port, even if it does not listen yet.
  ///
  /// @param ours the directory of a cluster that is ignored
  public static boolean reserved(int port, List<ClusterDescription> clusters, Path ours) {
    return clusters.stream()
        .filter(cluster -> cluster.state() != ClusterDescription.State.STOPPED)
        .filter(cluster -> !cluster.directory().equals(ours))
        .flatMap(cluster -> cluster.nodes().stream())
        .anyMatch(node -> node.port() == port || node.httpPort() == port);
  }

  public int client(int index) {
    return base + index;
  }

  public int http(int index) {
    return base + index + HTTP_DISTANCE;
  }

  public boolean valid() {
    return base >= 1 && base <= baseMax(nodes);
  }

  /// The highest first port that leaves room for the ports of all nodes.
  public static int baseMax(int nodes) {
    return PORT_MAX - HTTP_DISTANCE - nodes + 1;
  }

  /// The first port that is reserved, or that another program uses; 0 if there is none.
  public int firstTaken(IntPredicate reserved) {
    return firstTaken(
        IntStream.range(0, nodes).flatMap(i -> IntStream.of(client(i), http(i))), reserved);
  }

  private static boolean canListen(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
