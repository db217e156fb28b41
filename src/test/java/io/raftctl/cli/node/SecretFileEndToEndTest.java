package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Real nodes and commands that have only the secret file.
@EndToEnd
@LongRun
class SecretFileEndToEndTest {
  private static final String SECRET = "--secret-file=certs/cluster.secret";

  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;
  private final Process[] nodes = new Process[4];

  @BeforeEach
  void startCluster() throws Exception {
    addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
    shell.run("cert", "secret").assertExit(0);
    for (int id = 1; id <= 3; id++) {
      nodes[id] = shell.startMember(id, addresses, "d" + id, SECRET);
    }
    run("put who first");
  }

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  private String run(String line) throws Exception {
    ProcessRun run = shell.run((line + " --timeout=1m " + SECRET).split(" "));
    run.assertExit(0);
    return run.out();
  }

  @Test
  void nodesJoinAndRejoin() throws Exception {
    assertThat(shell.run("get", "who").exit()).isEqualTo(5);
    run("wait converged");
    nodes[3].destroyForcibly().waitFor();
    shell.startMember(3, addresses, "new3", SECRET, "--rejoin");
    Await.until("node 3 votes again", () -> shell.log("3").contains("is a voter again"));

    String four = FreePorts.address();
    shell.start(
        "4",
        "--id=4",
        "--listen=" + four,
        "--http=127.0.0.1:0",
        "--data-dir=d4",
        "--join=" + addresses.getFirst(),
        SECRET);
    assertThat(run("get who -e " + four)).isEqualTo("first\n");
  }

  @Test
  void certificateOfARemovedNodeAllowsNothingUntilItIsAddedAgain() throws Exception {
    shell.run("cert", "issue", "3", "--host=127.0.0.1").assertExit(0);
    Files.writeString(folder.resolve("ca.crt"), shell.run("cert", "ca").out());
    String[] get = {
      "get",
      "who",
      "-e",
      addresses.get(0) + "," + addresses.get(1),
      "--timeout=1m",
      "--tls-ca=ca.crt",
      "--tls-cert=certs/3.crt",
      "--tls-key=certs/3.key"
    };
    shell.assertOk("first\n", get);

    run("member remove 3");
    Await.until("node 3 ends", () -> !nodes[3].isAlive());
    ProcessRun refused = shell.run(get);
    refused.assertExit(5);
    assertThat(refused.err()).contains("node 3 was removed");

    run("member add 3=" + addresses.get(2));
    Await.until("it is accepted again", () -> shell.run(get).out().equals("first\n"));
  }

  /// The steps of the manual. `explain` leaves idle connections between the nodes.
  @Test
  @EnabledOnOs(OS.LINUX)
  void fileIsReplacedWithoutClosingAConnectionBetweenNodes() throws Exception {
    shell.run("cert", "secret", "--dir=new").assertExit(0);
    String oldFile = Files.readString(folder.resolve("certs/cluster.secret"));
    String newFile = Files.readString(folder.resolve("new/cluster.secret"));
    String oldCa = shell.run("cert", "ca").out();
    String newCa = shell.run("cert", "ca", "--dir=new").out();

    for (String content : List.of(oldFile + newCa, newFile + oldCa, newFile)) {
      for (String address : addresses) {
        run("explain -e " + address);
      }
      Set<String> before = connectionsToNodes();
      assertThat(before).isNotEmpty();
      Path next = Files.writeString(folder.resolve("next.secret"), content);
      Files.move(next, folder.resolve("certs/cluster.secret"), StandardCopyOption.ATOMIC_MOVE);
      Await.until(
          "all connections are new", () -> Collections.disjoint(before, connectionsToNodes()));
    }

    assertThat(run("get who")).isEqualTo("first\n");
    assertThat(shell.log("1") + shell.log("2") + shell.log("3"))
        .doesNotContain("closed a connection");
  }

  /// The local ends of the established connections to the nodes.
  private Set<String> connectionsToNodes() throws IOException {
    List<String> ports =
        addresses.stream().map(it -> "%04X".formatted(Integer.valueOf(it.split(":")[1]))).toList();
    return Stream.concat(
            Files.readAllLines(Path.of("/proc/net/tcp")).stream(),
            Files.readAllLines(Path.of("/proc/net/tcp6")).stream())
        .map(line -> line.strip().split(" +"))
        .filter(fields -> fields[3].equals("01") && ports.contains(fields[2].split(":")[1]))
        .map(fields -> fields[1])
        .collect(Collectors.toSet());
  }

  @Test
  void gitTakesNeitherKeysNorData() throws Exception {
    ProcessRun added = shell.script("git init -q . && git add --dry-run .").run();

    added.assertExit(0);
    assertThat(added.out()).contains("1.err").doesNotContain("certs/", "d1/");
  }
}
