package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member whose writes to its log block, as on a frozen file system. `strace` delays them.
@EndToEnd
@LongRun
class StalledDiskEndToEndTest {
  @TempDir private Path folder;

  private Process blockWrites(long pid, Path data) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(Etcd.program("strace").toString(), "-f", "-p", "" + pid));
    command.addAll(List.of("-e", "trace=pwrite64", "-e", "inject=pwrite64:delay_enter=600000000"));
    try (Stream<Path> files = Files.walk(data)) {
      files
          .filter(it -> it.getFileName().toString().startsWith("log-0"))
          .forEach(it -> command.addAll(List.of("-P", it.toString())));
    }
    Path trace = folder.resolve("trace");
    Process tracer =
        Order.of(folder, command.toArray(String[]::new)).start(folder.resolve("trace.out"), trace);
    Await.until(
        "strace has attached",
        () -> Files.readString(trace).contains("attached") || !tracer.isAlive());
    Assumptions.assumeTrue(tracer.isAlive(), "strace may not attach to other processes");
    return tracer;
  }

  @Test
  void memberAnswersProbesEndsItsWatchesAndNamesTheDisk() throws Exception {
    try (EtcdMembers members = new EtcdMembers(folder, "http")) {
      members.start(1, 2, 3);
      int leader = members.leader();
      int stalled = leader % 3 + 1;
      Path events = folder.resolve("watch.out");
      Path errors = folder.resolve("watch.err");
      Process watch =
          members.ctlCommand(members.client(stalled), "watch k --rev 1").start(events, errors);
      members.ctl("put k before");
      Await.until("the watch works", () -> Files.readString(events).contains("before"));

      Process tracer = blockWrites(members.pid(stalled), folder.resolve("data" + stalled));
      try {
        members.ctl(members.client(leader), "put k during");

        Await.until("the watch has ended", () -> Files.readString(errors).contains("no leader"));
        members.awaitLog(stalled, "slow disk: a sync of the log has not ended after");
        for (String port : List.of(members.client(stalled), members.metrics(stalled))) {
          assertThat(Requests.get(Address.parse(port), "/livez").statusCode()).isEqualTo(200);
          assertThat(Requests.get(Address.parse(port), "/metrics").statusCode()).isEqualTo(200);
        }
      } finally {
        tracer.destroyForcibly().waitFor();
        watch.destroyForcibly().waitFor();
      }

      members.awaitLog(stalled, "slow disk: a sync of the log took");
      assertThat(members.ctl(members.client(stalled), "get k")).isEqualTo("k\nduring\n");
    }
  }
}
