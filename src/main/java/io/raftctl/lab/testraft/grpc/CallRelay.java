package io.raftctl.lab.testraft.grpc;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.grpc.Metadata;
import io.raftctl.api.ClusterException;
import io.raftctl.api.JsonData;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns each call between the nodes, and each reply, into a message for the network. The call or
/// the reply goes on only if the network delivers that message. Any thread may use this class.
final class CallRelay {
  /// Gets the messages for the network.
  interface Printer {
    void print(String from, String to, JsonObject body);
  }

  private final Schema schema;
  private final Printer printer;

  /// By their `msg_id`.
  private final Map<Long, PeerCall> calls = new ConcurrentHashMap<>();

  private final Map<Long, RawCalls.Reply> replies = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  /// A mistake in the setup that a thread of gRPC has found.
  private volatile @Nullable ClusterException problem;

  CallRelay(Schema schema, Printer printer) {
    this.schema = schema;
    this.printer = printer;
  }

  /// @throws ClusterException if a node has sent something that does not fit the schema
  void check() {
    ClusterException found = problem;
    if (found != null) {
      throw found;
    }
  }

  boolean hasSeenCall() {
    return !calls.isEmpty();
  }

  /// Whether this is the id of a call that no longer waits for a reply.
  boolean hasEnded(long callId) {
    PeerCall call = calls.get(callId);
    return call != null && !call.isOpen();
  }

  void accept(PeerCall call, GrpcNode sender) {
    call.startTimeout();
    handle(sender, () -> reportCall(call));
  }

  private void reportCall(PeerCall call) {
    MethodDescriptor method = methodOf(call);
    long id = lastId.incrementAndGet();
    calls.put(id, call);
    JsonData body = JsonData.of("type", method.getName()).and("msg_id", id);
    body.put("fields", MessageJson.of(method.getInputType(), call.request()));
    printer.print(call.from(), call.to(), body);
  }

  /// Sends on the call or the reply that a message of the network stands for.
  void deliver(JsonObject body, GrpcNode target) {
    long id = body.getLong("msg_id");
    if (body.has("in_reply_to")) {
      PeerCall call = requireNonNull(calls.get(body.getLong("in_reply_to")));
      call.finish(requireNonNull(replies.get(id)));
    } else {
      PeerCall call = requireNonNull(calls.get(id));
      call.deliver(
          target.peerChannel(), reply -> handle(target, () -> reportReply(id, call, reply)));
    }
  }

  /// An error confirms nothing, so it is not held back.
  private void reportReply(long callId, PeerCall call, RawCalls.Reply reply) {
    MethodDescriptor method = methodOf(call);
    if (!reply.status().isOk()) {
      String text = method.getName() + " failed with " + text(method, reply);
      printer.print(
          call.to(), Network.INIT_CLIENT, JsonData.of("type", "handler_failed").and("text", text));
      call.finish(reply);
      return;
    }
    long id = lastId.incrementAndGet();
    replies.put(id, reply);
    JsonData body = JsonData.of("type", method.getName() + "Reply").and("msg_id", id);
    body.put("in_reply_to", callId);
    body.put("fields", MessageJson.of(method.getOutputType(), reply.message()));
    printer.print(call.to(), call.from(), body);
  }

  /// Makes a client's call, and reports the answer as text.
  void callAsClient(
      MethodDescriptor method, byte[] request, GrpcNode target, Consumer<String> onAnswer) {
    RawCalls.call(
        target.clientChannel(),
        Schema.wireName(method),
        new Metadata(),
        request,
        reply -> handle(target, () -> onAnswer.accept(text(method, reply))));
  }

  private static String text(MethodDescriptor method, RawCalls.Reply reply) {
    return reply.status().isOk()
        ? JsonWriter.string(MessageJson.of(method.getOutputType(), reply.message()))
        : reply.status().getCode() + " " + Objects.toString(reply.status().getDescription(), "");
  }

  /// Handles a message of a process, unless that process has been killed.
  private void handle(GrpcNode sender, Runnable handler) {
    try {
      if (sender.isReady()) {
        handler.run();
      }
    } catch (ClusterException e) {
      problem = e;
    }
  }

  private MethodDescriptor methodOf(PeerCall call) {
    MethodDescriptor method = schema.method(call.wireName());
    String act = call.from() + " called " + Packet.excerpt(call.wireName());
    if (method == null) {
      throw ClusterException.unavailable(
          act + ", which is not in the schema", "add its file with another --grpc");
    }
    if (method.isClientStreaming() || method.isServerStreaming()) {
      throw ClusterException.unavailable(
          act + ", which is a stream", "use unary calls between the nodes");
    }
    return method;
  }
}
