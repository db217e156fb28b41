package io.raftctl.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.store.StoreClient;
import io.raftctl.raft.NodeId;
import io.raftctl.server.NodeServer;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import picocli.CommandLine;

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

  StoreClient client() {
    return new StoreClient(
        new ClusterClient(new Endpoints(List.of(address()), "test"), Duration.ofMinutes(1)));
  }

  Console console(OutputStream err) {
    return new Console(
        InputStream.nullInputStream(),
        new PrintStream(new ByteArrayOutputStream(), false, UTF_8),
        new PrintStream(err, true, UTF_8),
        shell.env(),
        shell.directory());
  }

  /// The exit code of a command's process, and its errors.
  record End(int code, String err) {}

  /// Runs a command that would end this process with the exit code of its child.
  End run(Function<IntConsumer, Subcommand> command, String... words) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int[] code = {0};
    Subcommand made = command.apply(it -> code[0] = it);
    CommandLine parser = new CommandLine(made.spec("command"));
    parser.parseArgs(words);
    try {
      ExitCode end = made.run(OutputOptions.report(console(err), parser.getCommandSpec()));
      return new End(end == ExitCode.DONE ? code[0] : end.code(), err.toString(UTF_8));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
