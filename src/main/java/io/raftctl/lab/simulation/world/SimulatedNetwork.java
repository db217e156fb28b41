package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.time.Schedule;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Greeting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Links that lose, delay, reorder and duplicate messages. Each direction of a link can be cut
/// separately.
public final class SimulatedNetwork {
  /// A message with its addresses.
  ///
  /// @param receiver the address of the receiver; a node that has moved since does not get the
  ///   message
  public record Packet(Message message, SimulatedNode sender, Greeting greeting, Address receiver) {
    Packet with(Message other) {
      return new Packet(other, sender, greeting, receiver);
    }
  }

  /// The link from one node to another.
  private static final class LinkState {
    private final RandomGenerator random;
    private boolean cut;

    /// The number of resets so far.
    private long resets;

    /// The actions that fail the calls without an answer, in the order of these calls.
    private final SortedMap<Long, Runnable> calls = new TreeMap<>();

    /// The arrival time of the last message. Large messages have a separate lane, so that a
    /// heartbeat overtakes them.
    private long arrives;

    private long bulkArrives;

    LinkState(RandomGenerator random) {
      this.random = random;
    }

    /// Keeps the order within a lane.
    ///
    /// @return the arrival time of a message that could arrive at `soonest`
    long arrival(boolean bulk, long soonest) {
      if (bulk) {
        bulkArrives = Math.max(soonest, bulkArrives);
        return bulkArrives;
      }
      arrives = Math.max(soonest, arrives);
      return arrives;
    }
  }

  private final long seed;
  private final Schedule schedule;
  private LinkConfig config;
  private final Consumer<Packet> deliver;

  /// Gets the lost messages.
  private final Consumer<Message> lose;

  /// By sender and receiver.
  private final SortedMap<NodeId, SortedMap<NodeId, LinkState>> links = new TreeMap<>();

  private final SortedSet<NodeId> bulkLostTo = new TreeSet<>();

  /// The additional delay of each sender's messages.
  private final SortedMap<NodeId, Long> delays = new TreeMap<>();

  private long lost;
  private long lastCall;

  public SimulatedNetwork(
      long seed,
      Schedule schedule,
      LinkConfig config,
      Consumer<Packet> deliver,
      Consumer<Message> lose) {
    this.seed = seed;
    this.schedule = schedule;
    this.config = config;
    this.deliver = deliver;
    this.lose = lose;
  }

  private LinkState link(NodeId from, NodeId to) {
    return links
        .computeIfAbsent(from, _ -> new TreeMap<>())
        .computeIfAbsent(
            to, _ -> new LinkState(RandomSources.of(seed, "link " + from + " > " + to)));
  }

  public void cut(NodeId from, NodeId to) {
    link(from, to).cut = true;
  }

  /// Resets all connections from and to a node. The messages on their way are lost, and the calls
  /// fail. The requests of these calls may still arrive, as if they were in a proxy's buffer.
  public void reset(NodeId node) {
    List<Runnable> failures = new ArrayList<>();
    links.forEach((from, ends) ->
        ends.forEach((to, link) -> {
          if (from.equals(node) || to.equals(node)) {
            link.resets++;
            failures.addAll(link.calls.values());
          }
        }));
    failures.forEach(Runnable::run);
  }

  /// Runs `failure` if the connection of a call is reset before `answer` is complete.
  void onReset(NodeId from, NodeId to, CompletableFuture<?> answer, Runnable failure) {
    SortedMap<Long, Runnable> calls = link(from, to).calls;
    long call = ++lastCall;
    calls.put(call, failure);
    var _ = answer.whenComplete((_, _) -> calls.remove(call));
  }

  /// Whether the links between two nodes are uncut in both directions.
  public boolean areLinked(NodeId one, NodeId other) {
    return !link(one, other).cut && !link(other, one).cut;
  }

  /// The single directions that are cut, each as `FROM>TO`.
  public SortedSet<String> cutLinks() {
    TreeSet<String> cut = new TreeSet<>();
    for (NodeId from : links.keySet()) {
      cutFrom(from).forEach(to -> cut.add(from + ">" + to));
    }
    return cut;
  }

  /// The nodes that get nothing from this one.
  public List<NodeId> cutFrom(NodeId node) {
    return links.getOrDefault(node, new TreeMap<>()).entrySet().stream()
        .filter(end -> end.getValue().cut)
        .map(Map.Entry::getKey)
        .toList();
  }

  public void healAll() {
    links.values().forEach(ends -> ends.values().forEach(link -> link.cut = false));
  }

  /// Delays the messages that a node sends from now on. Those on their way keep their time.
  public void delay(NodeId sender, long micros) {
    delays.put(sender, micros);
  }

  /// Loses all large messages to the node from now on.
  public void loseBulkTo(NodeId node) {
    bulkLostTo.add(node);
  }

  /// Ends all cuts, random losses, duplicates and long delays. Large messages to the nodes of
  /// [#loseBulkTo] are still lost.
  public void endFaults() {
    healAll();
    config = config.withoutFaults();
  }

  /// The number of lost messages.
  public long lost() {
    return lost;
  }

  public void send(Packet packet) {
    Message message = packet.message();
    LinkState link = link(message.from(), message.to());
    int copies = link.random.nextDouble() < config.duplicateRate() ? 2 : 1;
    for (int copy = 0; copy < copies; copy++) {
      if (link.random.nextDouble() < config.lossRate() || isLostBulk(message)) {
        lost(message);
      } else {
        long resets = link.resets;
        schedule.after(delay(link, message), () -> arrive(link, packet, resets));
      }
    }
  }

  private void lost(Message message) {
    lost++;
    lose.accept(message);
  }

  private long delay(LinkState link) {
    return config.distanceMicros() + 50 + link.random.nextLong(config.delayMicrosMax());
  }

  private long delay(LinkState link, Message message) {
    long micros = delay(link) + delays.getOrDefault(message.from(), 0L);
    long now = schedule.nowMicros();
    return config.reorders() ? micros : link.arrival(message.isBulk(), now + micros) - now;
  }

  private boolean isLostBulk(Message message) {
    return message.isBulk() && bulkLostTo.contains(message.to());
  }

  /// Sends something other than a message of Raft, such as an address or a client's request. It can
  /// be lost like a message, but is not counted.
  ///
  /// @param loss called if it is lost by chance, and not if the link is cut
  public void carry(NodeId from, NodeId to, Runnable arrival, Runnable loss) {
    LinkState link = link(from, to);
    if (link.random.nextDouble() < config.lossRate()) {
      loss.run();
    } else {
      schedule.after(
          delay(link) + delays.getOrDefault(from, 0L),
          () -> {
            if (!link.cut) {
              arrival.run();
            }
          });
    }
  }

  /// A message is lost if its link is cut when it arrives, and not if the link was cut only when it
  /// was sent.
  ///
  /// @param resets the number of the link's resets when the message was sent
  private void arrive(LinkState link, Packet packet, long resets) {
    if (link.cut || link.resets > resets) {
      lost(packet.message());
    } else {
      deliver.accept(packet);
    }
  }
}
