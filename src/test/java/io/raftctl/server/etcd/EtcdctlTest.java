package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs etcdctl against a raftctl cluster and against etcd, and compares the results.
class EtcdctlTest {
  @TempDir private static Path folder;
  private static Etcd etcd;
  private static ThreeNodes nodes;

  @BeforeAll
  static void start() throws Exception {
    etcd = Etcd.start(folder);
    nodes = new ThreeNodes(folder);
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  private static ProcessRun ours(String... arguments) throws Exception {
    return Etcd.ctl(folder, nodes.endpoints(), arguments).run();
  }

  private static void assertSame(String input, String... arguments) throws Exception {
    Order ours = Etcd.ctl(folder, nodes.endpoints(), arguments).reading(input);
    Order theirs = Etcd.ctl(folder, etcd.endpoint(), arguments).reading(input);
    ProcessRun wanted = theirs.run();
    assertThat(wanted.out() + wanted.err()).as("output of %s", theirs).isNotEmpty();
    ProcessRun run = ours.run();
    assertThat(run.out()).as("output of %s: %s", ours, run.err()).isEqualTo(wanted.out());
    assertThat(run.exit()).isEqualTo(wanted.exit());
  }

  @Test
  void commandsForKeysPrintTheSame() throws Exception {
    assertSame("", "put", "greeting", "hello");
    assertSame("", "put", "greeting", "hi", "--prev-kv");
    assertSame("", "put", "other", "1");
    assertSame("", "get", "greeting", "--print-value-only");
    assertSame("", "get", "", "--prefix", "--order=DESCEND", "--sort-by=MODIFY");
    assertSame("", "get", "greeting", "--from-key", "--keys-only", "--limit=1");
    assertSame("mod(\"other\") = \"4\"\n\nput other 2\nget other\n\ndel greeting\n\n", "txn");
    assertSame("", "del", "", "--prefix", "--prev-kv");
    assertSame("", "compaction", "3");
    assertSame("", "get", "greeting", "--rev=2");
  }

  @Test
  void watchPrintsTheSame() throws Exception {
    Path ours = folder.resolve("our-events");
    Path theirs = folder.resolve("their-events");
    Process here = watch(nodes.endpoints(), ours);
    Process there = watch(etcd.endpoint(), theirs);
    try {
      for (int i = 0; i < 5; i++) {
        assertSame("", "put", "watched/a", "" + i);
      }
      assertSame("", "del", "watched/", "--prefix");
      assertSame("", "put", "watched/last", "");
      Await.until("the last event is printed", () -> Files.readString(theirs).contains("last"));
      Await.until("the same output", () -> Files.readString(ours).equals(Files.readString(theirs)));
    } finally {
      here.destroy();
      there.destroy();
    }
  }

  /// Begins after the revision that another test compacts.
  private static Process watch(String endpoints, Path out) throws Exception {
    return Etcd.ctl(folder, endpoints, "watch", "watched/", "--prefix", "--prev-kv", "--rev=4")
        .start(out, folder.resolve("watch.err"));
  }

  @Test
  void lockRunsACommand() throws Exception {
    assertSame("", "lock", "name", "echo", "locked");
  }

  @Test
  void membersAreListedWithTheirAddresses() throws Exception {
    String[] endpoints = nodes.endpoints().split(",", -1);
    String[] lines = ours("member", "list").out().split("\n", -1);
    for (int i = 0; i < endpoints.length; i++) {
      String url = "http://" + endpoints[i];
      assertThat(lines[i]).endsWith(", started, %d, %s, %s, false".formatted(i + 1, url, url));
    }
  }

  @Test
  void statusShowsOneLeader() throws Exception {
    assertThat(ours("endpoint", "health").exit()).isZero(); // Needs a leader.
    ProcessRun status = ours("endpoint", "status");
    assertThat(status.out().lines()).hasSize(3).allMatch(line -> line.contains(", 3.7.1, "));
    assertThat(status.out().lines().filter(line -> line.contains(", true, false, "))).hasSize(1);
  }

  @Test
  void commandsForUsersPrintTheSame() throws Exception {
    assertSame("", "user", "add", "ann:open");
    assertSame("", "role", "add", "app");
    assertSame("", "role", "grant-permission", "app", "read", "app/", "--prefix");
    assertSame("", "user", "grant-role", "ann", "app");
    assertSame("", "user", "get", "ann", "--detail");
  }
}
