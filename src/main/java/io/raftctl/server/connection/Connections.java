package io.raftctl.server.connection;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connections of all ports of a node. Owned by the thread that serves them.
///
/// A new connection gets one of the places for clients. If none is free, it is a guest on the
/// [Share#ALLOWANCE], because only its first request shows whether it is a member.
/// - A member stays. Another guest takes the place of the client that has been idle longest.
/// - If no client is idle, the guest remains one. Its requests are answered, such as health probes,
///   but it cannot open a stream.
/// - Guests cannot use the allowance up, because a new one displaces the oldest.
public final class Connections {
  /// The limit for clients, however large the memory is. Each connection is an open file.
  public static final int CLIENTS_MAX = 4096;

  /// The memory of a connection without requests.
  static final int PLAIN_BYTES = 8 << 10;

  static final int TLS_BYTES = 16 << 10;

  private static final int GUESTS_MAX = 512;
  private static final int OPERATORS_MAX = 256;

  /// A client that neither sends the rest of its request nor reads its reply gets this much time.
  static final int STALL_SECONDS_MAX = 30;

  /// A request waits this long for its memory.
  public static final int QUEUE_SECONDS_MAX = 10;

  /// The time for a stalled client while other clients need the memory that it holds.
  private static final int STALL_SECONDS_MAX_IF_NEEDED = 3;

  /// The number of pieces of long replies that are sent before all sockets are served again.
  private static final int PIECES_PER_TURN = 8;

  /// A problem with a connection is reported for so long.
  private static final int PROBLEM_SECONDS = 30;

  private static final int DRAIN_CHECK_MILLIS = 5;

  /// The bytes of the messages of etcd's services. Any thread may read them.
  private final LongAdder etcdSentBytes = new LongAdder();

  private final LongAdder etcdReceivedBytes = new LongAdder();
  private volatile int openCount;

  private final Budget budget;
  private final EventExecutor thread;
  private final RateLimitedLog log;
  private final int clientsMax;
  private final long operatorsMax;

  private final SequencedSet<Connection> open = new LinkedHashSet<>();
  private final SequencedSet<Connection> guests = new LinkedHashSet<>();

  /// The clients without a request in progress, in the order in which they became idle.
  private final SequencedSet<Connection> idle = new LinkedHashSet<>();

  /// The limit for all connections together. A quarter of it is kept for guests, members and
  /// operators.
  private int openMax = Integer.MAX_VALUE;

  /// The last reason for which a client was turned away or closed, and the second of that.
  private String problem = "";

  private int problemSecond;

  private int clients;
  private int operators;

  /// The pieces that wait for their turn. A turn is scheduled whenever there are some.
  private final Queue<Runnable> pieces = new ArrayDeque<>();

  /// The seconds since the start. They are exact enough for stalls, and cost no call of a clock.
  private int seconds;

  private long refusalsSeen;
  private boolean requestsAreRefused;
  private boolean isDraining;

  /// The kinds of places that a connection can have.
  enum Place {
    CLIENT,
    GUEST,
    MEMBER,
    OPERATOR,
    NONE
  }

  /// @param clientsMax the budget may have room for fewer
  /// @param log takes a line when the limit is reached, at a limited rate
  public Connections(Budget budget, int clientsMax, EventExecutor thread, Consumer<String> log) {
    this.budget = budget;
    this.thread = thread;
    this.log = new RateLimitedLog(log);
    this.clientsMax = clientsMax;
    this.operatorsMax = Math.min(OPERATORS_MAX, budget.limit(Share.ALLOWANCE) / TLS_BYTES / 2);
    var _ = thread.scheduleAtFixedRate(this::passSecond, 1, 1, TimeUnit.SECONDS);
  }

  public LongAdder etcdSentBytes() {
    return etcdSentBytes;
  }

  public LongAdder etcdReceivedBytes() {
    return etcdReceivedBytes;
  }

  /// Registers a new connection. Closes it if members and operators use the whole allowance, or if
  /// the node is stopping.
  ///
  /// @param ofOperators whether it has arrived at a port for operators or for monitoring
  /// @param mayUseTls whether that port accepts TLS
  public Connection accept(Channel channel, boolean ofOperators, boolean mayUseTls) {
    Connection connection =
        new Connection(this, channel, ofOperators, mayUseTls ? TLS_BYTES : PLAIN_BYTES);
    open.add(connection);
    openCount = open.size();
    if (isDraining || (!takeClientPlace(connection) && !takeGuestPlace(connection))) {
      connection.evict();
    }
    channel.closeFuture().addListener(_ -> remove(connection));
    return connection;
  }

  private boolean takeClientPlace(Connection connection) {
    boolean isFree = clients < Math.min(clientsMax, openMax - openMax / 4);
    Hold hold = isFree ? tryTake(Share.CONNECTIONS, connection) : null;
    if (hold != null) {
      move(connection, Place.CLIENT, hold);
    }
    return hold != null;
  }

  private boolean takeGuestPlace(Connection connection) {
    noteProblem("the limit of %d connections of clients is reached".formatted(clients));
    log.log(problem + "; idle ones are closed to make room");
    boolean isFree = guests.size() < GUESTS_MAX && open.size() <= openMax;
    Hold hold = isFree ? tryTake(Share.ALLOWANCE, connection) : null;
    while (hold == null && !guests.isEmpty()) {
      evict(guests.getFirst());
      hold = tryTake(Share.ALLOWANCE, connection);
    }
    if (hold != null) {
      move(connection, Place.GUEST, hold);
    }
    return hold != null;
  }

  /// Limits the number of all connections. If there are more, the oldest clients are closed.
  public void limitTo(int connectionsMax) {
    openMax = connectionsMax;
    if (open.size() > openMax) {
      noteProblem("it has closed connections of clients to keep %d at most".formatted(openMax));
      open.stream()
          .filter(connection -> connection.place != Place.MEMBER)
          .limit(open.size() - openMax + openMax / 8)
          .toList()
          .forEach(this::evict);
    }
  }

  void acceptFailed(IOException cause) {
    noteProblem(String.valueOf(cause.getMessage()));
    log.log("cannot accept a connection: " + problem);
  }

  private void noteProblem(String text) {
    problem = text;
    problemSecond = seconds;
  }

  /// The reason why a client was recently turned away or closed; empty if none was.
  public String recentProblem() {
    return seconds - problemSecond < PROBLEM_SECONDS ? problem : "";
  }

  private @Nullable Hold tryTake(Share share, Connection connection) {
    return budget.newAccount().tryTake(share, connection.bytes);
  }

  /// Gives a guest a lasting place, if there is one.
  void findPlace(Connection guest) {
    while (!takeClientPlace(guest)) {
      if (idle.isEmpty()) {
        if (guest.ofOperators && operators < operatorsMax) {
          move(guest, Place.OPERATOR, guest.hold);
        }
        return;
      }
      evict(idle.getFirst());
    }
  }

  private void evict(Connection connection) {
    remove(connection);
    connection.evict();
  }

  private void remove(Connection connection) {
    open.remove(connection);
    openCount = open.size();
    move(connection, Place.NONE, null);
  }

  /// @param hold the memory for the new place; the earlier one is returned if it is another
  void move(Connection connection, Place place, @Nullable Hold hold) {
    count(connection.place, -1);
    count(place, 1);
    if (connection.hold != null && connection.hold != hold) {
      connection.hold.close();
    }
    connection.place = place;
    connection.hold = hold;
    idle.remove(connection);
    if (place == Place.GUEST) {
      guests.add(connection);
    } else {
      guests.remove(connection);
    }
  }

  private void count(Place place, int change) {
    clients += place == Place.CLIENT ? change : 0;
    operators += place == Place.OPERATOR ? change : 0;
  }

  void setIdle(Connection connection, boolean isIdle) {
    if (isIdle && connection.place == Place.CLIENT) {
      idle.add(connection);
    } else {
      idle.remove(connection);
    }
  }

  /// Refuses new connections and new requests of clients, for a node that stops. Any thread may
  /// call.
  ///
  /// If a connection ends while a write is in progress, its client does not learn the outcome.
  /// HAProxy even reports such a call as refused, and then Go's gRPC client sends it again.
  ///
  /// @return completes once no short request is in progress
  public CompletableFuture<Void> drain() {
    CompletableFuture<Void> drained = new CompletableFuture<>();
    thread.execute(() -> {
      isDraining = true;
      List.copyOf(open).forEach(Connection::drain);
      awaitShortRequests(drained);
    });
    return drained;
  }

  private void awaitShortRequests(CompletableFuture<Void> drained) {
    if (open.stream().anyMatch(Connection::hasShortRequest)) {
      var _ =
          thread.schedule(
              () -> awaitShortRequests(drained), DRAIN_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      drained.complete(null);
    }
  }

  /// The number of open connections. Any thread may call.
  public int openCount() {
    return openCount;
  }

  public Budget budget() {
    return budget;
  }

  int seconds() {
    return seconds;
  }

  /// Whether a client has stalled for too long while other clients need its memory.
  ///
  /// @param stalledSince the second of the client's last progress
  /// @param isReply whether it has stopped reading a reply; otherwise it has stopped sending
  boolean isInTheWay(int stalledSince, boolean isReply) {
    boolean isNeeded =
        isReply
            ? budget.waiting(Share.REPLIES) + budget.waiting(Share.READS) > 0
            : requestsAreRefused || budget.waiting(Share.REQUESTS) > 0;
    return isNeeded && seconds - stalledSince > STALL_SECONDS_MAX_IF_NEEDED;
  }

  private void passSecond() {
    seconds++;
    long refusals = budget.refusals(Share.REQUESTS) + budget.refusals(Share.QUEUE);
    requestsAreRefused = refusals > refusalsSeen;
    refusalsSeen = refusals;
    List.copyOf(open).forEach(Connection::passSecond);
  }

  /// Runs a task that sends one piece, after those of the other long replies. However many these
  /// are, heartbeats and short requests wait for a few pieces only.
  void inTurn(Runnable piece) {
    pieces.add(piece);
    if (pieces.size() == 1) {
      scheduleTurn();
    }
  }

  private void scheduleTurn() {
    // Netty runs a scheduled task only after it has served the sockets, unlike a plain one.
    var _ = thread.schedule(this::turn, 0, TimeUnit.NANOSECONDS);
  }

  private void turn() {
    for (int i = 0; i < PIECES_PER_TURN; i++) {
      pieces.element().run(); // It stays in the queue, so that its successor schedules no turn.
      pieces.remove();
      if (pieces.isEmpty()) {
        return;
      }
    }
    scheduleTurn();
  }
}
