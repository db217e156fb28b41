package io.raftctl.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.api.status.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Node 1 leads nodes 2 and 3. Each test changes fields of their healthy reports.
class ClusterHealthTest {
  private static final List<String> IDS = List.of("1", "2", "3");

  /// @param changes such as `2.freeBytes=5`, or `1>2.lag=7` for the view of a peer
  private static ClusterHealth health(String changes, String... answering)
      throws JsonParserException {
    List<NodeHealth> nodes = new ArrayList<>();
    for (String id : answering.length == 0 ? IDS : List.of(answering)) {
      List<JsonObject> peers = new ArrayList<>();
      for (String peer : IDS.stream().filter(it -> !it.equals(id)).toList()) {
        peers.add(
            changed(
                JsonData.of("id", peer).and("address", "db:1").and("clockAheadMillis", 0),
                id + ">" + peer,
                changes));
      }
      JsonObject json =
          JsonData.of("id", id)
              .and("role", id.equals("1") ? "leader" : "follower")
              .and("leader", "1")
              .and("version", "0.8.0")
              .and("heapBytes", 3000)
              .and("voters", new JsonArray(IDS))
              .and("peers", new JsonArray(peers));
      changed(json, id, changes);
      if (json.has("duty")) {
        json.put("millis", 7_000);
        json.put("duties", new JsonArray(List.of(new JsonObject(json))));
      }
      json.put("space", new JsonObject(json));
      json.put("progress", new JsonObject(json));
      nodes.add(new NodeHealth(NodeReport.of(json), Measurements.of(json)));
    }
    return new ClusterHealth(
        new TreeMap<>(Map.of("1", "db1:1", "2", "db2:1", "3", "db3:1")), nodes);
  }

  private static JsonObject changed(JsonObject json, String owner, String changes)
      throws JsonParserException {
    for (String change : changes.split(" ", -1)) {
      String[] parts = change.split("[.=]", 3);
      if (parts[0].equals(owner)) {
        json.put(
            parts[1],
            parts[1].equals("failure")
                ? JsonData.of("cause", parts[2])
                : parts[1].equals("duty") ? parts[2] : JsonParser.any().from(parts[2]));
      }
    }
    return json;
  }

  /// A tolerance of -1 means that writes do not work.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1.alarm=true | -1 | alarm | etcdctl alarm disarm
          2.damage="entry7" | 1 | corrupt-data | entry7
          2.awaitedTerms=["3"] | 0 | lost-vote | Node 2
          2.diskFull=true 1>2.stalledMillis=5000 | 0 | disk-full | node 2 is full
          2.freeBytes=1073741824 2.snapshotBytes=536870912 | 1 | disk-nearly-full | 1.0GiB are free
          2.freeBytes=52428800 | 1 | disk-nearly-full | 50.0MiB are free
          1.memoryFull=true 1.heapUsedBytes=2100 | -1 | heap-full | -Xmx
          3.heapUsedBytes=1700 | 1 | heap-nearly-full | node 3
          1.memoryFull=true 1.quotaPercent=97 | -1 | quota-full | 97%
          1.quotaPercent=80 2.quotaPercent=80 | 1 | quota-nearly-full | 80%
          1.duty=run-program | -1 | program-fails | --exec
          3.blocked=true 1>3.failure=timeout | 0 | blocked | raftctl unblock 3
          1>3.failure=dns 2>3.failure=dns | 0 | unreachable | getent hosts db3
          1>3.failure=tls 2>3.failure=tls 3>1.failure=tls | 0 | unreachable | cannot reach node 3
          1>3.failure=identity | 0 | wrong-identity | Keep all data
          2>3.failure=timeout | 0 | one-way-link | Node 2 cannot reach node 3
          2>3.failure=timeout 3>2.failure=timeout | 0 | unreachable | fails too
          1>3.behindMillis=9000 | 0 | lagging-follower | has not kept up for 9 s
          1.firstIndex=50 1.lastIndex=60 2.lastIndex=49 | 0 | lagging-follower | Node 3 is so far
          1>3.recentRestarts=3 2>3.recentRestarts=4 | 1 | frequent-restarts | restarted 3 times
          1>3.latePercent=40 1.retransmittedPercent=9 | 0 | packet-loss | 40% were late
          2>1.failure=certificate 2>3.failure=certificate | 0 | wrong-certificate | Give node 2
          2.diskFull=true 2.freeBytes=2147483648 | 0 | disk-full | although 2.0GiB are free
          3.duty=run 3.slowSyncMillis=300 1>3.behindMillis=4000 | 0 | not-running | Node 3 did not
          3.duty=run | 0 | not-running | for 7 s of the last 10 s
          2.duty=save-snapshots 2.error="denied" | 1 | snapshots-fail | snapshots for 7 s: denied
          2.duty=follow 2.error="denied" 1>2.stalledMillis=5000 | 0 | stalled-follower | denied
          2.duty=accept-connections 2.error="full" | 1 | connection-limit | open files
          2.duty=receive 2.error="3" | 1 | corrupt-messages | corrupt messages in the last 7 s: 3
          2.duty=write-log-lines | 1 | blocked-output | to its standard error for 7 s
          2.duty=agree 2.error="entry7" | 1 | program-diverges | entry7
          3.slowSyncMillis=300 | 1 | slow-disk | 300 ms
          3.duty=append | 0 | slow-disk | for 7 s
          1>3.stalledMillis=5000 | 0 | stalled-follower | 1472 db'
          1.duty=apply | -1 | stalled-apply | for 7 s
          1>3.lag=200000 | 1 | lagging-follower | 200000 entries
          1.roundTripMicros={"2":900000} | 1 | slow-link | 900 ms
          3>1.clockAheadMillis=-6000 3>2.clockAheadMillis=-6000 | 1 | clock-skew | 6 s behind
          1.recentLeaderChanges=4 2.recentLeaderChanges=5 | 1 | frequent-elections | elected 4 times
          2.certificates=[{"expiryMillis":9000}] | 1 | certificate-expiry | expires on
          2.duty=accept-requests 2.error="watches" | 1 | connection-limit | leak streams
          1.electionTimeoutMillis=500 3.electionTimeoutMillis=9000 | 1 | mixed-timeouts | 3 is 9 s
          2.version="0.7.0" | 1 | mixed-versions | node 2 runs 0.7.0
          """)
  void problemHasOneFinding(String changes, int tolerance, String code, String text)
      throws JsonParserException {
    ClusterHealth health = ClusterHealth.of(Json.object(JsonWriter.string(health(changes).json())));

    assertThat(health.findings()).extracting(it -> it.kind().code()).containsExactly(code);
    assertThat(health.findings().getFirst().toString()).contains(text);
    assertThat(health.quorum().writesWork() ? health.quorum().failureTolerance() : -1)
        .isEqualTo(tolerance);
  }

  @Test
  void stoppingNodeIsNoSpareAlthoughItStillStoresEntries() throws JsonParserException {
    for (ClusterHealth health : List.of(health("3.state=\"stopping\""), health("", "1", "2"))) {
      assertThat(health.quorum().summary()).endsWith("writes work, but no more nodes can fail.");
    }
  }

  @ParameterizedTest
  @CsvSource({"PROMPT, Type 'start 3'", "SHELL, raftctl start 3", "PAGE, press Start"})
  void remediesOfALocalClusterNameItsOwnControls(Controls controls, String remedy)
      throws JsonParserException {
    ClusterHealth health = health("1>3.failure=refused 2>3.failure=refused", "1", "2");

    assertThat(health.findings().toString()).contains("systemctl");
    assertThat(health.with(controls).findings().toString())
        .contains(remedy)
        .doesNotContain("systemctl", "member remove");
  }

  @Test
  void removalIsNoRemedyWithoutAMajority() throws JsonParserException {
    ClusterHealth health = health("1>3.failure=refused 1>2.stalledMillis=5000", "1", "2");

    assertThat(health.findings().toString()).contains("recover").doesNotContain("member remove");
  }

  @Test
  void partitionHasOneFindingWhoseRemedyHealsAllLinks() throws JsonParserException {
    ClusterHealth health = health("2.blockedLinks=[\"2>3\"] 3.blockedLinks=[\"3>2\"]");

    assertThat(health.findings())
        .singleElement()
        .asString()
        .contains("2>3, 3>2", "'raftctl unblock 2', then 'raftctl unblock 3'");
  }

  @Test
  void jointConfigurationNeedsBothMajorities() throws JsonParserException {
    String joint = "1.oldVoters=[\"1\",\"3\"] 1.lastIndex=9";

    assertThat(health(joint).quorum().failureTolerance()).isZero();
    assertThat(health(joint + " 1>3.failure=refused", "1", "2").quorum().summary())
        .contains("a majority of the old voters and one of the new");
  }

  @Test
  void lateAnswersOrRetransmissionsAloneAreNoPacketLoss() throws JsonParserException {
    assertThat(health("1>3.latePercent=40 2.retransmittedPercent=9").findings()).isEmpty();
  }

  @Test
  void refusalWithoutALostDiskGetsNoAdviceToRejoin() throws JsonParserException {
    assertThat(health("1>3.failure=identity").findings().toString()).doesNotContain("--rejoin");
  }

  @Test
  void reportWithoutDutiesIsNotTakenForAHealthyOne() throws JsonParserException {
    JsonObject json = health("1.duty=apply").json();
    json.getArray("nodes").getObject(0).getObject("measurements").remove("duties");

    assertThat(ClusterHealth.of(json)).isNull();
  }

  @Test
  void nodeOfAnotherHistoryDoesNotCompleteTheView() throws JsonParserException {
    ClusterHealth third = health("", "3");
    assertThat(health("1>3.failure=timeout", "1", "2").completedBy(third).nodes()).hasSize(3);
    assertThat(health("1>3.failure=identity", "1", "2").completedBy(third).nodes()).hasSize(2);
  }

  @Test
  void manualListsEachFinding() throws IOException {
    Path page = Path.of(System.getProperty("raftctl.basedir"), "docs/operate/monitoring.md");
    assertThat(Files.readString(page))
        .contains(Stream.of(HealthFinding.Kind.values()).map(it -> "`" + it.code() + "`").toList());
  }
}
