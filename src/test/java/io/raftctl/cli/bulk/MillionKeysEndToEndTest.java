package io.raftctl.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EndToEnd
@Soak
class MillionKeysEndToEndTest {
  @Test
  void importAndExportNeedLittleMemory(@TempDir Path folder) throws Exception {
    List<String> address = FreePorts.addresses(1);
    NodeProcesses shell = new NodeProcesses(folder, address);
    String script =
        """
        export RAFTCTL_JAVA_OPTS=-Xmx128m
        seq -f "{\\"key\\":\\"k/%07.0f\\",\\"value\\":\\"$(seq -s '' 80)\\"}" 1000000 >keys
        "$RAFTCTL" import keys --timeout 1m && "$RAFTCTL" export k/ --timeout 1m | cmp - keys
        """;
    try {
      shell.startMember(1, address, "data");

      assertThat(shell.script(script).run(Duration.ofMinutes(5)))
          .isEqualTo(new ProcessRun(0, "imported 1000000 keys\n", ""));
    } finally {
      shell.killAll();
    }
  }
}
