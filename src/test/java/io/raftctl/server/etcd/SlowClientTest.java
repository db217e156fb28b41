package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.LeaderRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.testing.Await;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Streams whose client does not read. Their replies would fill the memory of the node.
class SlowClientTest {
  private OneNode one;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    one.store.beginRevisions();
  }

  @AfterEach
  void stop() {
    one.close();
  }

  private void proclaim(String value) {
    Request.Put put = Request.Put.of(Bytes.of("name/1"), Bytes.of(value));
    assertThat(one.store.apply(1, RequestFormat.encode(put)).ok()).isTrue();
  }

  @Test
  void observerGetsTheNextLeaderOnceItReads() {
    proclaim("first");
    Call call = new Call(ElectionGrpc.getObserveMethod());
    call.service.onMessage(
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("name")).build());
    call.service.onHalfClose();
    for (int reported = 0; reported < 3; reported++) {
      int before = reported;
      Await.until("the reply is due", () -> call.refused || call.replies.size() > before);
      assertThat(call.replies).hasSize(before);
      call.read();
      Await.until("the reply is sent", () -> call.replies.size() > before);
      call.pause();
      proclaim("next");
    }
    call.service.onCancel();
  }

  @Test
  void renewalsWaitUntilTheClientReads() {
    Call call = new Call(LeaseGrpc.getLeaseKeepAliveMethod());
    call.service.onMessage(LeaseKeepAliveRequest.newBuilder().setID(7).build());
    assertThat(call.requested).hasValue(1);
    call.read();
    assertThat(call.requested).hasValue(2);
    call.service.onCancel();
  }

  /// A call whose client reads nothing until [#read].
  private final class Call extends ServerCall<Object, Object> {
    private final Queue<Object> replies = new ConcurrentLinkedQueue<>();

    /// The number of messages that the service has requested.
    private final AtomicInteger requested = new AtomicInteger();

    private final MethodDescriptor<Object, Object> method;
    private final Listener<Object> service;
    private volatile boolean ready;

    /// Whether the service has found that the client does not read.
    private volatile boolean refused;

    @SuppressWarnings("unchecked") // The test sends requests of the right type.
    Call(MethodDescriptor<?, ?> wanted) {
      ServerMethodDefinition<Object, Object> served =
          (ServerMethodDefinition<Object, Object>)
              one.grpc.stream()
                  .map(service -> service.getMethod(wanted.getFullMethodName()))
                  .filter(Objects::nonNull)
                  .findFirst()
                  .orElseThrow();
      method = served.getMethodDescriptor();
      service = served.getServerCallHandler().startCall(this, new Metadata());
    }

    void read() {
      ready = true;
      service.onReady();
    }

    void pause() {
      ready = false;
      refused = false;
    }

    @Override
    public boolean isReady() {
      if (ready) {
        return true;
      }
      refused = true;
      return false;
    }

    @Override
    public void request(int messages) {
      requested.addAndGet(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object reply) {
      replies.add(reply);
    }

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
      return method;
    }
  }
}
