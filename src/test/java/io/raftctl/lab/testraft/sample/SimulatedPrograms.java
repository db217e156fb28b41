package io.raftctl.lab.testraft.sample;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.network.Output;
import io.raftctl.lab.testraft.network.Programs;
import io.raftctl.lab.testraft.wire.FieldNames;
import io.raftctl.lab.testraft.wire.Packet;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Copies of [SampleRaft] in simulated time, so that a seed decides a whole run.
public final class SimulatedPrograms implements Programs {
  private record Line(long micros, long number, String node, String text, boolean isInput) {}

  private final Set<? extends Enum<?>> choices;
  private final long timeoutMicros;
  private final SplittableRandom random;
  private final Map<String, SampleRaft> running = new TreeMap<>();
  private final Map<String, JsonObject> disks = new TreeMap<>();
  private final PriorityQueue<Line> lines =
      new PriorityQueue<>(Comparator.comparingLong(Line::micros).thenComparingLong(Line::number));
  private final Map<String, Long> silentUntil = new TreeMap<>();

  /// The time of each call that has got no reply yet, by its sender and `msg_id`.
  private final Map<String, Long> openCalls = new HashMap<>();

  private final Set<Feature> features =
      EnumSet.of(Feature.WRITES, Feature.ANSWERS, Feature.RESTARTS);
  private long stallMicros;
  private long backlogMicros;
  private long startedMicros;
  private long inputDelayMicros;
  private boolean isBusy;
  private boolean canPause = true;
  private long now;
  private long count;

  public SimulatedPrograms(Set<? extends Enum<?>> choices, int timeoutMillis, long seed) {
    this.choices = choices;
    this.timeoutMicros = 1_000L * timeoutMillis;
    this.random = new SplittableRandom(seed);
    if (choices.contains(Kind.LAB)) {
      features.addAll(List.of(Feature.SAVE_REPORTS, Feature.SNAPSHOTS, Feature.LAB));
    } else if (choices.contains(Kind.GRPC)) {
      features.remove(Feature.ANSWERS);
    }
  }

  /// Runs all stages.
  public static Trial trial(Set<? extends Enum<?>> choices, int nodes, int timeoutMillis, long seed)
      throws InterruptedException {
    Trial trial =
        new Trial(
            new Network(
                nodes, new SimulatedPrograms(choices, timeoutMillis, seed), new FieldNames("")),
            seed);
    trial.runAll(new Trial.Listener() {});
    return trial;
  }

  /// Keeps back all that a node prints after `init_ok` until a time, as a slow start does.
  public void delayOutput(String node, long untilMicros) {
    silentUntil.put(node, untilMicros);
  }

  /// Makes each wait that runs out end this much too late, as on an overloaded machine.
  public void stall(long micros) {
    stallMicros = micros;
  }

  /// Makes the nodes handle each line this much later, as if they got little CPU time.
  public void delayInput(long micros) {
    inputDelayMicros = micros;
  }

  /// Imitates a lab whose sends on `applyCh` raftctl has not found.
  public void ignorePauses() {
    canPause = false;
  }

  /// No output arrives before this time.
  public void delayStart(long micros, boolean usesCpu) {
    startedMicros = micros;
    isBusy = usesCpu;
  }

  /// Reports that each line has waited this long to be read.
  public void reportBacklog(long micros) {
    backlogMicros = micros;
  }

  @Override
  public long backlogMicros() {
    return backlogMicros;
  }

  @Override
  public Duration cpuTime(String node) {
    return Duration.ofMillis(isBusy ? now / 10_000 : 0);
  }

  public SimulatedPrograms without(Feature feature) {
    features.remove(feature);
    return this;
  }

  @Override
  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  @Override
  public boolean canReceive(Packet packet) {
    return !choices.contains(Kind.GRPC) || endsCall(packet.to(), packet.inReplyTo());
  }

  /// A call gets one reply, within the longest election timeout.
  private boolean endsCall(String node, long inReplyTo) {
    Long called = openCalls.remove(node + " " + inReplyTo);
    return inReplyTo == 0 || (called != null && now - called < 2 * timeoutMicros);
  }

  private static JsonObject body(String line) {
    return Json.object(line).getObject("body");
  }

  @Override
  public void start(String node) {
    running.put(
        node,
        new SampleRaft(
            choices,
            timeoutMicros,
            random.split(),
            disks.getOrDefault(node, new JsonObject()),
            line -> add(node, line, false)));
  }

  @Override
  public void kill(String node) {
    disks.put(node, running.remove(node).stored());
    lines.removeIf(it -> it.node.equals(node));
  }

  @Override
  public void write(String node, String line) {
    // The lab's adapter drops a reply without telling the network.
    boolean isDropped =
        choices.contains(Kind.LAB) && !endsCall(node, body(line).getLong("in_reply_to"));
    if (running.containsKey(node) && !isDropped) {
      add(node, line, true);
    }
    if (canPause && line.contains("pause_apply")) { // No bug of the sample depends on the pause.
      add(
          node,
          "{\"src\":\"%s\",\"dest\":\"c0\",\"body\":{\"type\":\"apply_paused\"}}".formatted(node),
          false);
    }
  }

  private void add(String node, String text, boolean isInput) {
    // One thread reports the applied commands.
    long delay =
        choices.contains(Trait.THREADS) && !text.contains("\"dest\":\"c0\"")
            ? random.nextLong(random.nextInt(50) == 0 ? 30_000 : 2_000)
            : 0;
    delay += isInput ? inputDelayMicros : 0;
    long earliest = isInput || text.contains("init_ok") ? 0 : silentUntil.getOrDefault(node, 0L);
    lines.add(new Line(Math.max(earliest, now + 200 + delay), ++count, node, text, isInput));
  }

  @Override
  public Output read(long untilMicros) {
    if (now < startedMicros) {
      now = Math.min(untilMicros, startedMicros);
      return null;
    }
    while (true) {
      long lineMicros = lines.isEmpty() ? Long.MAX_VALUE : lines.peek().micros;
      long due =
          running.values().stream().mapToLong(SampleRaft::dueMicros).reduce(lineMicros, Math::min);
      now = Math.max(now, Math.min(due, untilMicros));
      if (due > untilMicros) {
        now += stallMicros;
        return null;
      }
      if (due < lineMicros) {
        running.values().forEach(it -> it.tick(now));
        continue;
      }
      Line line = lines.remove();
      if (!line.isInput) {
        if (choices.contains(Kind.GRPC) || choices.contains(Kind.LAB)) {
          openCalls.put(line.node + " " + body(line.text).getLong("msg_id"), now);
        }
        return new Output(line.node, line.number, line.text);
      }
      running.get(line.node).receive(line.text, now);
    }
  }

  @Override
  public long micros() {
    return now;
  }

  @Override
  public void close() {
    running.clear();
  }
}
