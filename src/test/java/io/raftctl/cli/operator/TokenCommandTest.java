package io.raftctl.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenCommandTest {
  /// An empty value often comes from a variable that is not set. Such a token must not get more
  /// rights.
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "token create                       | --role is missing; use read, write",
        "token create --role=               | '' is not a role; use read, write",
        "token create --role write --prefix= | --prefix is empty; leave it out to give access",
        "token ls --token-file=              | --token-file is empty; name a file",
        "token ls --tls-ca=                  | --tls-ca is empty; name a file",
        "token revoke                       | 'token revoke' needs the id of a token",
        "token ls --role read               | 'token ls' does not take --role; use it with 'token"
            + " create'",
      })
  void wrongRequestsAreRefused(String line, String error) {
    Run run = new Shell(Map.of()).run(line.split(" +"));
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).hasLineCount(1).startsWith("raftctl: " + error);
  }

  /// Without these options, the recommended command might ask another cluster.
  @Test
  void recommendedCommandsAskTheSameCluster() {
    assertThat(
            new Shell(Map.of())
                .run("token", "revoke", "-e", "a:1, b:2", "--tls-ca", "my ca", "--token-file", "t")
                .err())
        .isEqualTo(
            "raftctl: 'token revoke' needs the id of a token; 'raftctl token -e a:1,b:2 --tls-ca"
                + " \"my ca\" --token-file t ls' lists the tokens\n");
  }

  /// A new token cannot be made with a token that is refused.
  @Test
  void commandsThatReplaceATokenDoNotUseIt(@TempDir Path folder) throws Exception {
    Path old = Files.writeString(folder.resolve("old"), "expired");
    assertThat(
            new Shell(Map.of()).run("get", "k", "-e", "a:1", "--token-file", old.toString()).err())
        .endsWith("; 'raftctl token -e a:1 create' prints one\n");
  }

  /// The name stands in the lines about the acts of operators.
  @Test
  void nameOfSeveralLinesIsRefused(@TempDir Path folder) throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      Run run = store.shell().run("token", "create", "--role", "operate", "--name", "a\nnode 1: b");
      assertThat(run.code()).isEqualTo(ExitCode.USAGE);
      assertThat(run.err()).contains("the name of a token must be one line of text");
    }
  }

  @Test
  void errorsOfANodeSayWhatToDo(@TempDir Path folder) throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      Run tooWide = store.shell().run("token", "create", "--role", "operate", "--prefix", "app/");
      assertThat(tooWide.code()).isEqualTo(ExitCode.USAGE);
      assertThat(tooWide.err())
          .endsWith("; create one token with the prefix, and another one with this role\n");

      Run tooLong =
          store.shell().run("token", "create", "--role", "read", "--name", "n".repeat(65));
      assertThat(tooLong.code()).isEqualTo(ExitCode.USAGE);
      assertThat(tooLong.err()).endsWith("at most 64 characters, not 65; choose a shorter one\n");
    }
  }

  @Test
  void tokenThatCannotBePrintedIsRevoked(@TempDir Path folder) throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      Run unprinted = store.shell().runWithClosedOutput("token", "create", "--role", "read");
      assertThat(unprinted.code()).isEqualTo(ExitCode.FAILED);
      assertThat(unprinted.err()).hasLineCount(1).contains("so it was revoked");
      assertThat(store.shell().run("token", "ls").out()).hasLineCount(1);
    }
  }

  @Test
  void warningAboutSilentNodesHasTheChosenFormat() throws IOException {
    String tokens =
        """
        {"tokens":[{"id":"3f2a91bc","name":"","roles":["read"],"prefix":""}],"late":["2","3"]}\
        """;
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Json(200, tokens))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));
      String warning =
          "these nodes do not answer or lag behind, and may still accept the token: 2, 3";

      Run text = shell.run("token", "revoke", "3f2a91bc");
      assertThat(text.err()).isEqualTo("raftctl: " + warning + "\n");

      Run json = shell.run("token", "revoke", "3f2a91bc", "-o", "json");
      assertThat(json.code()).isEqualTo(ExitCode.DONE);
      assertThat(json.error().getString("code")).isEqualTo("late-nodes");
      assertThat(json.error().getString("message")).isEqualTo(warning);
    }
  }
}
