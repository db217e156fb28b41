package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.RangeResponse;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LazyMessageTest {
  private static final RangeResponse REST = RangeResponse.newBuilder().setCount(3).build();

  private static KeyValue pair(int valueBytes) {
    ByteString value = ByteString.copyFromUtf8("v".repeat(valueBytes));
    return KeyValue.newBuilder().setVersion(7).setValue(value).setLease(-1).build();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000, 1 << 20})
  void piecesOfAnySizeMakeTheSameMessage(int pieceBytes) throws Exception {
    List<Integer> sizes = List.of(0, 20_000, 100, 9000);
    RangeResponse whole =
        REST.toBuilder().addAllKvs(sizes.stream().map(LazyMessageTest::pair).toList()).build();
    MessageView view = MessageView.of(REST, 2, sizes, LazyMessageTest::pair);
    for (Object reply : List.of(whole, view)) {
      LazyMessage message = LazyMessage.ofReply(reply);
      LazyMessage.Reader reader = message.reader();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      while (bytes.size() < message.length()) {
        ByteBuf piece =
            Unpooled.buffer((int) Math.min(pieceBytes, message.length() - bytes.size()));
        reader.fill(piece);
        piece.readBytes(bytes, piece.readableBytes());
      }
      assertThat(RangeResponse.parseFrom(bytes.toByteArray())).isEqualTo(whole);
    }
  }

  @Test
  void elementsAreMadeOnlyWhenTheirBytesAreSent() {
    AtomicInteger made = new AtomicInteger();
    MessageView view =
        MessageView.of(
            REST,
            2,
            Collections.nCopies(1000, 1000),
            size -> {
              made.incrementAndGet();
              return pair(size);
            });
    LazyMessage message = LazyMessage.ofReply(view);
    made.set(0);
    message.reader().fill(Unpooled.buffer(2500));
    assertThat(made).hasValue(3);
  }
}
