package io.raftctl.lab.simulation.client;

import io.raftctl.api.RequestId;
import io.raftctl.client.logic.Retries;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.Tokens;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.access.KeyGrant;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.access.UserChange.Kind;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// An operator who turns Auth on, gives a user a key, and takes the permission away again. From
/// then on, no node may apply a write of this user or answer a read, however far it is behind. The
/// operator also creates an access token and revokes it.
final class SimulatedUser {
  private static final Bytes KEY = Bytes.of("user");
  private static final int ROUNDS = 12;
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final KeyGrant GRANT =
      KeyGrant.of(KeyGrant.Kind.READ_WRITE, KEY.toArray(), new byte[0]);

  private final StoreClients clients;
  private final ClientProcess process;
  private final String name;

  SimulatedUser(StoreClients clients, ClientProcess process, String name) {
    this.clients = clients;
    this.process = process;
    this.name = name;
  }

  void begin() {
    AccessToken token = new AccessToken(Tokens.hash(name), "", List.of("read"), "", 0);
    call((at, caller) -> at.tokens().create(caller, token), () -> revoke(token));
    change(
        List.of(
            new UserChange(Kind.USER_ADD, UserTable.ROOT),
            new UserChange(Kind.USER_GRANT_ROLE, UserTable.ROOT).withRole(UserTable.ROOT),
            new UserChange(Kind.AUTH_ENABLE, "").withSecret("key"),
            new UserChange(Kind.USER_ADD, name),
            new UserChange(Kind.ROLE_ADD, name),
            new UserChange(Kind.USER_GRANT_ROLE, name).withRole(name),
            new UserChange(Kind.ROLE_GRANT_PERMISSION, name).withKeys(GRANT)),
        () -> {
          askAsStranger(new SimulatedStranger(clients.world()));
          send(process.anyNode(), clients.leased(KEY, 0), this::revoke, this::revoke);
        });
  }

  private void askAsStranger(SimulatedStranger stranger) {
    if (!clients.world().isSettling()) {
      clients.world().machines().forEach(stranger::ask);
      process.after(PAUSE, () -> askAsStranger(stranger));
    }
  }

  private void revoke(AccessToken token) {
    call(
        (at, caller) ->
            at.tokens().revoke(caller, token.id()).thenAccept(it -> check(at, token, it.late())),
        () -> {});
  }

  private void revoke() {
    UserChange revocation =
        process.random.nextBoolean()
            ? new UserChange(Kind.ROLE_REVOKE_PERMISSION, name).withKeys(GRANT)
            : new UserChange(Kind.USER_DELETE, name);
    // Like a client of etcd, it asks any node, once.
    process
        .<Boolean>request(ClientApi.ETCD, (services, caller) -> services.change(caller, revocation))
        .to(process.anyNode(), process.timeout, _ -> tryAllNodes(ROUNDS), _ -> {});
  }

  /// Makes one change after the other, and gives up if the outcome of one is unknown.
  private void change(List<UserChange> changes, Runnable done) {
    if (changes.isEmpty()) {
      done.run();
      return;
    }
    UserChange first = changes.getFirst();
    call(
        (at, caller) -> at.reply(answer -> at.commands().submit(caller, first, answer)),
        () -> change(changes.subList(1, changes.size()), done));
  }

  private <A> void call(
      BiFunction<SimulatedServices, Caller, CompletableFuture<A>> request, Runnable done) {
    RequestId id = new RequestId(clients.world().nextSession(), 1);
    var call =
        process.request(ClientApi.RAFTCTL, (at, it) -> request.apply(at, it.withWriteId(id)));
    process.callLeader(Retries.Kind.COMMAND, call, _ -> done.run(), _ -> {});
  }

  /// Each member must have dropped a revoked token, unless the answer names it as late.
  private void check(SimulatedServices leader, AccessToken token, List<String> late) {
    clients.world().coverage().reach(Mark.TOKEN_REVOKED);
    for (NodeId member : leader.tokens().served().members().keySet()) {
      NodeRun run = clients.world().node(member).run();
      if (run != null
          && !late.contains(member.value())
          && run.services().commands().node().access().ofHash(token.hash()) != null) {
        throw new Violation("tokens: node " + member + " accepts a revoked token");
      }
    }
  }

  private void tryAllNodes(int rounds) {
    if (rounds == 0 || clients.world().isSettling()) {
      return;
    }
    // As the manual says, a node that has never known a user does not wait for its log.
    if (clients.world().machines().stream().allMatch(node -> node.accessCopy().users().isUsed())) {
      clients.world().coverage().reach(Mark.USER_REVOKED);
      for (SimulatedNode node : clients.world().machines()) {
        Request put = clients.leased(KEY, 0);
        clients.history().refused(put);
        Request request = process.random.nextBoolean() ? put : Request.Range.of(KeyRange.key(KEY));
        Runnable answered =
            () -> {
              throw new Violation(
                  "users: node %s has answered %s for %s after the revocation"
                      .formatted(node.id(), request, name));
            };
        send(node, request, answered, () -> {});
      }
    }
    process.after(PAUSE, () -> tryAllNodes(rounds - 1));
  }

  private void send(SimulatedNode node, Request request, Runnable done, Runnable failed) {
    CertifiedName certificate =
        new CertifiedName(List.of(), List.of(name), List.of(), Set.of(), name);
    Credentials client = new Credentials(certificate, null, true);
    process
        .request(
            ClientApi.ETCD,
            (services, unknown) -> {
              Caller caller = services.admit(client, unknown);
              return services.store().execute(caller, request, Result.class);
            })
        .to(node, process.timeout, _ -> done.run(), _ -> failed.run());
  }
}
