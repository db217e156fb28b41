package io.raftctl.lab.script;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.NodeClient;
import io.raftctl.client.NodeSelector;
import io.raftctl.lab.cluster.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster that is known only by its endpoints. Lines can use it, and cut its links if its nodes
/// run with `--faults`. They cannot reach its processes.
public final class EndpointCluster implements Cluster {
  private static final List<String> WITHOUT_PROCESSES =
      List.of("partition", "cut", "heal", "sleep", "wait");

  private final Endpoints given;
  private final Duration timeout;
  private final CommandLine commandLine;

  /// The time after which cuts and delays end; null if they do not.
  private final @Nullable Duration lasts;

  /// The last status that a node has reported.
  private volatile ClusterStatus known;

  /// @throws ClusterException if no node answers
  public EndpointCluster(Endpoints given, Duration timeout, CommandLine commandLine) {
    this.given = given;
    this.timeout = timeout;
    this.commandLine = commandLine;
    this.lasts = null;
    this.known = new AdminClient(given, timeout).status();
  }

  private EndpointCluster(EndpointCluster other, Duration lasts) {
    this.given = other.given;
    this.timeout = other.timeout;
    this.commandLine = other.commandLine;
    this.lasts = lasts;
    this.known = other.known;
  }

  @Override
  public String name() {
    return known.cluster();
  }

  @Override
  public List<Verb> commonVerbs() {
    return ClusterVerbs.ALL.stream()
        .filter(verb -> WITHOUT_PROCESSES.contains(verb.name()))
        .toList();
  }

  @Override
  public List<Verb> verbs() {
    List<Verb> verbs = new ArrayList<>(commandLine.verbs(this::command));
    verbs.add(ClusterVerbs.DELAY);
    return verbs;
  }

  private void command(Line line) {
    List<String> words = new ArrayList<>(line.words());
    words.addFirst(line.verb());
    String at = line.at();
    line.exitWith(
        commandLine.run(
            words,
            at == null ? addresses() : List.of(address(at)),
            given.slow(),
            given.credentials().identity()));
  }

  /// The session goes on with the other members if the given nodes fail. A loopback address of a
  /// member may be another cluster on this host, unless the given addresses are the members' own.
  private List<String> addresses() {
    List<String> members =
        known.nodes().stream().flatMap(node -> Stream.ofNullable(node.address())).toList();
    boolean isDirect =
        members.stream()
            .map(Address::parse)
            .anyMatch(member -> given.all().stream().anyMatch(member::isSameAs));
    return Stream.concat(
            given.all().stream().map(Address::toString),
            members.stream().filter(member -> isDirect || !Address.parse(member).isLoopback()))
        .distinct()
        .toList();
  }

  private String address(String id) {
    return known
        .node(id)
        .map(ClusterStatus.Row::address)
        .filter(addresses()::contains)
        .orElseThrow(() ->
            ClusterException.unavailable(
                "node " + id + " has no address that this host can use", ""));
  }

  private AdminClient admin() {
    return new AdminClient(
        Endpoints.parse(addresses(), given.source()).with(given.credentials()), timeout);
  }

  @Override
  public ClusterException unknownVerb(String word, Collection<String> verbs) {
    return ProcessCluster.hasVerb(word) ? needsProcesses() : commandLine.unknownVerb(word, verbs);
  }

  private static ClusterException needsProcesses() {
    return ClusterException.usage(
        "this works only at the prompt of 'raftctl local-cluster', which owns its nodes",
        "'block NODE' cuts a node off");
  }

  @Override
  public void warn(String message) {
    commandLine.warn(message);
  }

  @Override
  public List<String> choices(String verb) {
    return commandLine.names().contains(verb) ? commandLine.choices(verb) : List.of();
  }

  @Override
  public List<String> ids() {
    return known.ids();
  }

  @Override
  public Optional<String> followerId() {
    return NodeSelector.of(admin().status()).followerId();
  }

  @Override
  public Observation observe() {
    try {
      known = admin().status();
      return known.observation();
    } catch (ClusterException e) {
      return new Observation(known.observation().voters(), List.of());
    }
  }

  private List<String> answering() {
    return admin().status().reports().stream().map(NodeReport::id).toList();
  }

  @Override
  public Observation await(Predicate<Observation> wanted, Duration atMost) {
    AtomicReference<Observation> last = new AtomicReference<>();
    var _ = Polling.untilOrFail(atMost, () -> wanted.test(last.updateAndGet(_ -> observe())));
    return Objects.requireNonNull(last.get());
  }

  @Override
  public boolean hasReached(Convergence goal, Observation view) {
    return goal.reached(view, List.of());
  }

  @Override
  public Cluster lasting(Duration time) {
    return new EndpointCluster(this, time);
  }

  @Override
  public boolean hasTimedFaults() {
    return true;
  }

  @Override
  public void partition(List<List<String>> sides) {
    if (lasts == null) {
      answering().forEach(id -> admin().setLinks(id, false, null));
    }
    for (List<String> side : sides) {
      cut(side, ids().stream().filter(id -> !side.contains(id)).toList(), false);
    }
  }

  @Override
  public void cut(List<String> from, List<String> to, boolean bothWays) {
    for (String sender : answering().stream().filter(from::contains).toList()) {
      to.forEach(receiver -> admin().setLink(sender, receiver, true, lasts));
    }
    if (bothWays) {
      cut(to, from, false);
    }
  }

  @Override
  public boolean delay(String id, Duration by) {
    boolean answers = answering().contains(id);
    if (answers) {
      NodeClient.at(address(id), given.credentials(), timeout).delay(by, lasts);
    }
    return answers;
  }

  @Override
  public void heal() {
    List<String> nodes = answering();
    nodes.forEach(id -> admin().setLinks(id, false, null));
    nodes.forEach(id -> delay(id, Duration.ZERO));
  }

  @Override
  public void sleep(Duration time) {
    if (!ClusterClient.pause(time)) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    }
  }

  @Override
  public boolean change(String id, Change change) {
    throw needsProcesses();
  }

  @Override
  public boolean pause(String id, @Nullable Duration time) {
    throw needsProcesses();
  }

  @Override
  public Jump jumpClock(String id, Duration by) {
    throw needsProcesses();
  }

  @Override
  public String add(@Nullable String id) {
    throw needsProcesses();
  }

  @Override
  public void remove(List<String> ids) {
    throw needsProcesses();
  }
}
