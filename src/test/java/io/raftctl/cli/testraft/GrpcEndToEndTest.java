package io.raftctl.cli.testraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.lab.testraft.sample.Bug;
import io.raftctl.lab.testraft.sample.SampleGrpcProgram;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `test-raft --grpc` with real processes. The manual's example, in Python, runs with the guides.
@EndToEnd
@LongRun
class GrpcEndToEndTest {
  private static final String CALL = "Write {\"key\": {key}, \"value\": {value}}";

  @TempDir private Path folder;

  @BeforeEach
  void compileSchema() throws Exception {
    assumeTrue(
        Order.of(folder, "sh", "-c", "command -v protoc").run().exit() == 0,
        "protoc is not on the PATH");
    try (InputStream schema = getClass().getResourceAsStream("sample.proto")) {
      Files.copy(schema, folder.resolve("sample.proto"));
    }
    Order.of(folder, "protoc", "-o", "sample.binpb", "sample.proto").run().assertExit(0);
    Files.writeString(folder.resolve("nodes.conf.template"), "\uFEFF{nodes:n{id} {port}|\\n}\r\n");
  }

  private ProcessRun run(List<String> options, List<String> program) throws Exception {
    List<String> words =
        new ArrayList<>(List.of(Launcher.PATH, "test-raft", "--data", "runs", "-n", "3"));
    words.addAll(options);
    words.add("--");
    words.addAll(program);
    return Order.of(folder, words.toArray(String[]::new))
        .with(Launcher.environment())
        .run(Duration.ofMinutes(8));
  }

  private ProcessRun runSample(String schema, List<String> options, Bug... bugs) throws Exception {
    List<String> program = new ArrayList<>(SampleGrpcProgram.command());
    program.addAll(List.of("sample.binpb", "n{id}"));
    Stream.of(bugs).map(Bug::name).forEach(program::add);
    List<String> all =
        new ArrayList<>(List.of("--grpc", schema, "--config", "nodes.conf.template", "-o", "json"));
    all.addAll(options);
    return run(all, program);
  }

  @Test
  @Soak
  void rightRaftPassesAllStages() throws Exception {
    ProcessRun run = runSample("sample.proto", List.of("--call", CALL, "--durable"));

    run.assertExit(0);
    JsonObject result = Json.object(run.out());
    assertThat(Json.objects(result, "stages"))
        .hasSize(5)
        .allMatch(it -> it.get("verdict").equals("pass"));
    assertThat(Json.texts(result, "unchecked"))
        .singleElement()
        .asString()
        .startsWith("answers to clients");
  }

  @Test
  void lostLogIsNamedAfterWritesAndARestart() throws Exception {
    ProcessRun run =
        runSample(
            "sample.binpb",
            List.of("--call", CALL, "--durable", "--stage", "restarts"),
            Bug.FORGETS_LOG);

    run.assertExit(1);
    assertThat(Json.object(run.out())).containsEntry("rule", "stored-log");
    assertThat(folder.resolve("state.json")).doesNotExist();
  }

  /// Writes the manual's example, with one change in its code.
  private void writeExample(String old, String changed) throws Exception {
    Path example = Path.of(System.getProperty("raftctl.basedir"), "docs/examples/grpc");
    Files.copy(example.resolve("raft.proto"), folder.resolve("raft.proto"));
    String code = Files.readString(example.resolve("node.py"));
    Files.writeString(folder.resolve("node.py"), code.replace(old, changed));
    Order.of(folder, "protoc", "--python_out=.", "raft.proto").run().assertExit(0);
  }

  @Test
  void programThatIgnoresItsPeersAddressesIsNotAccused() throws Exception {
    writeExample("sys.argv[3:]", "[]");

    ProcessRun run =
        run(
            List.of("--grpc", "raft.proto"),
            List.of("/usr/bin/python3", "node.py", "{id}", "{listen}", "{peers}"));

    run.assertExit(3);
    assertThat(run.err()).contains("no node has called a peer", "{peers} or {nodes}");
  }

  @Test
  void exceptionInAHandlerIsPartOfTheProof() throws Exception {
    writeExample("is_accepted = self.", "is_accepted = self.typo.");

    ProcessRun run =
        run(
            List.of("--grpc", "raft.proto", "-o", "json"),
            List.of("/usr/bin/python3", "node.py", "{id}", "{listen}", "{peers:{address}| }"));

    assertThat(run.out()).containsPattern("AppendEntries failed with UNKNOWN .*typo");
  }

  @Test
  void missingProtocIsNamed() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jar = System.getProperty("raftctl.jar");

    ProcessRun run =
        Order.of(
                folder,
                "env",
                "PATH=/none",
                java,
                "-jar",
                jar,
                "test-raft",
                "--grpc",
                "sample.proto",
                "--",
                "x",
                "{nodes}")
            .run();

    run.assertExit(3);
    assertThat(run.err()).hasLineCount(1).contains("needs protoc", "descriptor set");
  }

  @ParameterizedTest
  @CsvSource({"Other(, not in the schema", "RequestVote(stream, a stream"})
  void callThatDoesNotFitTheSchemaIsNamed(String declaration, String expected) throws Exception {
    String schema = Files.readString(folder.resolve("sample.proto"));
    Files.writeString(
        folder.resolve("other.proto"), schema.replace("RequestVote(", declaration + " "));

    ProcessRun run = runSample("other.proto", List.of());

    run.assertExit(3);
    assertThat(run.err()).contains("called sample.Raft/RequestVote, which is " + expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sleep 600                                        | did not serve gRPC
          echo 'bind: address already in use' >&2; exit 1  | found its port in use
          """)
  void fixedAddressIsNoticed(String script, String expected) throws Exception {
    ProcessRun run =
        run(List.of("--grpc", "sample.binpb"), List.of("sh", "-c", script, "{listen}", "{peers}"));

    run.assertExit(3);
    assertThat(run.err()).hasLineCount(1).contains(expected, "must read its own from {listen}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --grpc sample.proto | {id} | no placeholder for the node's address
          --grpc sample.proto | {port} | the addresses of the peers
          --grpc sample.proto | {nodes}{prot} | there is no placeholder {prot}
          --grpc missing.proto | {nodes} | there is no file missing.proto
          --grpc broken.proto | {nodes} | broken.proto:1:
          --grpc nodes.conf.template | {nodes} | not a complete descriptor set
          --grpc sample.proto --call Put | {nodes} | Raft.RequestVote, Raft.Write
          --grpc sample.proto --call Write{"a":1} | {nodes} | fields type, key, value
          --grpc sample.proto --stage partitions | {nodes} | needs --call
          --call Write | {nodes} | need --grpc
          --stage snapshots | {nodes} | needs --lab
          """)
  void wrongSetupStartsNoProgram(String options, String argument, String expected)
      throws Exception {
    Files.writeString(folder.resolve("broken.proto"), "messag A {}");
    Path started = folder.resolve("started");

    ProcessRun run = run(List.of(options.split(" ")), List.of("touch", "" + started, argument));

    run.assertExit(2);
    assertThat(run.err()).hasLineCount(1).contains(expected);
    assertThat(started).doesNotExist();
  }
}
