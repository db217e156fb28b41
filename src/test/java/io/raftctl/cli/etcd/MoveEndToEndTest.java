package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.cli.command.Syntax;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Walks the steps of `docs/operate/from-etcd.md` with a real etcd of one member.
@EndToEnd
@LongRun
class MoveEndToEndTest {
  @TempDir private Path folder;
  private final List<Process> running = new ArrayList<>();
  private String client = "";
  private String peer = "";
  private Path etcd = Path.of("");
  private Path raftctl = Path.of("");

  @BeforeEach
  void prepare() throws IOException {
    etcd = Etcd.program("etcd");
    client = "http://" + FreePorts.address();
    peer = "http://" + FreePorts.address();
    Path bin = Files.createDirectory(folder.resolve("bin"));
    raftctl = Files.createSymbolicLink(bin.resolve("etcd"), Path.of(Launcher.PATH));
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : running) {
      process.destroyForcibly().waitFor();
    }
    running.clear();
  }

  /// Both programs get the same configuration file.
  private Order server(Path program, String data) throws IOException {
    String settings =
        """
        name: a
        data-dir: %s
        listen-client-urls: %s
        advertise-client-urls: %2$s
        listen-peer-urls: %s
        initial-advertise-peer-urls: %3$s
        initial-cluster: a=%3$s
        """
            .formatted(data, client, peer);
    Files.writeString(folder.resolve("etcd.yaml"), settings);
    return Order.of(folder, program.toString(), "--config-file=etcd.yaml")
        .with(Launcher.environment());
  }

  private void start(Path program, String data) throws Exception {
    stop();
    Path log = folder.resolve("server.log");
    Process process = server(program, data).start(folder.resolve("server.out"), log);
    running.add(process);
    Await.until(
        program + " serves",
        () -> {
          boolean runs = process.isAlive();
          assertThat(runs).as(Files.readString(log)).isTrue();
          return Files.readString(log).contains("ready to serve client requests");
        });
  }

  private String ctl(String arguments) throws Exception {
    ProcessRun run = Etcd.ctl(folder, client, arguments.split(" ")).run();
    run.assertExit(0);
    return run.out();
  }

  private ProcessRun own(String arguments) throws Exception {
    return new NodeProcesses(folder, List.of(client.replace("http://", "")))
        .run(arguments.split(" "));
  }

  private void restore(String file, String data) throws Exception {
    ctl(
        "snapshot restore %s --data-dir %s --name a --initial-cluster a=%s"
                .formatted(file, data, peer)
            + " --initial-advertise-peer-urls "
            + peer);
  }

  /// The keys with their revisions, now and at the compacted revision, and the leases.
  private List<Object> state() throws Exception {
    JsonObject now = JsonParser.object().from(ctl("get k --prefix -w json"));
    JsonObject then = JsonParser.object().from(ctl("get k --prefix --rev 4 -w json"));
    assertThat(Etcd.ctl(folder, client, "get", "k1", "--rev=3").run().err()).contains("compacted");
    return List.of(
        now.getObject("header").getLong("revision"),
        now.getArray("kvs"),
        then.getArray("kvs"),
        ctl("lease list"));
  }

  private void write(int round) throws Exception {
    String lease = ctl("lease grant 3600").split(" ", -1)[1];
    for (int key = 1; key <= 4; key++) {
      ctl("put k" + key + " " + String.valueOf(round).repeat(3000 * key));
    }
    ctl("put k2 leased --lease " + lease);
    ctl("del k3 k5");
    ctl("lease revoke " + lease);
  }

  @Test
  void keysMoveFromEtcdAndBack() throws Exception {
    start(etcd, "first");
    write(1);
    ctl("put kept leased --lease " + ctl("lease grant 3600").split(" ", -1)[1]);
    ctl("compact 4");
    List<Object> before = state();
    ctl("snapshot save in.db");
    assertThat(own("snapshot verify in.db").out()).contains("revision 9, 2 keys, 1 leases");
    restore("in.db", "second");
    byte[] database = Files.readAllBytes(folder.resolve("second/member/snap/db"));
    stop();

    ProcessRun used = server(raftctl, "first").run();
    used.assertExit(6);
    assertThat(used.err()).contains("etcd has run in", "etcdctl snapshot save").hasLineCount(1);

    start(raftctl, "second");
    assertThat(state()).isEqualTo(before);
    assertThat(ctl("--user root:secret get kept --print-value-only")).isEqualTo("leased\n");
    write(2);
    List<Object> after = state();
    start(raftctl, "second");
    assertThat(state()).isEqualTo(after).isNotEqualTo(before);
    ctl("snapshot save out.db");
    own("snapshot save same.db --format etcd").assertExit(0);
    assertThat(folder.resolve("same.db")).hasSameBinaryContentAs(folder.resolve("out.db"));
    assertThat(folder.resolve("second/member/snap/db")).hasBinaryContent(database);
    ctl("snapshot status out.db"); // It checks each page.

    restore("out.db", "third");
    start(etcd, "third");
    assertThat(state()).isEqualTo(after);
    write(3);

    own("snapshot restore out.db --cluster new --id a --data-dir fourth --keep-revision")
        .assertExit(0);
    start(raftctl, "fourth");
    assertThat(state()).isEqualTo(after);
  }

  /// As in etcd's guides, the operator replaces only the folder `member`.
  @Test
  void eachRestoreIntoTheSameDirectoryReplacesTheData() throws Exception {
    start(raftctl, "d");
    for (String value : List.of("first", "second")) {
      ctl("put k " + value);
      ctl("snapshot save " + value);
    }
    for (String snapshot : List.of("first", "second", "second")) {
      ctl("put k later");
      stop();
      restore(snapshot, "new");
      shell("rm -r d/member && mv new/member d && rmdir new");
      start(raftctl, "d");
      assertThat(ctl("get k --print-value-only")).isEqualTo(snapshot + "\n");
    }
    stop();
    own("log verify d/raftctl").assertExit(0);

    // Release 0.3.0 has kept its copy beside `member`.
    shell("rm d/raftctl && mv d/member/raftctl d/member/initial-cluster d");
    start(raftctl, "d");
    stop();
    restore("first", "new");
    shell("rm -r d/member && mv new/member d");
    ProcessRun refused = server(raftctl, "d").run();
    refused.assertExit(6);
    assertThat(refused.err()).contains("snap/db is newer than the data in").hasLineCount(1);
  }

  /// Talos starts a restored member without the flags that name the members.
  @Test
  void restoreNamesTheMembers() throws Exception {
    start(etcd, "first");
    ctl("snapshot save in.db");
    String all = "a=" + peer + ",b=http://127.0.0.1:1";
    ctl(
        "snapshot restore in.db --data-dir d --wal-dir logs --name a --initial-cluster "
            + all
            + " --initial-advertise-peer-urls "
            + peer);
    Map<String, String> env =
        Map.of("ETCD_NAME", "a", "ETCD_DATA_DIR", "d", "ETCD_WAL_DIR", "logs");

    FlagValues flags = new EtcdFlags(new Syntax()).values(env, folder, _ -> {});
    assertThat(FlagSettings.of(flags, folder, _ -> {}).network().peers())
        .hasToString("{" + all.replace("http://", "").replace(",", ", ") + "}");
  }

  private void shell(String script) throws Exception {
    Order.of(folder, "sh", "-ec", script).run().assertExit(0);
  }
}
