package io.raftctl.lab.simulation.config;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Times;
import io.raftctl.lab.Named;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.RaftConfig.Features;
import io.raftctl.raft.RaftConfig.Limits;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.storage.ControlBlock;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The text form of a world, with one line per property: `nodes 5`, `loss 30`, `entry-rot any`.
/// Missing properties have the values of [WorldConfig#CALM]. But a missing limit is smaller if a
/// related property is small: with `message-bytes 100`, `inflight-bytes` is 100 too.
public final class WorldText {
  /// The names of all properties, in the order of scripts.
  public static final List<String> WORDS = List.copyOf(all(WorldConfig.CALM).keySet());

  private static final int NODES_MAX = 7;
  private static final int SPARES_MAX = 5;
  private static final long MICROS_MAX = 60_000_000;
  private static final long BYTES_MAX = 1 << 30;
  private static final int SEGMENT_BYTES_MIN = 2 << 10;

  private final Map<String, String> properties;

  private WorldText(Map<String, String> properties) {
    this.properties = properties;
  }

  /// Parses a world.
  ///
  /// @param properties the values by name; each name is in [#WORDS]
  /// @throws ClusterException if a value is invalid
  public static WorldConfig world(Map<String, String> properties) {
    try {
      return new WorldText(properties).world();
    } catch (IllegalArgumentException e) {
      // A malformed time, or limits that contradict each other.
      throw ClusterException.usage(String.valueOf(e.getMessage()), "");
    }
  }

  /// The properties from which [#world] creates the same world. Those that may be missing are left
  /// out.
  public static SortedMap<String, String> of(WorldConfig world) {
    SortedMap<String, String> properties = new TreeMap<>(all(world));
    if (!world.links().areLong()) {
      properties.remove("distance"); // 0ms is not a valid time.
    }
    for (String word : WORDS) {
      String value = properties.remove(word);
      if (value != null && !world(properties).equals(world)) {
        properties.put(word, value);
      }
    }
    return properties;
  }

  private static Map<String, String> all(WorldConfig world) {
    NodeConfig core = world.core();
    Limits limits = core.limits();
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put("nodes", Long.toString(world.nodes()));
    properties.put("spares", Long.toString(world.spares()));
    properties.put("features", features(core.features()));
    properties.put("election-ticks", Long.toString(core.electionTicks()));
    properties.put("distance", Times.millisText(world.links().distanceMicros()));
    properties.put("delay", Times.millisText(world.links().delayMicrosMax()));
    properties.put("loss", percent(world.links().lossRate()));
    properties.put("duplicates", percent(world.links().duplicateRate()));
    properties.put("overtaking", onOff(world.links().reorders()));
    properties.put("sync", Times.millisText(world.disks().syncMicrosMax()));
    properties.put("copy-on-write", onOff(world.disks().copyOnWrite()));
    properties.put("entry-rot", world.disks().rot().word());
    properties.put("misdirection", onOff(world.disks().misdirects()));
    properties.put("vote-rot", onOff(world.disks().damagesVotes()));
    properties.put("snapshot-rot", onOff(world.disks().damagesSnapshots()));
    properties.put("snapshot-bytes", Long.toString(core.snapshotBytes()));
    properties.put("segment-bytes", Long.toString(core.segmentBytes()));
    properties.put("small-value-bytes", Long.toString(core.values().smallBytesMax()));
    properties.put("value-file-bytes", Long.toString(core.values().fileBytes()));
    properties.put("unwritten-value-bytes", Long.toString(core.values().unwrittenBytesMax()));
    properties.put("old-state-bytes", Long.toString(core.values().oldStateBytesMax()));
    properties.put("message-bytes", Long.toString(limits.messageBytesMax()));
    properties.put("inflight-bytes", Long.toString(limits.inflightBytesMax()));
    properties.put("uncommitted-bytes", Long.toString(limits.uncommittedBytesMax()));
    properties.put("cache-bytes", Long.toString(limits.cacheBytesMax()));
    properties.put("sessions", Long.toString(core.sessions().sessionsMax()));
    properties.put("session-bytes", Long.toString(core.sessions().sessionBytesMax()));
    properties.put("all-sessions-bytes", Long.toString(core.sessions().bytesMax()));
    properties.put("slow-apply", onOff(core.appliesAsync()));
    properties.put("bookkeeping", onOff(core.keepsBooks()));
    properties.put("troubles", words(world.faults()));
    return properties;
  }

  private WorldConfig world() {
    WorldConfig calm = WorldConfig.CALM;
    DiskConfig disks = calm.disks();
    return new WorldConfig(
        (int) number("nodes", calm.nodes(), 1, NODES_MAX),
        (int) number("spares", calm.spares(), 0, SPARES_MAX),
        new LinkConfig(
            rate("loss"),
            rate("duplicates"),
            micros("distance", 0),
            micros("delay", calm.links().delayMicrosMax()),
            isOn("overtaking")),
        new DiskConfig(
            micros("sync", disks.syncMicrosMax()),
            isOn("copy-on-write"),
            rot(),
            isOn("misdirection"),
            isOn("vote-rot"),
            isOn("snapshot-rot")),
        core(calm.core()),
        faults(calm.faults()));
  }

  private ValueOptions values(ValueOptions calm) {
    return new ValueOptions(
        (int) number("small-value-bytes", calm.smallBytesMax(), 1, 1 << 20),
        (int) number("value-file-bytes", calm.fileBytes(), 1, 1 << 30),
        bytes("unwritten-value-bytes", calm.unwrittenBytesMax()),
        number("old-state-bytes", calm.oldStateBytesMax(), 0, 1 << 30));
  }

  private NodeConfig core(NodeConfig calm) {
    long snapshotBytes = bytes("snapshot-bytes", calm.snapshotBytes());
    // Small snapshots need small segments; otherwise no segment would ever be removed.
    long wholeSectors = snapshotBytes - snapshotBytes % ControlBlock.BYTES;
    long segmentBytes = Math.clamp(wholeSectors, SEGMENT_BYTES_MIN, calm.segmentBytes());
    SessionLimits sessions = calm.sessions();
    long allSessions = bytes("all-sessions-bytes", sessions.bytesMax());
    return new NodeConfig(
        (int) number("election-ticks", calm.electionTicks(), 2, 1_000),
        features(),
        segmentBytes(segmentBytes),
        snapshotBytes,
        limits(calm.limits()),
        new SessionLimits(
            (int) number("sessions", sessions.sessionsMax(), 1, 1 << 20),
            bytes("session-bytes", Math.min(sessions.sessionBytesMax(), allSessions)),
            allSessions),
        values(calm.values()),
        isOn("slow-apply"),
        !properties.containsKey("bookkeeping") || isOn("bookkeeping"));
  }

  /// A segment consists of whole sectors.
  private int segmentBytes(long otherwise) {
    int bytes = (int) number("segment-bytes", otherwise, SEGMENT_BYTES_MIN, BYTES_MAX);
    int over = bytes % ControlBlock.BYTES;
    if (over > 0) {
      throw invalid(bytes, "a multiple of " + ControlBlock.BYTES, "use " + (bytes - over));
    }
    return bytes;
  }

  private Limits limits(Limits usual) {
    long messageBytes = bytes("message-bytes", usual.messageBytesMax());
    // If messages are small, the window holds one message.
    boolean small = messageBytes < usual.messageBytesMax();
    return new Limits(
        messageBytes,
        bytes("inflight-bytes", small ? messageBytes : usual.inflightBytesMax()),
        bytes("uncommitted-bytes", usual.uncommittedBytesMax()),
        bytes("cache-bytes", usual.cacheBytesMax()));
  }

  private long bytes(String word, long otherwise) {
    return number(word, otherwise, 1, BYTES_MAX);
  }

  private long number(String word, long otherwise, long min, long max) {
    String value = properties.get(word);
    if (value == null) {
      return otherwise;
    }
    if (value.matches("[0-9]{1,18}")) {
      long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return number;
      }
    }
    throw invalid(value, "a whole number from " + min + " to " + max, "");
  }

  private static String percent(double rate) {
    return BigDecimal.valueOf(rate).movePointRight(2).stripTrailingZeros().toPlainString();
  }

  private double rate(String word) {
    String value = properties.getOrDefault(word, "0");
    if (value.matches("[0-9]{1,3}(\\.[0-9]{1,6})?")) {
      double percent = Double.parseDouble(value);
      if (percent <= 100) {
        return percent / 100.0;
      }
    }
    throw invalid(value, "a percentage from 0 to 100", "");
  }

  private long micros(String word, long otherwise) {
    String value = properties.get(word);
    if (value == null) {
      return otherwise;
    }
    long micros = Times.parse(value).map(MICROSECONDS::convert).orElse(0L);
    if (micros < 1 || micros > MICROS_MAX) {
      throw invalid(value, "a time from 0.001ms to 1 minute", "");
    }
    return micros;
  }

  private static String onOff(boolean on) {
    return on ? "on" : "off";
  }

  private boolean isOn(String word) {
    String value = properties.getOrDefault(word, "off");
    return switch (value) {
      case "on" -> true;
      case "off" -> false;
      default -> throw invalid(value, "on or off", "");
    };
  }

  private RotConfig rot() {
    String value = properties.getOrDefault("entry-rot", "none");
    return Named.find(RotConfig.values(), value)
        .orElseThrow(() -> invalid(value, "none, spared or any", ""));
  }

  private static String features(Features features) {
    if (features.preVote()) {
      return features.checkQuorum() ? "all" : "prevote";
    }
    return features.checkQuorum() ? "checkquorum" : "paper";
  }

  private Features features() {
    String value = properties.getOrDefault("features", "all");
    return switch (value) {
      case "all" -> Features.DEFAULT;
      case "paper" -> Features.PAPER;
      case "prevote" -> new Features(true, false);
      case "checkquorum" -> new Features(false, true);
      default ->
          throw invalid(value, "a set of features", "use all, prevote, checkquorum or paper");
    };
  }

  private static String words(Set<FaultConfig> faults) {
    return faults.isEmpty()
        ? "none"
        : faults.stream().map(FaultConfig::word).collect(Collectors.joining(","));
  }

  private Set<FaultConfig> faults(Set<FaultConfig> otherwise) {
    String value = properties.get("troubles");
    if (value == null) {
      return otherwise;
    }
    EnumSet<FaultConfig> faults = EnumSet.noneOf(FaultConfig.class);
    for (String word : value.equals("none") ? List.<String>of() : List.of(value.split(",", -1))) {
      faults.add(fault(word));
    }
    return faults;
  }

  private static FaultConfig fault(String word) {
    String hint = "choose from " + words(EnumSet.allOf(FaultConfig.class));
    return Named.find(FaultConfig.values(), word).orElseThrow(() -> invalid(word, "a fault", hint));
  }

  private static ClusterException invalid(Object value, String expected, String hint) {
    return ClusterException.usage("'" + value + "' is not " + expected, hint);
  }
}
