package io.raftctl.lab.page.explanation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Story;
import io.raftctl.node.events.EventJson;
import io.raftctl.node.events.EventParser;
import io.raftctl.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The sentences about the events of a lesson agree with what the nodes have done.
class LessonSentencesTest {
  private static List<String> sentences(String name, boolean hasRule) throws Exception {
    Lesson lesson = Course.lesson(name);
    Story story = Story.play(lesson, hasRule ? null : lesson.rule(), true, null);
    EventJson json = new EventJson();
    EventParser parser = new EventParser();
    ExplainedRun run = new ExplainedRun();
    story.events().forEach(event -> run.accept(parser.parse(json.of(event))));
    return run.moments().stream().map(moment -> moment.sentence().text()).toList();
  }

  /// The leader appends the new configuration in the turn in which it commits the joint one.
  @Test
  void oldVotersAreMembersWhileTheConfigurationIsJoint() throws Exception {
    Story story = Story.play(Course.lesson("members"), null, true, null);
    long joint =
        story.steps().stream()
            .filter(Story.Reveals.class::isInstance)
            .findFirst()
            .orElseThrow()
            .micros();

    assertThat(new ExplainedRun(story.events(), joint).node(new NodeId("5"), joint).sentences())
        .noneMatch(it -> it.text().contains("not a member"));
  }

  @Test
  void jointConfigurationIsCommittedByOldVotersToo() throws Exception {
    assertThat(sentences("members", true))
        .filteredOn(text -> text.startsWith("Entry 4 of term 2 "))
        .containsExactly(
            "Entry 4 of term 2 (joint configuration) is committed: nodes 1, 3 and 4 have it on"
                + " disk.");
  }

  @Test
  void missingRuleIsNotTheReasonForARefusedVote() throws Exception {
    assertThat(sentences("who-may-lead", true)).anyMatch(text -> text.contains("is newer than"));
    assertThat(sentences("who-may-lead", false))
        .noneMatch(text -> text.contains("is newer than"))
        .anyMatch(text -> text.matches("Node 3 does not vote .*: it has already voted .*"));
  }
}
