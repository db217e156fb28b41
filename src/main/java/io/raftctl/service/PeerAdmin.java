package io.raftctl.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ConnectTimeoutException;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.AdminGrpc.AdminBlockingStub;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersReply;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.proto.v1.RepliesRequest;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.proto.v1.UnblockRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.service.PeerChannels.NoAnswerException;
import io.raftctl.transport.Link;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends requests of operators to other nodes. Links that are cut inside the process do not affect
/// these requests, because an operator must be able to reach the nodes behind a cut. Dropped
/// packets do affect them ([FaultControl]).
///
/// Calls block, so they need threads of their own. A change that was passed on ends as
/// [ErrorCode#UNAVAILABLE] only if no other node can have read it, or if the leader refuses it with
/// this code.
public final class PeerAdmin implements AutoCloseable {
  /// The first request to a node takes three round trips. This is enough for 400 ms each, and some
  /// reserve.
  private static final Duration STATUS_MAX = Duration.ofMillis(1500);

  /// The limit for a node that did not answer the last time. Only the first view of a cluster thus
  /// waits long for a host that is down.
  private static final Duration STATUS_AGAIN_MAX = Duration.ofMillis(500);

  private static final Duration CHANGE_MAX = Duration.ofSeconds(3);
  private static final Duration MEMBERS_MAX = Duration.ofSeconds(5);

  private final ServedNode served;
  private final PeerChannels channels;
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

  public PeerAdmin(ServedNode served, IoThread io) {
    this.served = served;
    this.channels = new PeerChannels(io);
  }

  /// The result of a request for a node's status.
  ///
  /// @param status null if the node gave no valid answer
  /// @param silent whether nothing came back at all. The node may then still be running
  public record StatusAnswer(@Nullable StatusReply status, boolean silent) {}

  /// Asks the node for its status.
  public StatusAnswer status(NodeId node) {
    Address address = served.addressOf(node);
    if (address == null) {
      return new StatusAnswer(null, true);
    }
    Duration roundTrip = served.traffic().roundTrips.shortest().getOrDefault(node, Duration.ZERO);
    StatusAnswer answer = status(node, address, statusMax(silent.contains(node), roundTrip));
    if (answer.silent) {
      silent.add(node);
    } else {
      silent.remove(node);
    }
    return answer;
  }

  /// The time limit for a node's status: enough for a request over a new connection, or over a kept
  /// one if the node did not answer the last time.
  static Duration statusMax(boolean wasSilent, Duration roundTrip) {
    Duration least = wasSilent ? STATUS_AGAIN_MAX : STATUS_MAX;
    Duration needed = roundTrip.multipliedBy(wasSilent ? 2 : 4);
    return needed.compareTo(least) > 0 ? needed : least;
  }

  private StatusAnswer status(NodeId node, Address address, Duration atMost) {
    try {
      StatusReply reply =
          channels.ask(
              address,
              atMost,
              AdminGrpc::newBlockingStub,
              stub -> stub.status(StatusRequest.getDefaultInstance()));
      boolean expected =
          reply.getId().equals(node.value()) && reply.getCluster().equals(served.cluster());
      return new StatusAnswer(expected ? reply : null, false);
    } catch (UnknownHostException e) {
      return new StatusAnswer(null, true);
    } catch (NoAnswerException e) {
      return new StatusAnswer(null, isSilence(e.status()));
    } catch (StatusRuntimeException refused) {
      return new StatusAnswer(null, false);
    }
  }

  /// Whether nothing came back, as from a distant node or over a broken network. If only the
  /// process has ended, connections are refused or break.
  private static boolean isSilence(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || status.getCause() instanceof ConnectTimeoutException
        || status.getCause() instanceof NoRouteToHostException;
  }

  /// The replies of the node's program from an entry on; null if the request fails.
  public @Nullable RepliesReply replies(NodeId node, long first, int countMax) {
    RepliesRequest request =
        RepliesRequest.newBuilder().setFirstIndex(first).setCountMax(countMax).build();
    try {
      return ask(node, STATUS_MAX, true, stub -> stub.replies(request));
    } catch (RequestException unreachable) {
      return null;
    }
  }

  /// @param link one direction, or null for all links
  public FaultsReply block(NodeId node, @Nullable Link link) throws RequestException {
    BlockRequest.Builder request = BlockRequest.newBuilder();
    if (link != null) {
      request.setFrom(link.from().value()).setTo(link.to().value());
    }
    return ask(node, CHANGE_MAX, true, stub -> stub.block(request.build()));
  }

  /// @param link one direction, or null for all links
  public FaultsReply unblock(NodeId node, @Nullable Link link) throws RequestException {
    UnblockRequest.Builder request = UnblockRequest.newBuilder();
    if (link != null) {
      request.setFrom(link.from().value()).setTo(link.to().value());
    }
    return ask(node, CHANGE_MAX, true, stub -> stub.unblock(request.build()));
  }

  /// Asks a member to record this node's address in the log. If this node is not a member yet, it
  /// is added, and becomes a voter once it has caught up.
  ///
  /// @param incarnation the incarnation of this node's data directory
  public void introduce(Address member, Address own, long incarnation) throws RequestException {
    ChangeMembersRequest request =
        ChangeMembersRequest.newBuilder()
            .setCluster(served.cluster())
            .putAdd(served.id().value(), own.toString())
            .setVote(true)
            .setIncarnation(incarnation)
            .build();
    ChangeMembersReply _ =
        ask("a member", member, MEMBERS_MAX, true, stub -> stub.changeMembers(request));
  }

  /// Passes a change of the members on to the leader.
  public void change(NodeId leader, ChangeMembersRequest request) throws RequestException {
    ChangeMembersRequest passed = request.toBuilder().setPassedOn(true).build();
    // The leader would refuse a repetition while it still works on the first attempt.
    ChangeMembersReply _ = ask(leader, MEMBERS_MAX, false, stub -> stub.changeMembers(passed));
  }

  private <T> T ask(
      NodeId node, Duration atMost, boolean repeatable, Function<AdminBlockingStub, T> question)
      throws RequestException {
    Address address = served.addressOf(node);
    if (address == null) {
      throw RequestException.noNode(node.value(), served.members().keySet());
    }
    return ask("node " + node, address, atMost, repeatable, question);
  }

  /// @param repeatable whether the request may safely arrive twice
  private <T> T ask(
      String node,
      Address address,
      Duration atMost,
      boolean repeatable,
      Function<AdminBlockingStub, T> question)
      throws RequestException {
    try {
      return repeatable
          ? channels.ask(address, atMost, AdminGrpc::newBlockingStub, question)
          : channels.askOnce(address, atMost, AdminGrpc::newBlockingStub, question);
    } catch (UnknownHostException e) {
      throw unreachable(node, address, "its name cannot be resolved");
    } catch (NoAnswerException e) {
      boolean late = e.status().getCode() == Status.Code.DEADLINE_EXCEEDED;
      String reason = late ? "no answer in time" : NodeRefusal.reason(e.status());
      throw e.sent() ? unanswered(node, address, reason) : unreachable(node, address, reason);
    } catch (StatusRuntimeException refused) {
      throw RequestException.of(refused);
    }
  }

  private static RequestException unanswered(String node, Address address, String why) {
    return new RequestException(
        ErrorCode.INDETERMINATE,
        "%s at %s got the request and did not answer: %s".formatted(node, address, why),
        "the change may have been made; check 'raftctl status', or repeat it, which is safe");
  }

  private static RequestException unreachable(String node, Address address, String why) {
    return new RequestException(
        ErrorCode.UNAVAILABLE,
        "%s at %s cannot be reached: %s".formatted(node, address, why),
        "check that it runs, and if its packets are blocked, unblock it at its operator port");
  }

  @Override
  public void close() {
    channels.close();
  }
}
