package io.raftctl.cli.snapshot;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `snapshot`: saves a live cluster's state, and makes new clusters of it.
public final class SnapshotCommand extends Subcommand {
  /// A program may take so long for its snapshot, by the default of `--exec-timeout`.
  private static final Duration TAKE_TIME = Duration.ofMinutes(1);

  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of("save", "restore", "verify", "ls", "take"), "");
  private final PositionalParamSpec file =
      syntax.name("1", "0..1", "FILE", "The snapshot; - is standard input or output.");
  private final OptionSpec data =
      syntax.dataDirectory("--data-dir", "For restore: the new node's empty data directory.");
  private final OptionSpec id = syntax.option("--id", "ID", "For restore: the new node's id.");
  private final OptionSpec cluster =
      syntax.option(
          "--cluster", "NAME", "For restore: a name for the new cluster, other than the old one.");
  private final OptionSpec format =
      syntax.parsed(
          "--format",
          "NAME",
          List.of("raftctl", "etcd"),
          "For save: raftctl or etcd (default: raftctl).",
          it -> Options.oneOf(it, "raftctl", "etcd"));
  private final OptionSpec stale =
      syntax.flag("--stale", "For save: do without a leader; the latest writes may be missing.");
  private final RestoreFlags changes = new RestoreFlags(syntax);
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Save the state of a cluster, and start new clusters from it.

      save FILE|-     save everything that is committed, while the cluster runs
      restore FILE|-  create the data directory of one node of a new cluster
      verify FILE|-   check every byte; exit code 1: the file is corrupt
      ls [DIR]        list the snapshots of a data directory (default: raftctl-data/1)
      take            make each node store a snapshot on its own disk; --timeout is 1m for each

    restore and verify also accept etcd snapshots.

    Examples:
      raftctl snapshot save backup.snap
      raftctl snapshot save - | ssh host 'cat >backup.snap'
      raftctl snapshot verify backup.snap
      raftctl snapshot restore backup.snap --cluster new --id 1 --data-dir new/1
      raftctl local-cluster --restore backup.snap --name copy
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String chosen = action.getValue();
    if (!chosen.equals("restore")) {
      Options.refuse(action, "use it with 'snapshot restore'", data, id, cluster);
      Options.refuse(action, "use it with 'snapshot restore'", changes.all());
    }
    if (!chosen.equals("save")) {
      Options.refuse(action, "the format of a file is recognized", format);
      Options.refuse(action, "use it with 'snapshot save'", stale);
    }
    SnapshotFiles files = new SnapshotFiles(report);
    String name = file.getValue();
    if (chosen.equals("ls")) {
      return files.list(name == null ? "raftctl-data/1" : name);
    }
    if (chosen.equals("take")) {
      return name == null
          ? take(client.admin(report.console(), TAKE_TIME), report)
          : report.misused("snapshot take needs no file", "use 'snapshot save' for a backup");
    }
    if (name == null) {
      return report.misused(
          "snapshot " + chosen + " needs a file", "see 'raftctl snapshot --help'");
    }
    return switch (chosen) {
      case "save" ->
          new SnapshotSave(client.admin(report.console()), "etcd".equals(format.getValue()), report)
              .save(name, Options.isSet(stale));
      case "verify" -> files.verify(name);
      default -> restore(files, name, report);
    };
  }

  private static ExitCode take(AdminClient nodes, Report report) {
    ExitCode result = ExitCode.DONE;
    for (String node : nodes.status().ids()) {
      try {
        long index = nodes.storeSnapshot(node);
        report.print(
            "node %s has a snapshot at index %d".formatted(node, index),
            JsonData.of("node", node).and("index", index));
      } catch (ClusterException e) {
        result = report.fail(e.after("node " + node + ": ").problem());
      }
    }
    return result;
  }

  private ExitCode restore(SnapshotFiles files, String name, Report report) throws IOException {
    String directory = data.getValue();
    String node = id.getValue();
    String called = cluster.getValue();
    if (directory == null || node == null || called == null) {
      return report.misused(
          "restore needs --data-dir, --id and --cluster",
          "for example: raftctl snapshot restore "
              + name
              + " --cluster new --id 1 --data-dir new/1");
    }
    Path target = report.console().directory().resolve(directory);
    return files.restore(
        name,
        new NewNode(target, NewNode.parseCluster(called), NewNode.parseId(node), changes.chosen()));
  }
}
