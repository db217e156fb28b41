package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.service.Background;
import io.raftctl.service.admin.Peers;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerConnections.Response;
import io.raftctl.transport.PeerProof;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The relations of one node to its peers, from its start to its end. Any thread may call.
public final class Peering implements PeerConnections.Observer {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /// A node is leaderless after so many intervals in a row without a known leader.
  private static final int LEADERLESS_INTERVALS = 8;

  private final PeerSettings settings;
  private final Node local;
  private final long process;
  private final Background background;
  private final NodeLog log;
  private final KnownMembers known;
  private final PeerResponses responses;
  private final Conflicts conflicts;
  private final PeerAdmission admission;
  private final PeerProofs proofs;
  private final FoundingGuard founding;
  private final LoneNodeGuard lone;
  private final CompletableFuture<Expulsion> expulsion = new CompletableFuture<>();
  private final CompletableFuture<Void> mismatched = new CompletableFuture<>();
  private volatile long incarnation = NodeIncarnation.UNKNOWN;

  /// Only [#check] changes it.
  private final AtomicInteger intervalsWithoutLeader = new AtomicInteger();

  /// The value of [NodeIdentity#rejoins] at the last check.
  private final AtomicLong rejoins = new AtomicLong();

  /// @param process see [Greeting]
  public Peering(
      PeerSettings settings, Node local, long process, Background background, NodeLog log) {
    this.settings = settings;
    this.local = local;
    this.process = process;
    this.background = background;
    this.log = log;
    this.known = new KnownMembers(settings, local);
    this.responses = new PeerResponses(settings.cluster(), local);
    this.conflicts = new Conflicts(background, log);
    this.lone = new LoneNodeGuard(settings, local, background);
    this.proofs = new PeerProofs(settings.id(), local, known, responses);
    this.admission =
        new PeerAdmission(
            settings, local, this::greeting, known, responses, conflicts, lone, proofs);
    this.founding = new FoundingGuard(settings, local);
  }

  public KnownMembers known() {
    return known;
  }

  public PeerAdmission admission() {
    return admission;
  }

  public Greeting greeting() {
    return new Greeting(
        settings.cluster(),
        settings.id(),
        known.own(),
        incarnation,
        FormatVersion.NEWEST,
        process,
        local.identity());
  }

  /// The proof that belongs to the greeting in calls to this peer.
  public PeerProof proofFor(NodeId peer) {
    return proofs.ofCall(peer);
  }

  /// The greeting for a sender that has not been checked yet.
  public Greeting answerTo(NodeId sender) {
    return greeting().withProof(proofs.ofAnswer(sender));
  }

  /// The node has loaded its data, and may greet its peers.
  public void begin(long ofDirectory) {
    lone.begin();
    founding.begin();
    incarnation = ofDirectory;
    known.connected().forEach(known::probe);
  }

  /// Starts the regular checks.
  ///
  /// @param listening the address on which this node listens
  public void start(Peers peers, Address listening) {
    MovedHost host = new MovedHost(settings.id(), peers, known, listening, log::warn);
    Registration registration =
        new Registration(settings, local, known, host, peers, conflicts, expulsion::complete);
    checkLater(registration);
  }

  /// The first request of a check loads many classes, so it is not a brief action.
  private void checkLater(Registration registration) {
    background.after(
        INTERVAL,
        () -> {
          check(registration);
          checkLater(registration);
        });
  }

  /// Passes an admitted message on to the node.
  public void receive(Input.Received received) {
    if (received.message() instanceof Message.TermReply reply) {
      known.addressesReported(reply.addresses());
    }
    var _ = local.offer(received);
  }

  @Override
  public void contacted(NodeId peer, @Nullable Response response) {
    if (response != null && response.isBelowFloor()) {
      refuseOldRelease(peer, response.address());
      return;
    }
    responses.put(peer, response);
    founding.contacted(peer, response);
    if (response == null && peer.equals(local.status().leader())) {
      var _ = local.offer(new Input.Unreachable(peer));
    }
    if (response != null && response.refusal() != null) {
      conflicts.report(
          peer,
          "node %s at %s refuses this node: ".formatted(peer, response.address()),
          response.refusal());
    } else if (responses.answering(peer) != null) {
      conflicts.resolved(peer);
    }
  }

  /// Nothing else in such an answer counts, so an old node cannot end this one.
  private void refuseOldRelease(NodeId peer, Address address) {
    Response refused = new Response(address, null, PeerAdmission.OLD_RELEASE);
    responses.put(peer, refused);
    founding.contacted(peer, refused);
    conflicts.report(peer, "refused node '" + peer + "': ", PeerAdmission.OLD_RELEASE);
  }

  private void check(Registration registration) {
    NodeStatus status = local.status();
    intervalsWithoutLeader.updateAndGet(
        count -> status.leader() == null ? Math.min(count + 1, LEADERLESS_INTERVALS) : 0);
    boolean isLeaderless = isLeaderless();
    SortedSet<NodeId> peers = known.connected();
    responses.retain(peers);
    conflicts.forgetOld(status.members());

    if (founding.obstacle() != null) {
      peers.forEach(known::probe);
    }
    lastingObstacle()
        .ifPresent(line -> conflicts.report(settings.id(), line, Conflicts.Shown.NEVER));
    Expulsion claimed = lone.check(isLeaderless);
    if (claimed != null) {
      expulsion.complete(claimed);
      return;
    }
    NodeIdentity identity = local.identity();
    if (identity != null && rejoins.getAndSet(identity.rejoins()) < identity.rejoins()) {
      // Peers that lag may have refused this node while it could not show that it has returned.
      responses.forgetRefusals().forEach(known::probe);
    }
    Exclusion exclusion = new Exclusion(status, identity, responses.all());
    if (exclusion.isMismatched(peers.size())) {
      mismatched.complete(null);
    }
    Expulsion reason = exclusion.expulsion(isLeaderless, local.lifecycle().hasCaughtUp());
    if (reason != null) {
      expulsion.complete(reason);
    } else if (!expulsion.isDone() && !local.lifecycle().isEnding()) {
      registration.check(incarnation, isLeaderless);
    }
  }

  private boolean isLeaderless() {
    return intervalsWithoutLeader.get() == LEADERLESS_INTERVALS && local.status().leader() == null;
  }

  /// A short wait is part of each founding, and is not reported.
  private Optional<String> lastingObstacle() {
    return Optional.ofNullable(founding.obstacle())
        .filter(_ -> isLeaderless() && !local.status().obstacles().damage().any())
        .map(obstacle -> "does not bootstrap a cluster, because " + obstacle);
  }

  /// The wrong directories and other clusters that this node has met, in a line each.
  public List<String> conflicts() {
    return Stream.concat(
            lastingObstacle().stream(), conflicts.shown(local.status().members()).stream())
        .toList();
  }

  /// Completes if the cluster does not accept this node as a member. The node should end then.
  public CompletableFuture<Expulsion> expulsion() {
    return expulsion;
  }

  /// Completes if the data of this node are not those of its peers' cluster. The node runs on.
  public CompletableFuture<Void> mismatched() {
    return mismatched;
  }
}
