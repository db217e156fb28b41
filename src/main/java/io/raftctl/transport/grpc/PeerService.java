package io.raftctl.transport.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerCheck;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Receives messages from peers. It checks the sender and the receiver of a batch before it reads
/// any message, so that no term of another cluster reaches this node.
public final class PeerService extends PeerGrpc.PeerImplBase {
  /// The code of its refusals.
  static final String REFUSED = "refused";

  private static final int REASON_CHARS_MAX = 300;

  private final Function<NodeId, Greeting> own;
  private final PeerCheck admission;
  private final LinkFaults faults;
  private final MessageCounts traffic;
  private final MessageDelay delay;
  private final Consumer<Input.Received> node;
  private final RateLimitedLog limitedLog;

  /// @param own the greeting with which this node answers a sender
  /// @param admission decides which nodes may send messages
  /// @param delay holds back the messages on their way to `node`
  /// @param node takes the messages and never waits
  /// @param log takes a line about an invalid batch, at a limited rate
  public PeerService(
      Function<NodeId, Greeting> own,
      PeerCheck admission,
      LinkFaults faults,
      MessageCounts traffic,
      MessageDelay delay,
      Consumer<Input.Received> node,
      Consumer<String> log) {
    this.own = own;
    this.admission = admission;
    this.faults = faults;
    this.traffic = traffic;
    this.delay = delay;
    this.node = node;
    this.limitedLog = new RateLimitedLog(log);
  }

  @Override
  public StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> answers) {
    return new Inbound(answers);
  }

  /// A corrupt message counts as lost, so Raft sends its entries again.
  private List<Message> decode(PeerBatch batch, NodeId from, NodeId self) {
    List<Message> messages = new ArrayList<>(batch.getMessagesCount());
    for (PeerMessage message : batch.getMessagesList()) {
      try {
        messages.add(MessageCodec.decode(message, from, self));
      } catch (MessageCodec.CorruptEntryException e) {
        traffic.corruptMessages().arrived(from, System.nanoTime());
      }
    }
    return messages;
  }

  private void deliver(Greeting sender, List<Message> messages) {
    for (Message message : messages) {
      if (faults.cutsFrom(sender.id())) {
        traffic.droppedByFault().increment();
      } else {
        traffic.received().increment();
        node.accept(sender.with(message));
      }
    }
  }

  /// One stream from one peer, on the thread that serves its connection.
  private final class Inbound implements StreamObserver<PeerBatch> {
    private final StreamObserver<Arrived> answers;
    private final @Nullable CertifiedName caller = ShownCertificate.current();
    private @Nullable Greeting sender;

    /// The last greeting that this node has sent on the stream.
    private @Nullable Greeting sent;

    private boolean ended;

    Inbound(StreamObserver<Arrived> answers) {
      this.answers = answers;
    }

    @Override
    public void onNext(PeerBatch batch) {
      if (ended) {
        return;
      }

      Greeting from;
      try {
        from = senderOf(batch);
      } catch (IllegalArgumentException malformed) {
        Status status =
            NodeId.isLegal(batch.getFrom()) ? Status.INVALID_ARGUMENT : Status.FAILED_PRECONDITION;
        refuseInvalid(status, batch, "it sent an invalid id, address or identity");
        return;
      }
      Greeting self = own.apply(from.id());
      greet(self);
      PeerRefusal refusal = admission.refusal(from, batch.getTo(), caller);
      if (refusal == null) {
        accept(batch, from, self.id());
      } else if (refusal.kind() != RefusalKind.UNDECIDED) {
        boolean isRemoved = refusal.kind() == RefusalKind.EXCLUDED;
        refuse(isRemoved ? Status.PERMISSION_DENIED : Status.FAILED_PRECONDITION, refusal);
      }
      if (batch.getAsk() != 0) {
        // The peer measures the time of both ways by this answer.
        delay.bothWays(() -> answer(batch.getAsk()));
      }
    }

    /// Sends this node's greeting if it has changed.
    private void greet(Greeting now) {
      if (!now.equals(sent)) {
        sent = now;
        answers.onNext(
            Arrived.newBuilder()
                .setReceiver(GreetingCodec.encode(now, PeerBatch.newBuilder()))
                .build());
      }
    }

    private Greeting senderOf(PeerBatch batch) {
      if (sender == null
          || !batch.getAddress().isEmpty()
          || !sender.cluster().equals(batch.getCluster())
          || !sender.id().value().equals(batch.getFrom())) {
        sender = GreetingCodec.decode(batch);
      }
      return sender;
    }

    private void accept(PeerBatch batch, Greeting from, NodeId self) {
      traffic.of(from.id()).receivedBytes().add(batch.getSerializedSize());
      List<Message> messages;
      try {
        messages = decode(batch, from.id(), self);
      } catch (IllegalArgumentException malformed) {
        String reason = PeerRefusal.shown(String.valueOf(malformed.getMessage()), REASON_CHARS_MAX);
        refuseInvalid(Status.INVALID_ARGUMENT, batch, "it sent an invalid message: " + reason);
        return;
      }
      delay.oneWay(() -> deliver(from, messages));
    }

    private void answer(long ask) {
      if (!ended) {
        answers.onNext(
            Arrived.newBuilder().setAsk(ask).setClockMillis(System.currentTimeMillis()).build());
      }
    }

    private void refuseInvalid(Status status, PeerBatch batch, String why) {
      limitedLog.log("refused node '" + PeerRefusal.shown(batch.getFrom()) + "': " + why);
      refuse(status, new PeerRefusal(RefusalKind.OTHER, why));
    }

    private void refuse(Status status, PeerRefusal refusal) {
      ended = true;
      traffic.refused().increment();

      Status explained = status.withDescription(refusal.why());
      answers.onError(NodeRefusal.refusal(explained, REFUSED, "", refusal.kind()));
    }

    @Override
    public void onError(Throwable error) {
      ended = true;
    }

    @Override
    public void onCompleted() {
      if (!ended) {
        ended = true;
        answers.onCompleted();
      }
    }
  }
}
