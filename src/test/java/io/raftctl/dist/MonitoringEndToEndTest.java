package io.raftctl.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.Json;
import io.raftctl.api.SingleRequest;
import io.raftctl.security.ClientCredentials;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the files of `dist/monitoring` in a real Prometheus, which watches three nodes.
@EndToEnd
@LongRun
class MonitoringEndToEndTest {
  private static final Path FILES =
      Path.of(System.getProperty("raftctl.basedir"), "dist", "monitoring");

  /// The metrics in the alert rules and the dashboard of etcd.
  private static final List<String> OF_ETCD =
      List.of(
          "etcd_server_has_leader",
          "etcd_server_leader_changes_seen_total",
          "etcd_server_proposals_committed_total",
          "etcd_server_proposals_applied_total",
          "etcd_server_quota_backend_bytes",
          "etcd_mvcc_db_total_size_in_bytes",
          "etcd_mvcc_db_total_size_in_use_in_bytes",
          "etcd_disk_wal_fsync_duration_seconds_bucket",
          "etcd_disk_backend_commit_duration_seconds_bucket",
          "etcd_network_peer_round_trip_time_seconds_bucket{To!=''}",
          "etcd_network_peer_sent_failures_total{To!=''}",
          "etcd_network_peer_sent_bytes_total",
          "etcd_network_peer_received_bytes_total",
          "etcd_network_client_grpc_sent_bytes_total",
          "etcd_network_client_grpc_received_bytes_total",
          "grpc_server_started_total{grpc_type='unary',grpc_service='etcdserverpb.KV'}",
          "grpc_server_handled_total{grpc_method='Range',grpc_code='OutOfRange'}",
          "grpc_server_handling_seconds_bucket{grpc_method='Put'}",
          "process_resident_memory_bytes");

  @TempDir private Path folder;
  private String address = "";

  @Test
  void promtoolAcceptsTheRules() throws Exception {
    String promtool = Programs.of("prometheus", "promtool").toString();
    Order.of(FILES, promtool, "check", "rules", "--lint-fatal", "alerts.yml").run().assertExit(0);
  }

  /// A change of permissions ends streams with `Unavailable`, and a probe fails during each start.
  @Test
  void alertAboutFailedRequestsIgnoresStreamsAndProbes() throws Exception {
    String series =
        Stream.of(
                "etcdserverpb.KV/Put",
                "etcdserverpb.Watch/Watch",
                "etcdserverpb.Lease/LeaseKeepAlive",
                "v3electionpb.Election/Observe",
                "/readyz",
                "/health")
            .map(
                """
                      - series: raftctl_requests_total{kind="%s",status="Unavailable"}
                        values: 0+1x20
                """
                    ::formatted)
            .collect(Collectors.joining());
    Files.copy(FILES.resolve("alerts.yml"), folder.resolve("alerts.yml"));
    Files.writeString(
        folder.resolve("test.yml"),
        """
        rule_files: [alerts.yml]
        tests:
          - promql_expr_test:
              - expr: count by (kind) (ALERTS{alertstate="firing"})
                eval_time: 15m
                exp_samples: [{labels: '{kind="etcdserverpb.KV/Put"}', value: 1}]
            input_series:
        """
            + series);
    String promtool = Programs.of("prometheus", "promtool").toString();
    Order.of(folder, promtool, "test", "rules", "test.yml").run().assertExit(0);
  }

  @Test
  void alertsNoticeAFillingDiskAFailedBackupAndAFailingDuty() throws Exception {
    Files.copy(FILES.resolve("alerts.yml"), folder.resolve("alerts.yml"));
    Files.writeString(
        folder.resolve("test.yml"),
        """
        rule_files: [alerts.yml]
        tests:
          - promql_expr_test:
              - expr: count by (instance) (ALERTS{alertstate="firing"})
                eval_time: 2h
                exp_samples:
                  - {labels: '{instance="small"}', value: 1}
                  - {labels: '{instance="filling"}', value: 1}
                  - {labels: '{instance="failed"}', value: 1}
                  - {labels: '{instance="stuck"}', value: 1}
            input_series:
              - {series: 'raftctl_disk_free_bytes{instance="small"}', values: 4e8x120}
              - {series: 'raftctl_disk_free_bytes{instance="filling"}', values: 9e9-1e7x120}
              - {series: 'raftctl_disk_free_bytes{instance="steady"}', values: 9e9-1e5x120}
              - {series: 'raftctl_duty_failing_seconds{instance="stuck"}', values: 0+60x120}
              - series: node_systemd_unit_state{instance="failed",%1$s}
                values: 0x100 1x20
              - series: node_systemd_unit_state{instance="mended",%1$s}
                values: 1x60 0x60
        """
            .formatted("name=\"raftctl-backup.service\",state=\"failed\""));
    String promtool = Programs.of("prometheus", "promtool").toString();
    Order.of(folder, promtool, "test", "rules", "test.yml").run().assertExit(0);
  }

  @Test
  void alertsFireAndEachPanelHasData() throws Exception {
    try (EtcdMembers members = new EtcdMembers(folder, "http")) {
      members.javaOptions += " -Xmx128m";
      members.flags = List.of("--log-format=json", "--log-level=debug");
      Process prometheus = startPrometheus(members);
      try {
        members.start(1, 2, 3);
        checkQuietCluster(members);
        provokeAlerts(members);
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  /// The rules are those of `dist`, but fire without their delay.
  private Process startPrometheus(EtcdMembers members) throws IOException {
    String rules =
        Files.readString(FILES.resolve("alerts.yml")).replaceAll("for: [0-9]+[sm]", "for: 0s");
    Files.writeString(folder.resolve("alerts.yml"), rules);
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [alerts.yml]
        scrape_configs: [{job_name: test, static_configs: [{targets: ["%s", "%s", "%s"]}]}]
        """
            .formatted(members.metrics(1), members.metrics(2), members.metrics(3)));
    address = FreePorts.address();
    return Order.of(
            folder,
            Programs.of("prometheus", "prometheus").toString(),
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=series",
            "--web.listen-address=" + address)
        .start(folder.resolve("prometheus.out"), folder.resolve("prometheus.err"));
  }

  private void checkQuietCluster(EtcdMembers members) throws Exception {
    members.ctl("put a 1 --lease " + members.ctl("lease grant 600").split(" ", -1)[1]);
    assertThat(members.tryCtl(members.endpoints(), "get a --rev 99").exit()).isNotZero();
    // A node may have reached all peers at its first attempt, unless one is restarted.
    members.kill(3);
    awaitAlert("RaftctlNodeDown");
    members.start(3);
    members.ctl(members.client(1), "put b 2");
    members.tryCtl(members.client(1), "get a --rev 99").assertExit(1);
    OF_ETCD.forEach(metric -> awaitData(metric + " > 0"));
    awaitData(
        "etcd_server_proposals_pending == 0 and on (instance) etcd_server_proposals_failed_total");
    awaitData("min(raftctl_memory_used_bytes) > 1e6");
    awaitData("min(raftctl_keys) == 2 and min(raftctl_leases) == 1");

    JsonObject dashboard =
        JsonParser.object().from(Files.readString(FILES.resolve("dashboard.json")));
    for (JsonObject panel : Json.objects(dashboard, "panels")) {
      String query = panel.getArray("targets").getObject(0).getString("expr");
      awaitData(query.replace("$job", "test").replace("$__rate_interval", "1m"));
    }
    awaitData("absent(ALERTS{alertname=~'Raftctl(NodeDown|NoLeader|FollowerLags|MemoryShort)'})");

    String log = members.log(1);
    assertThat(log.substring(0, log.lastIndexOf('\n')).lines().map(Json::object))
        .allMatch(line -> line.getString("node").equals("m1"))
        .anyMatch(line -> line.getString("level").equals("info"))
        .anyMatch(line ->
            line.getString("level").equals("debug") && line.getString("msg").contains("KV/Put"));
  }

  private void provokeAlerts(EtcdMembers members) throws Exception {
    int leader = members.leader();
    int follower = leader % 3 + 1;
    int other = follower % 3 + 1;
    NodeProcesses client =
        new NodeProcesses(folder, List.of(members.client(leader), members.client(other)));
    members.signal(follower, "STOP");
    client.submit("incr n\n".repeat(1100)).assertExit(0);
    awaitData(
        "ALERTS{alertname='RaftctlFollowerLags',alertstate='firing',peer='m" + follower + "'}");

    String value = "x".repeat(250); // A longer value would be on the disk.
    String alert = "ALERTS{alertname='RaftctlMemoryShort',alertstate='firing'}";
    // Fifty rounds have as many bytes as the heap.
    for (int round = 0; round < 50 && !hasData(alert); round++) {
      String prefix = "put k" + round + ".";
      var _ =
          client.submit(
              IntStream.range(0, 10_000)
                  .mapToObj(i -> prefix + i + " " + value + "\n")
                  .collect(Collectors.joining()));
    }
    awaitData(alert);

    members.kill(other);
    awaitAlert("RaftctlNoLeader");
  }

  private void awaitAlert(String name) {
    awaitData("ALERTS{alertname='" + name + "',alertstate='firing'}");
  }

  private void awaitData(String query) {
    Await.until("Prometheus has data for " + query, () -> hasData(query));
  }

  private boolean hasData(String query) throws Exception {
    String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
    try (InputStream answer =
        SingleRequest.open(address, ClientCredentials.NONE, path).getInputStream()) {
      return !JsonParser.object().from(answer).getObject("data").getArray("result").isEmpty();
    }
  }
}
