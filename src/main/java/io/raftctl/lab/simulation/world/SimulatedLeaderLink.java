package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.status.NodeReport;
import io.raftctl.health.NodeHealth;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.node.Cancellation;
import io.raftctl.node.values.LostValue;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.Peers;
import io.raftctl.service.peers.PeerAdmission;
import io.raftctl.service.store.EventSearch;
import io.raftctl.service.store.LeaderLink;
import io.raftctl.service.store.ValueSearch;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.Link;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries the requests that a node passes on to the leader, and their answers, over the simulated
/// network. A lost message or a reset breaks the connection, which the node notices. Behind a cut
/// link, or if the leader crashes, the request gets no answer until its time is over.
final class SimulatedLeaderLink implements LeaderLink, Peers {
  private static final long REQUEST_BYTES = 1 << 10;
  private static final Duration INTRODUCTION_MAX = Duration.ofSeconds(5);

  private final World world;
  private final SimulatedNode node;
  private final NodeRun run;

  SimulatedLeaderLink(World world, SimulatedNode node, NodeRun run) {
    this.world = world;
    this.node = node;
    this.run = run;
  }

  @Override
  public CompletableFuture<? extends Result> execute(Forwarding to, Request request) {
    try {
      world.cancelledWrites().forwards(node.id(), request);
    } catch (Violation violation) {
      // The caller would take it for a failure of the request.
      world.after(
          0,
          () -> {
            throw violation;
          });
    }
    return send(to, (at, caller) -> at.store().execute(caller, request, Result.class));
  }

  @Override
  public CompletableFuture<ValueSearch.Found> findValues(Forwarding to, List<LostValue> wanted) {
    return send(
        to,
        (at, caller) -> CompletableFuture.completedFuture(at.store().findValues(caller, wanted)));
  }

  @Override
  public CompletableFuture<EventSearch.Found> findEvents(Forwarding to, BlockCopy.Wanted wanted) {
    return send(
        to,
        (at, caller) -> CompletableFuture.completedFuture(at.store().findEvents(caller, wanted)));
  }

  @Override
  public CompletableFuture<LeaseService.State> renew(
      Forwarding to, long lease, boolean mayRenewAll) {
    return send(to, (at, caller) -> at.store().leases().renew(caller, lease));
  }

  @Override
  public CompletableFuture<LeaseService.State> timeToLive(
      Forwarding to, long lease, boolean withKeys) {
    return send(to, (at, caller) -> at.store().leases().timeToLive(caller, lease, withKeys));
  }

  @Override
  public CompletableFuture<LeaseService.Listing> leases(Forwarding to) {
    return send(to, (at, caller) -> at.store().leases().list(caller));
  }

  @Override
  public CompletableFuture<StatusAnswer> status(NodeId other) {
    NodeReport report = world.node(other).report(new TreeSet<>());
    boolean isSilent = !world.network().areLinked(node.id(), other);
    return CompletableFuture.completedFuture(new StatusAnswer(isSilent ? null : report, isSilent));
  }

  CompletableFuture<Optional<NodeHealth>> health(NodeId other) {
    NodeRun asked = reach(node.addressOf(other));
    return CompletableFuture.completedFuture(
        Optional.ofNullable(asked).map(there -> there.services().assembled().health().own()));
  }

  @Override
  public BlockedLinks changeLinks(NodeId other, @Nullable Link link, boolean cuts) {
    throw new AssertionError("only the world cuts simulated links");
  }

  @Override
  public CompletableFuture<?> changeMembers(NodeId leader, MemberRequest change, long incarnation) {
    NodeRun asked = reach(node.addressOf(leader));
    return asked == null ? unreachable() : asked.services().register(change, incarnation, true);
  }

  @Override
  public CompletableFuture<?> introduce(Address member, Address own, long incarnation) {
    NodeRun asked = reach(member);
    if (asked == null) {
      return unreachable();
    }
    Map<String, String> added = Map.of(node.id().value(), own.toString());
    MemberRequest request = MemberRequest.of(added, List.of(), List.of(), true).sentByTheNodes();
    CompletableFuture<?> answer = asked.services().register(request, node.incarnation(), false);
    var _ =
        answer.whenComplete((_, failure) -> {
          if (failure != null) {
            world.after(0, () -> SimulatedServices.problem(failure));
          }
        });
    run.services()
        .after(
            INTRODUCTION_MAX,
            () -> answer.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST)));
    return answer;
  }

  /// The node that takes this node's requests at an address, or null.
  private @Nullable NodeRun reach(@Nullable Address address) {
    SimulatedNode machine = address == null ? null : world.route(node, address);
    NodeRun there = machine == null ? null : machine.run();
    try {
      if (there != null) {
        PeerAdmission.requireSameHistory(there.served, run.served.cluster());
      }
      return there;
    } catch (RequestException refusal) {
      return null;
    }
  }

  <A> CompletableFuture<A> send(
      Forwarding to, BiFunction<SimulatedServices, Caller, CompletableFuture<A>> request) {
    NodeRun leader = reach(world.node(to.leader()).address());
    if (leader == null) {
      return unreachable();
    }
    world.coverage().reach(Mark.REQUEST_FORWARDED);
    CompletableFuture<A> answer = new CompletableFuture<>();
    Runnable broken =
        () -> answer.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST));
    Runnable lost = () -> run.plan(0, broken);
    Consumer<Runnable> back =
        reply -> world.network().carry(to.leader(), node.id(), () -> run.plan(0, reply), lost);
    Caller caller = to.caller();
    CertifiedName certificate = CertifiedName.ofNode(node.id().value(), List.of());
    Credentials client =
        new Credentials(certificate, null, false, true, caller.permissions().user(), null);
    Runnable serve =
        () ->
            leader
                .services()
                .answer(
                    REQUEST_BYTES,
                    caller.withCancellation(Cancellation.NEVER),
                    (services, choices) ->
                        request.apply(services, services.admit(client, choices).passingOn("")),
                    result -> back.accept(() -> answer.complete(result)),
                    problem -> back.accept(() -> answer.completeExceptionally(problem)));
    world.network().onReset(node.id(), to.leader(), answer, lost);
    world.network().carry(node.id(), to.leader(), () -> leader.plan(0, serve), lost);
    run.services().after(caller.timeout(), broken);
    return answer;
  }

  private static <A> CompletableFuture<A> unreachable() {
    return CompletableFuture.failedFuture(
        new RequestException(ErrorCode.UNAVAILABLE, "the leader cannot be reached", ""));
  }
}
