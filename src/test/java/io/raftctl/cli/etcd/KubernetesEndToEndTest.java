package io.raftctl.cli.etcd;

import static io.raftctl.testing.ControlPlane.MAPS;
import static io.raftctl.testing.ControlPlane.configMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.testing.Await;
import io.raftctl.testing.ControlPlane;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.Soak;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the control plane of Kubernetes on etcd 3.5, moves it to raftctl as
/// `docs/operate/from-etcd.md` says, breaks the cluster, and moves it back.
@EndToEnd
@Soak
class KubernetesEndToEndTest {
  private static final String SMALL = MAPS + "?labelSelector=small";
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);

  /// The number of ConfigMaps with 500 KB.
  private static final int LARGE = Depth.count(20, 140);

  @TempDir private Path folder;
  private ControlPlane kubernetes;
  private EtcdMembers members;

  /// The resource version of each small ConfigMap, as a watch has reported it.
  private final Map<String, String> watched = new ConcurrentHashMap<>();

  private int created;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void controlPlaneMovesInSurvivesFaultsAndMovesOut() throws Exception {
    try (ControlPlane plane = new ControlPlane(folder);
        EtcdMembers all = plane.members()) {
      kubernetes = plane;
      members = all;
      members.program = EtcdMembers.etcd();
      members.start(1, 2, 3);
      kubernetes.startApiServer(members.endpoints(), "");
      create(30);

      members.useLinks();
      move(EtcdMembers.RAFTCTL, "in.db");
      kubernetes.startControllers();
      watch();
      runDeployment();
      listPagesWhileLargeObjectsChange();
      addLearner();
      for (int round = 0; round < Depth.count(1, 2); round++) {
        int leader = members.leader();
        members.kill(leader);
        create(10);
        members.start(leader);
      }
      cutOffLeader();
      Map<String, String> small = versions(SMALL);
      Await.until("the watch has all objects", () -> watched.equals(small));
      assertThat(small).hasSize(created);
      assertThat(kubernetes.log()).doesNotContain("required revision has been compacted");

      // The API server fills its cache with one request for all large objects.
      Map<String, String> large = versions(MAPS);
      kubernetes.stop();
      kubernetes.startApiServer(members.endpoints(), "");
      assertThat(versions(MAPS)).isEqualTo(large);

      move(EtcdMembers.etcd(), "out.db");
      create(3);
    }
  }

  private void move(List<String> program, String snapshot) throws Exception {
    Map<String, String> before = versions(MAPS);
    kubernetes.stop();
    members.ctl(members.url(members.client(1)), "snapshot save " + snapshot);
    members.moveTo(program, snapshot);
    kubernetes.startApiServer(members.endpoints(), "");
    assertThat(versions(MAPS)).isEqualTo(before);
  }

  /// Repeats each request until the object exists, as a controller does.
  private void create(int count) {
    for (int i = 0; i < count; i++) {
      String json =
          "{\"metadata\":{\"name\":\"c%d\",\"labels\":{\"small\":\"\"}}}".formatted(++created);
      Await.until(
          "the object is created",
          RECOVERY_MAX,
          () ->
              List.of(201, 409)
                  .contains(kubernetes.send("POST", MAPS + "?timeout=5s", json).statusCode()));
    }
  }

  private Map<String, String> versions(String path) throws Exception {
    Map<String, String> versions = new TreeMap<>();
    Json.objects(kubernetes.call("GET", path, ""), "items").forEach(it -> note(it, versions));
    return versions;
  }

  private static void note(JsonObject object, Map<String, String> versions) {
    JsonObject metadata = object.getObject("metadata");
    versions.put(metadata.getString("name"), metadata.getString("resourceVersion"));
  }

  /// Opens a streamed list, which goes on as a watch until the API server ends.
  private void watch() throws Exception {
    String path =
        SMALL
            + "&watch=1&sendInitialEvents=true"
            + "&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan";
    Stream<String> lines =
        kubernetes.send("GET", path, "", HttpResponse.BodyHandlers.ofLines()).body();
    var _ =
        CompletableFuture.runAsync(
            () ->
                lines
                    .map(Json::object)
                    .filter(event -> event.getString("type").equals("ADDED"))
                    .forEach(event -> note(event.getObject("object"), watched)),
            Thread::startVirtualThread);
    Await.until("the streamed list is complete", () -> watched.size() == created);
  }

  /// The controllers make the pods, and the scheduler finds no node for them.
  private void runDeployment() throws Exception {
    kubernetes.call(
        "POST",
        "/apis/apps/v1/namespaces/default/deployments",
        """
        {"metadata": {"name": "web"},
         "spec": {"replicas": 5, "selector": {"matchLabels": {"app": "web"}},
          "template": {"metadata": {"labels": {"app": "web"}},
           "spec": {"containers": [{"name": "c", "image": "none"}]}}}}
        """);
    Await.until(
        "five pods wait for a node",
        RECOVERY_MAX,
        () ->
            kubernetes.send("GET", "/api/v1/pods", "").body().split("\"Unschedulable\"", -1).length
                == 6);
  }

  private void listPagesWhileLargeObjectsChange() throws Exception {
    List<String> names = new ArrayList<>(versions(MAPS).keySet());
    JsonObject page = kubernetes.call("GET", MAPS + "?limit=7", "");
    String revision = page.getObject("metadata").getString("resourceVersion");
    String value = "x".repeat(500_000);
    for (int i = 0; i < LARGE; i++) {
      kubernetes.call("POST", MAPS, configMap("large" + i, value));
    }
    for (int i = 0; i < LARGE / 2; i++) {
      kubernetes.call("PUT", MAPS + "/large0", configMap("large0", i + value));
    }
    Map<String, String> listed = new TreeMap<>();
    while (true) {
      Json.objects(page, "items").forEach(it -> note(it, listed));
      String next = page.getObject("metadata").getString("continue");
      if (next == null) {
        break;
      }
      page = kubernetes.call("GET", MAPS + "?limit=7&continue=" + next, "");
    }
    assertThat(listed.keySet()).containsExactlyElementsOf(names);
    // The API server may have taken the pages from its cache.
    assertThat(
            members.ctl("get /registry/configmaps/default/ --prefix --keys-only --rev " + revision))
        .contains("/c1\n")
        .doesNotContain("large");
  }

  private void addLearner() throws Exception {
    String id =
        members.ctl("member add m4 --learner --peer-urls=" + members.url(members.peer(4)))
            .split(" +", -1)[1];
    members.start(4);
    Await.until(
        "the learner is promoted",
        () -> members.tryCtl(members.endpoints(), "member promote " + id).exit() == 0);
    assertThat(
            members.ctl(
                members.url(members.client(4)),
                "get /registry/configmaps/default/large%d --keys-only".formatted(LARGE - 1)))
        .contains("large" + (LARGE - 1));
    members.ctl("member remove " + id);
    members.kill(4);
  }

  /// The leader gets no messages of other members, and still has connections of the API server.
  private void cutOffLeader() throws Exception {
    int leader = members.leader();
    members.link(leader).cut();
    Await.until("another member leads", () -> members.leader() != leader);
    create(10);
    members.link(leader).heal();
    Await.until(
        "the member is back",
        () -> members.tryCtl(members.endpoints(), "endpoint health").exit() == 0);
    create(10);
  }
}
