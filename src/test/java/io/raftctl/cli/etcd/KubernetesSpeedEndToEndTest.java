package io.raftctl.cli.etcd;

import static io.raftctl.testing.ControlPlane.MAPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.ControlPlane;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Prints the speed of an API server on etcd 3.5 and on raftctl, in turns
/// (docs/develop/performance.md). It checks only that all objects are listed.
@EndToEnd
@EnabledIfSystemProperty(named = "raftctl.rounds", matches = "[0-9]+")
class KubernetesSpeedEndToEndTest {
  private static final int OBJECTS = 50_000;
  private static final int CLIENTS = 50;
  private static final int LISTS = 5;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void allObjectsAreListed(@TempDir Path folder) throws Exception {
    for (int round = 0; round < Integer.getInteger("raftctl.rounds"); round++) {
      measure("etcd", EtcdMembers.etcd(), folder);
      measure("raftctl", EtcdMembers.RAFTCTL, folder);
    }
  }

  private static void measure(String name, List<String> program, Path parent) throws Exception {
    try (ControlPlane kubernetes = new ControlPlane(Files.createTempDirectory(parent, name));
        EtcdMembers members = kubernetes.members()) {
      members.program = program;
      members.start(1, 2, 3);
      kubernetes.startApiServer(members.endpoints(), "");
      double rate = OBJECTS / secondsToCreate(kubernetes);
      double cached = secondsToList(kubernetes);
      kubernetes.stop();
      kubernetes.startApiServer(members.endpoints(), "--watch-cache=false");
      System.out.printf(
          "%s: %.0f objects/s; list %.2f s, without the cache %.2f s%n",
          name, rate, cached, secondsToList(kubernetes));
    }
  }

  private static double secondsToCreate(ControlPlane kubernetes) throws Exception {
    List<Callable<Object>> requests = new ArrayList<>();
    for (int i = 0; i < OBJECTS; i++) {
      String json = ControlPlane.configMap("c" + i, "x".repeat(256));
      requests.add(() -> kubernetes.call("POST", MAPS, json).size());
    }
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      long start = System.nanoTime();
      for (Future<Object> request : clients.invokeAll(requests)) {
        request.get();
      }
      return (System.nanoTime() - start) / 1e9;
    }
  }

  /// The median of several lists.
  private static double secondsToList(ControlPlane kubernetes) throws Exception {
    List<Double> seconds = new ArrayList<>();
    for (int i = 0; i < LISTS; i++) {
      long start = System.nanoTime();
      String list = kubernetes.send("GET", MAPS, "").body();
      seconds.add((System.nanoTime() - start) / 1e9);
      assertThat(list.split("\"resourceVersion\"", -1)).hasSize(OBJECTS + 2);
    }
    return seconds.stream().sorted().toList().get(LISTS / 2);
  }
}
