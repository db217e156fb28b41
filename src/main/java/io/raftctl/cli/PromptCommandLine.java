package io.raftctl.cli;

import static java.util.Objects.requireNonNull;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.cli.terminal.Wording;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.script.CommandLine;
import io.raftctl.lab.script.ShellFaults;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Runs the commands of raftctl at the prompt, except those that make sense only in a shell and
/// those that the prompt has itself.
final class PromptCommandLine implements CommandLine {
  private static final Set<String> NOT_AT_PROMPT =
      Set.of(
          "local-cluster",
          "with-cluster",
          "prompt",
          "node",
          "etcd",
          "scenario",
          "learn",
          "test-raft",
          "torture",
          "wait", // The prompt has its own `wait`.
          "help",
          "completion",
          "txn",
          "lock",
          "elect");

  /// Their parameters are keys or values, in which `~/` is ordinary text.
  private static final Set<String> WITH_KEYS =
      Set.of(
          "submit", "get", "put", "del", "cas", "incr", "keys", "export", "watch", "history",
          "ttl");

  private final Report report;

  /// The client options for all commands; null at the prompt of a local cluster, which needs none.
  private final @Nullable Map<String, String> inherited;

  /// @param shell the report of the command that opened the prompt
  PromptCommandLine(Report shell) {
    this(shell, null);
  }

  /// Commands get the time limit and the identity of the one that opened the prompt.
  static PromptCommandLine withOptionsOf(Report shell, CommandSpec opener) {
    Map<String, String> options = new TreeMap<>();
    for (String name : List.of("--timeout", "--token-file", "--user", "--password-file")) {
      opener.findOption(name).stringValues().forEach(value -> options.put(name, value));
    }
    return new PromptCommandLine(shell, options);
  }

  private PromptCommandLine(Report shell, @Nullable Map<String, String> inherited) {
    this.inherited = inherited;

    List<String> verbs = new ArrayList<>(names());
    verbs.add("help");
    Console console = shell.console().reading(Console.NO_INPUT, "").wording(Wording.prompt(verbs));
    this.report = new Report(console, shell.json());
  }

  @Override
  public List<String> names() {
    return Subcommands.names().stream()
        .filter(name -> !NOT_AT_PROMPT.contains(name) && !ShellFaults.NAMES.contains(name))
        .toList();
  }

  @Override
  public boolean needsShell(String name) {
    return NOT_AT_PROMPT.contains(name);
  }

  @Override
  public List<String> choices(String name) {
    List<String> choices = new ArrayList<>();
    for (PositionalParamSpec parameter : Subcommands.spec(name).positionalParameters()) {
      if (parameter.index().min() == 0 && parameter.completionCandidates() != null) {
        parameter.completionCandidates().forEach(choices::add);
      }
    }
    return choices;
  }

  @Override
  public int run(
      List<String> words, List<String> endpoints, int slow, @Nullable TlsIdentity certificates) {
    Console console = report.console();
    Map<String, String> environment = new TreeMap<>(console.env());
    boolean namesCluster =
        words.stream().anyMatch(word -> word.startsWith("-e") || word.startsWith("--endpoints"));
    if (inherited == null && !namesCluster) {
      // The user may have set them for another cluster.
      environment.keySet().removeAll(ClientCredentials.VARIABLES);
    }
    environment.put(Endpoints.PROMPT_VARIABLE, String.join(",", endpoints));
    environment.put(Endpoints.PROMPT_SLOW_VARIABLE, String.valueOf(slow));
    Console now = console.withEnvironment(environment).withCertificates(certificates);
    try {
      return new Raftctl(now).run(withHome(namesCluster ? words : withInherited(words))).code();
    } finally {
      console.out().flush();
    }
  }

  private List<String> withInherited(List<String> words) {
    List<String> all = new ArrayList<>(words);
    if (inherited != null) {
      CommandSpec spec = Subcommands.spec(words.getFirst());
      inherited.forEach((name, value) -> {
        if (spec.findOption(name) != null
            && words.stream().noneMatch(word -> word.startsWith(name))) {
          all.add(1, name + "=" + value);
        }
      });
    }
    return all;
  }

  /// Expands `~/` in the names of files.
  private List<String> withHome(List<String> words) {
    List<String> expanded = new ArrayList<>(words);
    for (int at = 1; at < words.size(); at++) {
      String before = words.get(at - 1);
      if (before.matches("--.*file|--tls-.*")
          || !(WITH_KEYS.contains(words.getFirst()) || before.equals("--prefix"))) {
        expanded.set(at, report.console().withHome(words.get(at)));
      }
    }
    return expanded;
  }

  @Override
  public void warn(String message) {
    report.warn(WarningCode.AMBIGUOUS, message);
  }

  @Override
  public void check(List<String> words) {
    try {
      Subcommand command = requireNonNull(Subcommands.create(words.getFirst()));
      var _ =
          Raftctl.parse(
              command.spec(words.getFirst()), command.normalized(words.subList(1, words.size())));
    } catch (ClusterException e) {
      Wording prompt = report.console().wording();
      throw ClusterException.usage(prompt.of(e.problem().message()), prompt.of(e.problem().hint()));
    }
  }

  @Override
  public int report(ClusterException failure) {
    return report.actionFailed(failure).code();
  }
}
