package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.MachineFaultsClient;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Injects faults into remote nodes by requests to them: blocked links, disk faults and clock
/// faults. Processes are never killed, because this process could not start them again.
public final class RemoteNemesis implements Nemesis {
  private static final List<Fault> OF_MACHINES = List.of(Fault.DISK, Fault.CLOCK);

  private final LinkNemesis links;
  private final MachineNemesis machines;
  private final Random random;

  /// The nodes of the cluster under test.
  ///
  /// @param nodes the ids of all nodes
  /// @param voters the ids of the nodes that may have faults
  /// @param machines clients for the machine faults of the voters by id; empty if unknown
  /// @param view observes the cluster
  public record Targets(
      List<String> nodes,
      List<String> voters,
      SortedMap<String, MachineFaultsClient> machines,
      Supplier<Observation> view) {}

  /// @param prefix of the keys that it may write
  public RemoteNemesis(
      Targets targets,
      RepeatedLinks links,
      Endpoints endpoints,
      String prefix,
      Gate gate,
      Random random) {
    TargetNodes drawn = new TargetNodes(targets::voters, targets.view(), random);
    this.random = random;
    this.links = new LinkNemesis(links, targets::nodes, drawn, gate, random);
    this.machines =
        new MachineNemesis(
            id -> Objects.requireNonNull(targets.machines().get(id), id),
            endpoints,
            prefix + "filler",
            drawn,
            gate,
            random);
  }

  /// Chooses the faults for a remote cluster.
  ///
  /// @param words names for [Fault#parse], or null for all possible faults
  /// @param operators whether the nodes' operator ports are known
  /// @throws IllegalArgumentException if a fault is unknown or impossible
  public static List<Fault> choose(@Nullable String words, boolean operators) {
    List<Fault> possible =
        operators ? List.of(Fault.PARTITION, Fault.DISK, Fault.CLOCK) : List.of(Fault.PARTITION);
    if (words == null) {
      return possible;
    }
    List<Fault> wanted = Fault.parse(words);
    for (Fault fault : wanted) {
      if (!possible.contains(fault)) {
        throw new IllegalArgumentException(refusal(fault, possible));
      }
    }
    return wanted;
  }

  private static String refusal(Fault fault, List<Fault> possible) {
    String why =
        OF_MACHINES.contains(fault) ? "it needs --operators" : "it needs processes on this machine";
    return "--nemesis %s is not possible with -e: %s; choose from %s"
        .formatted(
            fault.word(),
            why,
            possible.stream().map(Fault::word).collect(Collectors.joining(", ")));
  }

  @Override
  public Injection inject(Fault fault) throws InterruptedException {
    return switch (fault) {
      case PARTITION -> links.partition();
      case DISK -> random.nextBoolean() ? machines.slow() : machines.full();
      case CLOCK -> machines.clock();
      default -> throw new AssertionError(fault + " is impossible for remote nodes");
    };
  }
}
