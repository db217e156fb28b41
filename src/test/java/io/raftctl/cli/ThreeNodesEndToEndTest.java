package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The README's session with `node`, `submit`, `status` and `block`. The README's own test ignores
/// ids and roles, and this one checks them.
@EndToEnd
class ThreeNodesEndToEndTest {
  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;

  @BeforeEach
  void choosePorts() throws IOException {
    addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
  }

  @AfterEach
  void endAll() throws Exception {
    shell.killAll();
  }

  @Test
  void blockedLeaderIsReplacedAndCatchesUpLater() throws Exception {
    for (int id = 1; id <= 3; id++) {
      shell.startMember(id, addresses, "data-" + id, "--faults");
    }
    shell.assertOk("1\n", "submit", "incr", "visits", "--timeout=1m");
    String old = shell.awaitLeader();
    Await.until("the leader has the write", () -> visitsAt(old).equals("1\n"));

    shell.assertOk(old + " blocked\n", "block", old);
    shell.assertOk("2\n", "submit", "incr", "visits", "--timeout=1m");

    assertThat(shell.awaitLeader()).isNotEqualTo(old);
    assertThat(blockedNodes()).containsExactly(old);
    assertThat(visitsAt(old)).isEqualTo("1\n");

    shell.assertOk(old + " unblocked\n", "unblock", old);

    Await.until("the old leader has caught up", () -> visitsAt(old).equals("2\n"));
    assertThat(blockedNodes()).isEmpty();
  }

  private String visitsAt(String id) throws Exception {
    String address = addresses.get(Integer.parseInt(id) - 1);
    return shell.run("get", "visits", "--consistency=stale", "-e", address).out();
  }

  private List<String> blockedNodes() throws Exception {
    JsonObject status = JsonParser.object().from(shell.run("status", "-o", "json").out());
    return status.getArray("nodes").stream()
        .map(JsonObject.class::cast)
        .filter(node -> node.getBoolean("blocked"))
        .map(node -> node.getString("id"))
        .toList();
  }
}
