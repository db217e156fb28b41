package io.raftctl.cli.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.EndlessInput;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.store.request.Result;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `get`, `keys`, `put` and `del` against a node. Each test has keys of its own.
@Slow
class KeyCommandsTest {
  @TempDir private static Path folder;

  private static OneNodeStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(folder);
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  private static Run run(String line) {
    return store.shell.run(line.split(" "));
  }

  private static Run done(String out) {
    return new Run(ExitCode.DONE, out, "");
  }

  private static Run no(String message) {
    return new Run(ExitCode.NEGATIVE, "", "raftctl: " + message + "\n");
  }

  private static long revision(String key) {
    return run("get " + key + " --revision 0 -o json").json().getLong("revision");
  }

  @Test
  void prefixSelectsKeysInOrder() {
    store.shell.run("put", "p/b", "two words");
    run("put p/a 1");
    run("put p0 x");

    assertThat(run("get p/ --prefix")).isEqualTo(done("p/a 1\np/b \"two words\"\n"));
    assertThat(run("get p/ --prefix --limit 1")).isEqualTo(done("p/a 1\n"));
    assertThat(run("get p/ --prefix --keys-only")).isEqualTo(done("p/a\np/b\n"));
    assertThat(run("get p/none --prefix")).isEqualTo(done(""));
    assertThat(store.shell.run("get", "", "--prefix").out()).contains("p/a 1\n", "p0 x\n");
    assertThat(run("del p/ --prefix")).isEqualTo(done("2\n"));
    assertThat(run("del p/ --prefix -o json").json())
        .containsEntry("deleted", 0)
        .containsEntry("reply", "0")
        .containsEntry("ok", true);
    assertThat(run("get p0")).isEqualTo(done("x\n"));
  }

  @Test
  void emptyPrefixDeletesNothing() {
    run("put e x");

    assertThat(store.shell.run("del", "", "--prefix").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("get e")).isEqualTo(done("x\n"));
  }

  @Test
  void oldRevisionsCanBeRead() {
    run("put r 1");
    long first = revision("r");
    run("put r 2");

    assertThat(run("get r --revision " + first)).isEqualTo(done("1\n"));
    assertThat(run("get r --revision 0 --consistency stale")).isEqualTo(done("2\n"));
    assertThat(run("get r --revision 1")).isEqualTo(no("there is no key 'r' at revision 1"));
    assertThat(run("get r --revision 999999"))
        .isEqualTo(no("the revision does not exist yet; use --revision 0 for the newest"));
    JsonObject json = run("get r --revision 0 -o json").json();
    assertThat(json)
        .containsOnlyKeys("key", "value", "revision", "createRevision", "version")
        .containsEntry("value", "2")
        .containsEntry("version", 2);
    assertThat(json.getLong("createRevision")).isEqualTo(first);
  }

  @Test
  void conditionsDecideAboutAPut() {
    assertThat(run("put c 1 --if-revision 7")).isEqualTo(no("there is no key 'c'"));
    assertThat(run("put c 1 --if-absent")).isEqualTo(done("OK\n"));
    assertThat(run("put c 2 --if-absent")).isEqualTo(no("the key 'c' exists"));
    long revision = revision("c");
    JsonObject put = run("put c 3 -o json --if-revision " + revision).json();
    assertThat(put)
        .containsOnlyKeys("index", "term", "requestId", "ok", "reply", "revision")
        .containsEntry("reply", "OK");
    assertThat(put.getLong("revision")).isEqualTo(revision("c")).isGreaterThan(revision);
    assertThat(run("put c 4 --if-revision " + revision))
        .isEqualTo(
            no(
                "the key 'c' has revision %d, not %d; read it again, and put with the new revision"
                    .formatted(revision("c"), revision)));
    assertThat(run("get c")).isEqualTo(done("3\n"));
  }

  @Test
  void fileIsStoredExactly() throws IOException {
    byte[] bytes = {'a', (byte) 0xff, 0, '\n'};
    Files.write(folder.resolve("bytes"), bytes);
    Files.writeString(folder.resolve("text"), "é\n");

    assertThat(run("put f/b --file bytes")).isEqualTo(done("OK\n"));
    assertThat(run("put f/t --file text")).isEqualTo(done("OK\n"));

    for (String options : List.of("", " --revision 0", " --consistency stale")) {
      assertThat(run("get f/b -o json" + options).json())
          .containsEntry("valueBase64", "Yf8ACg==")
          .doesNotContainKey("value");
    }
    assertThat(run("get f/t")).isEqualTo(done("é\n\n"));
    assertThat(store.shell.printed("get", "f/b")).isEqualTo(bytes);
  }

  /// Puts keys that consist of a prefix and one more byte, and then a number.
  private static void putBytes(String prefix, int more, int from, int to) {
    String puts =
        IntStream.range(from, to)
            .mapToObj(number -> base64(prefix, more, number))
            .map("{\"putBase64\": \"%s\", \"value\": \"\"}"::formatted)
            .collect(joining(","));
    assertThat(store.shell.reading("{\"then\": [" + puts + "]}").run("txn").code())
        .isEqualTo(ExitCode.DONE);
  }

  private static String base64(String prefix, int more, int number) {
    String latin = prefix + (char) more + "%04d".formatted(number);
    return Base64.getEncoder().encodeToString(latin.getBytes(ISO_8859_1));
  }

  @Test
  void keysThatAreNotTextAreListedExactly() {
    for (String text : List.of("n/a", "n/é", "n/\ufffd")) {
      store.shell.run("put", text, "1");
    }
    putBytes("n/", 0x80, 1, 2);
    putBytes("n/", 0xfe, 1, 2);
    putBytes("n/", 0xff, 1, 2);

    String lines =
        """
        n/a
        "n/\\x800001"
        n/é
        n/\ufffd
        "n/\\xfe0001"
        "n/\\xff0001"
        """;
    for (String options : List.of("", " --consistency stale")) {
      assertThat(run("keys n/" + options)).isEqualTo(done(lines));
      assertThat(run("keys n/ -o json" + options).json())
          .containsEntry("keys", List.of("n/a", "n/é", "n/\ufffd"))
          .containsEntry(
              "keysBase64",
              List.of(base64("n/", 0x80, 1), base64("n/", 0xfe, 1), base64("n/", 0xff, 1)));
    }
    assertThat(run("get n/ --prefix --keys-only")).isEqualTo(done(lines));
    assertThat(run("keys n/a -o json").json()).containsOnlyKeys("keys", "index", "term");
    assertThat(store.shell.run("keys", "n/\ufffd")).isEqualTo(done("n/\ufffd\n"));
  }

  /// The client reads such keys in several parts.
  @Test
  void manyKeysThatAreNotTextAreListedExactly() {
    store.shell.run("put", "m/a", "1");
    store.shell.run("put", "m/é", "1");
    for (int from = 0; from < 1100; from += 100) {
      putBytes("m/", 0x80, from, from + 100);
    }

    assertThat(run("keys m/ -o json").json())
        .containsEntry("keys", List.of("m/a", "m/é"))
        .containsEntry(
            "keysBase64",
            IntStream.range(0, 1100).mapToObj(number -> base64("m/", 0x80, number)).toList());
  }

  /// The reply in the log is text.
  @Test
  void repliesOfSubmitAndCasHaveTheExactBytes() throws IOException {
    byte[] value = {(byte) 0xff, 'x'};
    Files.write(folder.resolve("other"), value);
    run("put s/b --file other");
    putBytes("s/k", 0xfe, 1, 2);

    for (String line : List.of("submit get s/b", "cas s/b x y")) {
      assertThat(run(line + " -o json").json()).as(line).containsEntry("replyBase64", "/3g=");
      assertThat(store.shell.printed(line.split(" "))).as(line).isEqualTo(value);
    }
    assertThat(store.shell.reading("get s/b\nget s/b\n").printed("submit", "-"))
        .isEqualTo("\u00ffx\n\u00ffx\n".getBytes(ISO_8859_1));
    assertThat(run("submit keys s/")).isEqualTo(done("s/b\n\"s/k\\xfe0001\"\n"));
    run("put s/t x");
    assertThat(run("submit get s/t -o json").json()).doesNotContainKey("replyBase64");
  }

  @Test
  void optionsInATextCommandAreRefusedBeforeItIsSent() {
    run("put owner ann");

    Run one = store.shell.run("submit", "put owner bob --if-absent");
    Run many =
        store.shell.reading("get owner\nput owner bob --if-absent\ndel owner\n").run("submit", "-");

    assertThat(List.of(one.code(), many.code())).containsOnly(ExitCode.USAGE);
    assertThat(one.err()).contains("not sent", "'raftctl put'");
    assertThat(many.out()).isEqualTo("ann\n");
    assertThat(many.err()).contains("line 2: not sent");
    assertThat(run("get owner")).isEqualTo(done("ann\n"));
  }

  @Test
  @LongRun
  void keyEndsWithItsLease() {
    JsonObject put = run("put l/1 x --ttl 5s -o json").json();
    String lease = put.getString("lease");

    assertThat(run("get l/1 --revision 0 -o json").json()).containsEntry("lease", lease);
    assertThat(run("put l/2 x --lease " + lease)).isEqualTo(done("OK\n"));
    Await.until("the lease ends", () -> run("get l/ --prefix").out().isEmpty());
    assertThat(run("put l/2 x --lease " + lease))
        .isEqualTo(
            no("there is no lease " + lease + "; it may have ended; 'raftctl lease ls' lists all"));
  }

  @Test
  void directoryIsNotAValue() {
    Run run = run("put k --file .");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err())
        .isEqualTo("raftctl: cannot read .: Is a directory; name a readable file\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "put k                          | put: missing required parameter: 'V'",
        "put k v --file f               | put: a value is given twice; give either V or --file",
        "put k v --if-absent --if-revision 1 | put: a condition is given twice",
        "put k v --ttl 5s --lease 1     | put: a lease is given twice",
        "put k v --ttl 1s               | put: --ttl: '1s' is not a duration from 2s to 365d",
        "put k v --lease x              | put: --lease: 'x' is not the id of a lease",
        "put k v --if-revision -1       | put: --if-revision: '-1' is not a whole number of 0 or"
            + " more",
        "get k --limit many             | get: --limit: 'many' is not a whole number of 0 or more",
      })
  void wrongOptionsAreReported(String line, String message) {
    Run run = new Shell(Map.of()).run(line.split(" +"));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }

  @Test
  void putWithATimeToLiveSearchesForTheLeaderOnce() throws IOException {
    JsonObject done = JsonObject.builder().value("index", 7).value("ok", true).done();
    done.put("reply", new Result.Put(6, null).reply().text());
    try (ScriptedNode node =
        ScriptedNode.leader(request ->
            new Reply.Json(
                200,
                request.target().startsWith("POST /v3/")
                    ? "{\"header\":{\"revision\":\"5\"}}"
                    : JsonWriter.string(done)))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));

      assertThat(shell.run("put", "k", "v", "--ttl", "30s")).isEqualTo(done("OK\n"));
      assertThat(node.requests())
          .extracting(ScriptedNode.Request::target)
          .containsExactly(
              "GET /v1/status",
              "POST /v3/maintenance/status",
              "POST /v1/submit",
              "POST /v1/submit");
    }
  }

  @Test
  void fileMayBeAsLargeAsARequestOfEtcd() throws IOException {
    String value = "x".repeat(1_570_000);
    Files.writeString(folder.resolve("large"), value);
    Files.writeString(folder.resolve("larger"), "x".repeat(1_572_865));

    assertThat(run("put large --file large --timeout 60s")).isEqualTo(done("OK\n"));
    assertThat(run("get large --timeout 60s").out().equals(value + "\n")).isTrue();
    assertThat(run("put large --file larger").err()).contains("larger than 1572864 bytes");
  }

  /// The program would get bytes that it does not understand.
  @Test
  void programBehindExecGetsNoRequestOfTheStore() throws IOException {
    try (ScriptedNode node =
        ScriptedNode.leader(request ->
            request.target().startsWith("POST /v3/")
                ? ScriptedNode.error(404, "not-found")
                : ScriptedNode.done("�"))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));

      assertThat(shell.run("put", "k", "v", "--if-absent").err())
          .startsWith("raftctl: " + node.endpoint() + " has no store with revisions");
      assertThat(node.count("POST /v1/submit")).isZero();
      assertThat(shell.run("get", "k")).isEqualTo(done("�\n"));
    }
  }

  /// A leader of 0.7.0 refuses all requests of the store while a member holds back their format.
  @Test
  void textIsReadDuringAnUpgrade() throws IOException {
    Reply refusal =
        new Reply.Json(
            503,
            "{\"code\":14,\"message\":\"etcdserver: not capable: nodes [2] run an earlier"
                + " release of raftctl; upgrade them\"}");
    try (ScriptedNode node =
        ScriptedNode.leader(request ->
            request.target().startsWith("POST /v3/") ? refusal : ScriptedNode.done("\uFFFD"))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));

      assertThat(shell.run("get", "k")).isEqualTo(done("\uFFFD\n"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"get k", "get k --consistency stale"})
  void reasonOfAProgramIsReported(String line) throws IOException {
    String locked = "{\"index\":7,\"term\":2,\"ok\":false,\"reply\":\"ledger is locked\"}";
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Json(200, locked))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));
      assertThat(shell.run(line.split(" "))).isEqualTo(no("cannot get 'k': ledger is locked"));
    }
  }

  /// The second attempt has the id of the first one, so the cluster applies only one of them.
  @Test
  void repeatedWriteKeepsItsRequestId() throws IOException {
    try (ScriptedNode node =
        ScriptedNode.leader(request ->
            request.target().startsWith("POST /v3/")
                ? new Reply.Json(200, "{\"header\":{\"revision\":\"5\"}}")
                : new Reply.Close())) {
      Run run =
          new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()))
              .run("put", "k", "v", "--if-absent", "--timeout", "1s");

      assertThat(run.code()).isEqualTo(ExitCode.INDETERMINATE);
      List<String> ids =
          node.requests().stream()
              .filter(request -> request.target().equals("POST /v1/submit"))
              .map(request -> request.body().getString("requestId"))
              .toList();
      assertThat(ids).hasSizeGreaterThan(1).containsOnly(ids.getFirst());
      assertThat(run.err()).contains("raftctl outcome " + ids.getFirst());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"put endless -", "submit -"})
  void endlessLineIsRefusedWithTheLimitOfTheNode(String line) {
    Shell shell = new Shell(new EndlessInput("x"), store.shell.env(), folder);
    Run run = shell.run((line + " --timeout 60s").split(" "));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("larger than 1572864 bytes");
  }

  @Test
  void emptyPasswordIsEnoughWhileAuthIsOff() throws IOException {
    Files.writeString(folder.resolve("no-password"), "");
    assertThat(run("put anybody 1 --user ann --password-file no-password")).isEqualTo(done("OK\n"));
  }
}
