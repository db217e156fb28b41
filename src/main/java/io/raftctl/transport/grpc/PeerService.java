package io.raftctl.transport.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.security.CertifiedName;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.RefusalKind;
import io.raftctl.transport.grpc.ClusterCheck.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives messages from peers. It checks the sender and the receiver of a batch before it reads
/// any message, so that no term of another cluster reaches this node.
public final class PeerService extends PeerGrpc.PeerImplBase {
  private static final int NAME_CHARS_MAX = 64;
  private static final int REASON_CHARS_MAX = 300;

  private final String cluster;
  private final NodeId self;
  private final ClusterCheck admission;
  private final LinkFaults faults;
  private final MessageCounts traffic;
  private final MessageDelay delay;
  private final Consumer<Input.Received> node;
  private final RateLimitedLog limitedLog;

  /// @param admission decides which nodes of this cluster may send messages
  /// @param delay holds back the messages on their way to `node`
  /// @param node takes the messages and never waits
  /// @param log takes a line when a node is refused, at a limited rate
  public PeerService(
      String cluster,
      NodeId self,
      ClusterCheck admission,
      LinkFaults faults,
      MessageCounts traffic,
      MessageDelay delay,
      Consumer<Input.Received> node,
      Consumer<String> log) {
    this.cluster = cluster;
    this.self = self;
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

  /// The reason why this batch is not for this node, or null. Both nodes log it after the mention
  /// of the sender, so "its" always refers to the sender.
  private @Nullable Refusal foreign(PeerBatch batch) {
    if (!batch.getCluster().equals(cluster)) {
      String why = "its cluster is '%s', not '%s'".formatted(shown(batch.getCluster()), cluster);
      return new Refusal(RefusalKind.OTHER_CLUSTER, why);
    }
    if (!batch.getTo().equals(self.value())) {
      String why =
          "its messages are for node '%s', but the receiver is node '%s'"
              .formatted(shown(batch.getTo()), self);
      return new Refusal(RefusalKind.OTHER, why);
    }
    if (!NodeId.isLegal(batch.getFrom()) || batch.getFrom().equals(self.value())) {
      String why =
          "its id '%s' is invalid, or that of the receiver".formatted(shown(batch.getFrom()));
      return new Refusal(RefusalKind.OTHER, why);
    }
    return null;
  }

  private List<Message> decode(PeerBatch batch) {
    NodeId from = new NodeId(batch.getFrom());
    List<Message> messages = new ArrayList<>(batch.getMessagesCount());
    for (PeerMessage message : batch.getMessagesList()) {
      messages.add(MessageCodec.decode(message, from, self));
    }
    return messages;
  }

  private void deliver(NodeId from, long incarnation, int formats, List<Message> messages) {
    for (Message message : messages) {
      if (faults.cutsFrom(from)) {
        traffic.droppedByFault().increment();
      } else {
        traffic.received().increment();
        node.accept(new Input.Received(message, incarnation, formats));
      }
    }
  }

  /// One stream from one peer, on the thread that serves its connection.
  private final class Inbound implements StreamObserver<PeerBatch> {
    private final StreamObserver<Arrived> answers;
    private final @Nullable CertifiedName caller = ShownCertificate.current();
    private @Nullable Address address;
    private long incarnation = NodeIncarnation.UNKNOWN;
    private int formats = FormatVersion.FIRST;
    private boolean ended;

    Inbound(StreamObserver<Arrived> answers) {
      this.answers = answers;
    }

    @Override
    public void onNext(PeerBatch batch) {
      if (ended) {
        return;
      }
      Refusal foreign = foreign(batch);
      if (foreign != null) {
        refuse(Status.FAILED_PRECONDITION, batch, foreign);
        return;
      }
      NodeId from = new NodeId(batch.getFrom());
      try {
        if (!batch.getAddress().isEmpty()) {
          address = Address.parse(batch.getAddress());
        }
        if (batch.getIncarnation() != NodeIncarnation.UNKNOWN) {
          incarnation = batch.getIncarnation();
          formats = batch.getFormats();
        }
      } catch (IllegalArgumentException malformed) {
        refuseInvalid(batch, "it sent an invalid address");
        return;
      }
      Refusal refusal = admission.refusal(from, incarnation, address, caller);
      if (refusal != null) {
        Status status =
            refusal.kind() == RefusalKind.EXCLUDED
                ? Status.PERMISSION_DENIED
                : Status.FAILED_PRECONDITION;
        refuse(status, batch, refusal);
        return;
      }
      traffic.of(from).receivedBytes().add(batch.getSerializedSize());
      List<Message> messages;
      try {
        messages = decode(batch);
      } catch (IllegalArgumentException malformed) {
        String reason = shown(String.valueOf(malformed.getMessage()), REASON_CHARS_MAX);
        refuseInvalid(batch, "it sent an invalid message: " + reason);
        return;
      }
      long sender = incarnation;
      int understood = formats;
      delay.oneWay(() -> deliver(from, sender, understood, messages));
      if (batch.getAsk() != 0) {
        // The peer measures the time of both ways by this answer.
        delay.bothWays(() -> answer(batch.getAsk()));
      }
    }

    private void answer(long ask) {
      if (!ended) {
        answers.onNext(Arrived.newBuilder().setAsk(ask).build());
      }
    }

    private void refuseInvalid(PeerBatch batch, String why) {
      refuse(Status.INVALID_ARGUMENT, batch, new Refusal(RefusalKind.OTHER, why));
    }

    private void refuse(Status status, PeerBatch batch, Refusal refusal) {
      ended = true;
      traffic.refused().increment();
      limitedLog.log("refused node '" + shown(batch.getFrom()) + "': " + refusal.why());
      Status explained = status.withDescription(refusal.why());
      answers.onError(NodeRefusal.refusal(explained, "refused", "", refusal.kind()));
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

  /// Text from an unknown sender, in a form that is safe for a line of the log.
  private static String shown(String text) {
    return shown(text, NAME_CHARS_MAX);
  }

  private static String shown(String text, int charsMax) {
    String front = text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    return front.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
