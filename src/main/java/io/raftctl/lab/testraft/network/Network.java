package io.raftctl.lab.testraft.network;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.JsonData;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Judge;
import io.raftctl.lab.testraft.wire.Dialect;
import io.raftctl.lab.testraft.wire.FieldNames;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Numbering;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.lab.testraft.wire.Step.Snapshot.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Carries all messages of a run, records them, and passes them to the judge. One thread uses it,
/// and time passes only in [#await].
///
/// A packet that is not allowed stays in the record. So a stage holds a message back by stopping it
/// and delivering it later.
public final class Network {
  private static final long LATENCY_MICROS = 1_000;
  private static final long START_SECONDS_MAX = 20;

  /// A node that still uses the CPU gets that time again, up to this limit.
  private static final long BUSY_START_SECONDS_MAX = 120;

  private static final Duration BUSY_CPU_TIME = Duration.ofMillis(500);

  /// The machine is overloaded if one in [#OVERLOAD_ODDS] packets arrives this much later than
  /// planned. The time before raftctl reads a line counts too.
  private static final long OVERLOAD_DELAY_MICROS = 50_000;

  private static final int OVERLOAD_ODDS = 4;

  /// The sender of `init`. Nodes also send their reports to it.
  public static final String INIT_CLIENT = "c0";

  private record Planned(long micros, Packet packet, boolean isCopy) {}

  private final List<String> nodes;
  private final Dialect dialect;
  private final Clients clients;
  private final LabControl lab;
  private final CommitWatcher commitWatcher = new CommitWatcher();
  private final List<Step> steps = new ArrayList<>();
  private Judge judge;

  /// The packets that may arrive.
  private MessageMatcher allowed = ALL;

  /// Gives the extra delay of each copy of a packet; none if the packet is lost.
  private Function<Packet, List<Long>> delays = _ -> List.of(0L);

  private final Programs programs;
  private final TreeMap<Long, Packet> packets = new TreeMap<>();
  private final PriorityQueue<Planned> planned =
      new PriorityQueue<>(Comparator.comparingLong(Planned::micros));

  /// The nodes that have printed a message since their start, and those that owe `init_ok`.
  private final TreeSet<String> awake = new TreeSet<>();

  private final TreeSet<String> starting = new TreeSet<>();

  /// Whether each planned arrival was too late, by its time.
  private final TreeMap<Long, Boolean> arrivals = new TreeMap<>();

  private @Nullable Step lastHandlerFailure;
  private boolean isJudging;
  private long lastMicros;

  public Network(int count, Programs programs, FieldNames names) {
    this.nodes = names(programs.firstNumber(), count);
    this.programs = programs;
    this.dialect = new Dialect(names);
    this.lab =
        new LabControl(
            programs.has(Feature.LAB)
                ? (node, body) -> send(INIT_CLIENT, node, body)
                : (_, _) -> {});
    this.clients = new Clients(count, programs.has(Feature.ANSWERS));
    this.judge = new Judge(count, dialect, Numbering.UNKNOWN);
  }

  public static List<String> names(int firstNumber, int count) {
    return IntStream.range(0, count).mapToObj(index -> "n" + (firstNumber + index)).toList();
  }

  public boolean has(Feature feature) {
    return programs.has(feature);
  }

  /// Whether clients can send the program a `read`, `write` or `cas`.
  public boolean takes(String type) {
    return has(type.equals("write") ? Feature.WRITES : Feature.ANSWERS);
  }

  public List<String> nodes() {
    return nodes;
  }

  public Dialect dialect() {
    return dialect;
  }

  public Clients clients() {
    return clients;
  }

  public LabControl lab() {
    return lab;
  }

  /// The last lines that the nodes have logged, by time.
  public List<LogLines.Line> logLines() {
    return programs.logLines();
  }

  public List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  public Judge judge() {
    return judge;
  }

  public MessageMatcher allowed() {
    return allowed;
  }

  public Function<Packet, List<Long>> delays() {
    return delays;
  }

  /// From now on, only these packets arrive. The others stay in the record.
  public void allowOnly(MessageMatcher matcher) {
    allowed = matcher;
  }

  public void delayBy(Function<Packet, List<Long>> delaysOfCopies) {
    delays = delaysOfCopies;
  }

  /// The time. It rises with each call, so that times also give the order of steps.
  public long now() {
    lastMicros = Math.max(lastMicros + 1, programs.micros());
    return lastMicros;
  }

  /// The packets of a kind that were sent since a time, delivered or not.
  public List<Packet> sent(long sinceMicros, MessageMatcher kind) {
    return packets.tailMap(sinceMicros).values().stream().filter(kind).toList();
  }

  public List<String> senders(long sinceMicros, MessageMatcher kind) {
    return sent(sinceMicros, kind).stream().map(packet -> packet.from()).distinct().toList();
  }

  public Optional<Packet> last(MessageMatcher kind) {
    return packets.reversed().values().stream().filter(kind).findFirst();
  }

  /// Whether raftctl has been too slow to carry the messages since a time.
  public boolean isOverloaded(long sinceMicros) {
    Collection<Boolean> lateness = arrivals.tailMap(sinceMicros).values();
    return Collections.frequency(lateness, true) > lateness.size() / OVERLOAD_ODDS;
  }

  /// Infers the meaning of unknown fields from the run so far. No finding ends a wait until
  /// [#judgeAgain].
  public void inferFields() {
    dialect.infer(sent(0, ALL));
    readAgain();
    isJudging = false;
    judge = new Judge(nodes.size(), dialect, Numbering.UNKNOWN);
    steps.forEach(this::check);
  }

  private void readAgain() {
    packets.values().forEach(packet -> packet.readAs(dialect.read(packet.body())));
  }

  /// Reads and judges the whole run again, with all that is known about the program now. From the
  /// first call on, a finding ends each wait.
  public void judgeAgain(boolean withLogs) {
    readAgain();
    Numbering numbering = withLogs ? Numbering.of(sent(0, APPEND)) : Numbering.UNKNOWN;
    judge = new Judge(nodes.size(), dialect, numbering);
    isJudging = true;
    steps.forEach(this::check);
  }

  /// Starts nodes, and waits until they have answered `init`.
  public void start(List<String> stopped) {
    for (String node : stopped) {
      programs.start(node);
      starting.add(node);
      record(
          new Step.Note(now(), node + " starts", JsonData.of("what", "starts").and("node", node)));
      JsonData init = JsonData.of("type", "init").and("msg_id", 1);
      send(INIT_CLIENT, node, init.and("node_id", node).and("node_ids", nodes));
    }
    while (!starting.isEmpty()) {
      awaitNextStart();
    }
  }

  private void awaitNextStart() {
    int left = starting.size();
    String node = starting.first();
    Duration used = programs.cpuTime(node);
    for (long seconds = START_SECONDS_MAX;
        !await(START_SECONDS_MAX * 1_000_000, () -> starting.size() < left);
        seconds += START_SECONDS_MAX) {
      Duration before = used;
      used = programs.cpuTime(node);
      if (used.minus(before).compareTo(BUSY_CPU_TIME) < 0 || seconds >= BUSY_START_SECONDS_MAX) {
        throw programs.notReady(node, seconds);
      }
    }
  }

  /// Replies on their way to the node are lost, because its next process uses the same `msg_id`s.
  public void kill(String node) {
    programs.kill(node);
    awake.remove(node);
    planned.removeIf(plan -> plan.packet.to().equals(node));
    record(new Step.Killed(now(), node));
  }

  public boolean isRunning(String node) {
    return awake.contains(node);
  }

  /// Delivers a packet now, even if it is not allowed or has arrived before.
  public void deliver(Packet packet) {
    if (awake.contains(packet.to()) && programs.canReceive(packet)) {
      long now = now();
      packet.markDelivered(now);
      record(new Step.Delivered(now, packet));
      clients.delivered(packet, now);
      programs.write(packet.to(), packet.line());
    }
  }

  /// Sends a `read`, `write` or `cas` of a new client. Clients always reach all running nodes.
  public Call ask(String node, String type, int key) {
    Call call = clients.begin(node, type, key, now());
    record(call.steps().getFirst());
    send("c" + call.number, node, call.request);
    if (!has(Feature.ANSWERS)) {
      commitWatcher.asked(call);
    }
    return call;
  }

  /// Tells a node to take a snapshot after the next command that it applies.
  public void requestSnapshot(String node) {
    send(INIT_CLIENT, node, JsonData.of("type", "snapshot"));
  }

  /// Carries messages until a condition holds. It is tested after each step.
  ///
  /// @return false if the time has run out
  /// @throws Finding at the first broken rule
  public boolean await(long micros, BooleanSupplier condition) {
    long end = now() + micros;
    while (!condition.getAsBoolean()) {
      if (now() >= end) {
        return false;
      }
      long due = planned.isEmpty() ? end : planned.element().micros;
      if (due <= lastMicros) {
        arrive(planned.remove());
        continue;
      }
      Output output = programs.read(Math.min(end, due));
      if (output != null && !output.line().isEmpty()) {
        take(output, output.message());
      }
    }
    return true;
  }

  public void pass(long micros) {
    await(micros, () -> false);
  }

  private void arrive(Planned due) {
    arrivals.put(now(), lastMicros - due.micros + programs.backlogMicros() > OVERLOAD_DELAY_MICROS);
    if (due.packet.is(due.isCopy ? allowed : allowed.but(DELIVERED))) {
      deliver(due.packet);
    }
  }

  private void take(Output output, JsonObject message) {
    String from = output.node();
    String to = message.getString("dest");
    JsonObject body = message.getObject("body");
    // Maelstrom numbers all messages, and some programs require the field.
    String number = message.has("id") ? "" : "\"id\":" + steps.size() + ",";
    String line = "{" + number + output.line().substring(1);
    Call call = clients.calls().get(to);
    awake.add(from);
    if (to.equals(from)) {
      programs.write(from, line);
    } else if (nodes.contains(to)) {
      plan(new Packet(now(), from, to, line, body, dialect.read(body)));
    } else if (to.equals(INIT_CLIENT)) {
      takeReport(from, body);
    } else if (call == null) {
      throw output.refusal(
          "has an unknown dest", "send only to clients and to the node_ids of init");
    } else if (!has(Feature.ANSWERS)) {
      record(call.keepAnswer(body.getString("text", ""), now()));
    } else if (!call.isAnswered() && body.getLong("in_reply_to", call.number) == call.number) {
      // As in Maelstrom, a client ignores a second answer, and one to another request.
      call.answer(output, body, now());
      record(call.steps().getLast());
      requireMajority(call);
    }
  }

  private void takeReport(String node, JsonObject body) {
    lab.take(node, body);
    long index = body.getLong("index");
    long dataIndex = body.getLong("data_index", index);
    switch (body.getString("type", "")) {
      case "init_ok" -> starting.remove(node);
      case "applied" -> record(new Step.Applied(now(), node, index, body.getString("command", "")));
      case "snapshot_taken" -> record(new Step.Snapshot(now(), node, Use.TAKES, index, dataIndex));
      case "snapshot_loaded" -> record(new Step.Snapshot(now(), node, Use.LOADS, index, dataIndex));
      case "snapshot_installed" ->
          record(new Step.Snapshot(now(), node, Use.INSTALLS, index, dataIndex));
      case "handler_failed" -> {
        String text = node + "'s " + Packet.longExcerpt(body.getString("text", ""));
        lastHandlerFailure = Step.Note.comment(now(), text);
        record(lastHandlerFailure);
      }
      default -> {}
    }
  }

  /// The last request that a node has answered with an error instead of a reply.
  public Optional<Step> lastHandlerFailure() {
    return Optional.ofNullable(lastHandlerFailure);
  }

  /// The proof also has the first entries that the node has sent since the request, and the
  /// confirmations that it has got.
  private void requireMajority(Call call) {
    try {
      clients.requireMajority(call);
    } catch (Finding early) {
      long asked = call.steps().getFirst().micros();
      throw early
          .with(sent(asked, MessageMatcher.ENTRIES.from(call.node())).stream().limit(1).toList())
          .with(judge.commits().confirmationsSince(call.node(), asked));
    }
  }

  private void plan(Packet packet) {
    packets.put(packet.micros(), packet);
    record(packet);
    if (packet.is(APPEND) && !has(Feature.ANSWERS)) {
      for (Call write : commitWatcher.sent(packet)) {
        write.markCommitted(now());
        record(write.steps().getLast());
      }
    }
    List<Long> copies = delays.apply(packet);
    long due = packet.micros() + LATENCY_MICROS;
    copies.forEach(delay -> planned.add(new Planned(due + delay, packet, copies.size() > 1)));
  }

  private void send(String client, String node, JsonObject body) {
    JsonData message = JsonData.of("id", steps.size()).and("src", client).and("dest", node);
    programs.write(node, JsonWriter.string(message.and("body", body)));
  }

  public void record(Step step) {
    steps.add(step);
    check(step);
  }

  private void check(Step step) {
    Finding broken = judge.accept(step);
    if (broken != null && isJudging) {
      throw broken;
    }
  }
}
