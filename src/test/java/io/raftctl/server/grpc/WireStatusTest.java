package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.status.NodeReport;
import io.raftctl.proto.v1.StatusReply;
import org.junit.jupiter.api.Test;

class WireStatusTest {
  private static String json(StatusReply status) {
    assertThat(WireStatus.encode(WireStatus.decode(status)).getRejoining())
        .isEqualTo(status.getRejoining());
    return JsonWriter.string(WireStatus.decode(status).json());
  }

  /// All others have answered, but the node has lost its snapshot, too.
  @Test
  void nodeThatRejoinsAlwaysHasAwaitedTerms() throws Exception {
    StatusReply status = StatusReply.newBuilder().setId("1").setRejoining(true).build();
    JsonObject json = JsonParser.object().from(json(status));
    assertThat(json).containsEntry("awaitedTerms", new JsonArray());
    assertThat(NodeReport.of(json).conditions())
        .containsExactly(
            "node 1 has lost its term and vote; it does not vote or commit until it gets a snapshot"
                + " in place of its lost one");
    assertThat(json(StatusReply.newBuilder().setId("1").build())).doesNotContain("awaitedTerms");
  }
}
