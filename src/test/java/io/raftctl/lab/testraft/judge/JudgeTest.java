package io.raftctl.lab.testraft.judge;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.Named;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.lab.testraft.wire.Dialect;
import io.raftctl.lab.testraft.wire.FieldNames;
import io.raftctl.lab.testraft.wire.Numbering;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Single exchanges of three nodes, most of which only look wrong.
class JudgeTest {
  private final Dialect dialect = new Dialect(new FieldNames(""));
  private Judge judge = new Judge(3, dialect, new Numbering(0, 0, true));
  private final List<Requirement> broken = new ArrayList<>();
  private long micros;

  private void step(Step step) {
    Finding finding = judge.accept(step);
    if (finding != null) {
      broken.add(finding.rule());
    }
  }

  @Test
  void nodesMustApplyTheSameCommandsWithoutGaps() {
    step(new Step.Applied(++micros, "n1", 1, "a"));
    step(new Step.Killed(++micros, "n1"));
    step(new Step.Applied(++micros, "n1", 1, "a"));
    assertThat(broken).isEmpty();

    step(new Step.Applied(++micros, "n2", 1, "b"));
    step(new Step.Applied(++micros, "n1", 3, "c"));
    assertThat(broken).containsExactly(Requirement.SAME_COMMAND, Requirement.APPLY_ORDER);
  }

  private Packet send(String from, String to, JsonObject body) {
    Packet packet = new Packet(++micros, from, to, "", body, dialect.read(body));
    step(packet);
    return packet;
  }

  private Packet deliver(Packet packet) {
    packet.markDelivered(++micros);
    step(new Step.Delivered(micros, packet));
    return packet;
  }

  private Packet askForVote(String from, String to, int term) {
    return send(
        from,
        to,
        JsonData.of("type", "rv").and("term", term).and("last_index", 0).and("last_term", 0));
  }

  private Packet vote(String from, String to, int term) {
    return send(from, to, JsonData.of("type", "v").and("term", term).and("granted", true));
  }

  /// A request of n1 to n2 in term 1, with entries as pairs.
  private Packet append(int previous, int previousTerm, int entries) {
    return send(
        "n1",
        "n2",
        JsonData.of("type", "ae")
            .and("term", 1)
            .and("prev", JsonData.of("index", previous).and("term", previousTerm))
            .and("entries", Collections.nCopies(entries, List.of(1, "x"))));
  }

  private Packet answer(int term, boolean success) {
    return send("n2", "n1", JsonData.of("type", "a").and("term", term).and("ok", success));
  }

  @BeforeEach
  void electFirstNode() {
    deliver(askForVote("n1", "n2", 1));
    deliver(vote("n2", "n1", 1));
  }

  @Test
  void dummyEntryThatALeaderSendsIsNoRealEntry() {
    Packet first = append(0, 0, 1);
    JsonData dummy =
        JsonData.of("type", "ae")
            .and("term", 1)
            .and("prev", JsonData.of("index", -1).and("term", 0))
            .and("entries", List.of(List.of(0, "")));

    assertThat(Numbering.of(List.of(send("n1", "n2", dummy), first)).base()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedHeartbeatShowsALossOnlyIfOthersWereConfirmed(boolean confirmsHeartbeats) {
    deliver(append(0, 0, 1));
    answer(1, true);
    deliver(append(1, 1, 0));
    answer(1, confirmsHeartbeats);
    step(new Step.Killed(++micros, "n2"));

    deliver(append(1, 1, 0));
    answer(1, false);

    assertThat(broken).isEqualTo(confirmsHeartbeats ? List.of(Requirement.STORED_LOG) : List.of());
  }

  @Test
  void leaderMustNotNameTwoTermsForOneIndex() {
    append(0, 0, 1);
    append(1, 2, 0);

    assertThat(broken).containsExactly(Requirement.APPEND_ONLY);
  }

  @Test
  void threadMayPrintAnOldReplyAfterANewerTerm() {
    deliver(append(0, 0, 0));
    askForVote("n2", "n3", 2);
    answer(1, true);
    assertThat(broken).isEmpty();

    deliver(append(0, 0, 0));
    answer(1, true);
    assertThat(broken).containsExactly(Requirement.RISING_TERM);
  }

  @Test
  void duplicateMayBeAnsweredFromACache() {
    Packet request = deliver(append(0, 0, 0));
    answer(1, true);
    askForVote("n2", "n3", 2);
    deliver(request);
    answer(1, true);

    assertThat(broken).isEmpty();
  }

  @Test
  void acceptanceProvesNothingWhileItFitsAnInnocentRequest() {
    deliver(append(5, 1, 0));
    deliver(append(0, 0, 1));
    answer(1, true);
    answer(1, false);
    assertThat(broken).isEmpty();

    deliver(append(5, 1, 0));
    answer(1, true);
    assertThat(broken).containsExactly(Requirement.LOG_MATCHING);
  }

  @Test
  void requestForVotesMayLeaveBeforeTheVoteIsStored() {
    askForVote("n2", "n1", 2);
    step(new Step.Killed(++micros, "n2"));
    deliver(askForVote("n3", "n2", 2));
    vote("n2", "n3", 2);

    assertThat(broken).isEmpty();
  }

  @Test
  void answerWithTheFieldsOfARequestMakesNoSecondLeader() {
    deliver(append(0, 0, 0));
    send("n2", "n1", JsonData.of("type", "heartbeat").and("term", 1).and("in_reply_to", 4));
    send(
        "n2",
        "n1",
        JsonData.of("type", "append_failed").and("term", 1).and("prev_index", 3).and("commit", 0));

    assertThat(broken).isEmpty();
  }

  @Test
  void missingIndexMeansNoEntryInALogThatBeginsAtZero() {
    JsonData first =
        JsonData.of("type", "ae")
            .and("term", 1)
            .and("prev", null)
            .and("entries", List.of(List.of(1, "x")));
    append(0, 1, 0);

    assertThat(dialect.read(first).entries()).containsExactly(new Position(1, 0));
  }

  @Test
  void fieldMayHaveSeveralNames() {
    Dialect own = new Dialect(new FieldNames("term = cTerm\nterm = vTerm"));

    assertThat(own.read(JsonData.of("type", "ask").and("cTerm", 3)).term()).isEqualTo(3);
    assertThat(own.read(JsonData.of("type", "vote").and("vTerm", 4)).term()).isEqualTo(4);
  }

  @Test
  void firstOfTwoFormsOfRequestsIsThePreVote() {
    Dialect own = new Dialect(new FieldNames(""));
    JsonData request = JsonData.of("term", 1).and("lastLogIndex", 0).and("lastLogTerm", 0);
    own.read(request.and("type", "poll"));
    own.read(request.and("type", "ballot"));

    own.endFirstElection();

    assertThat(own.read(request.and("type", "poll")).kind()).isEqualTo(Rpc.Kind.PRE_VOTE);
    assertThat(own.read(request.and("type", "ballot")).kind()).isEqualTo(Rpc.Kind.VOTE);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PROTOCOL")
  void ruleHasALessonAndARowInTheManual(Requirement rule) throws IOException {
    String lesson = rule.teaching().orElseThrow().lesson();

    assertThat(Course.NAMES).contains(lesson);
    Named.find(Rule.values(), rule.word())
        .ifPresent(same ->
            assertThat(lesson).isEqualTo(Course.NAMES.get(List.of(Rule.values()).indexOf(same))));
    assertThat(Files.readString(Path.of("docs/reference/test-raft.md")))
        .contains("`" + rule.word() + "`");
  }

  @Test
  void lateVoteThatCompletesAnOldElectionIsNamed() {
    judge = new Judge(5, dialect, new Numbering(0, 0, true));
    deliver(askForVote("n1", "n2", 2));
    deliver(askForVote("n1", "n3", 2));
    deliver(vote("n2", "n1", 2));
    micros += 1_000_000;
    askForVote("n1", "n2", 3);
    deliver(vote("n3", "n1", 2));

    send("n1", "n2", JsonData.of("type", "heartbeat").and("term", 3));

    assertThat(broken).containsExactly(Requirement.REPLY_TERM);
  }

  @Test
  void leaderThatGoesOnInAnotherNodesTermIsNotBlamedForOldVotes() {
    deliver(askForVote("n3", "n1", 2));

    send("n1", "n2", JsonData.of("type", "heartbeat").and("term", 2));

    assertThat(broken).containsExactly(Requirement.MAJORITY_VOTE);
  }

  @Test
  void lateVoteForTheElectedLeaderIsNoSecondVote() {
    Packet late = askForVote("n1", "n3", 1);
    askForVote("n3", "n2", 1);
    append(0, 0, 0);
    deliver(late);

    vote("n3", "n1", 1);

    assertThat(broken).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptanceWithoutASaveIsABugUnlessASnapshotExplainsIt(boolean hasSnapshot) {
    if (hasSnapshot) {
      step(new Step.Snapshot(++micros, "n2", Step.Snapshot.Use.TAKES, 1, 1));
    }
    deliver(append(0, 0, 2));

    send(
        "n2",
        "n1",
        JsonData.of("type", "a").and("term", 1).and("ok", true).and("persister", "unchanged"));

    assertThat(judge.unsavedReply().isPresent()).isEqualTo(!hasSnapshot);
  }
}
