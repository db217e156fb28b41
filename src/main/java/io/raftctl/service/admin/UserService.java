package io.raftctl.service.admin;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.CommandService;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.Logins;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.access.UserRefusal;
import io.raftctl.statemachine.access.UserTable;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Serves the users and roles of etcd's Auth, on any node. Any thread may call.
public final class UserService {

  private static final Duration KEY_INTERVAL = Duration.ofMillis(200);

  private final Node node;
  private final CommandService commands;
  private final AdminService admin;
  private final LeaderForwarder leader;
  private final Logins logins;
  private final int passwordCost;
  private final Consumer<String> log;
  private final PasswordChecks passwords = new PasswordChecks();

  /// @param log takes a line for each change that a client requests
  public UserService(
      CommandService commands,
      AdminService admin,
      LeaderForwarder leader,
      Logins logins,
      int passwordCost,
      Consumer<String> log) {
    this.passwordCost = passwordCost;
    this.log = log;
    this.node = commands.node();
    this.commands = commands;
    this.admin = admin;
    this.leader = leader;
    this.logins = logins;
  }

  /// Lets this node write the key of logins whenever it leads a restored cluster that lacks one.
  public void start() {
    admin
        .background()
        .every(
            KEY_INTERVAL,
            () -> {
              UserTable users = node.access().users();
              if (users.lacksLoginKey() && node.status().leads()) {
                UserChange key =
                    new UserChange(UserChange.Kind.AUTH_KEY, "").withSecret(newLoginKey());
                commands.submit(Caller.NODE, key, _ -> {});
              }
            });
  }

  public static String newLoginKey() {
    return Tokens.create();
  }

  /// The users with all acknowledged changes. A node without a leader gives its own, so that an
  /// operator can log in to a cluster that has lost its quorum. But it says that Auth is off only
  /// once it has caught up, because clients then go on without a login.
  private CompletableFuture<UserTable> current(Caller caller) {
    NodeStatus now = node.status();
    boolean knowsAuth =
        node.lifecycle().hasCaughtUp()
            || (node.access().users().isEnabled() && node.lifecycle().knowsUsers());
    if (knowsAuth && (now.leader() == null || now.members().staysLearner(now.id()))) {
      return CompletableFuture.completedFuture(node.access().users());
    }
    return leader.read(
        caller,
        (timeout, users, failed) ->
            node.confirm(timeout, () -> users.complete(node.access().users()), failed),
        null);
  }

  /// Waits until the first leader of a restored cluster has written the key.
  private CompletableFuture<UserTable> withLoginKey(Caller caller) {
    return leader.read(
        caller,
        (_, result, failed) -> {
          UserTable users = node.access().users();
          if (users.lacksLoginKey()) {
            failed.accept(new Answer.Unavailable("there is no key for logins yet"));
          } else {
            result.complete(users);
          }
        },
        null);
  }

  /// Checks a password, and returns a token for its user.
  public String logIn(Caller caller, String name, String password) throws InterruptedException {
    UserTable users = Blocking.await(caller.step(this::current));
    if (users.lacksLoginKey()) {
      users = Blocking.await(withLoginKey(caller));
    }
    if (!users.isEnabled()) {
      throw new RequestException(EtcdError.AUTH_OFF);
    }
    UserTable.User user = users.users().get(name);
    String hash = user == null ? UserTable.User.NO_PASSWORD : user.hash();
    CompletableFuture<Boolean> check = passwords.matches(hash, password);
    try {
      if (!Blocking.await(check)) {
        throw new RequestException(
            EtcdError.WRONG_PASSWORD
                .problem()
                .explainedAs(
                    ErrorCode.DENIED,
                    user == null
                        ? "there is no such user"
                        : "wrong password of user " + RequestException.oneLine(name),
                    ""));
      }
    } finally {
      check.cancel(false);
    }
    return logins.issue(users, name, hash);
  }

  /// The users for the status of Auth. As in etcd 3.7, it needs no login.
  public UserTable forStatus(Caller caller) throws InterruptedException {
    return Blocking.await(current(caller));
  }

  /// The users for a list of all users or roles, which only root gets.
  public UserTable forList(Caller caller) throws InterruptedException {
    return read(caller, (_, _) -> false);
  }

  /// The users for a question about one of them, which that user may ask too.
  public UserTable forUser(Caller caller, String name) throws InterruptedException {
    return read(caller, (asking, users) -> users.isEnabled() && name.equals(asking));
  }

  /// The users for a question about a role, which the users with that role may ask too.
  public UserTable forRole(Caller caller, String role) throws InterruptedException {
    return read(
        caller,
        (asking, users) ->
            Stream.ofNullable(users.users().get(asking))
                .anyMatch(user -> user.roles().contains(role)));
  }

  /// @param isExempt whether the user with this name gets the answer without being root
  private UserTable read(Caller caller, BiPredicate<String, UserTable> isExempt)
      throws InterruptedException {
    UserTable users = Blocking.await(current(caller));
    if (!isExempt.test(Objects.toString(caller.permissions().user(), ""), users)) {
      requireRoot(caller);
    }
    return users;
  }

  /// Hashes the password for a change.
  public CompletableFuture<String> hash(Caller caller, String password) {
    requireRoot(caller);
    return passwords.hash(password, passwordCost);
  }

  /// A new user may get every permission, so only a client that has them all may make one.
  public static void requireRoot(Caller caller) {
    for (ClientRole role : ClientRole.values()) {
      caller.permissions().require(role);
    }
  }

  /// Makes a change on the leader.
  ///
  /// @param decode called only for root, because other clients get no details about their request
  /// @param reply makes the reply if this node leads
  public <A> CompletableFuture<A> change(
      Caller caller,
      Supplier<UserChange> decode,
      Supplier<A> reply,
      LeaderForwarder.Remote<A> remote) {
    requireRoot(caller);
    UserChange change = RequestException.parse(decode);
    if (caller.api() != ClientApi.FORWARDED) {
      log.accept(
          caller.permissions().holder()
              + " requests "
              + RequestException.oneLine(change.description()));
    }
    return leader.write(
        caller.withWriteId(null),
        (timeout, result, failed) ->
            commands.submit(
                caller.withTimeout(timeout),
                change,
                answer -> {
                  if (answer instanceof Answer.Done done) {
                    admin.background().soon(() -> finish(done, reply, result));
                  } else {
                    failed.accept(answer);
                  }
                }),
        remote);
  }

  private <A> void finish(Answer.Done done, Supplier<A> reply, CompletableFuture<A> result) {
    if (done.reply().ok()) {
      // The next request of the client may go to any node.
      long deadline = admin.background().nanos() + Duration.ofSeconds(1).toNanos();
      var _ =
          admin
              .whenApplied(done.id().index(), deadline)
              .thenRun(() -> result.complete(reply.get()));
    } else {
      result.completeExceptionally(
          new RequestException(UserRefusal.valueOf(done.reply().text()).refusal()));
    }
  }
}
