package io.raftctl.cli.log;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.snapshot.NewNode;
import io.raftctl.cli.snapshot.RestoreFlags;
import io.raftctl.cli.snapshot.RestoreNotes;
import io.raftctl.cli.terminal.Report;
import io.raftctl.node.snapshot.SalvagedState;
import io.raftctl.raft.NodeId;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.offline.Survivor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.OptionSpec;

/// `recover`: creates a new cluster from the data of one node, after a majority was lost.
public final class RecoverCommand extends Subcommand {
  private final OptionSpec from =
      syntax.dataDirectory("--from", "The data directory of the remaining node; it is only read.");
  private final OptionSpec as = syntax.option("--as", "ID", "The new node's id.");
  private final OptionSpec data =
      syntax.dataDirectory(
          "--data-dir", "The new node's empty data directory (default: raftctl-data/ID).");
  private final OptionSpec cluster =
      syntax.option(
          "--cluster", "NAME", "The new cluster's name (default: derived from the old one).");
  private final OptionSpec giveUp =
      syntax.add(
          OptionSpec.builder("--before", "--give-up")
              .paramLabel("N")
              .type(Long.class)
              .description(
                  "Drop entry N and all later ones, as after a mistake or a corrupt entry."));
  private final OptionSpec giveUpValues =
      syntax.flag("--give-up-values", "Drop the keys with corrupt values, and the history.");
  private final OptionSpec dryRun =
      syntax.flag("--dry-run", "Show what would be recovered, and write nothing.");
  private final RestoreFlags changes = new RestoreFlags(syntax);

  @Override
  protected String help() {
    return """
    Recover from a lost quorum or a mistake, using one node's data.

    It creates a new cluster, for example if a majority is lost for good. Entries that the remaining
    node never received are lost. If several nodes remain, run it with --dry-run for
    each, and choose the one with the highest last term; among equal terms, the one with
    the highest last entry. Then run it once for each new node, with the same --from.
    To undo a deletion with --before, see docs/operate/recovery.md.

    Exit code 6: a node uses the directory, or it is corrupt.

    Examples:
      raftctl recover --from raftctl-data/2 --as 1 --dry-run
      raftctl recover --from saved/2 --as 1
      raftctl recover --from raftctl-data/2 --as 1 --data-dir new/1
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String source = from.getValue();
    String node = as.getValue();
    boolean dry = Options.isSet(dryRun);
    String given = data.getValue();
    if (source == null || node == null) {
      return report.misused(
          "recover needs --from and --as",
          "for example: raftctl recover --from raftctl-data/2 --as 1 --dry-run");
    }
    String target = given == null ? "raftctl-data/" + node : given; // As for 'raftctl node'.
    Long first = giveUp.getValue();
    if (first != null && first < 1) {
      return report.misused("--give-up " + first + " names no entry", "the first one is entry 1");
    }
    String called = cluster.getValue();
    String name = called == null ? null : NewNode.parseCluster(called);
    NodeId id = NewNode.parseId(node);
    Path oldDirectory = report.console().directory().resolve(source);
    Path newDirectory = report.console().directory().resolve(target);
    // A dry run writes no files, so it checks the new directory only if --data-dir names one.
    boolean chosen = !dry || given != null;
    if (chosen && real(newDirectory).startsWith(real(oldDirectory))) {
      return report.misused(
          "the new data directory " + target + " is inside " + source + ", which is only read",
          "choose another one with --data-dir");
    }
    try (FileDisk disk = FileDisk.openForReading(oldDirectory)) {
      disk.lockAgainstNodes();
      try (Survivor survivor = Survivor.open(disk, first == null ? 0 : first);
          SalvagedState salvaged =
              survivor.hasCorruptValues() ? new SalvagedState(survivor) : null) {
        LostKeys lost = LostKeys.of(salvaged);
        if (!Options.isSet(giveUpValues)) {
          lost.requireNone(source);
        }
        survivor.requireOther(name);
        long committed = committed(survivor);
        String newName = name == null ? NewNode.derivedCluster(survivor) : name;
        RestoreNotes notes = RestoreNotes.of(survivor, changes.chosen());
        NewNode plan = new NewNode(newDirectory, newName, id, changes.chosen());
        if (!dry) {
          plan.createFrom(survivor, notes.access(), salvaged);
        } else if (chosen && Files.exists(newDirectory)) {
          try (FileDisk used = FileDisk.openForReading(newDirectory)) {
            if (!NodeDirectory.isUnbound(used)) {
              DataDirectory.requireNone(used);
            }
          }
        }
        if (report.json()) {
          JsonObject json = json(survivor, plan, committed, dry);
          notes.addTo(json);
          lost.addTo(json);
          report.line(json);
        } else if (dry) {
          printDryRun(survivor, plan, committed, report);
          lost.print(report);
          notes.lines().forEach(report::line);
        } else {
          lost.print(report);
          printRecovered(survivor, plan, notes, target, report);
        }
        return ExitCode.DONE;
      }
    }
  }

  /// The absolute path without `.` and `..`. Links are resolved in the part that exists.
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      Path normal = path.toAbsolutePath().normalize();
      Path parent = normal.getParent();
      return parent == null ? normal : real(parent).resolve(normal.getFileName());
    }
  }

  /// The last index that is certainly committed.
  private static long committed(Survivor survivor) throws IOException {
    long[] known = {survivor.committedIndex()};
    survivor.entries(entry -> known[0] = Math.max(known[0], DirectoryLog.knownBy(entry)));
    return known[0];
  }

  private void printRecovered(
      Survivor survivor, NewNode plan, RestoreNotes notes, String target, Report report) {
    String source = from.getValue();
    report.line(
        "recovered %s: node %s of cluster %s begins in term %d with entries up to %d"
            .formatted(
                source, plan.id(), plan.cluster(), survivor.newTerm(), survivor.last().index()));
    notes.lines().forEach(report::line);
    report.line(
        "start it with: raftctl node --cluster %s --id %s --data-dir %s"
            .formatted(plan.cluster(), plan.id(), target));
    report.line("if the new cluster has several nodes, add --peers with all of them");
  }

  private static void printDryRun(Survivor survivor, NewNode plan, long committed, Report report) {
    long last = survivor.last().index();
    long base = survivor.base().index();
    DataDirectory.Identity old = survivor.identity();
    report.line(
        "survivor   node %s of cluster %s, last term %d, last entry %d"
            .formatted(old.node(), old.cluster(), survivor.last().term(), last));
    if (survivor.lostHardState()) {
      report.line("term       the term and vote are lost; the new cluster needs neither");
    }
    report.line("snapshot   " + (base == 0 ? "none" : "up to entry " + base));
    report.line("committed  " + (committed == 0 ? "unknown" : "at least up to entry " + committed));
    report.line(
        committed == last
            ? "doubtful   nothing"
            : "doubtful   entries %d to %d: kept, although they may not be committed"
                .formatted(committed + 1, last));
    String why =
        survivor.givenUp() == 0
            ? "this node never received them"
            : "entry "
                + survivor.givenUp()
                + (survivor.isGivenUpEntryDamaged()
                    ? " is corrupt on its disk"
                    : " is intact, and is dropped on request");
    report.line("lost       entries after %d, if there were any: %s".formatted(last, why));
    report.line(
        "new        cluster %s, which refuses the nodes of the old one; node %s, term %d"
            .formatted(plan.cluster(), plan.id(), survivor.newTerm()));
  }

  private static JsonObject json(Survivor survivor, NewNode plan, long committed, boolean dry) {
    return JsonData.of("dryRun", dry)
        .and("cluster", plan.cluster())
        .and("id", plan.id().value())
        .and("dataDir", plan.directory().toAbsolutePath().normalize().toString())
        .and("term", survivor.newTerm())
        .and("fromCluster", survivor.identity().cluster())
        .and("fromId", survivor.identity().node().value())
        .and("fromTerm", survivor.term())
        .and("termLost", survivor.lostHardState())
        .and("snapshotIndex", survivor.base().index())
        .and("committedIndex", committed)
        .and("lastIndex", survivor.last().index())
        .and("lastTerm", survivor.last().term())
        .and("doubtfulEntries", survivor.last().index() - committed)
        .and("givenUpIndex", survivor.givenUp());
  }
}
