package io.raftctl.server.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.node.events.Purpose;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/// One reader of the events of several nodes.
@Slow
class ClusterEventsTest {
  private static final long EVENTS_MAX = 10_000;

  /// The events of the other nodes do not wait for a first answer that takes so long.
  private static final long LATE_NANOS = 2_600_000_000L;

  private static final long DISTANT_NANOS = 2_000_000_000;

  private final AtomicLong reported = new AtomicLong();
  private final AtomicLong read = new AtomicLong();

  private final class EndlessEvents implements BiFunction<NodeId, Address, EventSource> {
    @Override
    public EventSource apply(NodeId node, Address address) {
      return (_, sink) -> {
        sink.begins();
        for (long at = 1; true; at++) {
          JsonObject event = new JsonObject();
          event.put("at", at);
          event.put("node", node.value());
          event.put("what", "starts");
          sink.take(List.of(event), at);
          reported.incrementAndGet();
        }
      };
    }
  }

  @Test
  void readerThatStopsReadingStopsTheNodesUntilItContinues() throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    nodes.put(new NodeId("2"), new Address("127.0.0.1", 2));
    ClusterEvents events =
        new ClusterEvents(
            () -> nodes,
            new EndlessEvents(),
            () -> false,
            () -> Long.MAX_VALUE,
            new EventRequest(0, true, Purpose.VIEW));
    CountDownLatch goesOn = new CountDownLatch(1);
    EventSink reader =
        (batch, _) -> {
          goesOn.await();
          read.addAndGet(batch.size());
        };
    Thread reading =
        Thread.ofVirtual()
            .start(() -> {
              try {
                events.pass(reader);
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });

    AtomicLong before = new AtomicLong();
    Await.until(
        "the nodes wait",
        () -> reported.get() > 0 && reported.get() == before.getAndSet(reported.get()));
    assertThat(reported.get()).isLessThan(EVENTS_MAX);
    goesOn.countDown();
    Await.until("the reader gets new events", () -> read.get() > EVENTS_MAX);

    reading.interrupt();
    reading.join();
  }

  @Test
  void nodeThatNeverAnsweredIsPausedFromTheStart() throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    nodes.put(new NodeId("2"), new Address("127.0.0.1", 2));
    long start = System.nanoTime();
    AtomicLong clock = new AtomicLong(1000);
    List<JsonObject> all = new ArrayList<>();
    BiFunction<NodeId, Address, EventSource> connect =
        (node, _) -> {
          return (_, sink) -> {
            if (node.value().equals("2")) {
              Await.until("others do not wait", () -> System.nanoTime() - start > LATE_NANOS);
              clock.set(3_000_000);
              throw new SocketTimeoutException();
            }
            sink.begins();
            JsonObject state = new JsonObject();
            state.put("at", 2000L);
            state.put("node", "1");
            state.put("now", JsonObject.builder().value("up", true).done());
            sink.take(List.of(state), 2000);
          };
        };

    new ClusterEvents(
            () -> nodes, connect, () -> false, clock::get, new EventRequest(0, false, Purpose.VIEW))
        .pass((batch, _) -> all.addAll(batch));

    assertThat(all).extracting(event -> event.getLong("at")).containsExactly(1000L, 2000L);
    assertThat(all.getFirst().getObject("now"))
        .containsEntry("up", true)
        .containsEntry("paused", true);
  }

  @Test
  void oldEventsOfANodeThatAnswersLateKeepTheirTime() throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    nodes.put(new NodeId("2"), new Address("127.0.0.1", 2));
    long start = System.nanoTime();
    List<JsonObject> all = new ArrayList<>();
    BiFunction<NodeId, Address, EventSource> connect =
        (node, _) ->
            (_, sink) -> {
              boolean isLate = node.value().equals("2");
              Await.until("it is late", () -> !isLate || System.nanoTime() - start > LATE_NANOS);
              sink.begins();
              JsonObject event = new JsonObject();
              event.put("at", isLate ? 1000L : 8000L);
              event.put("node", node.value());
              event.put("what", "starts");
              sink.take(List.of(event), 9000);
            };

    new ClusterEvents(
            () -> nodes, connect, () -> false, () -> 9000, new EventRequest(0, false, Purpose.VIEW))
        .pass((batch, _) -> all.addAll(batch));

    assertThat(all).extracting(event -> event.getLong("at")).containsExactly(1000L, 8000L);
  }

  @Test
  void nodeThatWasPausedFromTheStartContinuesWhenItAnswers() throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    AtomicLong clock = new AtomicLong(1000);
    List<JsonObject> all = new ArrayList<>();
    BiFunction<NodeId, Address, EventSource> connect =
        (_, _) -> {
          return (_, sink) -> {
            if (clock.getAndSet(3000) == 1000) {
              throw new SocketTimeoutException();
            }
            sink.begins();
          };
        };

    new ClusterEvents(
            () -> nodes, connect, () -> false, clock::get, new EventRequest(0, true, Purpose.VIEW))
        .pass((batch, _) -> {
          all.addAll(batch);
          if (all.size() == 2) {
            throw new InterruptedException("the reader has seen enough");
          }
        });

    assertThat(Thread.interrupted()).isTrue();
    assertThat(all).extracting(event -> event.get("what")).containsExactly(null, "resumes");
    assertThat(all).extracting(event -> event.getLong("at")).containsExactly(1000L, 3000L);
  }

  /// Four round trips of 500 ms pass before a node at this distance has answered.
  @Test
  void eventsOfADistantNodeKeepTheirTimes() throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    nodes.put(new NodeId("2"), new Address("127.0.0.1", 2));
    long start = System.nanoTime();
    List<JsonObject> all = new ArrayList<>();
    BiFunction<NodeId, Address, EventSource> connect =
        (node, _) -> {
          boolean distant = node.value().equals("2");
          return (_, sink) -> {
            if (distant) {
              Await.until("an answer", () -> System.nanoTime() - start > DISTANT_NANOS);
            }
            sink.begins();
            JsonObject event = new JsonObject();
            event.put("at", distant ? 1000L : 2000L);
            event.put("node", node.value());
            event.put("what", "starts");
            sink.take(List.of(event), 3000);
          };
        };

    new ClusterEvents(
            () -> nodes, connect, () -> false, () -> 3000, new EventRequest(0, false, Purpose.VIEW))
        .pass((batch, _) -> all.addAll(batch));

    assertThat(all).extracting(event -> event.getLong("at")).containsExactly(1000L, 2000L);
  }

  /// The state in which a node is reported whose connections fail in this way.
  private static JsonObject stateAfter(IOException failure) throws Exception {
    TreeMap<NodeId, Address> nodes = new TreeMap<>();
    nodes.put(new NodeId("1"), new Address("127.0.0.1", 1));
    List<JsonObject> all = new ArrayList<>();
    BiFunction<NodeId, Address, EventSource> connect =
        (_, _) -> {
          return (_, _) -> {
            throw failure;
          };
        };
    new ClusterEvents(
            () -> nodes, connect, () -> false, () -> 1000, new EventRequest(0, false, Purpose.VIEW))
        .pass((batch, _) -> all.addAll(batch));
    assertThat(all).hasSize(1);
    return all.getFirst().getObject("now");
  }

  /// Blocked packets and an expired certificate do not end a node.
  @Test
  void onlyANodeThatRefusesConnectionsIsDown() throws Exception {
    assertThat(stateAfter(new ConnectException("Connection refused")))
        .containsEntry("up", false)
        .containsEntry("obstacle", null);
    assertThat(stateAfter(new IOException("the host does not answer")))
        .containsEntry("up", false)
        .containsEntry("obstacle", "network");
  }
}
