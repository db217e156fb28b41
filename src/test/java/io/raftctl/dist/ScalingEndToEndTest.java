package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the manual's steps for scaling on Kubernetes. Each pod is a process with the variables
/// of the manifest, and with a port on this machine in place of its host name.
@EndToEnd
@LongRun
class ScalingEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir", "."));
  private static final int PODS_MAX = 5;

  @TempDir Path folder;
  private final Map<String, String> variables = new TreeMap<>();
  private final List<Process> pods = new ArrayList<>();
  private List<String> addresses;
  private NodeProcesses shell;

  @BeforeEach
  void applyManifest() throws Exception {
    addresses = FreePorts.addresses(2 * PODS_MAX);
    shell = new NodeProcesses(folder, addresses.subList(0, 3));
    Pattern.compile("name: (RAFTCTL_(?:PEERS|REJOIN)),?\\s+value: \"?([^\"}\\s]+)")
        .matcher(Files.readString(BASE.resolve("dist/kubernetes/raftctl.yaml")))
        .results()
        .forEach(found -> variables.put(found.group(1), local(found.group(2))));
    assertThat(variables).hasSize(2);
    scale(3);
    awaitRollout();
    shell.assertOk("OK\n", "put", "k", "v", "--timeout=1m");
  }

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  private String local(String text) {
    return Pattern.compile("raftctl-(\\d)\\.raftctl:8080")
        .matcher(text)
        .replaceAll(host -> addresses.get(Integer.parseInt(host.group(1))));
  }

  private Process startPod(int number) throws Exception {
    String name = "raftctl-" + number;
    return shell.start(
        name,
        shell
            .command("node", "--ready-file=" + name + ".ready")
            .with(variables)
            .with("RAFTCTL_ID", name)
            .with("RAFTCTL_LISTEN", addresses.get(number))
            .with("RAFTCTL_HTTP", addresses.get(PODS_MAX + number))
            .with("RAFTCTL_DATA_DIR", "data-" + name));
  }

  private static void stopPod(Process pod) throws InterruptedException {
    pod.destroy();
    pod.waitFor();
  }

  private void scale(int replicas) throws Exception {
    while (pods.size() > replicas) {
      stopPod(pods.removeLast());
    }
    while (pods.size() < replicas) {
      pods.add(startPod(pods.size()));
    }
  }

  private void awaitRollout() {
    for (String probe : addresses.subList(PODS_MAX, PODS_MAX + pods.size())) {
      Await.until(
          "the pod at " + probe + " is ready",
          () -> Requests.get(Address.parse(probe), "/readyz").statusCode() == 200);
    }
  }

  private void setVariable(String[] nameAndValue) throws Exception {
    variables.put(nameAndValue[0], nameAndValue[1]);
    for (int number = pods.size() - 1; number >= 0; number--) {
      stopPod(pods.get(number));
      pods.set(number, startPod(number));
      awaitRollout();
    }
  }

  private void kubectl(String line) throws Exception {
    String[] words = local(line).split(" ");
    String last = words[words.length - 1];
    switch (words[1]) {
      case "exec" -> shell.run(Arrays.copyOfRange(words, 5, words.length)).assertExit(0);
      case "scale" -> scale(Integer.parseInt(last.replace("--replicas=", "")));
      case "delete" -> ClusterDirectory.deleteTree(folder.resolve(last));
      case "rollout" -> awaitRollout();
      case "set" -> setVariable(last.split("=", 2));
      default -> throw new AssertionError("an unknown step: " + line);
    }
  }

  private static List<String> steps() throws IOException {
    String section =
        Files.readString(BASE.resolve("docs/operate/docker.md")).split("### Scale|### TLS")[1];
    return section.lines().filter(line -> line.startsWith("kubectl ")).toList();
  }

  private void assertVoters(int count) throws Exception {
    assertThat(shell.run("member", "ls").out().lines().skip(1))
        .hasSize(count)
        .allMatch(row -> row.endsWith("voter"));
    assertThat(Requests.get(Address.parse(addresses.get(2)), "/kv/k").body()).isEqualTo("v");
  }

  @Test
  void setShrinksAndGrowsBeyondItsFirstSize() throws Exception {
    for (String step : steps()) {
      kubectl(step);
    }

    assertVoters(5);
  }

  @Test
  void removedPodReturnsWithItsOldVolume() throws Exception {
    for (String step : steps().stream().takeWhile(it -> !it.contains("set env")).toList()) {
      if (!step.contains("delete pvc")) {
        kubectl(step);
      }
    }

    assertVoters(3);
  }
}
