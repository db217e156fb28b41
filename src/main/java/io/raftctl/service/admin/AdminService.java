package io.raftctl.service.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.transport.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Shows the cluster and its log, moves the leadership, and cuts links. A blocked node still
/// answers, because only its links to peers are cut. Any thread may call.
public final class AdminService {
  private static final Duration SPACE_CHECK_AGE_MAX = Duration.ofMillis(200);
  private static final Duration APPLIED_PAUSE = Duration.ofMillis(20);

  private static final long LOG_POLL_MILLIS = 20;

  private final LocalMember served;
  private final Admission admission;
  private final Peers peers;
  private final Background background;
  private volatile @Nullable SpaceCheck lastSpaceCheck;

  public AdminService(LocalMember served, Admission admission, Peers peers, Background background) {
    this.served = served;
    this.admission = admission;
    this.peers = peers;
    this.background = background;
  }

  public LocalMember served() {
    return served;
  }

  Background background() {
    return background;
  }

  /// Asks all nodes for their status at the same time.
  ///
  /// While a node is silent, the others may elect another leader. So all nodes that have answered
  /// are then asked once more.
  public CompletableFuture<ClusterStatus> cluster() {
    TreeSet<NodeId> others = new TreeSet<>(served.members().keySet());
    others.remove(served.id());
    Map<NodeId, Peers.StatusAnswer> answers = Collections.synchronizedMap(new TreeMap<>());
    return askAll(others, answers)
        .thenCompose(_ -> {
          boolean isSlow = answers.values().stream().anyMatch(Peers.StatusAnswer::silent);
          others.removeIf(node -> Objects.requireNonNull(answers.get(node)).report() == null);
          return askAll(isSlow ? others : List.of(), answers);
        })
        .thenApplyAsync(_ -> summarize(answers), background::soon);
  }

  private ClusterStatus summarize(Map<NodeId, Peers.StatusAnswer> answers) {
    // This node's own status is read last, because the others may take seconds to time out.
    answers.put(served.id(), new Peers.StatusAnswer(served.report(), false));

    List<NodeReport> reports = new ArrayList<>();
    TreeSet<String> silent = new TreeSet<>();
    answers.forEach((node, answer) -> {
      if (answer.report() != null) {
        reports.add(answer.report());
      } else if (answer.silent()) {
        silent.add(node.value());
      }
    });
    Map<String, String> addresses = new LinkedHashMap<>();
    served.members().forEach((node, address) -> addresses.put(node.value(), address.toString()));
    // While this node loads its data, it knows only the addresses of the members.
    Configuration members = served.node().status().members();
    List<String> voters = LocalMember.texts(members.voters());
    TreeSet<String> voting = new TreeSet<>(voters.isEmpty() ? addresses.keySet() : voters);
    Observation seen =
        new Observation(voting, LocalMember.texts(members.outgoing()), reports, silent);
    return ClusterStatus.of(served.cluster(), addresses, seen);
  }

  private CompletableFuture<Void> askAll(
      Collection<NodeId> nodes, Map<NodeId, Peers.StatusAnswer> answers) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(node -> peers.status(node).thenAccept(answer -> answers.put(node, answer)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private record SpaceCheck(NodeId node, long nanos, CompletableFuture<Boolean> isFull) {}

  /// Whether the disk or the memory of a node is full. Frequent calls share one question to a peer,
  /// so its answer may be as old as [#SPACE_CHECK_AGE_MAX].
  public CompletableFuture<Boolean> isFull(NodeId node) {
    if (node.equals(served.id())) {
      NodeStatus.Obstacles own = served.node().status().obstacles();
      return CompletableFuture.completedFuture(own.diskFull() || own.memoryFull());
    }
    long now = served.node().clock().nanos();
    SpaceCheck last = lastSpaceCheck;
    if (last == null
        || !last.node.equals(node)
        || now - last.nanos > SPACE_CHECK_AGE_MAX.toNanos()) {
      last = new SpaceCheck(node, now, peers.status(node).thenApply(it -> isFull(it.report())));
      lastSpaceCheck = last;
    }
    return last.isFull;
  }

  private static boolean isFull(@Nullable NodeReport report) {
    return report != null
        && (report.details().storage().diskFull() || report.details().storage().memoryFull());
  }

  /// Transfers the leadership, if this node leads.
  ///
  /// @param target the new leader, or null for the voter with the most complete log
  /// @return the id of the new leader
  public CompletableFuture<String> transfer(
      @Nullable NodeId target, Duration timeout, Cancellation cancellation) {
    if (target != null) {
      var _ = served.requireAddress(target);
    }
    CompletableFuture<Answer> outcome =
        served.node().request(new NodeRequest.Transfer(target), timeout, cancellation);
    return outcome.thenApply(answer ->
        switch (answer) {
          case Answer.Done done -> done.reply().text();
          case Answer.Indeterminate(String reason) ->
              throw new RequestException(
                  ErrorCode.INDETERMINATE, reason, "'raftctl status' shows the leader");
          default -> throw RequestException.of(answer, served.clientAddresses());
        });
  }

  /// Cuts or heals links at a node, and waits for it.
  ///
  /// @param link one direction, or null for all links of the node
  public BlockedLinks changeLinks(Caller caller, NodeId node, @Nullable Link link, boolean cuts) {
    if (node.equals(served.id())) {
      return served.faults().change(link, cuts);
    }
    admission.requireKnownUsers(caller);
    return peers.changeLinks(node, link, cuts);
  }

  /// Committed entries from an index on, about a megabyte at most.
  ///
  /// @param wait how long to wait until that entry is applied
  public List<Entry> log(Caller caller, long from, Duration wait) throws InterruptedException {
    Node node = served.node();
    long deadline = System.nanoTime() + wait.toNanos();
    while ((node.status().log().appliedIndex() < from || !node.lifecycle().hasCaughtUp())
        && System.nanoTime() < deadline) {
      Thread.sleep(LOG_POLL_MILLIS);
    }
    NodeStatus now = node.status();
    if (from < now.log().firstIndex()) {
      throw new RequestException(
          ErrorCode.NOT_FOUND,
          "the log of node %s begins with entry %d; earlier entries are in a snapshot"
              .formatted(served.id(), now.log().firstIndex()),
          "use from=" + now.log().firstIndex() + " on");
    }
    // If the client waits and entry `from` is applied, later entries that are not applied yet are
    // left for its next request. They do not show yet whether their commands were run.
    long last =
        wait.isPositive() && from <= now.log().appliedIndex()
            ? now.log().appliedIndex()
            : Long.MAX_VALUE;
    try {
      List<Entry> entries = node.committed(from);
      if (!entries.isEmpty()) {
        admission.admitLogRead(caller);
      }
      return entries.stream().filter(entry -> entry.index() <= last).toList();
    } catch (DamagedEntryException e) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "the disk of node %s has lost entry %d".formatted(served.id(), e.entry().index()),
          "ask another node, or try again after the repair");
    }
  }

  /// Completes when all nodes that can be reached have applied an entry, or at the deadline.
  ///
  /// @return the nodes that are not known to have applied it
  CompletableFuture<List<String>> whenApplied(long index, long deadlineNanos) {
    return cluster()
        .thenCompose(now -> {
          List<ClusterStatus.Row> late =
              now.nodes().stream()
                  .filter(row -> row.report() == null || row.report().appliedIndex() < index)
                  .toList();
          if (late.stream().noneMatch(ClusterStatus.Row::reachable)
              || background.nanos() - deadlineNanos > 0) {
            return completedFuture(late.stream().map(ClusterStatus.Row::id).toList());
          }
          Executor later = again -> background.after(APPLIED_PAUSE, again);
          return completedFuture(index)
              .thenComposeAsync(it -> whenApplied(it, deadlineNanos), later);
        });
  }
}
