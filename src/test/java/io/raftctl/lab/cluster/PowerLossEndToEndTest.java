package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.api.status.Observation;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.observed.Parallel;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.testing.Await;
import io.raftctl.testing.CuttableDisk;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three real processes have an ext4 file system each, whose power is cut while clients write.
/// Afterwards each acknowledged write is on every node, once.
///
/// After a cut, the process cannot write and ends. The test mounts the file system again, which
/// replays its journal, and restarts the node. [CuttableDisk] describes the data that a cut
/// destroys.
///
/// `-Dpower.cuts=100,50` sets the number of cuts of one node, which only full depth makes, and of
/// all nodes at once.
@Timeout(7200)
@EndToEnd
@NeedsRoot
class PowerLossEndToEndTest {
  private static final String CUTS = System.getProperty("power.cuts");
  private static final String FEW_CUTS = Depth.IS_FULL ? "10,5" : "2,1";
  private static final Duration WAIT = Duration.ofSeconds(60);

  /// The time after which a node that has not ended by itself is killed.
  private static final Duration END_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

  /// Short, so that some outcomes are unknown while there is no leader.
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(700);

  /// Small, so that nodes save snapshots and delete segments even in a test with few cuts.
  private static final String SNAPSHOT_BYTES = "--snapshot-bytes=4MiB";

  /// The exit code of a node whose disk fails.
  private static final int LOCAL_IO = 6;

  @TempDir private Path folder;
  private final Map<String, CuttableDisk> disks = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> ends = new ConcurrentSkipListMap<>();
  private final List<CountedKey> counted =
      IntStream.rangeClosed(1, 4)
          .mapToObj(number -> new CountedKey("counted-" + number, 0))
          .toList();
  private final BulkyKey bulky = new BulkyKey();
  private final List<StreamClient> clients = new ArrayList<>();
  private LocalCluster cluster;
  private Endpoints endpoints;
  private int ofLeaders;
  private int killed;

  @BeforeEach
  void requireDisks() throws Exception {
    String missing = CuttableDisk.missing(Files.createDirectory(folder.resolve("probe")));
    assumeTrue(missing.isEmpty(), missing);
  }

  @AfterEach
  void removeDisks() throws Exception {
    bulky.halt();
    counted.forEach(CountedKey::halt);
    clients.forEach(StreamClient::close);
    try {
      if (cluster != null) {
        cluster.close();
      }
    } finally {
      for (CuttableDisk disk : disks.values()) {
        disk.close();
      }
    }
  }

  /// Tests [CuttableDisk] itself. If a cut lost no data, nodes that never sync would pass.
  @Test
  void powerLossLosesUnsyncedDataOnly() throws Exception {
    Path mounted = folder.resolve("disk");
    disks.put("1", CuttableDisk.make(folder.resolve("disk.img"), mounted));
    Path synced = Files.writeString(mounted.resolve("synced"), "before");
    try (FileChannel channel = FileChannel.open(synced, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.writeString(synced, "after", StandardOpenOption.WRITE);
    Files.writeString(mounted.resolve("unsynced"), "gone");
    CuttableDisk.cut(List.copyOf(disks.values()));
    assertThatThrownBy(() -> Files.writeString(mounted.resolve("late"), "refused"))
        .isInstanceOf(IOException.class);

    disks.get("1").restore();
    assertThat(synced).hasContent("before");
    assertThat(mounted.resolve("unsynced")).doesNotExist();
    Files.writeString(mounted.resolve("late"), "taken");
  }

  @Test
  @Soak
  void powerLossOfOneNodeLosesNoWrite() throws Exception {
    start();
    int cuts = cuts(0);
    for (int cut = 1; cut <= cuts; cut++) {
      boolean leads = cut % 2 == 1;
      Random random = new Random(cut);
      run(
          cut,
          leader -> {
            List<NodeProcess> followers = new ArrayList<>(cluster.nodes());
            followers.remove(leader);
            return List.of(leads ? leader : followers.get(random.nextInt(followers.size())));
          });
    }
    assertThat(ofLeaders).isEqualTo((cuts + 1) / 2);
    print(cuts + " cuts of one node");
  }

  @Test
  void powerLossOfAllNodesLosesNoWrite() throws Exception {
    start();
    int cuts = cuts(1);
    for (int cut = 1; cut <= cuts; cut++) {
      run(cut, _ -> cluster.nodes());
    }
    print(cuts + " cuts of all nodes");
  }

  /// Chooses the nodes that lose their power, given the leader.
  private interface Choice {
    List<NodeProcess> of(NodeProcess leader);
  }

  private void start() throws Exception {
    NodeProgram program =
        (node, name, peerOptions, ready, endsWithParent) -> {
          List<String> words =
              new ArrayList<>(
                  new JarNodeProgram().command(node, name, peerOptions, ready, endsWithParent));
          words.add(SNAPSHOT_BYTES);
          return words;
        };
    cluster = JarNodeProgram.start(folder, 3, program, this::mountDataDirectories);
    cluster.onUnexpectedEndOfNode((node, code) -> ends.put(node.id(), code.orElse(-1)));
    endpoints =
        Endpoints.parse(
            String.join(",", cluster.nodes().stream().map(NodeProcess::address).toList()),
            "the test");
  }

  private void mountDataDirectories(ClusterDescription description) {
    try {
      for (NodeDescription node : description.nodes()) {
        Path image = folder.resolve(node.id() + ".img");
        disks.put(node.id(), CuttableDisk.make(image, node.data()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while mounting", e);
    }
  }

  /// Cuts the power of some nodes once. Clients write before and after it. At the end, all nodes
  /// must have the acknowledged writes.
  private void run(int cut, Choice choice) throws Exception {
    clients.add(bulky.start(endpoints, LONG_TIMEOUT));
    for (int i = 0; i < counted.size(); i++) {
      clients.add(counted.get(i).start(endpoints, i % 2 == 0 ? LONG_TIMEOUT : SHORT_TIMEOUT));
    }
    awaitAcknowledged(200 + new Random(cut).nextInt(400), "before cut " + cut);
    NodeProcess leader = awaitLeader();
    List<NodeProcess> victims = choice.of(leader);
    ends.clear();
    CuttableDisk.cut(victims.stream().map(victim -> disks.get(victim.id())).toList());
    ofLeaders += victims.contains(leader) ? 1 : 0;
    for (NodeProcess victim : victims) {
      awaitEnd(victim);
    }
    if (victims.size() == 1) {
      awaitAcknowledged(50, "without node " + victims.getFirst().id() + ", at cut " + cut);
    }
    for (NodeProcess victim : victims) {
      disks.get(victim.id()).restore();
    }
    Parallel.map(victims, cluster::start);
    awaitAcknowledged(50, "after cut " + cut);
    requireAcknowledged(cut);
  }

  /// A node that writes ends by itself and reports the disk error. A node without writes is killed:
  /// for example a follower whose leader has lost its disk at the same time.
  private void awaitEnd(NodeProcess victim) throws Exception {
    try {
      Await.until(
          "node " + victim.id() + " ends", END_TIMEOUT, () -> ends.containsKey(victim.id()));
    } catch (AssertionError e) {
      killed++;
      cluster.kill(victim);
      return;
    }
    assertThat(ends).containsEntry(victim.id(), LOCAL_IO);
  }

  private void requireAcknowledged(int cut) throws Exception {
    bulky.stop();
    for (CountedKey key : counted) {
      key.stop();
    }
    clients.forEach(StreamClient::close);
    clients.clear();
    ClusterClient client = new ClusterClient(endpoints, WAIT, new ClientSession());
    Observation view = cluster.await(seen -> seen.converged(cluster.ids()), WAIT);
    assertThat(view.converged(cluster.ids())).as("all nodes agree after cut %d", cut).isTrue();
    for (CountedKey key : counted) {
      key.requireAcknowledged(cluster.nodes(), client);
    }
    bulky.requireAcknowledged(cluster.nodes(), client);
  }

  private void awaitAcknowledged(long more, String when) {
    long before = acknowledged();
    Await.until("increments are acknowledged " + when, () -> acknowledged() >= before + more);
  }

  private long acknowledged() {
    return counted.stream().mapToLong(CountedKey::acknowledged).sum();
  }

  private NodeProcess awaitLeader() throws Exception {
    Observation view = cluster.await(seen -> seen.leader().isPresent(), WAIT);
    return cluster.node(view.leader().orElseThrow().id()).orElseThrow();
  }

  private static int cuts(int place) {
    return Integer.parseInt((CUTS == null ? FEW_CUTS : CUTS).split(",", -1)[place]);
  }

  /// Prints the totals if the number of cuts was given.
  private void print(String cuts) {
    if (CUTS != null) {
      System.out.printf(
          "%s, %d of a leader among them: %d increments acknowledged, none lost or applied twice;"
              + " %d processes killed that had not ended by themselves%n",
          cuts, ofLeaders, acknowledged(), killed);
    }
  }
}
