package io.raftctl.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The revision grows by one each minute, so it shows when it was the newest one.
class CompactionScheduleTest {
  private static final Duration START = Duration.ofDays(3);

  /// The compactions until this time, each as `minute:newest`: when it happened, and the minute in
  /// which the revision to compact to was the newest one.
  ///
  /// @param leadsFrom the minute from which on the node leads
  private static List<String> compactions(
      CompactionSchedule schedule, Duration until, long leadsFrom) {
    List<String> compactions = new ArrayList<>();
    for (Duration age = Duration.ZERO;
        age.compareTo(until) <= 0;
        age = age.plus(schedule.interval())) {
      long minute = age.toMinutes();
      long due = schedule.due(minute + 1, minute >= leadsFrom, START.plus(age));
      if (due != CompactionSchedule.NOTHING) {
        compactions.add(minute + ":" + (due - 1));
        schedule.compacted(due, START.plus(age));
      }
    }
    return compactions;
  }

  @Test
  void shortPeriodIsAlsoThePause() {
    CompactionSchedule schedule = new CompactionSchedule.Periodic(Duration.ofMinutes(10), START);
    assertThat(compactions(schedule, Duration.ofMinutes(31), 0))
        .containsExactly("10:0", "20:9", "30:19");
  }

  @Test
  void longPeriodIsFollowedByAPauseOfAnHour() {
    CompactionSchedule schedule = new CompactionSchedule.Periodic(Duration.ofHours(3), START);
    assertThat(compactions(schedule, Duration.ofHours(5), 0))
        .containsExactly("180:0", "240:54", "300:114");
  }

  @Test
  void newLeaderKnowsTheRevisionsOfItsTimeAsAFollower() {
    CompactionSchedule schedule = new CompactionSchedule.Periodic(Duration.ofHours(1), START);
    assertThat(compactions(schedule, Duration.ofMinutes(100), 96)).containsExactly("96:30");
  }

  @Test
  void failedCompactionIsRepeatedAtTheNextCall() {
    CompactionSchedule schedule = new CompactionSchedule.Periodic(Duration.ofHours(1), START);
    for (int i = 0; i < 10; i++) {
      assertThat(schedule.due(7, true, START.plusMinutes(6L * i))).isZero();
    }
    assertThat(schedule.due(8, true, START.plusMinutes(60))).isEqualTo(7);
    assertThat(schedule.due(8, true, START.plusMinutes(66))).isEqualTo(7);
  }

  @Test
  void numberOfRevisionsIsKept() {
    CompactionSchedule schedule = new CompactionSchedule.ByRevision(8);
    assertThat(compactions(schedule, Duration.ofMinutes(20), 0))
        .containsExactly("10:2", "15:7", "20:12");
    assertThat(schedule.due(21, true, START)).as("again the same revision").isZero();
  }
}
