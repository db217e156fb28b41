package io.raftctl.lab.torture.nemesis;

import io.raftctl.lab.torture.nemesis.Fault.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Injects the faults that need only requests to the nodes: blocked links, disk faults and clock
/// faults. A remote cluster gets no others, because this process could not start its nodes again.
public final class RequestNemesis implements Nemesis {
  private final RepeatedLinks links;
  private final Supplier<List<String>> nodes;
  private final MachineNemesis machines;
  private final TargetNodes targets;
  private final Gate gate;

  /// @param nodes the ids of all nodes, also of those that are never cut off
  public RequestNemesis(
      RepeatedLinks links,
      Supplier<List<String>> nodes,
      MachineNemesis machines,
      TargetNodes targets,
      Gate gate) {
    this.links = links;
    this.nodes = nodes;
    this.machines = machines;
    this.targets = targets;
    this.gate = gate;
  }

  /// Chooses the faults for a remote cluster.
  ///
  /// @param words names for [Fault#parse], or null for all possible faults
  /// @param operators whether the nodes' operator ports are known
  /// @throws IllegalArgumentException if a fault is unknown or impossible
  public static List<Fault> choose(@Nullable String words, boolean operators) {
    List<Fault> possible =
        Stream.of(Fault.values())
            .filter(it ->
                it.needs(Access.CLIENT_PORTS) || (operators && it.needs(Access.OPERATOR_PORTS)))
            .toList();
    List<Fault> wanted =
        words == null ? possible.stream().filter(Fault::isDefault).toList() : Fault.parse(words);
    for (Fault fault : wanted) {
      if (!possible.contains(fault)) {
        throw new IllegalArgumentException(refusal(fault, possible));
      }
    }
    return wanted;
  }

  private static String refusal(Fault fault, List<Fault> possible) {
    String missing = fault.needs(Access.PROCESSES) ? "processes on this machine" : "--operators";
    String words = possible.stream().map(Fault::word).collect(Collectors.joining(", "));
    return "--nemesis %s is not possible with -e: it needs %s; choose from %s"
        .formatted(fault.word(), missing, words);
  }

  @Override
  public Injection inject(Fault fault) throws InterruptedException {
    return switch (fault) {
      case PARTITION -> partition();
      case DISK -> targets.random().nextBoolean() ? machines.slow() : machines.full();
      case SLOW_DISK -> machines.slow();
      case FULL_DISK -> machines.full();
      case CLOCK -> machines.clock();
      default -> throw new AssertionError(fault + " cannot be injected by requests");
    };
  }

  /// Cuts off a minority of the nodes, in both directions or in one.
  private Injection partition() throws InterruptedException {
    List<String> those = targets.minority();
    List<String> others = new ArrayList<>(nodes.get());
    others.removeAll(those);
    long before = links.dropped();
    int way = targets.random().nextInt(3);
    String action =
        switch (way) {
          case 0 -> "cut messages from ";
          case 1 -> "cut messages to ";
          default -> "cut off ";
        };
    if (way != 1) {
      gate.pass(() -> links.cut(those, others));
    }
    if (way != 0) {
      gate.pass(() -> links.cut(others, those));
    }
    targets.waitRandomTime();
    long dropped = links.dropped() - before;
    links.heal();
    return new Injection(action + TargetNodes.names(those), dropped);
  }
}
