package io.raftctl.lab.torture.chart;

import static java.util.Comparator.comparingLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.raftctl.lab.torture.chart.ResponseTimeline.Point;
import io.raftctl.testing.LongRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseTimelineTest {
  private static final long MILLI = 1_000_000;
  private final ResponseTimeline timeline = new ResponseTimeline();

  /// The answers in each slice.
  private List<Integer> answers() {
    return timeline.points().stream().map(Point::answers).toList();
  }

  @Test
  void answersAreCountedInTheirSlice() {
    timeline.acknowledged(10 * MILLI, 20 * MILLI, 1);
    timeline.acknowledged(10 * MILLI, 99 * MILLI, 1);
    timeline.acknowledged(20 * MILLI, 250 * MILLI, 1);
    assertThat(answers()).containsExactly(2, 0, 1);
    assertThat(timeline.points())
        .extracting(Point::at)
        .containsExactly(0L, 100 * MILLI, 200 * MILLI);
    assertThat(timeline.points().get(1)).isEqualTo(new Point(100 * MILLI, 0, 0, 0));
  }

  @Test
  void percentilesAreExactToOnePercent() {
    for (int i = 1; i <= 100; i++) {
      timeline.acknowledged(0, i * MILLI / 2, 1);
    }
    Point point = timeline.points().getFirst();
    assertThat(point.medianMicros()).isCloseTo(25_000, withinPercentage(1));
    assertThat(point.p99Micros()).isCloseTo(49_500, withinPercentage(1));
  }

  /// The answers take 1 ms and 100 ms in turn. In a slice with an even count, the median is 1 ms
  /// and the 99th percentile 100 ms.
  @Test
  @LongRun
  void longRunHasAtMostTenThousandPoints() {
    long second = 1000 * MILLI;
    int seconds = 5 * 3600;
    for (int i = 0; i < 2 * seconds; i++) {
      long end = second + i * second / 2;
      timeline.acknowledged(end - (i % 2 == 0 ? MILLI : 100 * MILLI), end, 1);
    }
    List<Point> points = timeline.points();
    assertThat(points).hasSizeBetween(5_000, 10_000).isSortedAccordingTo(comparingLong(Point::at));
    assertThat(points.getLast().at()).isGreaterThan((seconds - 2) * second);
    assertThat(answers().stream().mapToInt(it -> it).sum()).isEqualTo(2 * seconds);
    assertThat(points.stream().filter(it -> it.answers() > 0 && it.answers() % 2 == 0))
        .isNotEmpty()
        .allSatisfy(point -> {
          assertThat(point.medianMicros()).isCloseTo(1000, withinPercentage(1));
          assertThat(point.p99Micros()).isCloseTo(100_000, withinPercentage(1));
        });
  }

  /// The answer to a retry has the term of the first attempt, which may be an old one.
  @Test
  void leaderChangesWithItsTerm() {
    timeline.acknowledged(0, 1, 3);
    timeline.acknowledged(0, 2, 3);
    timeline.acknowledged(0, 3, 5);
    timeline.acknowledged(0, 4, 3);
    assertThat(timeline.leaderChanges())
        .containsExactly(
            new ResponseTimeline.LeaderChange(1, 3), new ResponseTimeline.LeaderChange(3, 5));
  }
}
