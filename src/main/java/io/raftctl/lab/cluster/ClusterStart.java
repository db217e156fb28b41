package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.AtExit;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.security.ClientCredentials;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Starts a cluster. A failed start leaves no process behind, and its `--exec` and `--tls` do not
/// count for later starts. A start that is refused before its first node runs changes nothing.
///
/// If this process gets a signal to end during the start, for example by Ctrl-C, the starting
/// thread ends the nodes that it has started. The process waits for that, but at most
/// [#UNDO_SECONDS_MAX] seconds.
final class ClusterStart {
  private static final int PORT_ATTEMPTS = 3;
  private static final long UNDO_SECONDS_MAX = 20;

  private final ClusterPlan plan;
  private final ClusterRegistry registry;
  private final NodeProgram program;
  private final ClusterPreparation preparation;
  private final Thread starter = Thread.currentThread();
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile boolean stopRequested;

  ClusterStart(
      ClusterPlan plan,
      ClusterRegistry registry,
      NodeProgram program,
      ClusterPreparation preparation) {
    this.plan = plan;
    this.registry = registry;
    this.program = program;
    this.preparation = preparation;
  }

  /// Returns once every node serves.
  LocalCluster run() {
    plan.check();
    AtExit atExit = new AtExit("end of start", this::interrupt);
    try {
      if (atExit.set()) {
        LocalCluster cluster = started();
        if (cluster.endWithProcess()) {
          return cluster;
        }
        cluster.close();
      }
      stopRequested = true;
      throw ClusterException.unavailable("interrupted", "");
    } catch (ClusterException e) {
      if (stopRequested) {
        undoAndWait();
      }
      throw e;
    } finally {
      over.countDown();
      atExit.unset();
    }
  }

  /// Deletes an ephemeral cluster, and waits for the end of the process. Never returns, so that no
  /// failed start is reported.
  private void undoAndWait() {
    try {
      if (plan.ephemeral()) {
        plan.directory().delete();
        registry.remove(plan.name(), plan.directory().path());
      }
    } finally {
      over.countDown();
    }
    while (true) {
      boolean interrupted = Thread.interrupted();
      LockSupport.park(interrupted);
    }
  }

  /// Called while the process ends.
  private void interrupt() {
    stopRequested = true;
    starter.interrupt();
    try {
      var _ = over.await(UNDO_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private LocalCluster started() {
    boolean made = plan.directory().prepare();
    ClusterDirectory.Choices earlier = plan.directory().choices();
    ClusterClaim claim = new ClusterClaim(plan, registry);
    ClusterDescription description;
    try {
      description = claim.take(-1);
    } catch (ClusterException e) {
      if (made || plan.ephemeral()) {
        plan.directory().removeIfEmpty();
      }
      throw e;
    }
    ClientCredentials credentials;
    try {
      prepare(description);
      credentials = plan.directory().credentials();
    } catch (ClusterException e) {
      claim.undo(earlier, made);
      throw e;
    }
    try {
      return running(claim, description, credentials);
    } catch (ClusterException e) {
      plan.directory().restore(earlier);
      throw e;
    }
  }

  /// Runs the steps that may refuse a cluster before its first node starts.
  private void prepare(ClusterDescription description) {
    preparation.prepare(description);
    plan.directory().clearFaults();
    String command = plan.directory().program();
    if (command != null) {
      ProgramTrial.require(command, plan.directory().path());
    }
  }

  /// Starts the nodes. If another program took a port after the check and before the start, this
  /// tries other ports.
  private LocalCluster running(
      ClusterClaim claim, ClusterDescription first, ClientCredentials credentials) {
    ClusterDescription description = first;
    for (int attempt = 1; ; attempt++) {
      LocalCluster cluster = new LocalCluster(description, registry, program, credentials, true);
      try {
        cluster.startAll();
        return cluster;
      } catch (ClusterException e) {
        cluster.abandon();
        boolean movable = plan.basePort().isEmpty() && !description.changed();
        boolean lostPorts = movable && Ports.firstTaken(description.nodes(), _ -> false) != 0;
        if (!lostPorts || attempt == PORT_ATTEMPTS || stopRequested) {
          if (plan.ephemeral()) {
            cluster.discard();
          }
          throw e;
        }
      }
      description = claim.take(description.basePort().orElse(0) + Ports.BLOCK);
    }
  }
}
