package io.raftctl.cli.store;

import io.raftctl.api.Address;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.client.Endpoints;
import io.raftctl.raft.NodeId;
import io.raftctl.server.NodeServer;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A cluster of one node in this process, and a shell that uses it.
public final class OneNodeStore implements AutoCloseable {
  private final NodeServer server;
  public final Shell shell;

  /// @param folder for the data and the files of commands
  public OneNodeStore(Path folder) throws IOException {
    this(folder, "test", "data");
  }

  /// @param data the data directory in `folder`
  public OneNodeStore(Path folder, String cluster, String data) throws IOException {
    NodeId id = new NodeId("1");
    Address address = new Address("127.0.0.1", FreePorts.choose(1).getFirst());
    server =
        TestNodes.start(
            TestSettings.plain(
                cluster,
                id,
                address,
                new Address("127.0.0.1", 0),
                new TreeMap<>(Map.of(id, address)),
                List.of(),
                folder.resolve(data),
                Duration.ofMillis(200),
                Duration.ofMillis(20),
                false,
                false,
                64 << 20,
                null),
            _ -> {});
    shell =
        new Shell(
            InputStream.nullInputStream(), Map.of(Endpoints.VARIABLE, address.toString()), folder);
    Await.until("the node leads", () -> shell.run("status").code() == ExitCode.DONE);
  }

  public Address address() {
    return server.address();
  }

  public Shell shell() {
    return shell;
  }

  @Override
  public void close() {
    server.close();
  }
}
