package io.raftctl.lab.simulation.world;

import io.raftctl.api.CommandSize;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.BudgetUse;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Passwords;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.CommandService;
import io.raftctl.service.Credentials;
import io.raftctl.service.Logins;
import io.raftctl.service.Permissions;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.MemberService;
import io.raftctl.service.admin.TokenService;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.service.lifecycle.AssembledServices;
import io.raftctl.service.peers.PeerSettings;
import io.raftctl.service.peers.Peering;
import io.raftctl.service.store.Retention;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.StoreUpkeep;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.RequestRules;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The production service layer of a node, from a start to the next crash, with a simulated clock
/// and simulated threads. Requests draw on the node's budget, as they do at its port.
public final class SimulatedServices implements Background {
  /// The time until a task on another thread begins.
  private static final long THREAD_MICROS = 50;

  /// The memory is small, so that requests wait for it and streams are refused.
  private static final long MEMORY_BYTES = 4 << 20;

  private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  /// Keys and history reach their share of it after some dozens of writes.
  private static final long HEAP_BYTES = 64 << 10;

  /// Enough for a history with several blocks.
  private static final long HEAP_BYTES_TO_SCALE = 1 << 20;

  /// The limits of `raftctl node`, which keeps no history beyond a fixed amount.
  private static final StoreUpkeep.Limits WITHOUT_HISTORY = new StoreUpkeep.Limits(0, HEAP_BYTES);

  private final SimulatedNode node;
  private final NodeRun run;
  private final Budget budget = new Budget(MEMORY_BYTES);
  private final BudgetUse budgetUse;
  private final SimulatedLeaderLink link;
  private final Peering peering;
  private final AssembledServices assembled;
  private final AccessControl access;

  /// @param keys null if the state machine is an external program
  SimulatedServices(
      SimulatedNode node, NodeRun run, PeerSettings options, @Nullable KeyValueStore keys) {
    this.node = node;
    this.run = run;
    budgetUse = new BudgetUse(node.id(), budget);
    link = new SimulatedLeaderLink(node.world(), node, run);
    peering = new Peering(options, run.served, node.nextProcess(), this, this::log);
    LocalMember served =
        LocalMember.withoutPort(
            options.cluster(), peering.known().members(), run.served, keys, peering::conflicts);
    HealthService health =
        new HealthService(served, link::health, Long.MAX_VALUE, () -> 0, List::of);
    var settings =
        new AssembledServices.Settings(
            RequestRules.OPERATIONS_MAX,
            CommandSize.DEFAULT_BYTES_MAX,
            Logins.Lifetime.DEFAULT,
            Passwords.COST_DEFAULT,
            new Retention.Unlimited(),
            PROGRESS_INTERVAL,
            this::upkeep);
    var environment =
        new AssembledServices.Environment(link, link, this, node.world()::nextSession, this::log);
    assembled = new AssembledServices(served, peering, health, settings, environment);
    access =
        new AccessControl(
            assembled.identities(),
            new AccessControl.Port(true, false, true, false, name -> !name.nodes().isEmpty()));
  }

  private StoreUpkeep.Limits upkeep() {
    long heapBytes = node.world().config().core().isToScale() ? HEAP_BYTES_TO_SCALE : HEAP_BYTES;
    return node.world().keepsHistory()
        ? new StoreUpkeep.Limits(Long.MAX_VALUE, heapBytes)
        : WITHOUT_HISTORY;
  }

  private void log(String line) {
    if (line.startsWith(StoreUpkeep.COMPACTED)) {
      node.world().coverage().reach(Mark.MEMORY_COMPACTED);
    }
    node.world().note(node.id(), node.id() + ": " + line);
  }

  public AssembledServices assembled() {
    return assembled;
  }

  public BudgetUse budgetUse() {
    return budgetUse;
  }

  Peering peering() {
    return peering;
  }

  public TokenService tokens() {
    return assembled.tokens();
  }

  /// Starts the node's own work, such as ending expired leases.
  void begin() {

    peering.start(link, node.address());
    assembled.start();
    var _ =
        assembled
            .expulsion()
            .thenAccept(reason -> run.plan(0, () -> node.directory().expelled(reason)));
  }

  /// Finds the permissions of a client.
  ///
  /// @param choices has the API and the choices of the client
  public Caller admit(Credentials client, Caller choices) {
    return access
        .admit(client, ClientRole.READ, choices.api())
        .withTimeout(choices.timeout())
        .withMemory(choices.memory())
        .withCancellation(choices.cancellation())
        .withWriteId(choices.writeId())
        .withTag(choices.tag());
  }

  /// A client with all permissions.
  public static Caller caller(ClientApi api, Duration timeout) {
    return new Caller(api, Permissions.NODE).withTimeout(timeout);
  }

  public CommandService commands() {
    return assembled.commands();
  }

  /// The reply to the command that `submit` sends. Any other answer fails the future.
  public CompletableFuture<Reply> reply(Consumer<Consumer<Answer>> submit) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    submit.accept(answer::complete);
    return answer.thenApply(outcome -> {
      if (outcome instanceof Answer.Done done) {
        return done.reply();
      }
      throw commands().problem(outcome);
    });
  }

  /// Changes the users, through the leader.
  public CompletableFuture<Boolean> change(Caller caller, UserChange change) {
    return assembled
        .users()
        .change(
            caller,
            () -> change,
            () -> true,
            to -> link.send(to, (at, it) -> at.change(it, change)));
  }

  /// Takes the request of a node that joins or has moved.
  public CompletableFuture<?> register(
      MemberRequest request, long incarnation, boolean isPassedOn) {

    MemberService members = assembled.members();
    String cluster = assembled.admin().served().cluster();
    return start(() ->
        members
            .changeThroughAnyNode(cluster, request, incarnation, isPassedOn, Cancellation.NEVER)
            .thenRun(() -> {}));
  }

  public StoreService store() {
    return Objects.requireNonNull(assembled.store(), "an external program has no store");
  }

  /// The account of a new connection.
  public Budget.Account newAccount() {
    return budget.newAccount();
  }

  /// Takes the memory of a stream; null if there is none.
  public Budget.@Nullable Hold tryOpenStream(Budget.Account account, long bytes) {
    Budget.Hold hold = account.tryTake(Share.STREAMS, bytes);
    node.world().coverage().reach(Mark.BUDGET_USED_UP, hold == null ? 1 : 0);
    return hold;
  }

  /// Runs a request as soon as the budget has its bytes. Neither callback is called after a crash.
  public <A> void answer(
      long bytes,
      Caller caller,
      BiFunction<SimulatedServices, Caller, CompletableFuture<A>> request,
      Consumer<A> done,
      Consumer<RequestException> failed) {
    RequestMemory memory = new RequestMemory(newAccount());
    Consumer<Budget.Hold> start =
        hold -> {
          budgetUse.taken(Share.REQUESTS, bytes);
          CompletableFuture<A> answer = start(() -> request.apply(this, caller.withMemory(memory)));
          Runnable end =
              () -> {
                budgetUse.returned(Share.REQUESTS, bytes);
                memory.close();
                hold.close();
                if (answer.isCompletedExceptionally()) {
                  failed.accept(problem(answer.exceptionNow()));
                } else {
                  done.accept(answer.resultNow());
                }
              };
          // A future would swallow a violation, so the callbacks run in an event of their own.
          var _ = answer.whenComplete((_, _) -> run.plan(0, end));
        };
    Budget.Hold hold =
        memory.account().take(Share.REQUESTS, bytes, it -> run.plan(0, () -> start.accept(it)));
    if (hold.isGranted()) {
      start.accept(hold);
    } else {
      node.world().coverage().reach(Mark.BUDGET_USED_UP);
    }
  }

  private static <A> CompletableFuture<A> start(Supplier<CompletableFuture<A>> request) {
    try {
      return request.get();
    } catch (RequestException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  /// The answer in a failure. Any other exception ends the simulation.
  public static RequestException problem(Throwable failure) {
    return switch (RequestException.unwrap(failure)) {
      case RequestException problem -> problem;
      case CancellationException cancelled -> RequestException.of(cancelled);
      case UnreadableValueException unreadable -> RequestException.of(unreadable);
      case Throwable fault -> throw new Violation("service: " + Violation.text(fault), fault);
    };
  }

  /// The clock of the machine, with the drift that the node's ticks have too.
  @Override
  public long nanos() {
    return node.clock().nanos() / node.tickMicros() * NodeConfig.TICK_MICROS;
  }

  @Override
  public void after(Duration delay, Runnable action) {
    long micros = delay.toNanos() / 1_000 * node.tickMicros() / NodeConfig.TICK_MICROS;
    run.plan(THREAD_MICROS + micros, action);
  }
}
