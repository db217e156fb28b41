package io.raftctl.lab.testraft.grpc;

import static java.util.Objects.requireNonNull;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.grpc.Metadata;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.LogLines;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.network.Output;
import io.raftctl.lab.testraft.network.Processes;
import io.raftctl.lab.testraft.network.Programs;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The nodes of a Raft that uses gRPC: their ports, their processes, and the [CallRelay] between
/// them. All public methods belong to the network's thread.
public final class GrpcPrograms implements Programs {
  private static final long POLL_MICROS = 20_000;

  /// The longest election timeout. Nodes that have made no call by then use other addresses.
  private static final long FIRST_CALL_MICROS_MAX = 15_000_000;

  private static final Pattern PORT_IN_USE = Pattern.compile("(?i)already in use|failed to bind");

  /// @param schemas `.proto` files and descriptor sets
  /// @param call the method and the template of a client's write; empty if there is none
  public record Setup(
      NodeTemplate command, List<String> schemas, String call, int nodes, boolean isDurable) {}

  private final CallRelay relay;
  private final @Nullable WriteCall write;
  private final int firstNumber;
  private final List<String> names;
  private final Ports ports;
  private final boolean hasClientPort;
  private final LinkServers links = new LinkServers(this::onCall);
  private final Processes processes;
  private final Map<String, UserProgram> commands = new HashMap<>();
  private final Map<String, GrpcNode> running = new ConcurrentHashMap<>();

  private long lastReadyMicros;

  /// @param folder gets a folder and a log for each node
  /// @throws ClusterException if the setup is wrong
  public GrpcPrograms(Setup setup, Path folder) throws IOException, InterruptedException {
    Placeholders used = setup.command.check();
    Schema schema = Schema.read(setup.schemas, setup.command.directory(), folder);
    relay = new CallRelay(schema, this::print);
    write = setup.call.isEmpty() ? null : WriteCall.parse(setup.call, schema);
    firstNumber = used.hasUsed("index") && !used.hasUsed("id") ? 0 : 1;
    hasClientPort = used.hasUsed("client-port");
    names = Network.names(firstNumber, setup.nodes);
    ports = Ports.firstFree(Ports.anyBase(), setup.nodes, _ -> false);
    for (String node : names) {
      commands.put(node, setup.command.prepare(openLinks(node), folder.resolve(node)));
    }
    warmUp();
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    if (write != null) {
      features.add(Feature.WRITES);
    }
    if (setup.isDurable) {
      features.add(Feature.RESTARTS);
    }
    processes =
        new Processes(
            node -> requireNonNull(commands.get(node)), features, Processes.Stdout.LOG, folder);
  }

  /// Returns the addresses as this node must see them.
  private Placeholders openLinks(String node) throws IOException {
    List<Placeholders.Member> members = new ArrayList<>();
    for (String other : names) {
      int index = members.size();
      int port = other.equals(node) ? ports.client(index) : links.open(node, other);
      members.add(new Placeholders.Member(index, port, ports.http(index)));
    }
    return new Placeholders(members.get(names.indexOf(node)), members);
  }

  /// Java's first call takes up to a second, which the nodes would see as a slow network.
  private void warmUp() throws IOException {
    int port = links.open(names.getFirst(), names.getLast());
    try (GrpcNode link = new GrpcNode(port, port)) {
      CompletableFuture<RawCalls.Reply> refusal = new CompletableFuture<>();
      RawCalls.call(
          link.peerChannel(), "raftctl/WarmUp", new Metadata(), new byte[0], refusal::complete);
      var _ = refusal.join();
    }
  }

  @Override
  public boolean has(Feature feature) {
    return processes.has(feature);
  }

  @Override
  public int firstNumber() {
    return firstNumber;
  }

  @Override
  public void start(String node) {
    processes.start(node);
    int index = names.indexOf(node);
    int port = ports.client(index);
    running.put(node, new GrpcNode(port, hasClientPort ? ports.http(index) : port));
  }

  @Override
  public void kill(String node) {
    requireNonNull(running.remove(node)).close();
    processes.kill(node);
  }

  @Override
  public Finding notReady(String node, long seconds) {
    String act =
        "did not serve gRPC without TLS at %s:%d within %d s"
            .formatted(Ports.HOST, ports.client(names.indexOf(node)), seconds);
    return Finding.ofProtocol(node, act, NodeTemplate.FIXED_ADDRESSES);
  }

  @Override
  public long backlogMicros() {
    return processes.backlogMicros();
  }

  @Override
  public Duration cpuTime(String node) {
    return processes.cpuTime(node);
  }

  @Override
  public List<LogLines.Line> logLines() {
    return processes.logLines();
  }

  @Override
  public boolean canReceive(Packet packet) {
    return !relay.hasEnded(packet.inReplyTo());
  }

  @Override
  public void write(String node, String line) {
    JsonObject message = requireNonNull(Json.object(line));
    JsonObject body = message.getObject("body");
    GrpcNode target = running.get(node);
    if (target == null || body.getString("type").equals("init")) {
      return;
    }
    String sender = message.getString("src");
    if (names.contains(sender)) {
      relay.deliver(body, target);
    } else {
      byte[] request = requireNonNull(write).request(body.getLong("key"), body.getLong("value"));
      relay.callAsClient(
          write.method(),
          request,
          target,
          text -> print(node, sender, JsonData.of("type", "answer").and("text", text)));
    }
  }

  private void onCall(PeerCall call) {
    GrpcNode sender = running.get(call.from());
    if (sender != null && sender.isReady()) {
      relay.accept(call, sender);
    } else {
      call.fail();
    }
  }

  private void print(String from, String to, JsonObject body) {
    processes.print(
        from, JsonWriter.string(JsonData.of("src", from).and("dest", to).and("body", body)));
  }

  @Override
  public @Nullable Output read(long untilMicros) {
    checkSetup();
    try {
      return processes.read(Math.min(untilMicros, micros() + POLL_MICROS));
    } catch (Finding ended) {
      String message = String.valueOf(ended.getMessage());
      throw PORT_IN_USE.matcher(message).find()
          ? Finding.ofProtocol(ended.node(), "found its port in use", NodeTemplate.FIXED_ADDRESSES)
          : ended;
    }
  }

  /// Also answers `init` for each node that has begun to listen.
  private void checkSetup() {
    running.forEach((name, node) -> {
      if (node.becomesReady()) {
        lastReadyMicros = micros();
        print(name, Network.INIT_CLIENT, JsonData.of("type", "init_ok"));
      }
    });
    relay.check();
    if (!relay.hasSeenCall()
        && micros() - lastReadyMicros > FIRST_CALL_MICROS_MAX
        && running.values().stream().allMatch(GrpcNode::isReady)) {
      throw ClusterException.unavailable(
          "no node has called a peer at the given addresses within 15 s",
          "check the election timer; " + NodeTemplate.FIXED_ADDRESSES);
    }
  }

  @Override
  public long micros() {
    return processes.micros();
  }

  @Override
  public void close() {
    processes.close();
    running.values().forEach(GrpcNode::close);
    links.close();
  }
}
