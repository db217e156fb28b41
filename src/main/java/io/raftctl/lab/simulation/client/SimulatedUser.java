package io.raftctl.lab.simulation.client;

import io.raftctl.api.RequestId;
import io.raftctl.client.logic.Retries;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.node.SimulatedNode;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.Entrance;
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

/// An operator who turns Auth on, gives a user a key, and takes the permission away again. From
/// then on, no node may apply a write of this user or answer a read, however far it is behind.
record SimulatedUser(StoreClients clients, ClientProcess process, String name) {
  private static final Bytes KEY = Bytes.of("user");
  private static final int ROUNDS = 12;
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final KeyGrant GRANT =
      KeyGrant.of(KeyGrant.Kind.READ_WRITE, KEY.toArray(), new byte[0]);

  void begin() {
    change(
        List.of(
            new UserChange(Kind.USER_ADD, UserTable.ROOT),
            new UserChange(Kind.USER_GRANT_ROLE, UserTable.ROOT).withRole(UserTable.ROOT),
            new UserChange(Kind.AUTH_ENABLE, "").withSecret("key"),
            new UserChange(Kind.USER_ADD, name),
            new UserChange(Kind.ROLE_ADD, name),
            new UserChange(Kind.USER_GRANT_ROLE, name).withRole(name),
            new UserChange(Kind.ROLE_GRANT_PERMISSION, name).withKeys(GRANT)),
        () -> send(process.anyNode(), clients.leased(KEY, 0), this::revoke, this::revoke));
  }

  private void revoke() {
    UserChange revocation =
        process.random.nextBoolean()
            ? new UserChange(Kind.ROLE_REVOKE_PERMISSION, name).withKeys(GRANT)
            : new UserChange(Kind.USER_DELETE, name);
    // Like a client of etcd, it asks any node, once.
    process
        .<Boolean>request(Entrance.ETCD, (services, caller) -> services.change(caller, revocation))
        .to(process.anyNode(), process.timeout, _ -> tryAllNodes(ROUNDS), _ -> {});
  }

  /// Makes one change after the other, and gives up if the outcome of one is unknown.
  private void change(List<UserChange> changes, Runnable done) {
    if (changes.isEmpty()) {
      done.run();
      return;
    }
    UserChange first = changes.getFirst();
    RequestId id = new RequestId(clients.world().nextSession(), 1);
    process.callLeader(
        Retries.Kind.COMMAND,
        process.request(
            Entrance.RAFTCTL,
            (services, caller) ->
                services.reply(
                    answer -> services.commands().submit(caller.withWriteId(id), first, answer))),
        _ -> change(changes.subList(1, changes.size()), done),
        _ -> {});
  }

  private void tryAllNodes(int rounds) {
    if (rounds == 0 || clients.world().isSettling()) {
      return;
    }
    // As the manual says, a node that has never known a user does not wait for its log.
    if (clients.world().machines().stream().allMatch(node -> node.accessCopy.users().isUsed())) {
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
            Entrance.ETCD,
            (services, unknown) -> {
              Caller caller = services.admit(client, unknown);
              return services.store().execute(caller, request, Result.class);
            })
        .to(node, process.timeout, _ -> done.run(), _ -> failed.run());
  }
}
