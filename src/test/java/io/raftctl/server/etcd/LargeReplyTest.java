package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.ResultFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Writes that return large keys.
class LargeReplyTest {
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setRangeEnd(ByteString.copyFromUtf8("l"))
          .build();

  private OneNode one;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    one.store.beginRevisions();
    for (int key = 0; key < 5; key++) {
      String put = "put k" + key + " " + "x".repeat(300_000);
      assertThat(one.store.apply(1, put.getBytes(UTF_8)).ok()).isTrue();
    }
  }

  @AfterEach
  void stop() {
    one.close();
  }

  /// All nodes make the reply of a write, so a large one could end all of them.
  @Test
  void writeIsRefusedIfItReadsTooMuch() {
    Request.Operation read = StoreRequests.range(ALL);
    Request.Operation write = Request.Put.of(Bytes.of("new"), Bytes.EMPTY);
    List<Request.Operation> operations = new ArrayList<>(Collections.nCopies(8, read));
    operations.add(write);
    Request txn = new Request.Txn(List.of(), operations, List.of());
    Reply reply = one.store.apply(1, RequestFormat.encode(txn));
    assertThatThrownBy(() -> ResultFormat.decode(reply)).hasMessage("RESULT_TOO_LARGE");
    assertThat(Objects.requireNonNull(one.store.keySpace()).get(Bytes.of("new"))).isNull();
  }

  @Test
  void deletionIsRefusedIfItReturnsTooMuch() {
    for (int key = 5; key < 40; key++) {
      String put = "put k" + key + " " + "x".repeat(300_000);
      assertThat(one.store.apply(1, put.getBytes(UTF_8)).ok()).isTrue();
    }
    Request delete = new Request.DeleteRange(KeyRange.prefix(Bytes.of("k")), true);
    Reply reply = one.store.apply(1, RequestFormat.encode(delete));
    assertThatThrownBy(() -> ResultFormat.decode(reply)).hasMessage("RESULT_TOO_LARGE");
    assertThat(Objects.requireNonNull(one.store.keySpace()).get(Bytes.of("k1"))).isNotNull();
  }
}
