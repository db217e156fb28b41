package io.raftctl.lab.cluster;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.file.FileErrors;
import io.raftctl.client.ClusterClient;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.system.process.BackgroundProcess;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.Signal;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Runs the faults that commands of the shell ask for ([FaultRequests]), and ends [TimedFaults].
///
/// A cluster has one keeper, which `cluster.json` names. If the cluster has a supervisor, that is
/// the keeper, so the nodes that it starts or pauses end with it. A detached cluster gets a process
/// for this at the first need, which ends with the cluster. So a fault never depends on the process
/// that asked for it.
public final class FaultKeeper {
  /// The command of raftctl that calls [#run] for a detached cluster. It takes the directory.
  public static final String COMMAND = "keep-faults";

  private static final Duration PAUSE = Duration.ofMillis(25);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private final ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
  private final LocalCluster cluster;
  private final ClusterDirectory directory;
  private final Function<List<String>, JsonObject> faults;

  /// Makes this process the keeper of a cluster.
  ///
  /// @param faults runs the words of a request, and returns the reply
  public FaultKeeper(LocalCluster cluster, Function<List<String>, JsonObject> faults) {
    this.cluster = cluster;
    this.directory = cluster.directory();
    this.faults = faults;
    try {
      Files.createDirectories(directory.faults());
    } catch (IOException e) {
      throw FileErrors.failed("cannot write to " + directory.path(), e);
    }
    cluster.listed().change(now -> now.withKeeper(self));
  }

  /// Calls [#run] on a thread of its own.
  public void start() {
    Thread.ofPlatform().name("fault keeper").daemon().start(this::run);
  }

  /// Works until the cluster ends, or until `cluster.json` no longer names this process.
  public void run() {
    boolean isSupervisor = !cluster.description().detached();
    do {
      Deadline check = Deadline.after(CHECK_INTERVAL);
      while (!check.isOver() && !cluster.ending()) {
        work();
        if (!ClusterClient.pause(PAUSE)) {
          return;
        }
      }
      cluster.catchUp();
    } while (!cluster.ending() && (isSupervisor || isNamed()));
  }

  private boolean isNamed() {
    try {
      return directory
          .read()
          .filter(it -> it.keeper() != null && it.keeper().pid() == self.pid())
          .isPresent();
    } catch (ClusterException e) {
      return false;
    }
  }

  private void work() {
    for (String name :
        Objects.requireNonNullElse(directory.faults().toFile().list(), new String[0])) {
      try {
        if (name.endsWith(FaultRequests.ENDING)) {
          FaultRequests.answer(directory.faults().resolve(name), faults);
        } else if (name.endsWith(TimedFaults.ENDING)) {
          cluster.timedFaults().endIfDue(name.replace(TimedFaults.ENDING, ""));
        }
      } catch (IOException | ClusterException e) {
        // A command has withdrawn its request, or a node stays down, which its status shows.
      }
    }
  }

  /// The keeper of a cluster. Starts one if the cluster is detached and has none.
  static ProcessIdentity require(ClusterDescription cluster) {
    ClusterDescription kept =
        cluster.hasKeeper()
            ? cluster
            : new ClusterDirectory(cluster.directory())
                .update(now -> now.hasKeeper() ? now : now.withKeeper(spawn(now)), cluster);
    return Objects.requireNonNull(kept.keeper());
  }

  private static ProcessIdentity spawn(ClusterDescription cluster) {
    if (cluster.state() == ClusterDescription.State.SUPERVISED) {
      throw ClusterException.unavailable(
          "the process that runs the cluster " + cluster.name() + " takes no faults now",
          "try again when the cluster has started, or use its prompt");
    }
    if (!cluster.detached()) {
      throw LocalCluster.isEnding();
    }
    List<String> words = JavaNodeProgram.small().raftctl();
    words.addAll(List.of(COMMAND, cluster.directory().toString()));
    try {
      Path folder = Files.createDirectories(new ClusterDirectory(cluster.directory()).faults());
      Process process =
          BackgroundProcess.detached(words)
              .directory(cluster.directory().toFile())
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(folder.resolve("keeper.log").toFile()))
              .start();
      return ProcessIdentity.of(process.toHandle());
    } catch (IOException e) {
      throw FileErrors.failed("cannot start the process that runs the faults", e);
    }
  }

  /// Kills the keeper of a detached cluster that is about to stop. The caller has locked
  /// `cluster.json`, so the keeper is not in the middle of starting a node.
  ///
  /// @return the cluster with its nodes, in a state in which it gets no new keeper
  static ClusterDescription end(ClusterDescription cluster) {
    ProcessIdentity keeper = cluster.keeper();
    if (keeper != null && Signal.KILL.sendTo(keeper)) {
      var _ = Polling.untilOrFail(END_MAX, () -> !keeper.alive());
    }
    return cluster.stopped().withNodes(cluster.nodes());
  }
}
