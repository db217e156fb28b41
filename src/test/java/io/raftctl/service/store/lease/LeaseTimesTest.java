package io.raftctl.service.store.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.server.EchoNode;
import io.raftctl.service.store.lease.LeaseTimes.Renewal;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The clock begins just before its values become negative, as that of Java may.
class LeaseTimesTest {
  private static final long START = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

  private final EchoNode node = new EchoNode(new NodeId("1"));
  private final LeaseTimes times = new LeaseTimes();
  private KeySpace keys = KeySpace.EMPTY.withRevisions();

  @BeforeEach
  void grant() {
    apply(new Request.LeaseGrant(7, 10));
    times.changed(leader(), 7, lease(), at(0));
    assertThat(times.due(leader(), keys, at(0)).ended()).isEmpty();
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void apply(Request request) {
    try {
      keys = keys.apply(request).next();
    } catch (StoreException e) {
      throw new AssertionError(e);
    }
  }

  private Lease lease() {
    return Objects.requireNonNull(keys.leases().get(7L));
  }

  private static long at(double seconds) {
    return START + (long) (seconds * Duration.ofSeconds(1).toNanos());
  }

  private NodeStatus leader() {
    node.role = "leader";
    return node.status();
  }

  private NodeStatus follower() {
    node.role = "follower";
    return node.status();
  }

  /// Records all times that are due, and returns the leases that end.
  private List<Long> ended(double seconds) {
    LeaseTimes.Due due = times.due(leader(), keys, at(seconds));
    apply(new Request.LeaseTimes(due.left()));
    due.left().forEach(left -> times.settled(due.term(), left.lease()));
    return due.ended();
  }

  private Renewal renew(double seconds) {
    return times.renew(leader(), lease(), at(seconds));
  }

  @Test
  void leaseEndsAfterItsTimeAndOnce() {
    assertThat(times.left(leader(), lease(), at(4))).isEqualTo(Duration.ofSeconds(6));
    assertThat(ended(9.9)).isEmpty();
    assertThat(ended(10)).containsExactly(7L);
    assertThat(ended(11)).isEmpty();
    times.settled(1, 7);
    assertThat(ended(12)).as("again if it was refused").containsExactly(7L);
  }

  @Test
  void renewalBeginsTheTimeAnew() {
    assertThat(renew(4)).isEqualTo(Renewal.DONE);
    assertThat(ended(13.9)).isEmpty();
    assertThat(ended(14)).containsExactly(7L);
    assertThat(renew(14)).as("while it ends").isEqualTo(Renewal.TRY_AGAIN);
  }

  /// Its client may have given it up, and other clients may rely on its end.
  @Test
  void leaseThatIsOverCannotBeRenewed() {
    assertThat(renew(10)).isEqualTo(Renewal.TRY_AGAIN);
    assertThat(ended(10)).containsExactly(7L);
  }

  /// Clients renew their leases three times as often as they must.
  @Test
  void timeIsRecordedOnlyIfTheLeaseIsNotRenewed() {
    for (double now = 0; now < 30; now += 3.3) {
      assertThat(times.due(leader(), keys, at(now)).left()).isEmpty();
      assertThat(renew(now)).isEqualTo(Renewal.DONE);
    }
    assertThat(times.due(leader(), keys, at(34.9)).left())
        .containsExactly(new Request.RemainingTime(7, 5));
  }

  @Test
  void nextLeaderContinuesWithTheRecordedTime() {
    assertThat(ended(5.5)).isEmpty();
    assertThat(lease().remainingSeconds()).isEqualTo(5);
    assertThat(times.left(follower(), lease(), at(6))).isEqualTo(Duration.ofSeconds(5));
    LeaseTimes next = new LeaseTimes();
    assertThat(next.due(leader(), keys, at(6)).ended()).isEmpty();
    assertThat(next.due(leader(), keys, at(10.9)).ended()).isEmpty();
    next.settled(1, 7); // A node that has just started records the time again.
    assertThat(next.due(leader(), keys, at(11)).ended()).containsExactly(7L);
  }

  /// Another leader may have renewed the lease meanwhile.
  @Test
  void timesOfAnEarlierTermDoNotCount() {
    node.term = 3;
    assertThat(ended(20)).isEmpty();
    assertThat(ended(29.9)).isEmpty();
    assertThat(ended(30)).containsExactly(7L);
  }

  /// Otherwise the next leader would end the lease early.
  @Test
  void renewalAfterARecordIsRecordedToo() {
    LeaseTimes.Due due = times.due(leader(), keys, at(5));
    assertThat(due.left()).containsExactly(new Request.RemainingTime(7, 5));
    assertThat(renew(5)).as("until it is certain").isEqualTo(Renewal.TRY_AGAIN);
    apply(new Request.LeaseTimes(due.left()));
    times.settled(due.term(), 7);
    assertThat(renew(5)).isEqualTo(Renewal.MUST_BE_RECORDED);
    assertThat(renew(5)).isEqualTo(Renewal.TRY_AGAIN);
    apply(new Request.LeaseTimes(List.of(new Request.RemainingTime(7, 10))));
    times.settled(due.term(), 7);
    assertThat(renew(6)).isEqualTo(Renewal.DONE);
    assertThat(times.left(leader(), lease(), at(6))).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void timesOfLongLeasesAreRecordedEachMinute() {
    apply(new Request.LeaseGrant(8, 3600));
    assertThat(times.due(leader(), keys, at(0)).left()).isEmpty();
    apply(new Request.LeaseRevoke(7));
    assertThat(times.due(leader(), keys, at(59)).left()).isEmpty();
    assertThat(times.due(leader(), keys, at(60)).left())
        .containsExactly(new Request.RemainingTime(8, 3540));
  }

  /// A client may choose the id of an earlier lease.
  @Test
  void newLeaseWithAnOldIdHasItsOwnTime() {
    assertThat(ended(10)).containsExactly(7L);
    apply(new Request.LeaseRevoke(7));
    apply(new Request.LeaseGrant(7, 10));
    times.changed(leader(), 7, lease(), at(10));
    assertThat(ended(11)).isEmpty();
    assertThat(times.left(leader(), lease(), at(12))).isEqualTo(Duration.ofSeconds(8));
  }
}
