package io.raftctl.architecture;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The layers of the design, with the imports that each may have. Imports go in one direction.
///
/// A layer is a package below the root with all packages below it, unless those are layers of their
/// own. It may import the layers that the table lists for it, and all layers that these may import.
/// [Rules] also lets `cli` import every other layer.
final class Layers {
  private static final Map<String, List<String>> DIRECT = new TreeMap<>();

  static {
    // The store.
    DIRECT.put("proto", List.of());
    DIRECT.put("system", List.of());
    DIRECT.put("security", List.of("system"));
    DIRECT.put("raft.role", List.of());
    DIRECT.put("raft.quorum", List.of());
    DIRECT.put("api", List.of("security", "raft.role", "raft.quorum"));
    DIRECT.put("health", List.of("api"));
    DIRECT.put("raft", List.of("raft.role", "raft.quorum"));
    DIRECT.put("storage", List.of("raft", "system"));
    DIRECT.put("transport", List.of("raft", "health"));
    DIRECT.put("transport.grpc", List.of("transport", "proto"));
    DIRECT.put("statemachine", List.of("api"));
    DIRECT.put("statemachine.exec", List.of("statemachine"));
    DIRECT.put("store", List.of("statemachine"));
    DIRECT.put("node", List.of("storage", "transport", "store"));
    DIRECT.put("node.events", List.of("node"));
    DIRECT.put("service", List.of("node", "statemachine.exec"));
    DIRECT.put("server", List.of("service", "transport.grpc", "node.events"));
    DIRECT.put("client", List.of("proto", "health"));
    DIRECT.put("client.store", List.of("client", "store"));

    // The laboratory.
    DIRECT.put("lab", List.of());
    DIRECT.put("lab.linearizability", List.of("lab"));
    DIRECT.put("lab.page", List.of("node.events", "lab.linearizability"));
    DIRECT.put(
        "lab.simulation", List.of("node.events", "lab.linearizability", "service", "client.store"));
    DIRECT.put("lab.cluster", List.of("client"));
    DIRECT.put("lab.benchmark", List.of("lab.cluster"));
    DIRECT.put("lab.script", List.of("lab.cluster", "store"));
    DIRECT.put("lab.repl", List.of("lab.script"));
    DIRECT.put("lab.scenario", List.of("lab.script", "lab.simulation"));
    DIRECT.put("lab.learn", List.of("lab.scenario"));
    DIRECT.put("lab.testraft", List.of("api", "lab.linearizability"));
    DIRECT.put("lab.testraft.grpc", List.of("lab.testraft", "lab.cluster"));
    DIRECT.put("lab.torture", List.of("lab.cluster", "client.store", "lab.linearizability"));

    // Only the main class, which is outside of all layers, imports the command line.
    DIRECT.put(
        "cli",
        List.of(
            "server",
            "lab.repl",
            "lab.learn",
            "lab.benchmark",
            "lab.torture",
            "lab.testraft.grpc",
            "lab.page"));
  }

  private Layers() {}

  /// The layer of a package, given without the root; null if it has no place in the design.
  static String of(String packageName) {
    String candidate = packageName;
    while (!DIRECT.containsKey(candidate)) {
      int dot = candidate.lastIndexOf('.');
      if (dot < 0) {
        return null;
      }
      candidate = candidate.substring(0, dot);
    }
    return candidate;
  }

  /// All that a layer may import, itself included.
  static Set<String> allowed(String layer) {
    Set<String> reached = new TreeSet<>();
    reach(layer, reached);
    return reached;
  }

  private static void reach(String layer, Set<String> reached) {
    if (reached.add(layer)) {
      DIRECT.get(layer).forEach(below -> reach(below, reached));
    }
  }
}
