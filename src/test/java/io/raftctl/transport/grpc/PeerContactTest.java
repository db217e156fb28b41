package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerContactTest {
  private static final NodeId TWO = new NodeId("2");
  private static final Address ADDRESS = new Address("two", 8080);
  private static final long GRACE = PeerContact.GRACE.toNanos();

  private final List<String> log = new ArrayList<>();
  private final PeerContact contact = new PeerContact(TWO, log::add);

  @Test
  void shortFailuresAreNotLogged() {
    for (long now = 0; now < 10 * GRACE; now += GRACE) {
      contact.failed(ADDRESS, "it refuses connections", now);
      contact.check(now + GRACE - 1);
      contact.answered(ADDRESS);
      contact.check(now + GRACE);
    }

    assertThat(log).isEmpty();
  }

  @Test
  void eachReasonIsLoggedOnceUntilThePeerIsBack() {
    for (int outage = 0; outage < 2; outage++) {
      log.clear();
      for (int attempt = 0; attempt < 100; attempt++) {
        contact.failed(ADDRESS, attempt % 2 == 0 ? "even" : "odd", attempt * GRACE);
        contact.check(attempt * GRACE);
      }
      contact.answered(ADDRESS);
      contact.answered(ADDRESS);

      assertThat(log)
          .containsExactly(
              "node 2 at two:8080 cannot be reached: odd",
              "node 2 at two:8080 cannot be reached: even",
              "node 2 at two:8080 can be reached now");
    }
  }

  /// Node 1 sends no messages, like a follower to another follower.
  @Test
  void memberThatEndsAndReturnsIsLogged() throws Exception {
    try (WiredNode one = new WiredNode("test", "1", 0, "2")) {
      Address address;
      try (WiredNode two = new WiredNode("test", "2", 0, "1")) {
        address = two.address();
        one.connect(Map.of(TWO, address));
        Await.until("node 1 has connected", () -> two.incarnations.containsKey(one.id));
      }
      String lost = "node 2 at " + address + " cannot be reached: it refuses connections";
      Await.until("the loss is logged", () -> one.log.contains(lost));

      try (WiredNode _ = new WiredNode("test", "2", address.port(), "1")) {
        String back = "node 2 at " + address + " can be reached now";
        Await.until("the return is logged", () -> one.log.contains(back));
        assertThat(one.log).endsWith(back).containsOnlyOnce(lost, back);
      }
    }
  }
}
