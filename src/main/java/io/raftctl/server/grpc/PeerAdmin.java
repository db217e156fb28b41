package io.raftctl.server.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ConnectTimeoutException;
import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ErrorCode;
import io.raftctl.health.NodeHealth;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.proto.v1.RepliesRequest;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.proto.v1.UnblockRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.PeerChannels.NoAnswerException;
import io.raftctl.service.Blocking;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.Peers;
import io.raftctl.transport.Link;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Sends requests of operators to other nodes over gRPC ([AdminMethods]). Dropped packets affect
/// these requests ([io.raftctl.service.admin.FaultControl]). Methods that return no future wait, so
/// they need threads of their own.
public final class PeerAdmin implements Peers, AutoCloseable {
  /// The first request to a node takes three round trips. This is enough for 400 ms each, and some
  /// reserve.
  private static final Duration STATUS_MAX = Duration.ofMillis(1500);

  /// The limit for a node that did not answer the last time. Only the first view of a cluster thus
  /// waits long for a host that is down.
  private static final Duration STATUS_AGAIN_MAX = Duration.ofMillis(500);

  private static final Duration CHANGE_MAX = Duration.ofSeconds(3);
  private static final Duration MEMBERS_MAX = Duration.ofSeconds(5);

  private final LocalMember served;
  private final PeerChannels channels;
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

  public PeerAdmin(LocalMember served, IoThread io) {
    this.served = served;
    this.channels = new PeerChannels(io, served.credentials().identity());
  }

  @Override
  public CompletableFuture<StatusAnswer> status(NodeId node) {
    return askStatus(node, false, (answer, _) -> answer);
  }

  public CompletableFuture<Optional<NodeHealth>> health(NodeId node) {
    return askStatus(
        node,
        true,
        (answer, reply) ->
            Optional.ofNullable(answer.report())
                .flatMap(report ->
                    WireStatus.measurements(reply).map(it -> new NodeHealth(report, it))));
  }

  /// @param result gets an empty reply if there is none
  private <T> CompletableFuture<T> askStatus(
      NodeId node, boolean withMeasurements, BiFunction<StatusAnswer, StatusReply, T> result) {
    StatusReply none = StatusReply.getDefaultInstance();
    Address address = served.addressOf(node);
    if (address == null) {
      return CompletableFuture.completedFuture(result.apply(new StatusAnswer(null, true), none));
    }
    Duration roundTrip = served.traffic().roundTrips().shortest().getOrDefault(node, Duration.ZERO);
    Duration atMost = statusMax(silent.contains(node), roundTrip);
    StatusRequest request =
        StatusRequest.newBuilder().setWithMeasurements(withMeasurements).build();
    Metadata headers = CallHeaders.ofNode(served.node());
    return channels
        .call(address, AdminGrpc.getStatusMethod(), request, headers, atMost, true)
        .handle((reply, failure) ->
            result.apply(answer(node, reply, failure), reply == null ? none : reply));
  }

  /// The time limit for a node's status: enough for a request over a new connection, or over a kept
  /// one if the node did not answer the last time.
  static Duration statusMax(boolean wasSilent, Duration roundTrip) {
    Duration least = wasSilent ? STATUS_AGAIN_MAX : STATUS_MAX;
    Duration needed = roundTrip.multipliedBy(wasSilent ? 2 : 4);
    return needed.compareTo(least) > 0 ? needed : least;
  }

  private StatusAnswer answer(NodeId node, @Nullable StatusReply reply, Throwable failure) {
    if (reply == null
        && RequestException.unwrap(failure) instanceof NoAnswerException e
        && isSilence(e.status())) {
      silent.add(node);
      return new StatusAnswer(null, true);
    }
    silent.remove(node);
    return reply != null
            && reply.getId().equals(node.value())
            && reply.getCluster().equals(served.cluster())
        ? new StatusAnswer(WireStatus.decode(reply), false)
        : new StatusAnswer(null, false);
  }

  /// Whether nothing came back, as from a distant node or over a broken network. If only the
  /// process has ended, connections are refused or break.
  private static boolean isSilence(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || status.getCause() instanceof UnknownHostException
        || status.getCause() instanceof ConnectTimeoutException
        || status.getCause() instanceof NoRouteToHostException;
  }

  /// The replies of the node's program from an entry on; null if the request fails.
  public @Nullable RepliesReply replies(NodeId node, long first, int countMax) {
    RepliesRequest request =
        RepliesRequest.newBuilder().setFirstIndex(first).setCountMax(countMax).build();
    try {
      return ask(node, AdminGrpc.getRepliesMethod(), request, STATUS_MAX);
    } catch (RequestException unreachable) {
      return null;
    }
  }

  @Override
  public BlockedLinks changeLinks(NodeId node, @Nullable Link link, boolean cuts) {
    String from = link == null ? "" : link.from().value();
    String to = link == null ? "" : link.to().value();
    BlockRequest block = BlockRequest.newBuilder().setFrom(from).setTo(to).build();
    UnblockRequest unblock = UnblockRequest.newBuilder().setFrom(from).setTo(to).build();
    FaultsReply now =
        cuts
            ? ask(node, AdminGrpc.getBlockMethod(), block, CHANGE_MAX)
            : ask(node, AdminGrpc.getUnblockMethod(), unblock, CHANGE_MAX);
    return new BlockedLinks(now.getBlocked(), now.getBlockedLinksList(), now.getUndroppedList());
  }

  @Override
  public CompletableFuture<?> introduce(Address member, Address own, long incarnation) {
    ChangeMembersRequest request =
        ChangeMembersRequest.newBuilder()
            .setCluster(served.cluster())
            .putAdd(served.id().value(), own.toString())
            .setVote(true)
            .setIncarnation(incarnation)
            .build();
    return send("a member", member, AdminGrpc.getChangeMembersMethod(), request, MEMBERS_MAX, true);
  }

  @Override
  public CompletableFuture<?> changeMembers(NodeId leader, MemberRequest change, long incarnation) {
    ChangeMembersRequest.Builder request =
        ChangeMembersRequest.newBuilder()
            .setCluster(served.cluster())
            .addAllPromote(LocalMember.texts(change.promote()))
            .addAllRemove(LocalMember.texts(change.remove()))
            .setVote(change.vote())
            .setIncarnation(incarnation)
            .setPassedOn(true);
    change.add().forEach((node, address) -> request.putAdd(node.value(), address.toString()));
    // The leader would refuse a repetition while it still works on the first attempt.
    var method = AdminGrpc.getChangeMembersMethod();
    return send(
        "node " + leader,
        served.requireAddress(leader),
        method,
        request.build(),
        MEMBERS_MAX,
        false);
  }

  private <Q, A> A ask(NodeId node, MethodDescriptor<Q, A> method, Q request, Duration atMost) {
    Address address = served.requireAddress(node);
    try {
      return Blocking.await(send("node " + node, address, method, request, atMost, true));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unanswered("node " + node, address, "this node is stopping");
    }
  }

  /// @param isRepeatable whether the request may safely arrive twice
  private <Q, A> CompletableFuture<A> send(
      String node,
      Address address,
      MethodDescriptor<Q, A> method,
      Q request,
      Duration atMost,
      boolean isRepeatable) {
    CompletableFuture<A> call =
        channels.call(
            address, method, request, CallHeaders.ofNode(served.node()), atMost, isRepeatable);
    CompletableFuture<A> reply =
        call.exceptionallyCompose(no -> CompletableFuture.failedFuture(problem(node, address, no)));
    var _ = reply.whenComplete((_, _) -> call.cancel(false));
    return reply;
  }

  private static RuntimeException problem(String node, Address address, Throwable failure) {
    if (!(failure instanceof NoAnswerException silence)) {
      return GrpcProblems.decode((StatusRuntimeException) failure);
    }
    Status status = silence.status();
    String reason =
        status.getCode() == Status.Code.DEADLINE_EXCEEDED
            ? "no answer in time"
            : NodeRefusal.reason(status);
    return silence.sent()
        ? unanswered(node, address, reason)
        : new RequestException(
            ErrorCode.UNAVAILABLE,
            "%s at %s cannot be reached: %s".formatted(node, address, reason),
            "check that it runs, and if its packets are blocked, unblock it at its operator port");
  }

  private static RequestException unanswered(String node, Address address, String why) {
    return new RequestException(
        ErrorCode.INDETERMINATE,
        "%s at %s got the request and did not answer: %s".formatted(node, address, why),
        "the change may have been made; check 'raftctl status', or repeat it, which is safe");
  }

  @Override
  public void close() {
    channels.close();
  }
}
