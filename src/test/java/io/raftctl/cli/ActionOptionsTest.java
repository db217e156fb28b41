package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Syntax;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The actions of a command share its options. An option that an action does not use is refused, so
/// that no request is done in another way than it was meant.
class ActionOptionsTest {
  /// Each action with arguments and, after the `|`, the options that it uses.
  ///
  /// All actions also take the options for connections, even if they only read files. A script can
  /// therefore give the same ones to all of them.
  private static final List<String> ACTIONS =
      List.of(
          "log dump a/b | --from --all",
          "log verify a/b |",
          "log diff a/b c/d | --from",
          "leader transfer |",
          "member ls |",
          "member add 4=a:1 |",
          "member promote 4 |",
          "member remove 4 |",
          "member replace 4 5=a:1 |",
          "cert secret | --dir",
          "cert ca | --dir --secret-file",
          "cert init | --dir",
          "cert issue 1 | --dir --host --client --role --days",
          "cert ls | --dir",
          "cert renew | --dir --days",
          "token create | --role --prefix --name",
          "token ls |",
          "token revoke 1 |",
          "lease grant 30s |",
          "lease keepalive 1 | --once",
          "lease revoke 1 |",
          "lease ls |",
          "snapshot save a | --stale",
          "snapshot restore a | --data-dir --id --cluster --keep-revision --drop-tokens",
          "snapshot verify a |",
          "snapshot ls |",
          "snapshot take |",
          "scenario run split-vote | --processes --story --without --trace --report --open",
          "scenario ls | --pages",
          "scenario show split-vote |",
          "local-cluster ls |",
          "local-cluster attach a | --script --open",
          "local-cluster stop a |",
          "local-cluster rm a |");

  @TempDir private Path folder;

  static List<String> actions() {
    return ACTIONS;
  }

  @Test
  void allActionsAreListed() {
    List<String> all = new ArrayList<>();
    for (CommandSpec command :
        Help.wholeModel().subcommands().values().stream().map(it -> it.getCommandSpec()).toList()) {
      for (PositionalParamSpec parameter : command.positionalParameters()) {
        if (parameter.paramLabel().equals("ACTION")) {
          parameter
              .completionCandidates()
              .forEach(action -> all.add(command.name() + " " + action));
        }
      }
    }
    assertThat(
            ACTIONS.stream().map(line -> String.join(" ", List.of(line.split(" ")).subList(0, 2))))
        .containsExactlyInAnyOrderElementsOf(all);
  }

  @ParameterizedTest
  @MethodSource("actions")
  void unusedOptionIsRefused(String line) {
    int end = line.indexOf('|');
    List<String> words = List.of(line.substring(0, end).strip().split(" "));
    List<String> used = new ArrayList<>(List.of("--help", "--output"));
    used.addAll(Arrays.asList(line.substring(end + 1).strip().split(" ")));
    Syntax client = new Syntax();
    var _ = new ClientOptions(client);
    client.spec().options().forEach(it -> used.add(it.longestName()));
    // Without the check, a command would fail at this address, and ask no node.
    Map<String, String> env =
        Map.of("RAFTCTL_ENDPOINTS", "none", "XDG_STATE_HOME", folder.toString());
    Shell shell = new Shell(InputStream.nullInputStream(), env, folder);

    for (OptionSpec option : Subcommands.spec(words.getFirst()).options()) {
      String name = option.longestName();
      if (!used.contains(name)) {
        List<String> given = new ArrayList<>(words);
        given.add(option.arity().max() == 0 ? name : name + "=" + value(option));
        Run run = shell.run(given.toArray(String[]::new));
        assertThat(run.err()).as(String.join(" ", given)).hasLineCount(1).contains(name);
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
      }
    }
  }

  private static String value(OptionSpec option) {
    return option.type() == Integer.class || option.type() == Long.class ? "1" : "a";
  }
}
