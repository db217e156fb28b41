package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.budget.Share;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Long replies whose values are read while they are sent.
class MessagePiecesTest {
  private static final RangeRequest REQUEST = RangeRequest.getDefaultInstance();
  private static final List<Integer> KEYS = IntStream.range(0, 100).boxed().toList();
  private static final int WIDE_WINDOW_BYTES = 4 << 20;

  private final SmallPort port;
  private volatile IntConsumer beforeRead = _ -> {};

  MessagePiecesTest() throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
            .addMethod(
                RpcMethod.withViews(KVGrpc.getRangeMethod()),
                ServerCalls.asyncUnaryCall((_, client) -> {
                  client.onNext(reply());
                  client.onCompleted();
                }))
            .build();
    port = new SmallPort(100, List.of(service));
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  /// Every tenth value is longer than a piece.
  private static byte[] content(int key) {
    byte[] content = new byte[key % 10 == 0 ? 100_000 : 300 + 77 * key];
    new SplittableRandom(key).nextBytes(content);
    return content;
  }

  private MessageView reply() {
    return MessageView.of(
        RangeResponse.getDefaultInstance(),
        RangeResponse.KVS_FIELD_NUMBER,
        KEYS,
        key ->
            new MessageView(
                KeyValue.getDefaultInstance(),
                KeyValue.VALUE_FIELD_NUMBER,
                List.of(new Value(key, beforeRead))));
  }

  private record Value(int key, IntConsumer beforeRead) implements LargeValue {
    @Override
    public int length() {
      return content(key).length;
    }

    @Override
    public byte[] read() {
      beforeRead.accept(key);
      return content(key);
    }
  }

  private Future<RangeResponse> range(int windowBytes) {
    return KVGrpc.newFutureStub(port.channel(windowBytes)).range(REQUEST);
  }

  private static void assertComplete(Future<RangeResponse> reply) throws Exception {
    assertThat(reply.get().getKvsList())
        .map(KeyValue::getValue)
        .isEqualTo(KEYS.stream().map(key -> ByteString.copyFrom(content(key))).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {64 << 10, WIDE_WINDOW_BYTES})
  void clientGetsAllValuesInOrder(int windowBytes) throws Exception {
    assertComplete(range(windowBytes));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 55, 99})
  void corruptValueEndsTheReadWithAnErrorThatClientsRetry(int corruptKey) {
    beforeRead =
        key -> {
          if (key == corruptKey) {
            throw new UnreadableValueException("corrupt");
          }
        };

    assertThatThrownBy(range(WIDE_WINDOW_BYTES)::get).cause().hasMessageStartingWith("UNAVAILABLE");
  }

  @Test
  void readAheadTakesAQuarterOfTheMemoryForReplies() throws Exception {
    CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    AtomicInteger reads = new AtomicInteger();
    beforeRead =
        _ -> {
          reads.incrementAndGet();
          diskAnswers.join();
        };

    var replies = Stream.generate(() -> range(WIDE_WINDOW_BYTES)).limit(6).toList();

    Await.until("all replies wait for the disk", () -> reads.get() == 6);
    assertThat(port.budget.used(Share.REPLIES))
        .isEqualTo(port.budget.limit(Share.REPLIES) / 4 + 5 * PieceSender.PIECE_BYTES);
    replies.getFirst().cancel(true);
    diskAnswers.complete(null);
    for (Future<RangeResponse> reply : replies.subList(1, 6)) {
      assertComplete(reply);
    }
  }
}
