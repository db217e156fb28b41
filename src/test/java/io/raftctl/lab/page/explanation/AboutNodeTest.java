package io.raftctl.lab.page.explanation;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.node.events.EventParser;
import io.raftctl.raft.NodeId;
import org.junit.jupiter.api.Test;

/// The explanation of a node's role. `PageAndExplainTest` compares it with that of the page.
class AboutNodeTest {
  /// Its links work again, but no message has passed them yet. Events do not show which nodes have
  /// answered a leader lately.
  @Test
  void leaderThatWasCutOffIsNotSaidToHaveAnswers() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":2,"leader":"1","due":600001,
          "wait":600000,"voters":["1","2","3"],"cut":["2","3"],"up":true}},
         {"at":1,"node":"2","now":{"term":2,"voters":["1","2","3"],"cut":["1"],"up":true}},
         {"at":1,"node":"3","now":{"term":2,"voters":["1","2","3"],"cut":["1"],"up":true}},
         {"at":500001,"node":"1","now":{"cut":[]}},
         {"at":500001,"node":"2","now":{"cut":[]}},
         {"at":500001,"node":"3","now":{"cut":[]}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    ExplainedRun run = new ExplainedRun();
    EventParser parser = new EventParser();
    events.forEach(event -> run.accept(parser.parse((JsonObject) event)));

    assertThat(run.node(new NodeId("1"), 528_001).sentences())
        .first()
        .extracting(Sentence::text)
        .isEqualTo(
            "It leads the cluster. Without answers from a majority it stops leading in 72 ms.");
  }
}
