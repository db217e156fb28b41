package io.raftctl.cli;

import io.raftctl.cli.bench.BenchCommand;
import io.raftctl.cli.bulk.ExportCommand;
import io.raftctl.cli.bulk.ImportCommand;
import io.raftctl.cli.cert.CertCommand;
import io.raftctl.cli.check.CheckCommand;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.command.VersionCommand;
import io.raftctl.cli.etcd.EtcdCommand;
import io.raftctl.cli.explain.ExplainCommand;
import io.raftctl.cli.learn.LearnCommand;
import io.raftctl.cli.local.BreakCommand;
import io.raftctl.cli.local.KeepFaultsCommand;
import io.raftctl.cli.local.LocalClusterCommand;
import io.raftctl.cli.local.PromptCommand;
import io.raftctl.cli.local.WithClusterCommand;
import io.raftctl.cli.log.LogCommand;
import io.raftctl.cli.log.RecoverCommand;
import io.raftctl.cli.node.NodeCommand;
import io.raftctl.cli.operator.DuCommand;
import io.raftctl.cli.operator.FaultsCommand;
import io.raftctl.cli.operator.LeaderCommand;
import io.raftctl.cli.operator.LogLevelCommand;
import io.raftctl.cli.operator.MemberCommand;
import io.raftctl.cli.operator.StatusCommand;
import io.raftctl.cli.operator.TokenCommand;
import io.raftctl.cli.operator.WaitCommand;
import io.raftctl.cli.scenario.ScenarioCommand;
import io.raftctl.cli.simulate.SimulateCommand;
import io.raftctl.cli.snapshot.SnapshotCommand;
import io.raftctl.cli.store.CompactCommand;
import io.raftctl.cli.store.DelCommand;
import io.raftctl.cli.store.ElectCommand;
import io.raftctl.cli.store.GetCommand;
import io.raftctl.cli.store.HistoryCommand;
import io.raftctl.cli.store.KeysCommand;
import io.raftctl.cli.store.LeaseCommand;
import io.raftctl.cli.store.LockCommand;
import io.raftctl.cli.store.PutCommand;
import io.raftctl.cli.store.TtlCommand;
import io.raftctl.cli.store.TxnCommand;
import io.raftctl.cli.store.WatchCommand;
import io.raftctl.cli.submit.OutcomeCommand;
import io.raftctl.cli.submit.SubmitCommand;
import io.raftctl.cli.submit.WriteCommand;
import io.raftctl.cli.testraft.TestRaftCommand;
import io.raftctl.cli.torture.TortureCommand;
import io.raftctl.lab.cluster.FaultKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// The table of commands: a new one is a line in [#GROUPS] and a line in [#create].
final class Subcommands {
  /// Commands that belong together in the help.
  record Group(String title, List<String> names) {}

  static final List<Group> GROUPS =
      List.of(
          new Group("Learn Raft", List.of("learn", "test-raft")),
          new Group("Run a cluster", List.of("local-cluster", "with-cluster", "node", "etcd")),
          new Group(
              "Use a cluster",
              List.of("submit", "get", "put", "del", "cas", "incr", "keys", "outcome")),
          new Group("Copy many keys", List.of("export", "import")),
          new Group(
              "Use revisions and leases",
              List.of("txn", "watch", "history", "compact", "lease", "ttl", "lock", "elect")),
          new Group(
              "Inspect and operate it",
              List.of(
                  "status",
                  "prompt",
                  "wait",
                  "explain",
                  "du",
                  "log",
                  "log-level",
                  "leader",
                  "member",
                  "cert",
                  "token")),
          new Group(
              "Break a cluster",
              List.of(
                  "kill",
                  "start",
                  "pause",
                  "resume",
                  "partition",
                  "delay",
                  "heal",
                  "block",
                  "unblock")),
          new Group("Back up and recover", List.of("snapshot", "recover")),
          new Group(
              "Measure and test", List.of("bench", "simulate", "torture", "check", "scenario")),
          new Group("About raftctl", List.of("help", "version", "completion")));

  private Subcommands() {}

  /// A new instance of the command that has this name, or null. Only its own class is loaded, which
  /// is why this is a switch.
  static @Nullable Subcommand create(String name) {
    // If all cases were of the class Subcommand, the verifier of the JVM would load each of them.
    // So the default is another object, and not null.
    Object found =
        switch (name) {
          case "node" -> new NodeCommand();
          case "etcd" -> new EtcdCommand();
          case "submit" -> new SubmitCommand();
          case "get" -> new GetCommand(System::exit);
          case "put" -> new PutCommand();
          case "del" -> new DelCommand();
          case "cas", "incr" -> new WriteCommand(name);
          case "keys" -> new KeysCommand();
          case "export" -> new ExportCommand();
          case "import" -> new ImportCommand();
          case "prompt" -> new PromptCommand(PromptCommandLine::withOptionsOf);
          case "outcome" -> new OutcomeCommand();
          case "txn" -> new TxnCommand();
          case "watch" -> new WatchCommand();
          case "history" -> new HistoryCommand();
          case "compact" -> new CompactCommand();
          case "lease" -> new LeaseCommand();
          case "ttl" -> new TtlCommand();
          case "lock" -> new LockCommand(System::exit);
          case "elect" -> new ElectCommand(System::exit);
          case "status" -> new StatusCommand();
          case "wait" -> new WaitCommand();
          case "explain" -> new ExplainCommand();
          case "log" -> new LogCommand();
          case "snapshot" -> new SnapshotCommand();
          case "recover" -> new RecoverCommand();
          case "leader" -> new LeaderCommand();
          case "du" -> new DuCommand();
          case "log-level" -> new LogLevelCommand();
          case "member" -> new MemberCommand();
          case "block" -> new FaultsCommand(true);
          case "unblock" -> new FaultsCommand(false);
          case "kill", "start", "pause", "resume", "partition", "delay", "heal" ->
              new BreakCommand(name);
          case "local-cluster" -> new LocalClusterCommand(PromptCommandLine::new);
          case "with-cluster" -> new WithClusterCommand(System::exit, PromptCommandLine::new);
          case "cert" -> new CertCommand();
          case "token" -> new TokenCommand();
          case "bench" -> new BenchCommand();
          case "simulate" -> new SimulateCommand();
          case "test-raft" -> new TestRaftCommand();
          case "torture" -> new TortureCommand();
          case "check" -> new CheckCommand();
          case "scenario" ->
              new ScenarioCommand((report, words) -> new Raftctl(report.console()).run(words));
          case "learn" -> new LearnCommand();
          case "help" -> new HelpCommand();
          case "version" -> new VersionCommand();
          case "completion" -> new CompletionCommand();
          // For raftctl itself, its launcher and installations, so in no group.
          case FaultKeeper.COMMAND -> new KeepFaultsCommand(PromptCommandLine::new);
          case "train-cache" -> new TrainCacheCommand();
          case "man-pages" -> new ManPagesCommand();
          default -> new Object();
        };
    return found instanceof Subcommand command ? command : null;
  }

  /// The model of a command that is known to be in the table.
  static CommandSpec spec(String name) {
    return Objects.requireNonNull(create(name), name).spec(name);
  }

  /// The names of all commands that the help lists, in the same order.
  static List<String> names() {
    List<String> names = new ArrayList<>();
    GROUPS.forEach(group -> names.addAll(group.names()));
    return names;
  }
}
