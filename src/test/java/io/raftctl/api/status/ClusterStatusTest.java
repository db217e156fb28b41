package io.raftctl.api.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The texts have the fields of release 0.2.0, in its order.
class ClusterStatusTest {
  private static final String HEALTHY =
      """
      {"cluster":"c","id":"1","address":"a:1","role":"leader","term":2,"commitIndex":9,\
      "appliedIndex":8,"lastIndex":9,"lastTerm":2,"firstIndex":1,"snapshotIndex":0,\
      "blocked":false,"leader":"1","blockedLinks":[],"formats":3,"droppedByFault":0}\
      """;

  private static final String TROUBLED =
      """
      {"cluster":"c","id":"2","address":"a:2","role":"follower","term":2,"commitIndex":5,\
      "appliedIndex":4,"lastIndex":6,"lastTerm":1,"firstIndex":3,"snapshotIndex":2,\
      "program":"hangs","damage":"entry 6 is lost","diskFull":true,"memoryFull":true,\
      "blocked":true,"leader":null,"blockedLinks":["2>1"],"rejoining":true,"awaitedTerms":[],\
      "membersWithOldFormats":["3"],"formats":3,"undropped":["3"],"droppedByFault":7,\
      "roundTripMicros":{"1":250},"name":"two","clientUrls":["http://a:3"]}\
      """;

  private static NodeReport report(String json) {
    return NodeReport.of(Json.object(json));
  }

  @Test
  void statusOfANodeIsWrittenAsItWasRead() {
    assertThat(JsonWriter.string(report(HEALTHY).json())).isEqualTo(HEALTHY);
    assertThat(JsonWriter.string(report(TROUBLED).json())).isEqualTo(TROUBLED);
  }

  @Test
  void silentNodeHasTheFieldsOfEveryStatusWithNull() {
    Map<String, String> addresses = new TreeMap<>(Map.of("1", "a:1", "3", "a:3"));
    Observation seen =
        new Observation(
            new TreeSet<>(addresses.keySet()),
            List.of(report(HEALTHY)),
            new TreeSet<>(List.of("3")));

    String json = JsonWriter.string(ClusterStatus.of("c", addresses, seen).json());

    assertThat(json)
        .isEqualTo(
            """
            {"cluster":"c","leader":"1","term":2,"nodes":[{"id":"1","address":"a:1",\
            "role":"leader","term":2,"commitIndex":9,"appliedIndex":8,"lastIndex":9,"lastTerm":2,\
            "firstIndex":1,"snapshotIndex":0,"blocked":false,"blockedLinks":[],"formats":3,\
            "droppedByFault":0,"lag":1,"reachable":true},{"id":"3","address":"a:3","role":null,\
            "term":null,"commitIndex":null,"appliedIndex":null,"lastIndex":null,"lastTerm":null,\
            "firstIndex":null,"snapshotIndex":null,"blocked":null,"blockedLinks":null,\
            "formats":null,"droppedByFault":null,"lag":null,"reachable":false}]}\
            """);
    assertThat(JsonWriter.string(ClusterStatus.of(Json.object(json)).json())).isEqualTo(json);
  }
}
