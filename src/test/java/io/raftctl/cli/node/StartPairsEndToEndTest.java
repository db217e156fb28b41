package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the ways to start nodes that the README and the help show, two after each other in one
/// folder. The second one continues the right data, or is refused with the reason.
///
/// Each way increments a counter. The usual depth leaves out the pairs with different directories.
@EndToEnd
@LongRun
class StartPairsEndToEndTest {
  private static final String COUNTER = "n=0; while read -r line; do n=$((n+1)); echo $n; done";

  enum Way {
    ALONE("nodes"),
    PROGRAM("nodes"),
    TWO_PEERS("nodes"),
    THREE_PEERS("nodes"),
    JOINED("nodes"),
    LOCAL("local"),
    LOCAL_PROGRAM("local"),
    LOCAL_FIVE("local"),
    LOCAL_PAPER("local"),
    LOCAL_NAMED("demo"),
    ETCD("etcd"),
    WITH_CLUSTER("temporary");

    private final String directory;

    Way(String directory) {
      this.directory = directory;
    }
  }

  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;

  @BeforeEach
  void chooseAddresses() throws Exception {
    addresses = FreePorts.addresses(4);
    shell = new NodeProcesses(folder, addresses.subList(0, 1));
  }

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  @Soak
  void secondStartContinuesOrIsRefused(Way first) throws Exception {
    assertThat(count(first)).isEqualTo("1");
    shell.script("mkdir -p raftctl-data saved && cp -R raftctl-data saved").run().assertExit(0);
    for (Way second : Way.values()) {

      shell.script("rm -r raftctl-data && cp -R saved/raftctl-data .").run().assertExit(0);
      if (first == Way.JOINED && second == Way.ALONE) {
        shell.start("1", options(1).toArray(String[]::new));
        Await.until("it waits for its peer", () -> shell.log("1").contains("node 4 at"));
        shell.run("status").assertExit(1);
        shell.killAll();
      } else {
        assertThat(count(second)).as("%s after %s", second, first).matches(expected(first, second));
      }
    }
  }

  @Test
  void nodeThatRanAloneCannotJoin() throws Exception {
    assertThat(count(Way.ALONE)).isEqualTo("1");
    assertThat(nodes(List.of(options(1, "--join=" + addresses.get(1)))))
        .contains("raftctl-data/1", "cannot --join");
  }

  private static String expected(Way first, Way second) {
    if (!first.directory.equals(second.directory) || first == Way.WITH_CLUSTER) {
      return "1";
    }
    if (first == second) {
      return "2";
    }
    if (second == Way.PROGRAM || second == Way.LOCAL_PROGRAM) {
      return ".*holds the data of the built-in store.*";
    }
    if (first == Way.PROGRAM) {
      return ".*holds the data of a program.*";
    }
    Set<Way> withPeers = EnumSet.of(Way.TWO_PEERS, Way.THREE_PEERS);
    if (withPeers.contains(first) != withPeers.contains(second)) {
      return ".*holds a cluster of .*--peers.*";
    }
    return second == Way.LOCAL_FIVE ? ".*has 3 nodes, not 5.*" : "2";
  }

  /// The new value of the counter, or the refusal.
  private String count(Way way) throws Exception {
    return switch (way) {
      case ALONE -> nodes(List.of(options(1)));
      case PROGRAM -> nodes(List.of(options(1, "--exec", COUNTER)));
      case TWO_PEERS -> peers(2);
      case THREE_PEERS -> peers(3);
      case JOINED -> nodes(List.of(options(1), options(4, "--join=" + addresses.getFirst())));
      case LOCAL -> run("local-cluster");
      case LOCAL_PROGRAM -> run("local-cluster", "--exec", COUNTER);
      case LOCAL_FIVE -> run("local-cluster", "-n", "5");
      case LOCAL_PAPER -> run("local-cluster", "--paper");
      case LOCAL_NAMED -> run("local-cluster", "--name", "demo");
      case WITH_CLUSTER -> run("with-cluster", "--", Launcher.PATH, "submit", "incr", "visits");
      case ETCD -> etcd();
    };
  }

  private List<String> options(int id, String... more) {
    return Stream.concat(
            Stream.of("--id=" + id, "--listen=" + addresses.get(id - 1), "--http=127.0.0.1:0"),
            Stream.of(more))
        .toList();
  }

  private String peers(int count) throws Exception {
    String peers = "--peers=" + NodeProcesses.peers(addresses.subList(0, count));
    return nodes(IntStream.rangeClosed(1, count).mapToObj(id -> options(id, peers)).toList());
  }

  private String nodes(List<List<String>> all) throws Exception {
    List<Process> started = new ArrayList<>();
    try {
      for (List<String> options : all) {
        Path out = folder.resolve(started.size() + ".out");
        Path err = folder.resolve(started.size() + ".err");
        Process node =
            shell
                .command(Stream.concat(Stream.of("node"), options.stream()).toArray(String[]::new))
                .start(out, err);
        started.add(node);
        Await.until("the node serves or ends", () -> !node.isAlive() || Files.size(out) > 0);
        if (!node.isAlive()) {
          return result(new ProcessRun(node.exitValue(), "", Files.readString(err)));
        }
        if (options.contains("--id=4")) {
          Await.until(
              "it votes", () -> shell.run("member", "ls").out().matches("(?s).*\n4 .*voter.*"));
        }
      }
      return result(shell.run("submit", "incr", "visits", "--timeout=1m"));
    } finally {
      for (Process node : started) {
        node.destroyForcibly().waitFor();
      }
    }
  }

  private String etcd() throws Exception {
    String url = "http://" + addresses.getFirst();
    String peer = "http://" + addresses.get(1);
    Process member =
        shell
            .command(
                "etcd",
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer)
            .start(folder.resolve("etcd.out"), folder.resolve("etcd.err"));
    try {
      return result(shell.run("submit", "incr", "visits", "--timeout=1m"));
    } finally {
      member.destroyForcibly().waitFor();
    }
  }

  private String run(String... arguments) throws Exception {
    return result(shell.command(arguments).reading("submit incr visits\n").run());
  }

  private static String result(ProcessRun run) {
    if (run.exit() == 0) {
      return run.out().strip();
    }
    run.assertExit(2);
    assertThat(run.err()).hasLineCount(1);
    return run.err().strip();
  }
}
