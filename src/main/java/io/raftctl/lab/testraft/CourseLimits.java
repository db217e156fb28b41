package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.LabControl;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.List;
import java.util.stream.Stream;

/// Situations for the demands of MIT's tests that go beyond Raft. A missed limit is a warning,
/// because those tests depend on timing. Their limits are for three nodes, so they are counted for
/// each follower here.
final class CourseLimits {
  /// TestCount allows 60 RPCs in an idle second, and 42 for a burst of commands.
  private static final int IDLE_REQUESTS_MAX = 30;

  private static final int BURST_REQUESTS_MAX = 21;
  private static final int BURST_COMMANDS = 11;

  /// TestRPCBytes fails if each entry is sent twice.
  private static final int SINGLE_COMMANDS = 5;

  /// One reply in so many may be late.
  private static final int LATE_ODDS = 10;

  /// A leader must repair so many entries in fewer round trips.
  private static final int CONFLICTING_ENTRIES = 16;

  /// A little less than the time after which the adapter lets a call fail.
  private static final long CALL_MICROS = 900_000;

  private final Schedule schedule;
  private final TestedCluster cluster;
  private final Network network;

  CourseLimits(Schedule schedule) {
    this.schedule = schedule;
    this.cluster = schedule.cluster;
    this.network = schedule.network;
  }

  /// Compares `GetState` with the messages, before and after a change of the leader.
  void getState() {
    compareStates();
    schedule.elections.electAnyBut(schedule.leader());
    cluster.settle();
    compareStates();
  }

  private void compareStates() {
    long term = cluster.term();
    String leader = cluster.leader();
    schedule.observe(List.of());
    network.nodes().forEach(network.lab()::askState);
    Schedule.require(
        network.await(
            schedule.stepTimeoutMicros,
            () -> network.lab().states().size() == network.nodes().size()),
        "GetState did not return");
    long answered = network.now();
    schedule.observe(List.of());
    Schedule.require(
        cluster.term() == term && !network.sent(answered, APPEND.from(leader)).isEmpty(),
        "the leader changed");
    network
        .lab()
        .states()
        .forEach((node, state) -> {
          if (!state.equals(new LabControl.State(term, node.equals(leader)))) {
            throw new Finding(
                    Requirement.LAB_CONTRACT,
                    node,
                    "%s's GetState returned (%d, %b) while %s led term %d"
                        .formatted(node, state.term(), state.isLeader(), leader, term))
                .with(network.last(APPEND.and(MessageMatcher.at(node))).stream().toList());
          }
        });
  }

  /// Counts the heartbeats while one follower does not answer.
  void heartbeats() {
    network.allowOnly(
        ALL.but(ALL.from(schedule.followers().getLast())).but(MessageMatcher.CAMPAIGN));
    schedule.await(schedule.followers(), TestedCluster.SECOND, () -> false);
    int count = schedule.sent(toFollower()).size();
    if (count > IDLE_REQUESTS_MAX) {
      requireIdleMachine();
      warn(
          "sent %s %d requests in an idle second, and TestCount allows %d",
          schedule.follower(), count, IDLE_REQUESTS_MAX);
    } else if (count <= 1
        && cluster.heartbeatMicros() < CALL_MICROS / 3
        && cluster.term() == schedule.term()) {
      requireIdleMachine();
      warn(
          "sent %s no more heartbeats while it waited for another follower; the course's network"
              + " lets such a call wait for 7 s",
          schedule.follower());
    }
  }

  /// Counts the copies of single commands, and the requests for a burst.
  void traffic() {
    long last = cluster.lastIndex();
    for (int i = 0; i < SINGLE_COMMANDS; i++) {
      schedule.clients.write(schedule.leader(), 1);
      schedule.observe(List.of());
    }
    long copies =
        schedule.sent(toFollower()).stream()
            .flatMap(packet -> packet.rpc().entries().stream())
            .filter(entry -> entry.index() > last)
            .count();
    if (copies >= 2 * SINGLE_COMMANDS) {
      requirePromptReplies();
      warn(
          "sent %s %d copies of %d entries without any fault, which is too much for TestRPCBytes",
          schedule.follower(), copies, SINGLE_COMMANDS);
    }
    long since = network.now();
    schedule.clients.propose(BURST_COMMANDS - 1);
    schedule.clients.write(schedule.leader(), 1);
    int count = network.sent(since, toFollower()).size();
    if (count > BURST_REQUESTS_MAX) {
      requirePromptReplies();
      warn(
          "sent %s %d requests for %d commands, and TestCount allows %d",
          schedule.follower(), count, BURST_COMMANDS, BURST_REQUESTS_MAX);
    }
    network.steps().stream()
        .flatMap(step ->
            step instanceof Step.Applied applied && applied.index() == 1
                ? Stream.of(applied)
                : Stream.empty())
        .findFirst()
        .filter(first -> first.command().isEmpty())
        .ifPresent(
            _ -> warn("has a no-op at index 1, where TestBasicAgree expects the first command"));
  }

  /// The old leader has many conflicting entries, and another follower lacks as many. Then a third
  /// leader repairs both from the end of its log.
  void longRepair() {
    network.allowOnly(ALL.but(ENTRIES));
    schedule.clients.send(CONFLICTING_ENTRIES);
    List<String> voters = schedule.followers().subList(0, schedule.majority);
    schedule.elections.elect(schedule.follower(), voters);
    schedule.clients.propose(CONFLICTING_ENTRIES);
    schedule.clients.write(schedule.follower(), 1);
    // The old leader would refuse pre-votes until it learns the new term.
    schedule.release(MessageMatcher.VOTE.inTerm(cluster.ledTerm()).to(schedule.leader()));
    schedule.observe(List.of());
    schedule.elections.electAnyBut(schedule.leader());
    long first = cluster.ledTerm();
    cluster.settle();
    for (String node : schedule.allBut(voters.toArray(String[]::new))) {
      long steps =
          schedule.sent(APPEND.to(node).and(packet -> packet.term() >= first)).stream()
              .map(packet -> packet.rpc().previous().index())
              .distinct()
              .count();
      if (steps >= CONFLICTING_ENTRIES) {
        warn(
            "moved nextIndex %d times to repair about %d entries of %s, which is too slow for"
                + " TestFigure8Unreliable; skip a whole term after a refusal, and send all missing"
                + " entries at once",
            steps, CONFLICTING_ENTRIES, node);
        return;
      }
    }
  }

  private MessageMatcher toFollower() {
    return ALL.from(schedule.leader()).to(schedule.follower()).but(MessageMatcher.REPLY);
  }

  /// A right leader sends its entries again with each heartbeat until it has the reply. So a count
  /// proves nothing if many replies take a good part of that interval.
  private void requirePromptReplies() {
    requireIdleMachine();
    long promptMicros = cluster.heartbeatMicros() / 4;
    List<Packet> replies = schedule.sent(ALL.answering(APPEND));
    long late =
        replies.stream().filter(it -> it.micros() - it.request().micros() > promptMicros).count();
    Schedule.require(late <= replies.size() / LATE_ODDS, "the nodes answer slowly on this machine");
  }

  /// A count on an overloaded machine proves nothing.
  private void requireIdleMachine() {
    Schedule.require(!network.isOverloaded(schedule.startMicros()), "this machine is overloaded");
  }

  /// @param act the sentence after the name of the leader
  @SuppressWarnings("AnnotateFormatMethod") // The annotation needs a library.
  private void warn(String act, Object... values) {

    cluster.warn(
        new Finding(
            Requirement.COURSE_LIMIT,
            cluster.leader(),
            cluster.leader() + " " + act.formatted(values)));
  }
}
