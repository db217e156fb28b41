package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.Endpoints;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members of a cluster of real processes join and leave. The founders are members by their
/// settings; all others join.
@Timeout(300)
@EndToEnd
@LongRun
class MembershipEndToEndTest {
  private static final int UNAVAILABLE = 3;
  private static final int INDETERMINATE = 4;
  private static final int DENIED = 5;

  @TempDir private Path folder;
  private final Map<Integer, Process> processes = new TreeMap<>();
  private List<String> addresses;
  private NodeProcesses nodes;

  private void found(int founders) throws Exception {
    addresses = new ArrayList<>(FreePorts.addresses(8));
    nodes = new NodeProcesses(folder, addresses);
    for (int id = 1; id <= founders; id++) {
      start(id, "--peers=" + NodeProcesses.peers(addresses.subList(0, founders)));
    }
    Await.until("there is a leader", () -> leader() > 0);
  }

  @AfterEach
  void endAll() throws Exception {
    nodes.killAll();
  }

  @Test
  void membershipChangesLoseNoWrite() throws Exception {
    found(3);
    WriteOutcomes writes;
    try (WritingClients load =
        new WritingClients(Endpoints.parse(String.join(",", addresses), "test"), 8)) {
      join(4);
      join(5);
      awaitMembers("1 voter,2 voter,3 voter,4 voter,5 voter");

      kill(3);
      assertOk("member", "add", "6=" + address(6));
      join(6);
      ProcessRun replaced =
          nodes.run("member", "replace", "3", "6=" + address(6), "--timeout", "30s");
      replaced.assertExit(0);
      assertThat(replaced.out()).contains("6 ").doesNotContain("leaving");
      awaitMembers("1 voter,2 voter,4 voter,5 voter,6 voter");

      int leader = awaitLeader();
      assertOk("member", "remove", String.valueOf(leader));
      assertThat(ended(leader)).isEqualTo(DENIED);
      long before = load.acknowledged();
      Await.until("the others accept writes", () -> load.acknowledged() > before + 10);
      writes = load.stop();
    }
    assertThat(writes.done()).isNotEmpty();
    Set<String> log = new HashSet<>();
    nodes.run("log").out().lines().forEach(line -> log.add(line.split("\t")[3]));
    assertThat(writes.lostFrom(log)).isEmpty();
  }

  @Test
  void severalNodesAreAddedInOneChange() throws Exception {
    found(3);
    assertOk("member", "add", "4=" + address(4), "5=" + address(5));
    join(4);
    join(5);
    assertOk("member", "promote", "4", "5", "--timeout", "30s");
    awaitMembers("1 voter,2 voter,3 voter,4 voter,5 voter");
    List<Integer> followers = new ArrayList<>(List.of(1, 2, 3, 4, 5));
    followers.remove(Integer.valueOf(awaitLeader()));
    assertOk("member", "remove", followers.get(0).toString(), followers.get(1).toString());
    assertThat(ended(followers.get(0))).isEqualTo(DENIED);
    assertThat(ended(followers.get(1))).isEqualTo(DENIED);
    assertOk("put", "k", "v");
  }

  @Test
  void changeThatLosesTheQuorumIsRefused() throws Exception {
    found(3);
    int leader = awaitLeader();
    int dead = leader == 3 ? 2 : 3;
    kill(dead); // The leader has not noticed it yet.
    ProcessRun refused =
        decided("member", "remove", String.valueOf(6 - leader - dead), "--timeout=30s");
    refused.assertExit(DENIED);
    assertThat(refused.err()).hasLineCount(1).contains("no majority of the remaining voters");
    assertOk("member", "remove", String.valueOf(dead));
    assertOk("put", "k", "v");
  }

  @Test
  void removedNodeEndsWithoutDisturbingTheCluster() throws Exception {
    found(3);
    int removed = awaitLeader() == 3 ? 2 : 3;
    assertOk("member", "remove", String.valueOf(removed));
    assertThat(ended(removed)).isEqualTo(DENIED);
    String before = nodes.run("status").out().lines().findFirst().orElseThrow();

    start(removed, "--peers=1=%s,2=%s,3=%s".formatted(address(1), address(2), address(3)));
    assertThat(ended(removed)).isEqualTo(DENIED);
    assertThat(Files.readString(folder.resolve(removed + ".err")))
        .contains("node " + removed + " was removed", "member add", "member promote");
    assertThat(nodes.run("status").out()).startsWith(before);

    assertOk("member", "add", removed + "=" + address(removed));
  }

  /// The node no longer knows how it voted. Entries that it had acknowledged together with one
  /// other node have a single copy now.
  @Test
  void memberWithoutItsDirectoryIsRefusedWithAHint() throws Exception {
    found(3);
    int wiped = awaitLeader(); // A leader's incarnation is in the log.
    assertOk("put", "k", "v");
    kill(wiped);
    deleteData(wiped);
    start(wiped, "--peers=1=%s,2=%s,3=%s".formatted(address(1), address(2), address(3)));
    assertThat(ended(wiped)).isEqualTo(DENIED);
    assertThat(Files.readString(folder.resolve(wiped + ".err")))
        .contains("that its volume is mounted", "add --rejoin");

    Await.until("another one leads", () -> leader() > 0 && leader() != wiped);
    assertOk("member", "remove", String.valueOf(wiped));
    start(4, "--join=" + String.join(",", addresses.subList(0, 3)));
    String wanted =
        IntStream.of(1, 2, 3, 4)
            .filter(id -> id != wiped)
            .mapToObj(id -> id + " voter")
            .collect(Collectors.joining(","));
    awaitMembers(wanted);
    assertThat(nodes.run("get", "k").out()).isEqualTo("v\n");
  }

  private void deleteData(int id) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(String.valueOf(id)))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  void killedJoiningNodeContinuesAfterItsRestart() throws Exception {
    found(2);
    for (int write = 0; write < 20; write++) {
      assertOk("put", "k" + write, "v");
    }
    for (int killed = Depth.count(2, 0); killed < 4; killed++) {
      start(4, "--join=" + address(1));
      int stage = killed;
      Await.until(
          "stage " + stage,
          () ->
              switch (stage) {
                case 0 -> true;
                case 1 -> members().contains("4 ");
                case 2 -> members().contains("4 voter");
                default -> status().contains("\n4   " + address(4) + "  follower");
              });
      kill(4);
    }
    join(4);
    awaitMembers("1 voter,2 voter,4 voter");
  }

  @Test
  void joiningNeedsTheRightClusterAndAnId() throws Exception {
    found(1);
    start(4, "--join=" + address(1), "--cluster=other");
    assertThat(ended(4)).isEqualTo(DENIED);
    assertThat(Files.readString(folder.resolve("4.err")))
        .contains(" belongs to cluster 'raftctl', not to 'other'");
    assertThat(members()).isEqualTo("1 voter");
    ProcessRun nameless = nodes.run("node", "--join", address(1));
    nameless.assertExit(2);
    assertThat(nameless.err()).contains("add --id");
  }

  @Test
  void movedMemberReportsItsAddress() throws Exception {
    found(2);
    join(4);
    awaitMembers("1 voter,2 voter,4 voter");
    move(4, address(7));
    Await.until(
        "it is followed to its new address", () -> status().contains("\n4   " + address(7)));
    Await.until("it follows", () -> status().contains(address(7) + "  follower"));
  }

  /// Neither of the two members leads without the other one. So the log cannot contain the new
  /// address of the second member, and the first one must learn it from the second member itself.
  @Test
  void movedMemberIsFoundEvenIfTheQuorumNeedsIt() throws Exception {
    found(1);
    join(4);

    awaitMembers("1 voter,4 voter");
    move(4, address(7));
    Await.until(
        "it is followed to its new address", () -> status().contains("\n4   " + address(7)));
    assertOk("put", "k", "v", "--timeout", "30s");

    assertOk("member", "remove", "1", "--timeout", "30s");
    awaitMembers("4 voter");
    move(4, address(8));
    start(5, "--join=" + address(4));
    awaitMembers("4 voter,5 voter");
    assertThat(nodes.run("get", "k").out()).isEqualTo("v\n");
  }

  private void move(int id, String address) throws Exception {
    kill(id);
    addresses.set(id - 1, address);
    join(id);
  }

  private void join(int id) throws Exception {
    start(id, "--join=" + address(1) + "," + address(2));
  }

  private void start(int id, String... more) throws Exception {
    List<String> options =
        new ArrayList<>(List.of("--id=" + id, "--listen=" + address(id), "--http=127.0.0.1:0"));
    options.add("--data-dir=" + id);
    options.addAll(List.of(more));
    processes.put(id, nodes.start(String.valueOf(id), options.toArray(String[]::new)));
  }

  private void kill(int id) throws Exception {
    processes.get(id).destroyForcibly().waitFor();
  }

  /// The exit code of a node that ends by itself.
  private int ended(int id) throws Exception {
    assertThat(processes.get(id).waitFor(30, TimeUnit.SECONDS)).as("node " + id + " ends").isTrue();
    return processes.get(id).exitValue();
  }

  private int awaitLeader() {
    return Integer.parseInt(nodes.awaitLeader());
  }

  private int leader() throws Exception {
    String[] words = status().split("leader ", 2);
    return words.length < 2 || !words[1].matches("(?s)[0-9],.*")
        ? 0
        : Integer.parseInt(words[1].substring(0, 1));
  }

  private String status() throws Exception {
    return nodes.run("status").out();
  }

  private void awaitMembers(String wanted) {
    Await.until("the members are " + wanted, () -> members().equals(wanted));
  }

  /// `1 voter,2 learner`, …
  private String members() throws Exception {
    List<String> members = new ArrayList<>();
    nodes
        .run("member", "ls")
        .out()
        .lines()
        .skip(1)
        .forEach(line -> members.add(line.split(" +")[0] + " " + line.split(" +")[2]));
    return String.join(",", members);
  }

  private void assertOk(String... arguments) throws Exception {
    ProcessRun run = decided(arguments);
    assertThat(run.err()).isEmpty();
    run.assertExit(0);
  }

  /// Repeats a command until the cluster has accepted or refused it. On a slow machine, elections
  /// may interrupt it. Repeating a change of the members is safe.
  private ProcessRun decided(String... arguments) {
    AtomicReference<ProcessRun> last = new AtomicReference<>();
    Await.until(
        "the cluster decides about " + String.join(" ", arguments),
        () -> {
          last.set(nodes.run(arguments));
          return last.get().exit() != UNAVAILABLE && last.get().exit() != INDETERMINATE;
        });
    return last.get();
  }

  private String address(int id) {
    return addresses.get(id - 1);
  }
}
