package io.raftctl.service.lifecycle;

import io.raftctl.api.NodeLog;
import io.raftctl.health.NodeHealth;
import io.raftctl.node.Node;
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.CommandService;
import io.raftctl.service.Identities;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.Logins;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.FindingLog;
import io.raftctl.service.admin.Handover;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberService;
import io.raftctl.service.admin.Peers;
import io.raftctl.service.admin.TokenExpiry;
import io.raftctl.service.admin.TokenService;
import io.raftctl.service.admin.UserService;
import io.raftctl.service.peers.Peering;
import io.raftctl.service.store.LeaderLink;
import io.raftctl.service.store.Retention;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.StoreUpkeep;
import io.raftctl.storage.StorageException;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.Expulsion;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The service layer of a node, wired once for production and for the simulator. It is given its
/// connections, its threads and its random numbers.
public final class AssembledServices {
  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(2);

  /// @param operationsMax as in [Admission]
  /// @param requestBytesMax as in [Admission]
  /// @param progressInterval how often quiet watches get the newest revision, if they want it
  /// @param upkeep gives the current limits of the history
  public record Settings(
      int operationsMax,
      int requestBytesMax,
      Logins.Lifetime loginLifetime,
      int passwordCost,
      Retention retention,
      Duration progressInterval,
      Supplier<StoreUpkeep.Limits> upkeep) {}

  /// @param link carries the requests that this node forwards to the leader
  /// @param random draws the ids that clients have not chosen
  public record Environment(
      Peers peers, LeaderLink link, Background background, LongSupplier random, NodeLog log) {}

  private final LocalMember served;
  private final Peering peering;
  private final HealthService health;
  private final Settings settings;
  private final Environment environment;
  private final Identities identities;
  private final LeaderForwarder leader;
  private final CommandService commands;
  private final AdminService admin;
  private final MemberService members;
  private final TokenService tokens;
  private final UserService users;
  private final ClientGate gate;

  /// Null if a program is the state machine.
  private final @Nullable StoreService store;

  private final CompletableFuture<Expulsion> expulsion = new CompletableFuture<>();

  public AssembledServices(
      LocalMember served,
      Peering peering,
      HealthService health,
      Settings settings,
      Environment environment) {
    this.served = served;
    this.peering = peering;
    this.health = health;
    this.settings = settings;
    this.environment = environment;
    Node node = served.node();
    KeyValueStore keys = served.store();
    Background background = environment.background;
    Admission admission =
        new Admission(
            node, served.clientAddresses(), keys, settings.operationsMax, settings.requestBytesMax);
    this.identities = new Identities(node, settings.loginLifetime, served::clusterMillis);
    this.leader = new LeaderForwarder(node, served.clientAddresses(), background);
    this.commands = new CommandService(node, admission, served.program(), environment.random);
    this.admin = new AdminService(served, admission, environment.peers, background);
    this.members =
        new MemberService(
            served.cluster(),
            node,
            served.members(),
            served.clientAddresses(),
            environment.peers,
            peering.admission()::introduced,
            peering.known()::hasMoved,
            background);
    this.tokens = new TokenService(served, commands, admin);
    this.users =
        new UserService(
            commands, admin, leader, identities.logins(), settings.passwordCost, environment.log);
    this.store =
        keys == null
            ? null
            : new StoreService(keys, commands, leader, environment.link, background);
    this.gate = new ClientGate(node, background);
  }

  /// Starts the node's own work. The node may still be loading its data.
  public void start() {
    Background background = environment.background;
    NodeLog log = environment.log;
    var _ = peering.expulsion().thenAccept(reason -> background.soon(() -> leave(reason)));
    gate.start();
    new DirectoryWatch(served.node(), background).start();
    new TokenExpiry(commands, served::clusterMillis, background).start();
    checkHealthLater(new FindingLog(log), new Handover(served.node(), health, log));
    if (store != null) {
      store.start(settings.retention, settings.progressInterval);
      store.startRepairs(log);
      store.startUpkeep(settings.upkeep, log::warn);
      users.start();
      identities.start(background, store.watches()::checkAccess);
    }
  }

  private void checkHealthLater(FindingLog findings, Handover handover) {
    environment.background.after(
        HEALTH_INTERVAL,
        () -> {
          NodeHealth own = health.own();
          findings.check(own);
          handover.check(own);
          checkHealthLater(findings, handover);
        });
  }

  private void leave(Expulsion reason) {
    Node node = served.node();
    node.beginStop();
    try {
      if (reason.outdatesDirectory()) {
        new OutdatedDirectory(Objects.requireNonNull(node.disk())).mark(reason);
      }
      expulsion.complete(reason);
    } catch (IOException e) {
      node.fail(StorageException.failed(e));
    }
  }

  /// Completes once the cluster has refused this node, and its directory says so if it must. The
  /// node should end then.
  public CompletableFuture<Expulsion> expulsion() {
    return expulsion;
  }

  /// Completes when the ports for clients only should take gRPC connections ([ClientGate]).
  public CompletableFuture<Void> takesClients() {
    return gate.opened();
  }

  public Identities identities() {
    return identities;
  }

  public LeaderForwarder leader() {
    return leader;
  }

  public CommandService commands() {
    return commands;
  }

  public AdminService admin() {
    return admin;
  }

  public MemberService members() {
    return members;
  }

  public TokenService tokens() {
    return tokens;
  }

  public UserService users() {
    return users;
  }

  public HealthService health() {
    return health;
  }

  /// Null if a program is the state machine.
  public @Nullable StoreService store() {
    return store;
  }
}
