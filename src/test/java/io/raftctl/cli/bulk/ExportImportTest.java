package io.raftctl.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Json;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `export` and `import` against a node. Each test has a prefix of its own.
@Slow
class ExportImportTest {
  private final String prefix = UUID.randomUUID() + "%?/";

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

  private Run load(String input) {
    return store.shell.reading(input).run("import", "--prefix", prefix);
  }

  private String stored() {
    return run("get " + prefix + " --prefix").out().replace(prefix, "");
  }

  @Test
  void anyBytesSurviveAnExportAndAnImport() {
    load(
        "{\"key\":\"a\",\"value\":\"é}\\r"
            + "\\n"
            + "\\u0000\"}{\"keyBase64\":\"/w==\",\n"
            + "\"valueBase64\":\"/wE=\"}");
    String before = stored();
    String export = run("export " + prefix).out();
    assertThat(export).startsWith("{\"key\":\"" + prefix + "a\",\"value\":\"é}\\r\\n\\u0000\"}\n");
    run("del " + prefix + " --prefix");

    assertThat(store.shell.reading(export).run("import", "--dry-run"))
        .isEqualTo(done("would import 2 keys\n"));
    assertThat(stored()).isEmpty();
    assertThat(store.shell.reading(export).run("import")).isEqualTo(done("imported 2 keys\n"));
    assertThat(stored()).isEqualTo(before).contains("\\xff\\x01");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[\n\t{'key': 'a', 'flags': 0, 'value': 'MQ=='},\n{'key':'b','flags':0,'value':''}]",
        "{'header':{'revision':3},'kvs':[{'key':'YQ==','value':'MQ=='},{'key':'Yg=='}],'count':2}",
        "a=0\na=1\nb="
      })
  void formatsOfOtherToolsAreRead(String input) {
    assertThat(load(input.replace('\'', '"')).err()).isEmpty();
    assertThat(stored()).isEqualTo("a 1\nb \"\"\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void dotenvIsReadAsEditorsSaveIt(String encoding) throws IOException {
    String text = "\ufeff# note\n\nexport A = é b # c\nB='x\n\\n' # c\nC=\"1\\t\\\"\"\nD=#f=0";
    Files.write(folder.resolve("env"), text.replace("\n", "\r\n").getBytes(encoding));

    assertThat(run("import env --prefix " + prefix)).isEqualTo(done("imported 4 keys\n"));
    assertThat(stored()).isEqualTo("A \"é b\"\nB \"x\\n\\\\n\"\nC \"1\\t\\\"\"\nD #f=0\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          A=1;;oops                                  | line 3: this is neither NAME=VALUE nor JSON
          A=1;B="open;C=2                            | line 2: a quote is not closed
          {"key":"a","value":""};{"key":"b"}         | line 2: the object needs either "value"
          {"key":"a","value":""};{"key":"b","val     | line 2: this is not valid JSON
          {"key":"a","value":1}                      | line 1: "value" must be a string
          [;{"key":"a","value":"blue"}]              | line 2: a list must be an export of Consul
          [{"key":"a","flags":0,"value":"?"}]        | line 1: the value is not valid base64
          {"header":{},"kvs":[{"key":"YQ=="}]}       | line 1: no key has a value
          """)
  void wrongLineIsNamedAndNothingIsWritten(String lines, String error) {
    Run run = load(lines.replace(';', '\n'));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("standard input, " + error);
    assertThat(stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16WithoutItsMarkIsRefused(String encoding) throws IOException {
    Files.write(folder.resolve("env"), "A=1".getBytes(encoding));

    assertThat(run("import env --prefix " + prefix).err())
        .contains("env, line 1: this is neither NAME=VALUE nor JSON");
    assertThat(stored()).isEmpty();
  }

  @Test
  void wrongBytesAndLargeValuesAreRefusedBeforeTheFirstWrite() throws IOException {
    Files.write(
        folder.resolve("latin"),
        ("A=1\n".repeat(500) + "B=é\n").getBytes(StandardCharsets.ISO_8859_1));
    int bytesMax = CommandSize.DEFAULT_BYTES_MAX - 64 - prefix.length() - 1;

    assertThat(run("import latin --prefix " + prefix).err())
        .contains("latin is not valid UTF-8 in line 501; ");
    assertThat(load("A=1\nB=" + "x".repeat(bytesMax + 1)).err())
        .contains("line 2: the key 'B' and its value");
    assertThat(stored()).isEmpty();
    assertThat(load("A=1\nB=" + "x".repeat(bytesMax))).isEqualTo(done("imported 2 keys\n"));
  }

  @Test
  void doubtfulResultsGetAWarning() {
    assertThat(run("export --prefix " + prefix).err()).contains("no key starts with");
    assertThat(load("{\"header\":{},\"kvs\":[],\"more\":true}").err()).contains("--limit");
  }

  @Test
  void dryRunNeedsNoCluster() throws IOException {
    assertThat(store.shell.reading("A=1").run("import", "--dry-run", "-e", FreePorts.address()))
        .isEqualTo(done("would import 1 key\n"));
  }

  @Test
  void variableInADotenvFileIsRefused() {
    assertThat(load("A='$B'\nC=$D").err()).contains("line 2: variables are not expanded");
    assertThat(stored()).isEmpty();
  }

  @Test
  void emptyTreeHasNoVariablesAndFails() {
    assertThat(run("export " + prefix + " --env").code()).isEqualTo(ExitCode.NEGATIVE);
  }

  private List<JsonObject> exported(String start) {
    return run("export " + start).out().lines().map(Json::object).toList();
  }

  @Test
  void copiesExpireWithTheRemainingTimeAndLocksStayOut() {
    String lease = run("lease grant 1h").out().strip();
    for (String key : List.of("a", "b", "lock/" + lease.replaceFirst("^0+", ""))) {
      run("put leased/" + key + " v --lease " + lease);
    }

    assertThat(load(run("export leased/").out())).isEqualTo(done("imported 2 keys\n"));

    List<JsonObject> copies = exported(prefix);
    assertThat(copies)
        .hasSize(2)
        .allSatisfy(it -> assertThat(it.getLong("secondsLeft")).isBetween(1L, 3600L));
    assertThat(copies.getFirst().get("lease"))
        .isEqualTo(copies.getLast().get("lease"))
        .isNotEqualTo(lease);
  }

  @Test
  void manyKeysGetLeasesOfTheirOwn() {
    String line = "{\"key\":\"%d\",\"value\":\"v\",\"lease\":\"%<x\",\"secondsLeft\":900}\n";
    load(IntStream.rangeClosed(1, 600).mapToObj(line::formatted).collect(Collectors.joining()));

    assertThat(exported(prefix))
        .hasSize(600)
        .extracting(it -> it.get("lease"))
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @Test
  void leaseWithoutItsTimeNeedsAChoice() {
    String input =
        "{\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\"},"
            + "{\"key\":\"Yg==\",\"value\":\"MQ==\",\"lease\":7}]}";
    Function<String, Run> choosing =
        choice -> store.shell.reading(input).run("import", "--prefix", prefix, "--leased", choice);

    assertThat(load(input).err()).contains("the key 'b' has a lease", "--leased");
    assertThat(stored()).isEmpty();
    assertThat(choosing.apply("skip"))
        .isEqualTo(done("imported 1 key, and skipped 1 with a lease\n"));
    assertThat(choosing.apply("10m").code()).isEqualTo(ExitCode.DONE);
    assertThat(exported(prefix + "b").getFirst().getLong("secondsLeft")).isBetween(1L, 600L);
    assertThat(choosing.apply("forever").code()).isEqualTo(ExitCode.DONE);
    assertThat(exported(prefix + "b").getFirst()).doesNotContainKey("lease");
  }

  @Test
  void variablesAreSafeForEvalAndCanBeImported() throws Exception {
    String value = "it's $(echo no) `echo no` \\ \"\n";
    store.shell.run("put", prefix + "db/host", value);
    String variables = run("export " + prefix + " --env").out();

    Process shell =
        new ProcessBuilder("sh", "-c", "eval \"$0\"; printf %s \"$db_host\"", variables).start();
    assertThat(shell.getInputStream()).hasBinaryContent(value.getBytes(UTF_8));
    load(variables);
    assertThat(run("get " + prefix + "db_host --raw").out()).isEqualTo(value);
    assertThat(run("export " + prefix + " --env").err()).contains("also becomes db_host");
  }

  @Test
  void nameThatOnlyResemblesAnUnsafeOneIsExported() {
    load("BASHO=1\nPROMPT_TEMPLATE=2\n");

    assertThat(run("export " + prefix + " --env"))
        .isEqualTo(done("export BASHO='1'\nexport PROMPT_TEMPLATE='2'\n"));
  }

  @Test
  void unsafeNameNeedsAllowAndReadOnlyNameGetsAWarning() {
    load("ENV=production\nUID=1000\n");
    String export = "export " + prefix + " --env";
    String both = "export ENV='production'\nexport UID='1000'\n";

    assertThat(run(export).err()).contains("add --allow ENV");
    Run warned = run(export + " --allow ENV");
    assertThat(warned.out()).isEqualTo(both);
    assertThat(warned.err()).contains("cannot set UID");
    assertThat(run(export + " --allow ENV,UID")).isEqualTo(done(both));
  }

  @Test
  void variablesOfATreeExcludeOtherTreesWithTheSameStart() {
    run("put " + prefix + "web-prod/PASSWORD other");
    run("put " + prefix + "webhook_token other");
    run("put " + prefix + "web/HOST db");

    assertThat(run("export " + prefix + "web --env")).isEqualTo(done("export HOST='db'\n"));
    assertThat(run("export " + prefix + "webhook_ --env"))
        .isEqualTo(done("export token='other'\n"));

    run("del " + prefix + "web/HOST");
    Run withoutTree = run("export " + prefix + "web --env");
    assertThat(withoutTree.out()).doesNotContain("PASSWORD");
    assertThat(withoutTree.err()).contains("there is no tree", "web-prod/PASSWORD");
  }

  @Test
  void keyOfALockIsNoVariable() {
    load("HOST=db\n");
    String lease = run("lease grant 1m").out().strip();
    run("put " + prefix + lease.replaceFirst("^0+", "") + " host1 --lease " + lease);

    assertThat(run("export " + prefix + " --env")).isEqualTo(done("export HOST='db'\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"x;id", "PATH", "LD_PRELOAD", "RANDOM", "PROMPT_COMMAND", "BASH_ENV", "1st"})
  void unsafeNameLeavesNoOutput(String name) {
    run("put " + prefix + "A 1");
    run("put " + prefix + name + " 1");

    assertThat(run("export " + prefix + " --env"))
        .extracting(Run::code, Run::out)
        .containsExactly(ExitCode.NEGATIVE, "");
  }
}
