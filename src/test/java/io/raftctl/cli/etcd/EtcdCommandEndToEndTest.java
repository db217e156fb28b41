package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a cluster with the command lines of etcd, and operates it by `etcdctl`.
@EndToEnd
@LongRun
class EtcdCommandEndToEndTest {
  private static final String INITIAL_URL = "--initial-advertise-peer-urls=";

  @TempDir private Path folder;
  private final Map<String, Process> running = new TreeMap<>();

  /// The client URL of each member. [#run] passes all of them to `etcdctl`.
  private final Map<String, String> clients = new TreeMap<>();

  /// The peer URL of each member.
  private final Map<String, String> peers = new TreeMap<>();

  @AfterEach
  void kill() throws InterruptedException {
    for (Process process : running.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  private void choosePorts(String name) throws IOException {
    clients.put(name, "http://" + FreePorts.address());
    peers.put(name, "http://" + FreePorts.address());
  }

  /// Starts a member on its ports, and does not wait.
  private void start(String name, Map<String, String> environment, String... more)
      throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "etcd",
                "--listen-peer-urls=" + peers.get(name),
                "--listen-client-urls=" + clients.get(name),
                "--advertise-client-urls=" + clients.get(name)));
    words.addAll(List.of(more));
    Order order =
        new NodeProcesses(folder, List.of())
            .command(words.toArray(String[]::new))
            .with(environment)
            .with("RAFTCTL_JAVA_OPTS", Launcher.SHORT_LIVED);
    running.put(name, order.start(folder.resolve(name + ".out"), folder.resolve(name + ".err")));
  }

  private void awaitReady(String name) {
    Await.until(
        name + " is ready",
        () -> {
          boolean runs = running.get(name).isAlive();
          String log = Files.readString(folder.resolve(name + ".err"));
          assertThat(runs).as("%s runs: %s", name, log).isTrue();
          return log.contains("ready to serve client requests");
        });
  }

  private ProcessRun run(String... arguments) throws Exception {
    return Etcd.ctl(folder, String.join(",", clients.values()), arguments).run();
  }

  private String done(String... arguments) throws Exception {
    ProcessRun run = run(arguments);
    run.assertExit(0);
    return run.out();
  }

  /// The name of the leader; empty if there is none.
  private String leader() throws Exception {
    String leads =
        run("endpoint", "status")
            .out()
            .lines()
            .filter(line -> line.contains(", true, false, "))
            .findFirst()
            .orElse("none,");
    String url = leads.substring(0, leads.indexOf(','));
    return clients.entrySet().stream()
        .filter(member -> member.getValue().endsWith(url))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }

  /// Waits for a leader: on a busy machine there may be an election at any time.
  private String awaitLeader() {
    AtomicReference<String> found = new AtomicReference<>("");
    Await.until(
        "somebody leads",
        () -> {
          found.set(leader());
          return !found.get().isEmpty();
        });
    return found.get();
  }

  /// The end of a line of `member list`.
  private String listed(String name) {
    return ", started, %s, %s, %s, false".formatted(name, peers.get(name), clients.get(name));
  }

  private void startCluster() throws IOException {
    List<String> names = List.of("infra0", "infra1", "infra2");
    for (String name : names) {
      choosePorts(name);
    }
    String all =
        names.stream().map(name -> name + "=" + peers.get(name)).collect(Collectors.joining(","));
    for (String name : names) {
      String own = peers.get(name);
      start(name, Map.of(), "-name", name, "-initial-cluster", all, INITIAL_URL + own);
    }
    names.forEach(this::awaitReady);
  }

  /// Adds a member with the settings that `etcdctl` prints for it.
  private void addMember(String name) throws Exception {
    choosePorts(name);
    String url = clients.remove(name);
    String printed = done("member", "add", name, "--peer-urls=" + peers.get(name));
    // As in etcd 3.4, each node lists the members that it knows, and a follower may learn later.
    String unstarted = ", unstarted, , " + peers.get(name) + ", , false";
    Await.until("the new member is listed", () -> done("member", "list").contains(unstarted));
    clients.put(name, url);
    Map<String, String> settings = new TreeMap<>();
    Pattern.compile("(ETCD_[A-Z_]+)=\"(.*)\"")
        .matcher(printed)
        .results()
        .forEach(setting -> settings.put(setting.group(1), setting.group(2)));
    start(name, settings);
    awaitReady(name);
  }

  private String idOf(String name) throws Exception {
    return done("member", "list")
        .lines()
        .filter(line -> line.endsWith(listed(name)))
        .findFirst()
        .orElseThrow()
        .split(",", 2)[0];
  }

  private void remove(String name) throws Exception {
    done("member", "remove", idOf(name));
    assertThat(running.get(name).waitFor()).as("denied").isEqualTo(5);
    clients.remove(name);
  }

  @Test
  void clusterIsOperatedLikeOneOfEtcd() throws Exception {
    Etcd.program("etcdctl");
    startCluster();
    assertThat(done("put", "k", "1")).isEqualTo("OK\n");
    assertThat(done("member", "list"))
        .contains(listed("infra0"), listed("infra1"), listed("infra2"));

    String killed = awaitLeader();
    running.get(killed).destroyForcibly().waitFor();
    String url = clients.remove(killed);
    assertThat(done("put", "k", "2")).isEqualTo("OK\n");
    clients.put(killed, url);
    // The flags for the first start have no effect any more.
    start(killed, Map.of(), "--name=" + killed, "--initial-cluster=x=http://127.0.0.1:1");
    awaitReady(killed);

    addMember("infra3");
    Await.until("the new member votes", () -> run("endpoint", "health", "--cluster").exit() == 0);
    assertThat(done("member", "list")).contains(listed("infra3"));

    remove(awaitLeader().equals("infra0") ? "infra1" : "infra0");

    // A leader must answer its own removal before it ends.
    String id = idOf("infra3");
    Await.until(
        "the new member leads",
        () -> {
          ProcessRun _ = run("move-leader", id);
          return leader().equals("infra3");
        });
    remove("infra3");
    assertThat(done("get", "k", "--print-value-only")).isEqualTo("2\n");
  }
}
