package io.raftctl.service.budget;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The bytes that a node spends on its clients, in the heap and outside it. Any thread may use it.
///
/// A client takes bytes from a [Share] through its [Account], and gets a [Hold] that returns them.
/// - No share is ever exceeded.
/// - The last quarter of each share is reserved for small takers, whose account holds at most
///   [#SMALL_BYTES] of it. So neither large requests nor a client with very many can keep out the
///   small request of another client.
/// - Takers that wait are served in the order of their arrival, the small ones first.
/// - Nothing is too large. A taker that asks for more than three quarters of a share gets these
///   three quarters, and so runs alone.
@SuppressWarnings({"EnumOrdinal", "ReferenceEquality"}) // Arrays, because each request counts.
public final class Budget {
  /// The most that an account holds of a share and still counts as small.
  public static final int SMALL_BYTES = 16 << 10;

  private static final Share[] SHARES = Share.values();

  /// By the ordinal of the share. The lock of a pool guards all counts of its share.
  private final Pool[] pools = new Pool[SHARES.length];

  /// @param memoryBytes the largest size of the node's heap
  public Budget(long memoryBytes) {
    for (Share share : SHARES) {
      pools[share.ordinal()] = new Pool(memoryBytes / share.divisor);
    }
  }

  /// An account for one client, usually for one connection. It needs no closing.
  public Account newAccount() {
    return new Account();
  }

  /// The size of a memory pool, in bytes.
  public long limit(Share share) {
    return pools[share.ordinal()].limit;
  }

  /// The bytes of a share that are held now.
  public long used(Share share) {
    Pool pool = pools[share.ordinal()];
    synchronized (pool) {
      return pool.used;
    }
  }

  /// The number of takers that wait for a share now.
  public int waiting(Share share) {
    Pool pool = pools[share.ordinal()];
    synchronized (pool) {
      return pool.small.size() + pool.large.size();
    }
  }

  /// How often a share has refused a taker.
  public long refusals(Share share) {
    Pool pool = pools[share.ordinal()];
    synchronized (pool) {
      return pool.refusals;
    }
  }

  /// The bytes that one client holds.
  public final class Account {
    private final long[] held = new long[SHARES.length];

    private Account() {}

    /// Takes bytes now, or returns null if the share has no room or others wait for it.
    public @Nullable Hold tryTake(Share share, long bytes) {
      Hold hold = new Hold(this, share, bytes);
      synchronized (hold.pool) {
        if (hold.pool.takeNow(hold)) {
          return hold;
        }
        hold.pool.refusals++;
        return null;
      }
    }

    /// Takes bytes now, or as soon as it is this taker's turn. Closing the result ends the wait.
    ///
    /// @param granted called only if the result is not [Hold#isGranted] at once. It runs on the
    ///   thread that returns the bytes, so it should only hand the work to the taker's own thread
    public Hold take(Share share, long bytes, Consumer<Hold> granted) {
      Hold hold = new Hold(this, share, bytes);
      synchronized (hold.pool) {
        if (!hold.pool.takeNow(hold)) {
          hold.granted = granted;
          hold.pool.queueOf(hold).add(hold);
        }
      }
      return hold;
    }

    /// The size of a memory pool, for all accounts together.
    public long limit(Share share) {
      return pool(share).limit;
    }

    private Pool pool(Share share) {
      return pools[share.ordinal()];
    }
  }

  /// Bytes of a share that a client holds, or waits for.
  public static final class Hold implements AutoCloseable {
    private final Account account;
    private final Pool pool;
    private final int share;
    private final long bytes;
    private boolean holds;
    private boolean countsAsLarge;

    /// Null unless the bytes were not free at once.
    private @Nullable Consumer<Hold> granted;

    private Hold(Account account, Share share, long bytes) {
      assert bytes >= 0;
      this.account = account;
      this.pool = account.pool(share);
      this.share = share.ordinal();
      this.bytes = Math.min(bytes, pool.largeLimit);
    }

    /// Whether the bytes were free at once, so that no callback follows.
    public boolean isGranted() {
      return granted == null;
    }

    private boolean isSmall() {
      return account.held[share] + bytes <= SMALL_BYTES;
    }

    /// Returns the bytes, or ends the wait for them. Repeating it is safe.
    @Override
    public void close() {
      List<Hold> served;
      synchronized (pool) {
        if (holds) {
          pool.count(this, false);
        } else if (!pool.small.remove(this) && !pool.large.remove(this)) {
          return;
        }
        served = pool.serveWaiting();
      }
      for (Hold next : served) {
        if (next.granted != null) {
          next.granted.accept(next);
        }
      }
    }
  }

  /// The state of one share.
  private static final class Pool {
    final long limit;
    final long largeLimit;
    final SequencedSet<Hold> small = new LinkedHashSet<>();
    final SequencedSet<Hold> large = new LinkedHashSet<>();
    long used;
    long usedByLarge;
    long refusals;

    Pool(long limit) {
      this.limit = limit;
      this.largeLimit = limit - limit / 4;
    }

    SequencedSet<Hold> queueOf(Hold hold) {
      return hold.isSmall() ? small : large;
    }

    boolean takeNow(Hold hold) {
      boolean isNext = small.isEmpty() && (hold.isSmall() || large.isEmpty());
      if (!isNext || !fits(hold)) {
        return false;
      }
      count(hold, true);
      return true;
    }

    /// The bytes of small takers do not count against the limit for large ones. Otherwise a steady
    /// flow of small requests would keep the largest ones waiting for ever.
    private boolean fits(Hold hold) {
      return used + hold.bytes <= limit
          && (hold.isSmall() || usedByLarge + hold.bytes <= largeLimit);
    }

    void count(Hold hold, boolean holds) {
      if (holds) {
        hold.countsAsLarge = !hold.isSmall();
      }
      long change = holds ? hold.bytes : -hold.bytes;
      hold.holds = holds;
      hold.account.held[hold.share] += change;
      used += change;
      usedByLarge += hold.countsAsLarge ? change : 0;
    }

    List<Hold> serveWaiting() {
      if (small.isEmpty() && large.isEmpty()) {
        return List.of();
      }
      List<Hold> served = new ArrayList<>();
      while (!small.isEmpty() || !large.isEmpty()) {
        SequencedSet<Hold> queue = small.isEmpty() ? large : small;
        Hold next = queue.getFirst();
        if (queue == small && !next.isSmall()) {
          large.add(small.removeFirst()); // Its account has taken more in the meantime.
        } else if (fits(next)) {
          count(queue.removeFirst(), true);
          served.add(next);
        } else {
          break;
        }
      }
      return List.copyOf(served);
    }
  }
}
