package io.raftctl.cli.local;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.lab.cluster.directory.ClusterJson;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The actions for existing clusters: ls, attach, stop, rm.
final class ClusterActions {
  static final List<String> NAMES = List.of("ls", "attach", "stop", "rm");
  static final String LIST_HINT = "'raftctl local-cluster ls' lists all clusters";

  private final ClusterRegistry registry;
  private final ClusterSession session;
  private final @Nullable String script;
  private final @Nullable String target;

  /// @param script the file with the lines for `attach`, or `-` for standard input. If it is null,
  ///   a prompt opens on a terminal; without a terminal, standard input is read
  /// @param target the name or the directory of a cluster, or null
  ClusterActions(
      ClusterRegistry registry,
      ClusterSession session,
      @Nullable String script,
      @Nullable String target) {
    this.registry = registry;
    this.session = session;
    this.script = script;
    this.target = target;
  }

  ExitCode run(String action, Report report) throws IOException {
    return switch (action) {
      case "ls" -> list(report);
      case "attach" -> attach();
      case "stop" -> stop(report);
      default -> remove(report);
    };
  }

  private ExitCode list(Report report) {
    List<ClusterDescription> clusters = target == null ? registry.list() : registry.find(target);
    Table table = new Table("NAME", "STATE", "NODES", "ENDPOINTS", "DIRECTORY");
    for (ClusterDescription cluster : clusters) {
      long up = cluster.nodes().stream().filter(NodeDescription::running).count();
      table.row(
          cluster.name(),
          cluster.state().word(),
          up + "/" + cluster.nodes().size(),
          cluster.endpoints(),
          cluster.directory());
    }
    report.print(
        table, JsonData.of("clusters", clusters.stream().map(ClusterActions::withState).toList()));
    return ExitCode.DONE;
  }

  private ExitCode attach() throws IOException {
    ClusterDescription cluster = one(State.DETACHED, "attach");
    ClusterSession.Input input = session.open(script);
    return session.visit(LocalCluster.attach(cluster, registry, JavaNodeProgram.small()), input);
  }

  private ExitCode stop(Report report) {
    ClusterDescription cluster = one(State.DETACHED, "stop");
    LocalCluster.stop(cluster, registry, JavaNodeProgram.small());
    return print("stopped", cluster, report);
  }

  private ExitCode remove(Report report) {
    if (target == null) {
      throw ClusterException.usage("rm needs the name of a cluster", LIST_HINT);
    }
    ClusterDescription cluster = one(State.STOPPED, "rm");
    registry.delete(cluster);
    return print("removed", cluster, report);
  }

  private static ExitCode print(String done, ClusterDescription cluster, Report report) {
    report.print(done + " " + cluster.name(), JsonData.of(done, cluster.name()));
    return ExitCode.DONE;
  }

  /// The cluster to act on: the named one, or the only one in the `usual` state.
  private ClusterDescription one(State usual, String action) {
    List<ClusterDescription> found =
        target == null
            ? registry.list().stream().filter(it -> it.state() == usual).toList()
            : registry.find(target);
    if (found.isEmpty() && target != null) {
      // The registry may be lost, but the cluster may still be in its default directory.
      found = registry.find(LocalClusterCommand.DATA_FOLDER + "/" + target);
    }
    if (found.isEmpty()) {
      throw target == null
          ? ClusterException.negative("no detached cluster is running", LIST_HINT)
          : ClusterException.usage("there is no cluster " + target, LIST_HINT);
    }
    List<ClusterDescription> candidates =
        found.size() == 1 ? found : found.stream().filter(it -> it.state() == usual).toList();
    if (candidates.size() != 1) {
      throw severalMatch(found, "by its directory");
    }
    ClusterDescription cluster = candidates.getFirst();
    refuse(cluster, action);
    return cluster;
  }

  /// @param how the way to name one of them
  static ClusterException severalMatch(List<ClusterDescription> clusters, String how) {
    List<String> places = clusters.stream().map(it -> it.directory().toString()).toList();
    return ClusterException.usage(
        "several clusters match", "name one " + how + ": " + String.join(", ", places));
  }

  private static void refuse(ClusterDescription cluster, String action) {
    State state = cluster.state();
    if (action.equals("attach") && cluster.running() && !Files.exists(cluster.directory())) {
      throw ClusterException.local(
          "the directory of the cluster " + cluster.name() + " is gone: " + cluster.directory(),
          "end its nodes with: raftctl local-cluster stop " + cluster.name());
    }
    // Nodes whose supervisor was killed may hang, and `stop` must be able to end them.
    boolean over = action.equals("stop") ? !cluster.running() : state == State.STOPPED;
    if (over && !action.equals("rm")) {
      throw ClusterException.negative(
          "the cluster " + cluster.name() + " is not running",
          "start it with: raftctl local-cluster --detach --name %s --data %s"
              .formatted(cluster.name(), cluster.directory()));
    }
    if (state == State.SUPERVISED && action.equals("attach")) {
      throw ClusterException.usage(
          "another terminal or script runs the cluster " + cluster.name(),
          "to use it from here: " + cluster.shellSetting());
    }
  }

  private static JsonObject withState(ClusterDescription cluster) {
    JsonObject json =
        JsonData.of("state", cluster.state().word())
            .and("directory", cluster.directory().toString());
    json.putAll(ClusterJson.toJson(cluster));
    return json;
  }
}
