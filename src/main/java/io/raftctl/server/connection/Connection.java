package io.raftctl.server.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.raftctl.server.connection.Connections.Place;
import io.raftctl.service.budget.Budget.Account;
import io.raftctl.service.budget.Budget.Hold;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// One of the [Connections], as the code for its protocol sees it.
public final class Connection {
  /// A connection that has sent no request for this long counts as idle.
  private static final int SILENT_SECONDS = 2;

  final Connections all;
  final Channel channel;
  final boolean ofOperators;
  final int bytes;
  Place place = Place.NONE;
  @Nullable Hold hold;

  private final Account account;
  private final int openedSecond;
  private final long acceptedNanos = System.nanoTime();

  /// The time from `acceptedNanos` to the first bytes of the protocol, which includes the TLS
  /// handshake.
  private long setupNanos;

  private boolean isBusy;
  private boolean isMember;
  private @Nullable Protocol protocol;

  /// The code that reads the requests of a connection.
  public interface Protocol {
    /// Ends the requests and replies that have stalled. Called once a second while there are any.
    void endStalled();

    /// Tells the client to send further requests on another connection.
    void refuseNewRequests();

    /// Whether a request is in progress that gets its whole reply soon, unlike a watch or a lock.
    boolean hasShortRequest();
  }

  Connection(Connections all, Channel channel, boolean ofOperators, int bytes) {
    this.bytes = bytes;
    this.all = all;
    this.channel = channel;
    this.ofOperators = ofOperators;
    this.account = all.budget().newAccount();
    this.openedSecond = all.seconds();
  }

  public void speak(Protocol chosen) {
    protocol = chosen;
    setupNanos = System.nanoTime() - acceptedNanos;
  }

  /// Runs a task on the thread that serves this connection. Any thread may call. If the port's
  /// thread has ended, the task is dropped.
  public void execute(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException stopped) {
      // The connection is closed, so the task has no purpose.
    }
  }

  /// How long a request that arrives now may have waited for this connection. That is the time of
  /// the setup if it has just ended, and otherwise 0.
  long connectingNanos() {
    return System.nanoTime() - acceptedNanos < 2 * setupNanos ? setupNanos : 0;
  }

  /// The account for a request. A member passes on the requests of many clients, so each of them
  /// has its own.
  public Account account() {
    return isMember ? all.budget().newAccount() : account;
  }

  /// Whether the connection has a lasting place, which a stream needs. A guest looks for one now.
  public boolean findPlace() {
    if (place == Place.GUEST) {
      all.findPlace(this);
    }
    return place != Place.GUEST && place != Place.NONE;
  }

  /// From now on, the connection is never closed to make room.
  void becomeMember() {
    if (!isMember && place != Place.NONE) {
      isMember = true;
      all.move(this, place == Place.GUEST ? Place.MEMBER : place, hold);
    }
  }

  /// @param busy whether a request is in progress
  public void setBusy(boolean busy) {
    isBusy = busy;
    all.setIdle(this, !busy && !isMember);
  }

  /// The time for [#isInTheWay].
  public int second() {
    return all.seconds();
  }

  /// Whether a request that has made no progress since this second holds memory that others need.
  public boolean isInTheWay(int stalledSince) {
    return all.isInTheWay(stalledSince, false);
  }

  void passSecond() {
    if (isBusy && protocol != null) {
      protocol.endStalled();
    } else if (second() - openedSecond == SILENT_SECONDS) {
      setBusy(false);
    }
  }

  /// Lets the requests in progress end. A member goes on, because its messages complete them.
  void drain() {
    if (protocol == null) {
      disconnect(channel);
    } else if (!isMember) {
      protocol.refuseNewRequests();
    }
  }

  boolean hasShortRequest() {
    return protocol != null && protocol.hasShortRequest();
  }

  void evict() {
    if (protocol != null) {
      protocol.refuseNewRequests();
    }
    disconnect(channel);
  }

  /// Closes a connection without calling the `close` methods of its handlers. The handler of gRPC
  /// would first end each stream as cancelled, and clients of etcd do not retry cancelled calls at
  /// another node.
  public static void disconnect(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }
}
