package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EndToEnd
@LongRun
class Ipv6EndToEndTest {
  @Test
  void nodesAndCommandsReachEachOtherOverIpv6(@TempDir Path folder) throws Exception {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null,
        "this machine has no IPv6");
    List<String> addresses =
        FreePorts.addresses(2).stream().map(it -> it.replace("127.0.0.1", "[::1]")).toList();
    NodeProcesses shell = new NodeProcesses(folder, addresses);
    try {
      shell.startMember(1, addresses, "1");
      shell.startMember(2, addresses, "2");

      shell.run("put", "k", "v", "--timeout=1m").assertExit(0);

      assertThat(shell.run("status").out()).contains("[::1]:");
    } finally {
      shell.killAll();
    }
  }
}
