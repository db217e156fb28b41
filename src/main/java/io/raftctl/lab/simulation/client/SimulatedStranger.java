package io.raftctl.lab.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerProof;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A client with a certificate but no user, in a cluster with Auth on. It must get no data from a
/// node in any state, unless that node has had its data since before Auth was enabled and has not
/// learned of it yet.
///
/// It also poses as a node. A node that knows of Auth must not take its messages.
public final class SimulatedStranger {
  private static final KeyRange KEYS = KeyRange.ALL;
  private static final Address ADDRESS = new Address("stranger", 1);
  private static final Credentials CREDENTIALS =
      new Credentials(
          new CertifiedName(List.of(), List.of("stranger"), List.of(), Set.of(), "stranger"),
          null,
          true);

  private final World world;

  /// The incarnations of the directories that were in use before Auth was enabled.
  private final SortedSet<Long> earlier = new TreeSet<>();

  /// Auth must have been enabled just now.
  public SimulatedStranger(World world) {
    this.world = world;
    earlier.addAll(world.safety().members().incarnations().values());
    world.machines().stream()
        .filter(machine -> world.safety().disk(machine.id()).lastIndex() > 0)
        .forEach(machine -> earlier.add(machine.incarnation()));
  }

  /// Tries each way to a node's own data.
  public void ask(SimulatedNode node) {
    NodeRun run = node.run();
    boolean mayMissAuth =
        earlier.contains(node.incarnation()) && !node.accessCopy().users().isEnabled();
    if (run == null || mayMissAuth || node.pausedUntilMicros() > world.nowMicros()) {
      return;
    }
    poseAsNode(node, run);
    SimulatedServices services = run.services();
    Caller caller;
    try {
      caller =
          services.admit(
              CREDENTIALS, SimulatedServices.caller(ClientApi.HTTP, Duration.ofSeconds(1)));
    } catch (RequestException refusal) {
      return;
    }
    byte[] get = "get a".getBytes(UTF_8);
    expectRefusal(
        node,
        "a stale read",
        () ->
            services.reply(
                done -> services.commands().read(caller, get, Consistency.STALE, () -> {}, done)));
    expectRefusal(
        node,
        "a serializable read",
        () -> services.store().readStale(caller, Request.Range.of(KEYS), Result.class));
    expectRefusal(
        node,
        "a hash",
        () -> CompletableFuture.completedFuture(services.store().keysToHash(caller)));
    expectRefusal(
        node,
        "a watch",
        () ->
            services
                .store()
                .watches()
                .start(caller, KEYS)
                .thenRun(() -> caller.current().requireRead(KEYS)));
  }

  /// Uses each other node's id with all that anybody can learn from its answers.
  private void poseAsNode(SimulatedNode node, NodeRun run) {
    if (!run.services().commands().node().access().users().isEnabled()
        || node.members().formats() < FormatVersion.RELEASE_0_8) {
      return;
    }
    for (SimulatedNode other : world.machines()) {
      NodeRun original = other.run();
      // A node that is down is replaced by an empty one, which has the same cluster name.
      Greeting seen = (original == null ? run : original).peering().answerTo(node.id());
      NodeIdentity identity =
          original != null
              ? seen.identity()
              : new NodeIdentity(
                  other.id(),
                  1,
                  ClusterIdentity.NONE,
                  new TreeMap<>(),
                  0,
                  true,
                  false,
                  TermOpenings.NONE);
      String hash = seen.proof().secretHash();
      Greeting forged =
          new Greeting(
              seen.cluster(),
              other.id(),
              ADDRESS,
              identity == null ? 1 : identity.incarnation(),
              seen.formats(),
              seen.process(),
              identity,
              new PeerProof(hash, hash, hash));
      Violation.unless(
          run.peering().admission().refusal(forged, node.id().value(), null) != null,
          "users: node %s takes a stranger for node %s",
          node.id(),
          other.id());
    }
  }

  private void expectRefusal(
      SimulatedNode node, String what, Supplier<CompletableFuture<?>> request) {
    Runnable leak =
        () -> {
          throw new Violation(
              "users: node %s has answered %s of a stranger".formatted(node.id(), what));
        };
    try {
      // A future would swallow the violation, so it is thrown in an event of its own.
      var _ = request.get().thenRun(() -> world.after(0, leak));
    } catch (RequestException refusal) {
      // That is the right answer.
    }
  }
}
