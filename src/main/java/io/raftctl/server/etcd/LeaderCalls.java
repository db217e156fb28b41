package io.raftctl.server.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Permissions;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.service.PeerChannels;
import io.raftctl.service.PeerChannels.NoAnswerException;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.store.keyspace.StoreException;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers calls that need the leader. Clients of etcd send such calls to any node, so a node that
/// does not lead passes them on.
///
/// A call that has certainly had no effect, or that may safely arrive twice, is tried again until
/// its time has run out. So an election only delays clients. If this node has cut its link to the
/// leader, a call waits until the link is healed or another node leads.
final class LeaderCalls {
  /// The time limit of a call, as in etcd. Clients may set a shorter one.
  private static final Duration TIME_MAX = Duration.ofSeconds(7);

  private static final Duration PAUSE = Duration.ofMillis(20);

  /// The interval at which a repeatable call to the leader checks whether another node leads now.
  private static final Duration LEADER_CHECK = Duration.ofMillis(100);

  private final ServedNode served;
  private final IoThread io;
  private final PeerChannels peers;
  private final long memberId;

  /// Writes that arrive now wait until this is complete.
  private volatile CompletableFuture<?> held = CompletableFuture.completedFuture(null);

  LeaderCalls(ServedNode served, PeerChannels peers, IoThread io) {
    this.served = served;
    this.io = io;
    this.peers = peers;
    this.memberId = EtcdIds.ofMember(served.id());
  }

  /// A request of a client, and the two ways to answer it.
  ///
  /// @param repeatable whether it may safely arrive twice, even without a [WriteId]
  /// @param quick whether the reply is made in constant time
  /// @param here answers on this node, if it leads
  /// @param service the service of the leader
  /// @param there sends the same request to the leader, and returns its reply
  /// @param batched sends it to the leader together with others; null if it needs a call of its own
  record Request<S, A>(
      boolean repeatable,
      boolean quick,
      LocalAnswer<A> here,
      Function<Channel, S> service,
      Function<S, A> there,
      @Nullable Batched<A> batched) {
    Request(
        boolean repeatable,
        boolean quick,
        LocalAnswer<A> here,
        Function<Channel, S> service,
        Function<S, A> there) {
      this(repeatable, quick, here, service, there, null);
    }
  }

  /// Sends a request to the leader together with those of other clients.
  @FunctionalInterface
  interface Batched<A> {
    void send(Address leader, Deadline deadline, Consumer<LeaderReply<A>> done);
  }

  /// Returns the reply of the leader, and may wait for it.
  @FunctionalInterface
  interface LeaderReply<A> {
    /// @throws StatusRuntimeException if the leader refuses the request
    A get() throws UnknownHostException, NoAnswerException;
  }

  /// Answers a request on this node.
  @FunctionalInterface
  interface LocalAnswer<A> {
    /// @param done called with the reply, on any thread
    /// @param failed called instead if the request was not done, or if its outcome is unknown
    void run(Duration timeout, Consumer<ReplyMaker<A>> done, Consumer<? super Answer> failed);
  }

  /// Makes a reply, which may take long.
  @FunctionalInterface
  interface ReplyMaker<A> {
    /// @throws StoreException if the store refuses the request
    /// @throws StatusRuntimeException for other refusals
    A make() throws StoreException;
  }

  /// Makes and sends a reply: a quick one on the thread that serves the sockets, any other one on a
  /// thread of its own.
  <A> void reply(ReplyMaker<A> maker, boolean quick, StreamObserver<A> client) {
    Runnable reply =
        () -> {
          try {
            client.onNext(maker.make());
            client.onCompleted();
          } catch (StoreException refusal) {
            client.onError(EtcdError.of(refusal.code()).toException());
          } catch (StatusRuntimeException refusal) {
            client.onError(refusal);
          } catch (RuntimeException e) {
            client.onError(RequestException.failed(e).toException());
            // The thread that serves the sockets would not print it.
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
          }
        };
    if (quick) {
      io.execute(reply);
    } else {
      Thread.ofVirtual().name("reply").start(reply);
    }
  }

  /// Lets the writes that arrive from now on wait until a read has ended, in whichever way.
  synchronized void holdWritesUntil(CompletableFuture<?> read) {
    held = CompletableFuture.allOf(held, read).exceptionally(_ -> null);
  }

  /// Answers a request on this node or on the leader.
  <S extends AbstractStub<S>, A> void answer(Request<S, A> request, StreamObserver<A> client) {
    if (client instanceof ServerCallStreamObserver<A> stream) {
      // Without a handler, an answer to a client that is gone would throw an exception.
      stream.setOnCancelHandler(() -> {});
    }
    if (LearnerRefusal.isCurrent()) {
      client.onError(EtcdError.NOT_FOR_LEARNERS.toException());
      return;
    }
    Deadline limit = Deadline.after(TIME_MAX.toNanos(), TimeUnit.NANOSECONDS);
    Deadline ofClient = Context.current().getDeadline();
    Call<S, A> call =
        new Call<>(
            request,
            client,
            ofClient == null ? limit : limit.minimum(ofClient),
            PassedOn.isCurrent());
    CompletableFuture<?> release = held;
    if (request.repeatable || release.isDone()) {
      call.run();
    } else {
      var _ = release.thenRun(() -> io.execute(call::runAfterHold));
    }
  }

  private final class Call<S extends AbstractStub<S>, A> {
    private final Request<S, A> request;
    private final StreamObserver<A> client;
    private final Deadline deadline;
    private final boolean passedOn;
    private final Context context = Context.current();
    private final Permissions permissions = CallAccess.current();
    private final @Nullable RequestId id = WriteId.current();

    /// Whether this is a later attempt. Only the thread `io` sets it.
    private boolean hasWaited;

    Call(Request<S, A> request, StreamObserver<A> client, Deadline deadline, boolean passedOn) {
      this.request = request;
      this.client = client;
      this.deadline = deadline;
      this.passedOn = passedOn;
    }

    void run() {
      NodeId known = served.node().status().leader();
      Address leader = served.addressOf(known);
      if (passedOn || known == null || leader == null || served.id().equals(known)) {
        request.here.run(
            left(),
            maker -> reply(() -> ifStillAllowed(maker.make()), request.quick, client),
            this::failed);
      } else if (served.faults().cutsTo(known)) {
        tryAgain();
      } else if (request.batched != null && fitsIntoBatch()) {
        request.batched.send(leader, deadline, this::passBack);
      } else {
        Thread.ofVirtual().name("to-leader").start(() -> passBack(() -> ask(known, leader)));
      }
    }

    private void runAfterHold() {
      if (deadline.isExpired()) {
        client.onError(EtcdError.TIMED_OUT.toException());
      } else {
        runAgain();
      }
    }

    private void runAgain() {
      hasWaited = true;
      run();
    }

    /// A batch has no headers for the id or the prefix of a single request. It has the latest
    /// deadline of its requests, which is too late for one that has waited already.
    private boolean fitsIntoBatch() {
      return id == null && permissions.prefix().isEmpty() && !hasWaited;
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    /// Called by threads of the node.
    private void failed(Answer answer) {
      switch (answer) {
        case Answer.NotLeader _ when passedOn ->
            client.onError(served.problem(answer).toException());
        case Answer.NotLeader _ -> tryAgain();
        case Answer.Unavailable _ when served.node().halted() != null ->
            client.onError(EtcdError.STOPPED.toException());
        case Answer.Unavailable(_, boolean isFull) when isFull ->
            client.onError(EtcdError.NO_SPACE.toException());
        case Answer.Unavailable _ -> tryAgain();
        case Answer.Denied(String reason, String hint) ->
            client.onError(EtcdError.NOT_CAPABLE.toException(reason + "; " + hint));
        case Answer.Indeterminate _ when repeatable() -> tryAgain();
        case Answer.Indeterminate _ -> client.onError(EtcdError.TIMED_OUT.toException());
        case Answer.Known _ -> client.onError(served.problem(answer).toException());
        case Answer.Done done -> throw new AssertionError("not a failure: " + done);
      }
    }

    /// The reply of the leader with the id of this node in its header. Clients compare the ids to
    /// see which node they are connected to.
    @SuppressWarnings("unchecked") // A builder creates messages of the same type.
    private A fromHere(A reply) {
      Message message = (Message) reply;
      FieldDescriptor field = message.getDescriptorForType().findFieldByName("header");
      ResponseHeader header = (ResponseHeader) message.getField(field);
      ResponseHeader own = header.toBuilder().setMemberId(memberId).build();
      return (A) message.toBuilder().setField(field, own).build();
    }

    /// A read may have waited for seconds, and shows the keys after that time. A write gets its
    /// reply in any case, because a refusal would say that it was not done.
    ///
    /// @throws StatusRuntimeException if the client has lost its permission meanwhile
    private A ifStillAllowed(A reply) {
      if (request.repeatable) {
        context.run(CallAccess::checkAgain);
      }
      return reply;
    }

    private boolean repeatable() {
      return request.repeatable || id != null;
    }

    /// A stub for the same call to the leader. Like clients of etcd, it takes replies of any size.
    private S headed(S stub) {
      S marked = PassedOn.mark(permissions, stub).withMaxInboundMessageSize(Integer.MAX_VALUE);
      return id == null ? marked : WriteId.attach(id, marked);
    }

    private void tryAgain() {
      if (deadline.timeRemaining(TimeUnit.NANOSECONDS) > PAUSE.toNanos()) {
        io.schedule(PAUSE, this::runAgain);
      } else {
        client.onError(EtcdError.TIMED_OUT.toException());
      }
    }

    private A ask(NodeId node, Address leader) throws UnknownHostException, NoAnswerException {
      Function<S, A> question = stub -> request.there.apply(headed(stub));
      if (!repeatable()) {
        return peers.askOnce(leader, left(), request.service, question);
      }
      Context.CancellableContext asking = Context.ROOT.withCancellation();
      Context outer = asking.attach();
      try {
        cancelAtNextLeader(node, asking);
        return peers.ask(leader, left(), request.service, question);
      } finally {
        asking.detachAndCancel(outer, null);
      }
    }

    /// A leader that is paused, or whose host is down, neither answers nor closes the connection.
    private void cancelAtNextLeader(NodeId asked, Context.CancellableContext asking) {
      io.schedule(
          LEADER_CHECK,
          () -> {
            NodeId now = served.node().status().leader();
            if (now != null && !now.equals(asked)) {
              asking.close();
            } else if (!asking.isCancelled()) {
              cancelAtNextLeader(asked, asking);
            }
          });
    }

    /// Gives the reply of the leader to the client, or tries again.
    private void passBack(LeaderReply<A> reply) {
      try {
        client.onNext(ifStillAllowed(fromHere(reply.get())));
        client.onCompleted();
      } catch (UnknownHostException e) {
        tryAgain();
      } catch (NoAnswerException e) {
        if (repeatable() || !e.sent()) {
          tryAgain();
        } else {
          client.onError(EtcdError.CONNECTION_LOST.toException());
        }
      } catch (StatusRuntimeException refusal) {
        if (NodeRefusal.code(refusal).equals(ErrorCode.NOT_LEADER.text())) {
          tryAgain();
        } else {
          client.onError(refusal);
        }
      } catch (RejectedExecutionException closed) {
        // The node is stopping, and has closed the connection of the client too.
      }
    }
  }
}
