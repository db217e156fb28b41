package io.raftctl.server.connection;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connections of all ports of a node. Owned by the thread that serves them.
///
/// A new connection gets one of the places for clients. If none is free, it is a guest on the
/// [Share#ALLOWANCE], because only its first request shows whether it is a member or a health
/// probe. Those are served. Another guest takes the place of the client that has been idle longest,
/// or is refused. Guests cannot use the allowance up, because a new one displaces the oldest.
public final class Connections {
  /// The limit for clients, however large the memory is. Each connection is an open file.
  public static final int CLIENTS_MAX = 4096;

  /// The estimated memory of a connection without requests.
  static final int CONNECTION_BYTES = 12 << 10;

  private static final int GUESTS_MAX = 512;
  private static final int OPERATORS_MAX = 256;

  /// A client that neither sends the rest of its request nor reads its reply gets this much time.
  static final int STALL_SECONDS_MAX = 30;

  /// The same time while other clients need the memory that it holds.
  private static final int STALL_SECONDS_MAX_IF_NEEDED = 3;

  /// The number of pieces of long replies that are sent before all sockets are served again.
  private static final int PIECES_PER_TURN = 8;

  private final Budget budget;
  private final EventExecutor thread;
  private final RateLimitedLog log;
  private final int clientsMax;
  private final long operatorsMax;

  private final SequencedSet<Connection> open = new LinkedHashSet<>();
  private final SequencedSet<Connection> guests = new LinkedHashSet<>();

  /// The clients without a request in progress, in the order in which they became idle.
  private final SequencedSet<Connection> idle = new LinkedHashSet<>();

  private int clients;
  private int operators;

  /// The pieces that wait for their turn. A turn is scheduled whenever there are some.
  private final Queue<Runnable> pieces = new ArrayDeque<>();

  /// The seconds since the start. They are exact enough for stalls, and cost no call of a clock.
  private int seconds;

  private long refusalsSeen;
  private boolean requestsAreRefused;

  /// The kinds of places that a connection can have.
  enum Place {
    CLIENT,
    GUEST,
    MEMBER,
    OPERATOR,
    NONE
  }

  /// @param clientsMax lowered if the budget has room for fewer
  /// @param log takes a line when the limit is reached, at a limited rate
  public Connections(Budget budget, int clientsMax, EventExecutor thread, Consumer<String> log) {
    this.budget = budget;
    this.thread = thread;
    this.log = new RateLimitedLog(log);
    this.clientsMax = (int) Math.min(clientsMax, places(Share.CONNECTIONS));
    this.operatorsMax = Math.min(OPERATORS_MAX, places(Share.ALLOWANCE) / 2);
    var _ = thread.scheduleAtFixedRate(this::passSecond, 1, 1, TimeUnit.SECONDS);
  }

  private long places(Share share) {
    return budget.limit(share) / CONNECTION_BYTES;
  }

  /// Registers a new connection. Closes it if members and operators use the whole allowance.
  ///
  /// @param ofOperators whether it has arrived at a port for operators or for monitoring
  public Connection accept(Channel channel, boolean ofOperators) {
    Connection connection = new Connection(this, channel, ofOperators);
    open.add(connection);
    if (!takeClientPlace(connection) && !takeGuestPlace(connection)) {
      connection.evict();
    }
    channel.closeFuture().addListener(_ -> remove(connection));
    return connection;
  }

  private boolean takeClientPlace(Connection connection) {
    Hold hold = clients < clientsMax ? tryTake(Share.CONNECTIONS) : null;
    if (hold != null) {
      move(connection, Place.CLIENT, hold);
    }
    return hold != null;
  }

  private boolean takeGuestPlace(Connection connection) {
    log.log(
        "the limit of %d connections of clients is reached; idle ones are closed to make room"
            .formatted(clientsMax));
    Hold hold = guests.size() < GUESTS_MAX ? tryTake(Share.ALLOWANCE) : null;
    if (hold == null && !guests.isEmpty()) {
      evict(guests.getFirst());
      hold = tryTake(Share.ALLOWANCE);
    }
    if (hold != null) {
      move(connection, Place.GUEST, hold);
    }
    return hold != null;
  }

  private @Nullable Hold tryTake(Share share) {
    return budget.newAccount().tryTake(share, CONNECTION_BYTES);
  }

  /// Finds a lasting place for a guest.
  boolean admit(Connection guest) {
    if (clients >= clientsMax && !idle.isEmpty()) {
      evict(idle.getFirst());
    }
    if (takeClientPlace(guest)) {
      return true;
    }
    if (guest.ofOperators && operators < operatorsMax) {
      move(guest, Place.OPERATOR, guest.hold);
      return true;
    }
    return false;
  }

  private void evict(Connection connection) {
    remove(connection);
    connection.evict();
  }

  private void remove(Connection connection) {
    open.remove(connection);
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

  Budget budget() {
    return budget;
  }

  int seconds() {
    return seconds;
  }

  /// Whether other clients wait for memory, or were refused it, that a client holds which has not
  /// sent (`isReply` false) or read (true) anything since this second.
  boolean isInTheWay(int stalledSince, boolean isReply) {
    boolean isNeeded =
        isReply
            ? budget.waiting(Share.REPLIES) + budget.waiting(Share.READS) > 0
            : requestsAreRefused;
    return isNeeded && seconds - stalledSince > STALL_SECONDS_MAX_IF_NEEDED;
  }

  private void passSecond() {
    seconds++;
    long refusals = budget.refusals(Share.REQUESTS);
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
