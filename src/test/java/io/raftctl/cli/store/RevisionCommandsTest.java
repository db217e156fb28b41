package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `txn`, `history`, `compact` and `lease` against a node. Each test has keys of its own.
class RevisionCommandsTest {
  private static OneNodeStore store;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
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

  private static Run txn(String json, String... options) {
    String[] words = new String[options.length + 1];
    words[0] = "txn";
    System.arraycopy(options, 0, words, 1, options.length);
    return store.shell.reading(json.replace('\'', '"')).run(words);
  }

  @Test
  void conditionCanRequireAKeyWithoutLease() {
    run("put n 1");
    assertThat(txn("{'if': [{'key': 'n', 'lease': '0'}]}")).isEqualTo(done(""));
    assertThat(txn("{'if': [{'key': 'n', 'is': '!=', 'lease': 0}]}").code())
        .isEqualTo(ExitCode.NEGATIVE);
  }

  @Test
  void conditionsChooseTheOperationsOfATransaction() {
    String create =
        """
        {'if': [{'key': 't/a', 'revision': 0}],
         'then': [{'put': 't/a', 'value': 'x y'}, {'putBase64': 'dC9i', 'valueBase64': '/w=='}],
         'else': [{'get': 't/', 'prefix': true}, {'txn': {'then': [{'del': 't/a'}]}}]}
        """;

    assertThat(txn(create)).isEqualTo(done("OK\nOK\n"));
    assertThat(txn(create))
        .isEqualTo(new Run(ExitCode.NEGATIVE, "t/a \"x y\"\nt/b \"\\xff\"\n1\n", ""));
    JsonObject json =
        txn(
                """
                {'if': [{'key': 't/b', 'is': '>', 'version': 0}, {'key': 't/b', 'is': '!=',
                         'value': 'v'}],
                 'then': [{'get': 't/b'}, {'del': 't/', 'prefix': true}]}
                """,
                "-o",
                "json")
            .json();
    assertThat(json).containsEntry("ok", true).containsEntry("reply", "OK");
    JsonArray results = json.getArray("results");
    assertThat(results.getObject(0).getArray("keys").getObject(0))
        .containsEntry("key", "t/b")
        .containsEntry("valueBase64", "/w==");
    assertThat(results.getObject(1)).isEqualTo(Map.of("deleted", 1));
    assertThat(run("get t/ --prefix")).isEqualTo(done(""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``                  | standard input has no transaction; see 'raftctl txn --help'",
        "{'then':            | the transaction is not a JSON object: see line 1",
        "{'iff': []}         | unknown field 'iff' (allowed: else, if, then):" + " {\"iff\":[]}",
        "{'then': {}}        | 'then' must be a list of objects",
        "{'then': [{'put': 'a'}]} | 'put' needs a 'value': {\"put\":\"a\"}",
        "{'then': [{'set': 'a'}]} | an operation must be a 'put', 'get', 'del' or 'txn'",
        "{'then': [{'get': 'a', 'prefix': 1}]} | 'prefix' must be true or false",
        "{'then': [{'del': '', 'prefix': true}]} | the prefix to delete is empty",
        "{'then': [{'get': ''}]} | the key is empty",
        "{'if': [{'key': 'a'}]} | a condition needs one of 'value', 'revision'",
        "{'if': [{'key': 'a', 'revision': 1.5}]} | 'revision' must be a whole number",
        "{'if': [{'key': 'a', 'version': 18446744073709551617}]} | 'version' must be a whole number"
            + " from 0 to 9223372036854775807",
        "{'if': [{'key': 'a', 'revision': 1, 'is': '>='}]} | 'is' must be =, !=, < or >",
        "{'if': [{'keyBase64': '?', 'revision': 1}]} | 'keyBase64' is not base64",
        "{'then': [{'del': 'a'}, {'put': 'a', 'value': ''}]} | the transaction changes a key twice",
      })
  void wrongTransactionsAreReported(String json, String message) {
    Run run = new Shell(Map.of()).reading(json.replace('\'', '"')).run("txn");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }

  @Test
  void historyHasAllChangesUntilTheyAreCompacted() {
    run("put h 1");
    long first = run("get h --revision 0 -o json").json().getLong("revision");
    run("put h 2");
    run("put h2 other");
    run("del h");
    run("put h 3");

    long last = first + 4;
    assertThat(run("history h"))
        .isEqualTo(
            done(
                "%d put 1\n%d put 2\n%d delete\n%d put 3\n"
                    .formatted(first, first + 1, first + 3, last)));
    assertThat(run("history h2 -o json").json())
        .containsEntry("type", "put")
        .containsEntry("value", "other");
    assertThat(run("history h/none")).isEqualTo(no("no change of the key 'h/none' is known"));

    assertThat(run("compact " + last)).isEqualTo(done("OK\n"));
    assertThat(run("history h")).isEqualTo(done(last + " put 3\n"));
    assertThat(run("get h --revision " + first))
        .isEqualTo(no("the revision was compacted; read a newer revision"));
    assertThat(run("compact " + first))
        .isEqualTo(no("revision " + first + " was compacted; there is nothing left to do"));
    assertThat(run("compact 99999"))
        .isEqualTo(no("revision 99999 does not exist yet; choose an earlier one"));
  }

  @Test
  void leasesAreRenewedAndEnded() {
    String id = run("lease grant 60s").out().strip();
    run("put l x --lease " + id);

    assertThat(run("lease keepalive --once " + id)).isEqualTo(done("60\n"));
    assertThat(run("lease ls").out().lines()).contains(id);
    JsonObject lease = run("lease ls -o json " + id).json();
    assertThat(lease).containsEntry("ttlSeconds", 60).containsEntry("keys", List.of("l"));
    assertThat(lease.getLong("secondsLeft")).isBetween(30L, 60L);
    assertThat(run("lease revoke " + id)).isEqualTo(done("OK\n"));
    assertThat(run("get l").code()).isEqualTo(ExitCode.NEGATIVE);
    String ended = "there is no lease " + id + "; it may have ended; 'raftctl lease ls' lists all";
    assertThat(run("lease ls " + id)).isEqualTo(no(ended));
    assertThat(run("lease keepalive " + id)).isEqualTo(no(ended));
    assertThat(run("lease revoke " + id)).isEqualTo(no(ended));
  }

  /// The lease lives twice as long as its time, because `keepalive` renews it.
  @Test
  @LongRun
  void keepaliveRenewsUntilTheLeaseIsRevoked() throws Exception {
    String id = run("lease grant 2s").out().strip();
    long start = System.nanoTime();
    Thread keeper = Thread.ofVirtual().start(() -> run("lease keepalive " + id));

    Await.until("4 s have passed", () -> System.nanoTime() - start > 4_000_000_000L);
    assertThat(run("lease ls").out().lines()).contains(id);
    run("lease revoke " + id);
    keeper.join();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "lease grant, 'lease grant' needs one time",
        "lease grant 1s, '1s' is not a duration from 2s to 365d",
        "lease revoke, 'lease revoke' needs one id of a lease",
        "lease revoke x, 'x' is not the id of a lease",
        "lease ls --once, 'lease ls' does not take --once; use it with 'lease keepalive'",
        "compact now, 'now' is not a whole number of 0 or more",
      })
  void wrongArgumentsAreReported(String line, String message) {
    Run run = new Shell(Map.of()).run(line.split(" "));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }
}
