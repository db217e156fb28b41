package io.raftctl.lab.script;

import io.raftctl.api.Convergence;
import io.raftctl.api.Observation;
import io.raftctl.client.ClusterException;
import io.raftctl.client.NodeSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A cluster on which lines run: node processes, or simulated nodes.
///
/// Nodes are named by their ids. An action on one node returns false if the node is in the wrong
/// state for it. One thread runs the lines; any thread may call [#observe].
public interface Cluster extends NodeSelector {
  /// The effect of a line.
  interface Work {
    Interpreter.Result run() throws ClusterException;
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

  /// The error for a word that is no verb here.
  ClusterException unknownVerb(String word, Collection<String> known);

  /// Runs one line.
  Interpreter.Result run(Work line) throws ClusterException;

  /// Whether a failure has left the cluster unusable, so that the session must end.
  default boolean isBroken() {
    return false;
  }

  /// The same cluster, on which kills, stops, pauses, cuts and delays end after this time.
  default Cluster lasting(Duration time) throws ClusterException {
    throw ClusterException.usage(
        "--for works on real clusters only", "end the fault with a later line, after 'sleep'");
  }

  /// Whether [#lasting] works.
  default boolean hasTimedFaults() {
    return false;
  }

  boolean kill(String id) throws ClusterException;

  boolean stop(String id) throws ClusterException;

  boolean start(String id) throws ClusterException;

  /// @param time the length of the pause; null if it lasts until [#resume]
  boolean pause(String id, @Nullable Duration time) throws ClusterException;

  boolean resume(String id) throws ClusterException;

  /// Whether clocks can jump by more than a day at once.
  boolean allowsLongJumps();

  Jump jumpClock(String id, Duration by) throws ClusterException;

  /// Cuts all links between nodes of different sides, and heals all others.
  void partition(List<List<String>> sides) throws ClusterException;

  /// Cuts the links from each sender to each receiver, in addition to earlier cuts.
  void cut(List<String> from, List<String> to, boolean bothWays) throws ClusterException;

  /// Delays the messages that a node sends; zero ends the delay.
  boolean delay(String id, Duration by) throws ClusterException;

  /// Ends all cuts and delays.
  void heal() throws ClusterException;

  /// Starts a node and waits until it votes. Returns its id, with its address if users can reach
  /// it.
  ///
  /// @param id null for the next free id
  String add(@Nullable String id) throws ClusterException;

  void remove(List<String> ids) throws ClusterException;

  void sleep(Duration time) throws ClusterException;

  /// A time limit at the speed of this cluster.
  default Duration stretched(Duration usual) {
    return usual;
  }

  Observation observe();

  /// Lets time pass until `wanted` is true or the time is over. Returns the last observation.
  Observation await(Predicate<Observation> wanted, Duration timeout) throws ClusterException;

  /// The index of the last entry of a node; 0 if it is unknown.
  long lastIndex(String id, Observation view);

  /// Whether all running members have reached the goal.
  boolean hasReached(Convergence goal, Observation view);

  WaitFailures waitFailures();

  @Override
  default Optional<String> leaderId() throws ClusterException {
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
