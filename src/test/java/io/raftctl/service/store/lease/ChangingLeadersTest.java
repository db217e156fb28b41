package io.raftctl.service.store.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.server.EchoNode;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The end of a lease on three nodes that take turns as the leader. Times are in milliseconds.
class ChangingLeadersTest {
  private static final long LEASE = 7;
  private static final int STEP = 10;

  /// The interval of [LeaseExpiry].
  private static final int LOOK = 500;

  private final EchoNode node = new EchoNode(new NodeId("1"));
  private final LeaseTimes[] nodes = {new LeaseTimes(), new LeaseTimes(), new LeaseTimes()};
  private final Random random = new Random(1);
  private KeySpace keys = KeySpace.EMPTY.withRevisions();
  private long now;

  /// The position in `nodes`, or -1 if there is no leader.
  private int leader;

  @AfterEach
  void close() {
    node.close();
  }

  private void apply(Request request) throws StoreException {
    keys = keys.apply(request).next();
  }

  private NodeStatus status(int position) {
    node.role = position == leader ? "leader" : "follower";
    node.leader = leader < 0 ? null : new NodeId("" + (leader + 1));
    return node.status();
  }

  private long nanos() {
    return Duration.ofMillis(now).toNanos();
  }

  private Lease lease() {
    return Objects.requireNonNull(keys.leases().get(LEASE));
  }

  private void grant(long seconds) throws StoreException {
    apply(new Request.LeaseGrant(LEASE, seconds));
    nodes[leader].changed(status(leader), LEASE, lease(), nanos());
  }

  private void elect() {
    leader = (leader + 1 + random.nextInt(2)) % nodes.length;
    node.term++;
  }

  /// Returns early if the lease ends.
  private void pass(long millis) throws StoreException {
    for (long end = now + millis; now < end && exists(); ) {
      now += STEP;
      for (int position = 0; position < nodes.length; position++) {
        if (now % LOOK == position * 130L) {
          look(nodes[position], status(position));
        }
      }
    }
  }

  private void look(LeaseTimes times, NodeStatus status) throws StoreException {
    times.look(status, keys, nanos());
    LeaseTimes.Due due = times.due(status, keys, nanos());
    apply(new Request.LeaseTimes(due.left()));
    if (!due.ended().isEmpty()) {
      apply(new Request.LeaseRevoke(LEASE));
    }
    times.settled(due.term(), LEASE);
  }

  private boolean exists() {
    return keys.leases().containsKey(LEASE);
  }

  /// Returns whether the client gets a reply.
  private boolean renew() throws StoreException {
    LeaseTimes.Renewal renewal = nodes[leader].renew(status(leader), lease(), nanos());
    if (renewal == LeaseTimes.Renewal.MUST_BE_RECORDED) {
      Request.RemainingTime whole = new Request.RemainingTime(LEASE, lease().ttlSeconds());
      apply(new Request.LeaseTimes(List.of(whole)));
      nodes[leader].settled(node.term, LEASE);
    }
    return renewal != LeaseTimes.Renewal.TRY_AGAIN;
  }

  /// The first leader lasts until just before its first record.
  @ParameterizedTest
  @ValueSource(ints = {30, 200, 500, 900, 1400, 1900, 2500, 6000})
  void leaseThatNobodyRenewsEndsWithinTwiceItsTime(int term) throws StoreException {
    for (long seconds : new long[] {2, 3, 5, 10, 20, 60, 600}) {
      long begin = now;
      long max = Math.max(2 * seconds, seconds + 10) * 1000;
      grant(seconds);
      pass(Math.min(seconds * 500, 60_000) - STEP);
      while (exists() && now - begin <= max) {
        elect();
        pass(term);
      }
      assertThat(now - begin).as("a lease of %d s", seconds).isBetween(seconds * 1000, max);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5000, 9000, 25_000})
  void leaseEndsAlthoughAllNodesRestartAgainAndAgain(int term) throws StoreException {
    grant(60);
    while (exists() && now <= 120_000) {
      pass(term);
      for (int position = 0; position < nodes.length; position++) {
        nodes[position] = new LeaseTimes();
      }
      elect();
    }
    assertThat(exists()).isFalse();
  }

  @Test
  void noLeaseEndsEarly() throws StoreException {
    for (int round = 0; round < 300; round++) {
      long seconds = 2L + random.nextInt(8);
      grant(seconds);
      long renewed = now;
      while (exists()) {
        if (random.nextBoolean()) {
          elect();
        }
        if (random.nextInt(8) == 0 && renew()) {
          renewed = now;
        }
        pass(STEP * (1L + random.nextInt(150)));
      }
      assertThat(now - renewed).isGreaterThanOrEqualTo(seconds * 1000);
    }
  }

  /// Its client could not renew it.
  @Test
  void timeWithoutALeaderDoesNotCount() throws StoreException {
    grant(10);
    pass(6000);
    leader = -1;
    pass(60_000);
    elect();
    pass(1000);
    assertThat(renew()).isTrue();
  }

  /// A follower may apply a renewal and the next record between two looks.
  @Test
  void equalRecordAfterARenewalBeginsAnew() throws StoreException {
    grant(10);
    pass(9000);
    long recorded = lease().remainingSeconds();
    for (long seconds : new long[] {10, recorded}) {
      apply(new Request.LeaseTimes(List.of(new Request.RemainingTime(LEASE, seconds))));
    }
    elect();
    assertThat(nodes[leader].left(status(leader), lease(), nanos()))
        .isEqualTo(Duration.ofSeconds(recorded));
  }
}
