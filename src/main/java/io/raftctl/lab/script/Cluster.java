package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.NodeSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster on which lines run: node processes, or simulated nodes.
///
/// Nodes are named by their ids. An action on one node returns false if the node is in the wrong
/// state for it. One thread runs the lines; any thread may call [#observe].
public interface Cluster extends NodeSelector {

  /// A change of the process of a node.
  enum Change {
    KILL,
    STOP,
    START,
    RESUME
  }

  /// The result of a jump of a clock.
  enum Jump {
    DONE,
    WHEN_RESUMED,
    NODE_IS_DOWN
  }

  /// The parts of a failed `wait` that differ between the kinds of cluster. Scripts expect them.
  ///
  /// @param noMajority the hint if no majority can elect a leader
  /// @param disagreement the message if the nodes have not converged
  /// @param lag the hint for this message
  record WaitFailures(String noMajority, String disagreement, String lag) {}

  String name();

  /// The verbs that only this kind of cluster has.
  List<Verb> verbs();

  /// Those of the verbs for nodes, links and clocks that work here.
  default List<Verb> commonVerbs() {
    return ClusterVerbs.ALL;
  }

  /// The error for a word that is no verb here.
  ClusterException unknownVerb(String word, Collection<String> known);

  /// Tells the user that a line may not do what it seems to.
  default void warn(String message) {}

  /// Runs one line.
  default Interpreter.Result run(Supplier<Interpreter.Result> line) {
    return line.get();
  }

  /// Whether a failure has left the cluster unusable, so that the session must end.
  default boolean isBroken() {
    return false;
  }

  /// The same cluster, on which kills, stops, pauses, cuts and delays end after this time.
  default Cluster lasting(Duration time) {
    throw ClusterException.usage(
        "--for works on real clusters only", "end the fault with a later line, after 'sleep'");
  }

  /// Whether [#lasting] works.
  default boolean hasTimedFaults() {
    return false;
  }

  boolean change(String id, Change change);

  /// @param time the length of the pause; null if it lasts until [Change#RESUME]
  boolean pause(String id, @Nullable Duration time);

  /// Whether clocks can jump by more than a day at once.
  default boolean allowsLongJumps() {
    return false;
  }

  Jump jumpClock(String id, Duration by);

  /// Cuts all links between nodes of different sides, and heals all others.
  void partition(List<List<String>> sides);

  /// Cuts the links from each sender to each receiver, in addition to earlier cuts.
  void cut(List<String> from, List<String> to, boolean bothWays);

  /// Delays the messages that a node sends; zero ends the delay.
  boolean delay(String id, Duration by);

  /// Ends all cuts and delays.
  void heal();

  /// Starts a node and waits until it votes. Returns its id, with its address if users can reach
  /// it.
  ///
  /// @param id null for the next free id
  String add(@Nullable String id);

  void remove(List<String> ids);

  void sleep(Duration time);

  /// A time limit at the speed of this cluster.
  default Duration stretched(Duration usual) {
    return usual;
  }

  Observation observe();

  /// Lets time pass until `wanted` is true or the time is over. Returns the last observation.
  Observation await(Predicate<Observation> wanted, Duration timeout);

  /// The index of the last entry of a node; 0 if it is unknown.
  default long lastIndex(String id, Observation view) {
    return view.node(id).map(NodeReport::lastIndex).orElse(0L);
  }

  /// Whether all running members have reached the goal.
  boolean hasReached(Convergence goal, Observation view);

  default WaitFailures waitFailures() {
    return new WaitFailures(
        "no majority of the nodes is running and connected",
        "the running nodes did not agree",
        "status shows the lag of each node; nodes behind a cut link cannot catch up");
  }

  @Override
  default Optional<String> leaderId() {
    return await(view -> view.leader().isPresent(), stretched(LEADER_WAIT))
        .leader()
        .map(Observation.Leader::id)
        .filter(this::has);
  }

  /// The words of which the first argument of a verb must be one; empty if it may be any word.
  default List<String> choices(String verb) {
    return List.of();
  }

  /// The keys with this beginning, for completion; empty if a read would change the run.
  default List<String> keys(String leader, String begun) {
    return List.of();
  }

  /// Passes a sentence to the listener whenever a node ends without a line that asked for it.
  default void onUnexpectedEnd(Consumer<String> listener) {}
}
