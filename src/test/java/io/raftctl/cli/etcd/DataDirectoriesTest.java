package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node serves the data in its `--data-dir` or refuses to start, whichever command has made it.
class DataDirectoriesTest {
  private static final String RESTORE = "snapshot restore backup --cluster new --id 1 --data-dir ";

  @TempDir private Path folder;
  private final List<String> log = new ArrayList<>();
  private Shell shell;
  private List<Integer> ports;

  @BeforeEach
  void fillACluster() throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      store.shell().run("put", "k", "precious");
      store.shell().run("snapshot", "save", "backup");
    }
    shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    ports = FreePorts.choose(1);
  }

  private void run(String line) {
    Shell.Run run = shell.run(line.split(" "));
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
  }

  private NodeSettings etcd(String name, String data, String state) {
    String peer = "http://127.0.0.1:" + ports.getFirst();
    Map<String, FlagValues.Setting> flags = new TreeMap<>();
    Map.of(
            "name", name,
            "data-dir", data,
            "initial-cluster-state", state,
            "election-timeout", "200",
            "heartbeat-interval", "20",
            "listen-peer-urls", peer,
            "initial-advertise-peer-urls", peer,
            "listen-client-urls", "http://127.0.0.1:0",
            "advertise-client-urls", "http://127.0.0.1:0")
        .forEach((flag, value) -> flags.put(flag, new FlagValues.Setting("--" + flag, value)));
    return FlagSettings.of(new FlagValues(flags, _ -> {}), folder, log::add);
  }

  private static String value(NodeSettings settings) throws Exception {
    try (NodeServer server = TestNodes.start(settings, _ -> {})) {
      server.ready().join();
      return Requests.get(TestNodes.clientAddress(server), "/kv/k").body();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "log verify data, data, new",
    RESTORE + "d, d, new",
    RESTORE + "d, d, existing",
    RESTORE + "d/member, d, new",
    "recover --from data --as 1 --data-dir d, d, new"
  })
  @LongRun
  void etcdServesTheDirectoryOfAnotherCommand(String command, String data, String state)
      throws Exception {
    run(command);
    assertThat(value(etcd("1", data, state))).contains("precious");
    assertThat(value(etcd("1", data, state))).as("after a restart").contains("precious");
    assertThat(log).isEmpty();
  }

  @Test
  void etcdRefusesAnotherNameAndTheParentOfADirectory() {
    run(RESTORE + "all/1");
    assertThatThrownBy(() -> etcd("2", "all/1", "new"))
        .hasMessageContaining("belongs to node 1, and --name is 2");
    assertThatThrownBy(() -> etcd("1", "all", "new"))
        .hasMessageContaining("holds the data directory 1");
  }

  @Test
  void etcdRefusesAnUnfinishedRestoreWhichCanBeRepeated() throws Exception {
    assertThat(shell.run(RESTORE.replace("backup", "-").concat("d").split(" ")).code())
        .isEqualTo(ExitCode.FAILED);
    assertThatThrownBy(() -> etcd("1", "d", "new")).hasMessageContaining("has not finished");
    run(RESTORE + "d");
    assertThat(value(etcd("1", "d", "new"))).contains("precious");
  }

  @Test
  void etcdRefusesADirectoryThatHasLostItsIdentity() throws Exception {
    Files.delete(folder.resolve("data/identity"));
    assertThatThrownBy(() -> value(etcd("1", "data", "new")))
        .hasMessageContaining("nor a raftctl data directory");
  }

  @Test
  void otherCommandsRefuseTheDirectoryOfEtcdAndNameItsFolder() throws Exception {
    value(etcd("1", "d", "new"));
    assertThatThrownBy(() -> new OneNodeStore(folder, "etcd-cluster", "d"))
        .hasMessageContaining("'raftctl etcd'");
    assertThat(shell.run((RESTORE + "d").split(" ")).err()).contains("'raftctl etcd'");
    assertThat(shell.run("recover", "--from", "d", "--as", "1").err()).contains("d/member");
    assertThat(shell.run("snapshot", "ls", "d").err()).contains("d/member");
  }

  /// Release 0.2.0 has started an empty cluster inside a restored directory, and it may have data.
  @Test
  void etcdKeepsItsOwnFolderAndReportsOtherData() throws Exception {
    run(RESTORE + "d");
    run(RESTORE + "d/member");
    assertThat(etcd("1", "d", "new").data()).isEqualTo(folder.resolve("d/member"));
    assertThat(log).singleElement().asString().contains("not the other data in");
  }
}
