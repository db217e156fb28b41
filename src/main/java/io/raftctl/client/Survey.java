package io.raftctl.client;

import static java.util.Objects.requireNonNull;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Exchange;
import io.raftctl.api.Problem;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.NodeReport;
import io.raftctl.client.logic.Failure;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.Controls;
import io.raftctl.health.NodeHealth;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends the same request to several nodes at once, and takes the answers as they arrive. The
/// static methods choose a node in this way.
final class Survey<T> implements AutoCloseable {
  /// A node gets this long to answer before another one is asked as well.
  private static final Duration HEDGE = Duration.ofMillis(300);

  /// The maximum wait for a better status than the first one, once all endpoints are asked. A node
  /// that is 400 ms away answers up to 2 s later than a near one: a new connection with TLS takes
  /// three round trips, and its own requests to other nodes take another one.
  private static final Duration BETTER_STATUS_MAX = Duration.ofMillis(2500);

  /// The time after which a node without an answer to requests for its status counts as frozen.
  private static final Duration FROZEN_AFTER = Duration.ofSeconds(2);

  /// The number of these requests, which are sent at regular intervals. One may fail because a
  /// single packet was lost.
  private static final int FROZEN_REQUESTS = 4;

  /// The time for a status that only improves an error message.
  private static final Duration HINT_TIME_MAX = Duration.ofMillis(500);

  private record Arrival(Address node, Exchange.Result result) {}

  /// Either the value or the failure is null.
  private record Reply<T>(Address node, @Nullable T value, @Nullable Failure failure) {
    boolean isUnconnected() {
      return failure != null && !failure.answered() && failure.code() == ErrorCode.UNAVAILABLE;
    }
  }

  private final ClientCredentials credentials;
  private final String path;
  private final NodeClient.Parser<T> parser;
  private final Deadline deadline;
  private final List<Exchange> started = new ArrayList<>();
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final List<Problem> problems = new ArrayList<>();
  private int pending;

  private Survey(
      ClientCredentials credentials, String path, NodeClient.Parser<T> parser, Deadline deadline) {
    this.credentials = credentials;
    this.path = path;
    this.parser = parser;
    this.deadline = deadline;
  }

  private static Survey<NodeReport> ofNodes(
      List<Address> nodes, ClientCredentials credentials, Deadline deadline) {
    Survey<NodeReport> survey =
        new Survey<>(credentials, "/v1/status", NodeClient::report, deadline);
    nodes.forEach(survey::ask);
    return survey;
  }

  /// @param cluster the id of the cluster; empty if it is not known
  static LeaderSearch.Result leader(Endpoints endpoints, String cluster, Deadline deadline) {
    LeaderSearch search = new LeaderSearch(endpoints.all(), cluster);
    try (var survey =
        ofNodes(endpoints.all(), endpoints.credentials(), deadline.atMost(LeaderSearch.TIME_MAX))) {
      Reply<NodeReport> reply;
      while (!search.isOver() && (reply = survey.next(search.waitMax())) != null) {
        if (reply.value != null) {
          search.answered(reply.node, reply.value);
        } else if (reply.failure != null) {
          search.failed(reply.failure);
        }
      }
    }
    return search.areAllCutOff()
            && search.result() instanceof LeaderSearch.NotFound(Problem problem)
        ? new LeaderSearch.NotFound(problem.orHint(wayToLeader(endpoints)))
        : search.result();
  }

  /// A blocked node still reports the status of the others. The client does not go to their leader
  /// by itself, because demos show the failure.
  private static String wayToLeader(Endpoints cutOff) {
    try {
      ClusterStatus status = status(cutOff, Deadline.after(HINT_TIME_MAX));
      return Optional.ofNullable(status.leader())
          .flatMap(status::node)
          .filter(leader -> leader.endpoint() != null)
          .map(leader ->
              "it is cut off from the leader, node %s, which -e %s reaches"
                  .formatted(leader.id(), leader.endpoint()))
          .orElse("");
    } catch (ClusterException e) {
      return "";
    }
  }

  /// The first endpoint whose node is `wanted`.
  static Address first(Endpoints endpoints, Predicate<NodeReport> wanted, Deadline deadline) {
    try (var survey = ofNodes(endpoints.all(), endpoints.credentials(), deadline)) {
      Reply<NodeReport> reply;
      while ((reply = survey.next(deadline.remaining())) != null) {
        if (reply.value != null && wanted.test(reply.value)) {
          return reply.node;
        }
      }
      throw survey.unanswered(endpoints);
    }
  }

  /// The answering node with the highest commit index, or null. Usually no node has a higher one
  /// than the leader, so the leader's answer shortens the wait for the others.
  static @Nullable Address furthest(
      List<Address> nodes, ClientCredentials credentials, Deadline deadline) {
    Address furthest = null;
    long most = -1;
    Duration wait = deadline.remaining();
    try (var survey = ofNodes(nodes, credentials, deadline)) {
      Reply<NodeReport> reply;
      while ((reply = survey.next(wait)) != null) {
        if (reply.value != null && reply.value.commitIndex() > most) {
          most = reply.value.commitIndex();
          furthest = reply.node;
        }
        wait = reply.value != null && reply.value.leads() ? HEDGE : wait;
      }
    }
    return furthest;
  }

  /// Whether the node answers one of several requests for its status.
  static boolean answers(Address node, ClientCredentials credentials) {
    try (var survey = ofNodes(List.of(), credentials, Deadline.after(FROZEN_AFTER))) {
      for (int sent = 0; sent < FROZEN_REQUESTS; sent++) {
        survey.ask(node);
        Reply<NodeReport> reply = survey.next(FROZEN_AFTER.dividedBy(FROZEN_REQUESTS));
        if (reply != null && (reply.failure == null || reply.failure.answered())) {
          return true;
        }
      }
      return false;
    }
  }

  /// The first conclusive status, or else the best one by the deadline or an interrupt, or after a
  /// shorter wait for the other endpoints.
  ///
  /// Queries one node, whose answer is usually enough, and another one whenever an answer is late
  /// or not conclusive.
  static ClusterStatus status(Endpoints endpoints, Deadline deadline) {
    ClusterStatus best = null;
    Deadline end = deadline;
    List<Address> rest = new ArrayList<>(endpoints.all());
    try (var survey =
        new Survey<ClusterStatus>(
            endpoints.credentials(), "/v1/cluster", ClusterStatus::of, deadline)) {
      survey.ask(rest.removeFirst());
      while (survey.pending > 0 && !end.isOver()) {
        Reply<ClusterStatus> reply = survey.next(rest.isEmpty() ? end.remaining() : HEDGE);
        if (reply == null && (rest.isEmpty() || Thread.currentThread().isInterrupted())) {
          break;
        }
        ClusterStatus status = reply == null ? null : reply.value;
        if (status != null && isConclusive(status)) {
          return status;
        }
        best = status != null && (best == null || isBetter(status, best)) ? status : best;
        if (!rest.isEmpty()) {
          survey.ask(rest.removeFirst());
        }
        if (rest.isEmpty() && best != null) {
          end = end.atMost(BETTER_STATUS_MAX);
        }
      }
      if (best == null) {
        throw survey.unanswered(endpoints);
      }
      return best;
    }
  }

  /// The health by the node that reaches the most others. The remaining members are asked directly,
  /// because a node that is cut off from its peers may still answer a client.
  static ClusterHealth health(Endpoints endpoints, Deadline deadline) {
    List<ClusterHealth> views = new ArrayList<>();
    Set<Address> asked = new HashSet<>(endpoints.all());
    Set<Address> unconnected = new HashSet<>(endpoints.all());
    try (var survey =
        new Survey<ClusterHealth>(
            endpoints.credentials(), "/v1/health", ClusterHealth::of, deadline)) {
      endpoints.all().forEach(survey::ask);
      Reply<ClusterHealth> reply;
      while ((reply = survey.next(views.isEmpty() ? deadline.remaining() : BETTER_STATUS_MAX))
          != null) {
        if (reply.value != null) {
          views.add(reply.value);
          missingMembers(reply.value).filter(asked::add).forEach(survey::ask);
        }
        if (!reply.isUnconnected()) {
          unconnected.remove(reply.node);
        }
      }
      views.sort(Comparator.comparingInt(view -> -view.nodes().size()));
      ClusterHealth health =
          views.stream()
              .reduce(ClusterHealth::completedBy)
              .orElseThrow(() -> survey.unanswered(endpoints));
      return new ClusterHealth(
          health.members(),
          health.nodes(),
          failures(ofServingNodes(health, unconnected, endpoints), endpoints, deadline),
          endpoints.controls());
    }
  }

  /// The endpoints that should answer, because their nodes are serving according to their peers.
  ///
  /// @return the id of each one's node, or the endpoint itself if its node is not known
  private static Map<Address, String> ofServingNodes(
      ClusterHealth health, Set<Address> unconnected, Endpoints endpoints) {
    List<NodeHealth> serving =
        health.nodes().stream()
            .filter(node -> node.status().details().state().equals("serving"))
            .toList();
    Map<Address, String> names = new HashMap<>();
    // A name, a proxy or a second URL may belong to any member. A local cluster has none of these.
    if (serving.size() == health.members().size() && endpoints.controls() == Controls.HOSTS) {
      unconnected.forEach(endpoint -> names.put(endpoint, endpoint.toString()));
    }
    for (NodeHealth node : serving) {
      Address address = Address.endpointOrNull(health.members().getOrDefault(node.id(), ""));
      if (unconnected.contains(address)) {
        names.put(address, node.id());
      }
    }
    return names;
  }

  /// Retries the endpoints, because a node may have started after the first attempt.
  ///
  /// @return by their names, the reasons why there is still no answer
  private static SortedMap<String, String> failures(
      Map<Address, String> names, Endpoints endpoints, Deadline deadline) {
    SortedMap<String, String> failures = new TreeMap<>();
    Map<Address, String> silent = new HashMap<>(names);
    try (var survey = ofNodes(List.copyOf(names.keySet()), endpoints.credentials(), deadline)) {
      Reply<NodeReport> reply;
      while ((reply = survey.next(BETTER_STATUS_MAX)) != null) {
        silent.remove(reply.node);
        if (reply.isUnconnected()) {
          failures.put(names.get(reply.node), requireNonNull(reply.failure).problem().message());
        }
      }
    }
    if (!deadline.isOver()) { // Otherwise they have had too little time.
      silent.forEach((endpoint, name) -> failures.put(name, endpoint + " does not answer"));
    }
    return failures;
  }

  private static Stream<Address> missingMembers(ClusterHealth view) {
    return view.members().entrySet().stream()
        .filter(member -> view.node(member.getKey()).isEmpty())
        .flatMap(member -> Stream.ofNullable(Address.endpointOrNull(member.getValue())));
  }

  /// Whether there is a leader, and a majority of the nodes has answered. A leader that is cut off
  /// may still consider itself the leader.
  private static boolean isConclusive(ClusterStatus status) {
    return status.leader() != null && status.reports().size() * 2 > status.nodes().size();
  }

  /// Whether one status is more recent or more complete than the other one.
  private static boolean isBetter(ClusterStatus one, ClusterStatus other) {
    return Comparator.comparingLong(ClusterStatus::term)
            .thenComparing(it -> it.leader() != null)
            .thenComparingInt(it -> it.reports().size())
            .compare(one, other)
        > 0;
  }

  private void ask(Address node) {
    Exchange exchange = new Exchange(node, credentials, path, null, deadline).start();
    started.add(exchange);
    pending++;
    var _ = exchange.result().thenAccept(result -> arrivals.add(new Arrival(node, result)));
  }

  /// The next reply; null if all have arrived, or if none arrives within `wait` and the deadline.
  private @Nullable Reply<T> next(Duration wait) {
    Arrival arrival = null;
    try {
      long nanos = deadline.atMost(wait).remaining().toNanos();
      arrival = pending == 0 ? null : arrivals.poll(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (arrival == null) {
      return null;
    }
    pending--;
    try {
      NodeClient node = new NodeClient(arrival.node, credentials, deadline);
      return new Reply<>(
          arrival.node, node.parse(NodeClient.answer(arrival.result, false), parser), null);
    } catch (AttemptException e) {
      problems.add(e.problem());
      return new Reply<>(arrival.node, null, e.failure());
    }
  }

  private ClusterException unanswered(Endpoints endpoints) {
    return Thread.currentThread().isInterrupted()
        ? ClusterException.unavailable("interrupted", "")
        : new ClusterException(endpoints.unanswered(problems));
  }

  /// Ends the requests that have no answer yet.
  @Override
  public void close() {
    for (Exchange exchange : started) {
      if (!exchange.result().isDone()) {
        exchange.giveUp("no longer needed");
      }
    }
  }
}
