package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.LinkFaults;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The events of a node for readers on other threads.
class NodeFeedTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");

  private final LinkFaults faults = new LinkFaults(ONE);
  private long nowMicros = 1_000_000_000;
  private final NodeFeed feed = new NodeFeed(ONE, faults, () -> nowMicros, () -> false);

  private void asksForVote(long term) {
    feed.sends(List.of(new Message.RequestVote(ONE, TWO, term, EntryId.NONE, false, 1)));
  }

  private void refusesVote(long term) {
    feed.sends(List.of(new Message.VoteReply(ONE, TWO, term, false)));
  }

  @Test
  void withoutReadersOnlyRareEventsAreKept() {
    asksForVote(1);
    refusesVote(1);
    refusesVote(1); // A repetition.
    refusesVote(2);

    assertThat(feed.open(Purpose.VIEW).next())
        .extracting(Event::what)
        .allMatch(
            what -> what instanceof Event.Sends(_, MessageSummary(_, _, _, MessageSummary.Vote _)))
        .hasSize(2);
  }

  @Test
  void readerGetsEachEventOnce() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    asksForVote(1);
    assertThat(reader.next()).hasSize(1);
    assertThat(reader.next()).isEmpty();
    asksForVote(2);
    asksForVote(3);
    assertThat(reader.next()).hasSize(2);
  }

  @Test
  void messageOverACutLinkIsLost() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    faults.block();
    asksForVote(1);
    assertThat(reader.next())
        .extracting(event -> event.what().getClass().getSimpleName())
        .containsExactly("Sends", "Loses");
  }

  @Test
  void eventsOfAFloodAreCounted() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    for (int term = 1; term <= 1000; term++) {
      asksForVote(term);
    }
    int reported = reader.next().size();
    assertThat(reported).isBetween(100, 500);

    nowMicros += 1_000_000;
    asksForVote(1001);

    assertThat(reader.next())
        .extracting(Event::what)
        .hasSize(2)
        .startsWith(new Event.Gap(1000 - reported));
  }

  @Test
  void slowReaderLearnsHowManyEventsItHasMissed() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    asksForVote(1);
    assertThat(reader.next()).hasSize(1);
    for (int term = 2; term <= 5001; term++) {
      nowMicros += 10_000;
      asksForVote(term);
    }

    List<Event> events = reader.next();

    assertThat(events.getFirst().what()).isEqualTo(new Event.Gap(5001 - events.size()));
    assertThat(events).hasSizeLessThan(3000);
  }

  /// The event that counts the events of the flood is itself replaced before it is read.
  @Test
  void missedEventsIncludeThoseOfAFlood() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    asksForVote(1);
    assertThat(reader.next()).hasSize(1);
    for (int term = 2; term <= 1001; term++) {
      asksForVote(term);
    }
    for (int term = 1002; term <= 6001; term++) {
      nowMicros += 10_000;
      asksForVote(term);
    }

    List<Event> events = reader.next();

    assertThat(events.getFirst().what()).isEqualTo(new Event.Gap(6001 - events.size()));
  }

  /// An event that counts others is no gap by itself.
  @Test
  void eventsOfAFloodAreCountedOnce() {
    NodeFeed.Reader reader = feed.open(Purpose.VIEW);
    for (int term = 1; term <= 1000; term++) {
      asksForVote(term);
    }
    int reported = reader.next().size();
    nowMicros += 1_000_000;
    asksForVote(1001);
    asksForVote(1002);
    assertThat(reader.next())
        .extracting(Event::what)
        .hasSize(3)
        .filteredOn(Event.Gap.class::isInstance)
        .containsExactly(new Event.Gap(1000 - reported));
  }
}
