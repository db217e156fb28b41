package io.raftctl.lab.cluster.directory;

import io.raftctl.api.Address;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.terminal.UserShell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The content of `cluster.json`, by which other processes find a local cluster.
///
/// @param name the name that the user gave
/// @param cluster the cluster id that its nodes check: the name and a random part, so that clusters
///   which use the same ports one after the other never mix
/// @param directory the directory of all its files
/// @param supervisor the process that runs the nodes, which end with it; null if the cluster is
///   detached or was stopped
/// @param keeper the process that takes the faults of the shell's commands, and ends timed faults;
///   null if there is none
/// @param detached whether the nodes outlive the process that started them
/// @param ephemeral whether the directory is deleted when the nodes end
/// @param slow the factor by which timeouts and delays are longer than usual
/// @param paper whether the nodes run without PreVote and CheckQuorum
/// @param times the times of the nodes in a cluster that is not slow
/// @param founders the first members with their addresses, in the form of `--peers`, once the
///   members have changed; empty before that. All nodes then keep their ports, because the
///   cluster's log has them
public record ClusterDescription(
    String name,
    String cluster,
    Path directory,
    @Nullable ProcessIdentity supervisor,
    @Nullable ProcessIdentity keeper,
    boolean detached,
    boolean ephemeral,
    int slow,
    boolean paper,
    NodeTimes times,
    String founders,
    List<NodeDescription> nodes) {
  /// With more, an election takes longer than people wait.
  public static final int SLOW_MAX = 50;

  /// The state by its processes.
  public enum State {
    /// An interactive session or a script runs it.
    SUPERVISED,
    DETACHED,
    STOPPED;

    public String word() {
      return switch (this) {
        case SUPERVISED -> "running";
        case DETACHED -> "detached";
        case STOPPED -> "stopped";
      };
    }
  }

  /// The delay of each message in a slow cluster, before it is multiplied by [#slow]. Other
  /// clusters have no delay.
  private static final int MESSAGE_MILLIS = 10;

  public ClusterDescription {
    nodes = List.copyOf(nodes);
  }

  public State state() {
    if (supervisor != null && supervisor.alive()) {
      return State.SUPERVISED;
    }
    boolean anyNode = nodes.stream().anyMatch(NodeDescription::running);
    // The keeper may be about to start a node that was killed for a time.
    return detached && (anyNode || hasKeeper()) ? State.DETACHED : State.STOPPED;
  }

  public boolean hasKeeper() {
    return keeper != null && keeper.alive();
  }

  /// Whether any of its processes runs. After a kill of the supervisor, nodes run on for a moment.
  public boolean running() {
    return state() != State.STOPPED || nodes.stream().anyMatch(NodeDescription::running);
  }

  /// Whether it runs, and has a node at one of the addresses.
  public boolean runsAt(List<Address> addresses) {
    return running()
        && nodes.stream()
            .map(node -> Address.parseEndpoint(node.address()))
            .anyMatch(node -> addresses.stream().anyMatch(node::isSameAs));
  }

  /// The supervisor, the keeper and the nodes, as far as they have been started.
  List<ProcessIdentity> processes() {
    return Stream.concat(
            Stream.concat(Stream.ofNullable(supervisor), Stream.ofNullable(keeper)),
            nodes.stream().flatMap(node -> Stream.ofNullable(node.process())))
        .toList();
  }

  /// The nodes' addresses, in the form of `--endpoints`.
  public String endpoints() {
    return nodes.stream().map(NodeDescription::address).collect(Collectors.joining(","));
  }

  /// The address of a node's port for operators, as browsers take it.
  ///
  /// @param http the port as HOST:PORT
  public String url(String http) {
    return (new ClusterCertificates(directory).exist() ? "https://" : "http://") + http;
  }

  /// The command after which a shell uses the cluster.
  public String shellSetting() {
    SequencedMap<String, String> variables = new LinkedHashMap<>();
    variables.put("RAFTCTL_ENDPOINTS", endpoints());
    new ClusterCertificates(directory).addVariables(variables);
    return UserShell.setting(variables);
  }

  /// Whether the members have ever changed.
  public boolean changed() {
    return !founders.isEmpty();
  }

  Optional<NodeDescription> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /// The options by which a node finds the others at its start.
  ///
  /// The founders always get the first configuration, not the present members. Otherwise a founder
  /// without a log would begin with a wrong configuration. All other nodes join.
  public List<String> peerOptions(String id) {
    String founding = changed() ? founders : peers();
    if (("," + founding).contains("," + id + "=")) {
      return List.of("--peers", founding);
    }
    String others = without(List.of(id)).endpoints();
    // A lone node gets its own address and waits. It must never start a cluster of its own.
    String alone = node(id).map(NodeDescription::address).orElse("");
    return List.of("--join", others.isEmpty() ? alone : others);
  }

  /// A timeout for this cluster: `usual` times the factor [#slow].
  public Duration stretched(Duration usual) {
    return usual.multipliedBy(slow);
  }

  /// The options that give a node the same times as the others, and make it as slow as the cluster.
  public List<String> timeOptions() {
    return slow == 1
        ? times.options()
        : List.of(
            "--election-timeout=" + NodeTimes.ELECTION_MILLIS * slow + "ms",
            "--heartbeat=" + NodeTimes.HEARTBEAT_MILLIS * slow + "ms",
            "--message-delay=" + MESSAGE_MILLIS * slow + "ms");
  }

  /// The first port of the cluster's block.
  public OptionalInt basePort() {
    return (changed()
            ? Stream.of(founders.split(","))
            : nodes.stream().map(NodeDescription::address))
        .mapToInt(NodeDescription::port)
        .min();
  }

  private String peers() {
    return nodes.stream()
        .map(node -> node.id() + "=" + node.address())
        .collect(Collectors.joining(","));
  }

  /// The same cluster, with its present members as the founders unless it already has founders.
  public ClusterDescription withFounders() {
    return changed() ? this : withFounders(peers());
  }

  public ClusterDescription withFounders(String others) {
    return with(supervisor, keeper, detached, ephemeral, others, nodes);
  }

  /// The same cluster with this node, which replaces a node with the same id.
  public ClusterDescription with(NodeDescription newNode) {
    List<NodeDescription> others = new ArrayList<>(without(List.of(newNode.id())).nodes());
    others.add(newNode);
    return withNodes(others);
  }

  public ClusterDescription without(List<String> ids) {
    return withNodes(nodes.stream().filter(node -> !ids.contains(node.id())).toList());
  }

  public ClusterDescription withNodes(List<NodeDescription> others) {
    return with(supervisor, keeper, detached, ephemeral, founders, others);
  }

  /// The same cluster, whose directory is not deleted at the end.
  public ClusterDescription kept() {
    return with(supervisor, keeper, detached, false, founders, nodes);
  }

  private ClusterDescription with(
      @Nullable ProcessIdentity supervisor,
      @Nullable ProcessIdentity keeper,
      boolean detached,
      boolean ephemeral,
      String founders,
      List<NodeDescription> nodes) {
    return new ClusterDescription(
        name,
        cluster,
        directory,
        supervisor,
        keeper,
        detached,
        ephemeral,
        slow,
        paper,
        times,
        founders,
        nodes);
  }

  /// The same cluster, detached from its supervisor.
  public ClusterDescription detachedFromSupervisor() {
    return with(null, null, true, ephemeral, founders, nodes);
  }

  public ClusterDescription withKeeper(ProcessIdentity process) {
    return with(supervisor, process, detached, ephemeral, founders, nodes);
  }

  /// The same cluster without processes.
  public ClusterDescription stopped() {
    List<NodeDescription> down = nodes.stream().map(node -> node.withProcess(null)).toList();
    return with(null, null, false, ephemeral, founders, down);
  }
}
