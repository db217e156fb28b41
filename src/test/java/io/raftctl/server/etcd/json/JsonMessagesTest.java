package io.raftctl.server.etcd.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.server.connection.MessageView;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonMessagesTest {
  private static KeyValue pair(int valueBytes) {
    ByteString value = ByteString.copyFromUtf8("?".repeat(valueBytes));
    return KeyValue.newBuilder().setModRevision(7).setValue(value).setLease(-1).build();
  }

  @Test
  void longMessageAndItsViewHaveTheTextThatProtobufPrints() throws Exception {
    List<KeyValue> pairs = List.of(pair(0), pair(20_000), pair(5), pair(9216));
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(9).build();
    RangeResponse rest = RangeResponse.newBuilder().setHeader(header).setMore(true).build();
    RangeResponse whole = rest.toBuilder().addAllKvs(pairs).build();
    String expected =
        JsonFormat.printer()
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace()
            .print(whole);
    for (Object reply : List.of(whole, new MessageView(rest, 2, pairs))) {
      StringBuilder text = new StringBuilder();
      JsonMessages.print(reply, text);
      assertThat(text).hasToString(expected);
    }
  }
}
