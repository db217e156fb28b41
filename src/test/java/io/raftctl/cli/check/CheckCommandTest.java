package io.raftctl.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CheckCommandTest {
  private static final String GOOD =
      """
      {"client":1,"f":"put","key":"x","in":"1","call":0,"return":10}
      {"client":2,"f":"get","key":"x","out":"1","call":20,"return":30}
      """;
  private static final String BAD =
      GOOD
          + """
          {"client":1,"f":"get","key":"x","out":null,"call":40,"return":50}
          """;

  @TempDir Path folder;
  private Shell shell;

  @BeforeEach
  void createShell() throws Exception {
    shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    Files.writeString(folder.resolve("good.jsonl"), GOOD);
    Files.writeString(folder.resolve("bad.jsonl"), BAD);
    Files.writeString(folder.resolve("slow.jsonl"), BAD.replaceAll("([1-5]0)([,}])", "$1001$2"));
  }

  @Test
  void linearizableHistoryIsReported() {
    Run run = shell.run("check", "good.jsonl");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out())
        .startsWith("linearizable: 2 operations of 2 clients on 1 key, model register, in ");
    assertThat(run.err()).isEmpty();
    assertThat(folder.resolve("good.jsonl.html")).doesNotExist();
  }

  @Test
  void counterexampleIsReported() {
    Run run = shell.run("check", "bad.jsonl");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.out())
        .contains(
            "no order of the first 3 operations on key x explains the answer to client 1 at 50"
                + " ns: get x -> nil")
        .contains("20 ns to 30 ns")
        .contains("bad.jsonl.html in a browser");
    assertThat(run.err()).isEmpty();
    assertThat(folder.resolve("bad.jsonl.html")).content().contains("get x -> nil");
  }

  @Test
  void longerTimesAreInMilliseconds() {
    assertThat(shell.run("check", "slow.jsonl").out()).contains("0.020 ms to 0.030 ms");
  }

  @Test
  void requestedPageOfALinearizableHistoryReplacesAnEarlierCounterexample() {
    shell.run("check", "--report", "page.html", "bad.jsonl");

    Run run = shell.run("check", "-o", "json", "--report", "page.html", "good.jsonl");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(Path.of(run.json().getString("page")))
        .isEqualTo(folder.resolve("page.html"))
        .content()
        .contains("History good.jsonl", "<p>linearizable: 2 operations")
        .doesNotContain("bad.jsonl");
  }

  @Test
  void jsonHasTheCounterexample() {
    Run run = shell.run("check", "-o", "json", "--report", "page.html", "bad.jsonl");
    assertThat(run.json().getString("verdict")).isEqualTo("not linearizable");
    assertThat(run.json().getArray("prefix")).hasSize(3);
    assertThat(run.json().getObject("unexplained").getString("operation"))
        .isEqualTo("get x -> nil");
    assertThat(folder.resolve("page.html")).exists();
    assertThat(shell.run("check", "-o", "json", "good.jsonl").json().getString("verdict"))
        .isEqualTo("linearizable");
  }

  @Test
  void unusableHistoryIsRefused() throws Exception {
    Files.writeString(folder.resolve("torn.jsonl"), GOOD + "{\"client\":1,\"f\"");
    Files.write(folder.resolve("binary"), new byte[] {(byte) 0xff, 0, 1});
    Files.writeString(
        folder.resolve("mixed.jsonl"),
        GOOD + "{\"client\":1,\"f\":\"lock\",\"key\":\"x\",\"call\":1,\"return\":2}\n");
    assertRefused(ExitCode.FAILED, "torn.jsonl: line 3: not a JSON object", "torn.jsonl");
    assertRefused(ExitCode.FAILED, "binary is not valid UTF-8", "binary");
    assertRefused(ExitCode.FAILED, "no model has all of get, put, lock", "mixed.jsonl");
    assertRefused(ExitCode.FAILED, "the file nowhere does not exist", "nowhere");
    assertRefused(ExitCode.USAGE, "unknown model 'stack'", "--model", "stack", "good.jsonl");
    assertRefused(
        ExitCode.USAGE,
        "the model lock has no get; use --model register",
        "--model",
        "lock",
        "good.jsonl");
    assertRefused(ExitCode.USAGE, "unknown format 'xml'", "--format", "xml", "good.jsonl");
  }

  /// Histories of one client.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "DONE     | 'f':'unlock','out':'','ok':false",
        "DONE     | 'f':'put','in':[1,2]; 'f':'get','out':[1,2]",
        "DONE     | 'f':'get','out':''; 'f':'append','in':1; 'f':'get','out':[1]",
        "DONE     | 'f':'put','in':'-5'; 'f':'incr','out':-4",
        "NEGATIVE | 'f':'put','in':'+5'; 'f':'incr','out':6",
        "NEGATIVE | 'f':'put','in':9223372036854775807; 'f':'incr','out':-9223372036854775808",
        "FAILED   | 'f':'put'; 'f':'get','out':null",
      })
  void modelsCheckTheirOperations(ExitCode code, String operations) throws Exception {
    StringBuilder lines = new StringBuilder();
    int time = 0;
    for (String operation : operations.replace('\'', '"').split(";")) {
      lines.append(
          "{\"client\":1,\"key\":\"x\",\"call\":%d,\"return\":%d,%s}\n"
              .formatted(time, time + 1, operation));
      time += 2;
    }
    Files.writeString(folder.resolve("h.jsonl"), lines);
    Run run = shell.run("check", "h.jsonl");
    assertThat(run.code()).as("%s%s", run.out(), run.err()).isEqualTo(code);
  }

  /// The registers hold 0 before the history.
  @Test
  void initialValueExplainsReads() throws Exception {
    Files.writeString(
        folder.resolve("zero.jsonl"),
        """
        {"client":1,"f":"get","key":"x","out":0,"call":0,"return":10}
        {"client":2,"f":"cas","key":"y","in":[0,3],"call":20,"return":30}
        {"client":2,"f":"get","key":"y","out":3,"call":40,"return":50}
        """);
    String missing =
        "no operation writes 0; if the register held it before the history, add --initial 0";
    Run without = shell.run("check", "zero.jsonl");
    assertThat(without.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(without.out()).contains("get x -> 0\n" + missing + "\n");
    assertThat(shell.run("check", "-o", "json", "zero.jsonl").json().getString("reason"))
        .isEqualTo(missing);
    assertThat(shell.run("check", "--initial", "0", "zero.jsonl").code()).isEqualTo(ExitCode.DONE);
    assertThat(shell.run("check", "--initial", "1", "zero.jsonl").code())
        .isEqualTo(ExitCode.NEGATIVE);
    assertThat(shell.run("check", "--initial", "1", "bad.jsonl").code())
        .isEqualTo(ExitCode.NEGATIVE);
  }

  @Test
  void initialIsAdvisedOnlyWhereItIsAccepted() throws Exception {
    String read = "{\"client\":1,\"f\":\"get\",\"out\":\"%s\",\"call\":0,\"return\":10}\n";
    for (String text : List.of("null", "nil")) {
      Files.writeString(folder.resolve("text.jsonl"), read.formatted(text));
      assertThat(shell.run("check", "-o", "json", "text.jsonl").json().getString("reason"))
          .endsWith("before the history, begin the history with a write of this text");
    }
    Files.writeString(folder.resolve("text.jsonl"), read.formatted("a"));
    Run list = shell.run("check", "--model", "append", "-o", "json", "text.jsonl");
    assertThat(list.json().getString("reason")).isEqualTo("no operation writes a");
  }

  @Test
  void initialIsRefusedForOtherModels() throws Exception {
    Files.writeString(
        folder.resolve("lock.jsonl"), "{\"client\":1,\"f\":\"lock\",\"call\":1,\"return\":2}\n");
    assertRefused(
        ExitCode.USAGE,
        "--initial does not apply to the model lock",
        "--initial",
        "1",
        "lock.jsonl");
    assertRefused(
        ExitCode.USAGE, "--initial takes a value, not nil", "--initial", "nil", "good.jsonl");
  }

  /// The unexplained read returned nil, which no operation has to write.
  @Test
  void reasonIsMissingIfNoneIsKnown() {
    assertThat(shell.run("check", "bad.jsonl").out()).doesNotContain("no operation writes");
    assertThat(shell.run("check", "-o", "json", "bad.jsonl").json().has("reason")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 :invoke :write 1, 0 :ok :write 1, 0 :invoke :read nil, 0 :ok :read nil"
            + " | a read of nil means that there was no value; ",
        "0 :invoke :acquire nil, 0 :ok :acquire nil, 1 :invoke :release nil, 1 :ok :release nil"
            + " | only the client that holds a lock may release it; ",
      })
  void differenceToKnossosIsExplained(String events, String reason) throws Exception {
    Files.writeString(folder.resolve("history.txt"), events.replace(", ", "\n"));
    Run run = shell.run("check", "history.txt");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.out()).contains("\n" + reason);
  }

  @Test
  void numbersDoNotFollowTheLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.GERMANY);
    try {
      assertThat(shell.run("check", "slow.jsonl").out())
          .contains(" at 0.050 ms: ")
          .containsPattern(", model register, in \\d+\\.\\d s\n");
    } finally {
      Locale.setDefault(before);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16IsRead(String charset) throws Exception {
    byte[] text = ("\uFEFF" + BAD.replace("\n", "\r\n")).getBytes(Charset.forName(charset));
    Files.write(folder.resolve("wide.jsonl"), text);
    assertThat(shell.run("check", "wide.jsonl").code()).isEqualTo(ExitCode.NEGATIVE);
    Files.write(folder.resolve("bare.jsonl"), Arrays.copyOfRange(text, 2, text.length));
    assertRefused(ExitCode.FAILED, "bare.jsonl: ", "bare.jsonl");
  }

  @Test
  void compressedHistoryIsRefused() throws Exception {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(folder.resolve("h.gz")))) {
      Files.copy(folder.resolve("bad.jsonl"), out);
    }
    assertRefused(
        ExitCode.FAILED, "h.gz is not valid UTF-8 in line 1; name an uncompressed history", "h.gz");
  }

  /// The verdict does not depend on the page.
  @Test
  void verdictIsReportedWithoutAPage() {
    Run run = shell.run("check", "--report", "no/such/folder.html", "bad.jsonl");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.out()).startsWith("not linearizable: ").doesNotContain("in a browser");
    assertThat(run.err())
        .contains(
            "folder.html: there is no such file or directory; choose another file with --report")
        .hasLineCount(1);
  }

  /// An empty file may be an incomplete history.
  @ParameterizedTest
  @ValueSource(strings = {"", "\n \n", "[]", "{\"fault\":\"kill 1\",\"begin\":1,\"end\":2}"})
  void historyWithoutOperationsIsRefused(String text) throws Exception {
    Files.writeString(folder.resolve("empty"), text);
    String message = "empty has no operations";
    assertRefused(ExitCode.FAILED, message, "empty");
    String format = text.startsWith("[") ? "knossos" : "raftctl";
    assertRefused(ExitCode.FAILED, message, "--format", format, "empty");
    assertRefused(ExitCode.FAILED, message, "--format", "porcupine-etcd", "empty");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        GOOD,
        "{:process 1, :type :invoke, :f :read, :value nil}",
        "[{:process 1, :type :invoke, :f :read, :value nil}]",
        "INFO  jepsen.util - 0\t:invoke\t:read\tnil",
      })
  void byteOrderMarkIsIgnored(String text) throws Exception {
    Files.writeString(folder.resolve("marked"), "\uFEFF" + text);
    Run run = shell.run("check", "marked");
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).startsWith("linearizable: ");
  }

  @Test
  void pageNeverOverwritesTheHistory() throws Exception {
    Files.createSymbolicLink(folder.resolve("bad.jsonl.html"), Path.of("bad.jsonl"));
    String message = "the report would overwrite the history bad.jsonl";
    assertRefused(ExitCode.USAGE, message, "--report", "bad.jsonl", "bad.jsonl");
    assertRefused(ExitCode.USAGE, message, "--report", "./bad.jsonl", "bad.jsonl");
    assertRefused(ExitCode.USAGE, message, "bad.jsonl");
    assertThat(folder.resolve("bad.jsonl")).hasContent(BAD);
  }

  private void assertRefused(ExitCode code, String message, String... arguments) {
    String[] words = new String[arguments.length + 1];
    words[0] = "check";
    System.arraycopy(arguments, 0, words, 1, arguments.length);
    Run run = shell.run(words);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
    assertThat(run.code()).isEqualTo(code);
  }
}
