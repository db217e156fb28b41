package io.raftctl.lab.torture.chart;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Records the answers of a run with their latencies and terms. Times are nanoseconds of the run's
/// clock. Any thread may call.
///
/// A run is divided into slices of time. Each has a histogram of its latencies, which are exact to
/// 1 %. All but the last one are compressed. So a run of a day takes about 20 MB.
public final class ResponseTimeline {
  /// The number of points that a page can draw quickly.
  private static final int SLICES_MAX = 10_000;

  private static final int DIGITS = 2;

  /// Clients wait for less than this.
  private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);

  /// A slice that has ended.
  private record Slice(long begin, byte[] latencies) {}

  // Guarded by this.
  private final List<Slice> slices = new ArrayList<>();
  private final Histogram last = new Histogram(MICROS_MAX, DIGITS);
  private long lastBegin;

  /// The length of new slices.
  private long sliceNanos = 100_000_000;

  /// The number of slices at the start that are already longer than the others.
  private int joined;

  private final List<LeaderChange> leaderChanges = new ArrayList<>();
  private long termMax;

  /// The first answer in a new term.
  public record LeaderChange(long at, long term) {}

  /// The answers of one slice of time, which lasts until the next point.
  ///
  /// @param answers the number of answered commands and reads
  /// @param medianMicros, p99Micros their latencies; 0 without an answer
  public record Point(long at, int answers, int medianMicros, int p99Micros) {
    private static Point of(long at, Histogram latencies) {
      return new Point(
          at,
          (int) latencies.getTotalCount(),
          (int) latencies.getValueAtPercentile(50),
          (int) latencies.getValueAtPercentile(99));
    }
  }

  /// Adds the answer to a command or a read. If another thread has already begun the next slice,
  /// the answer counts in that slice.
  ///
  /// @param term of the leader that answered
  public synchronized void acknowledged(long call, long end, long term) {
    while (end >= lastBegin + sliceNanos) {
      endSlice();
    }
    last.recordValue(Math.min(MICROS_MAX, (end - call) / 1000));
    if (term > termMax) {
      termMax = term;
      leaderChanges.add(new LeaderChange(end, term));
    }
  }

  private void endSlice() {
    slices.add(new Slice(lastBegin, compressed(last)));
    last.reset();
    lastBegin += sliceNanos;
    if (slices.size() == SLICES_MAX) {
      joinTwo();
    }
  }

  /// Joins the first two slices that are still short. Once all are joined, doubles the length of
  /// new slices and begins again with the first two. Joining all slices at once would delay the
  /// clients.
  private void joinTwo() {
    if (joined + 1 >= slices.size()) {
      joined = 0;
      sliceNanos *= 2;
    }
    Slice first = slices.get(joined);
    Histogram both = histogram(first.latencies);
    both.add(histogram(slices.remove(joined + 1).latencies));
    slices.set(joined, new Slice(first.begin, compressed(both)));
    joined++;
  }

  private static byte[] compressed(Histogram latencies) {
    if (latencies.getTotalCount() == 0) {
      return new byte[0];
    }
    ByteBuffer buffer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
    return Arrays.copyOf(buffer.array(), latencies.encodeIntoByteBuffer(buffer));
  }

  private static Histogram histogram(byte[] compressed) {
    return compressed.length == 0
        ? new Histogram(MICROS_MAX, DIGITS)
        : Histogram.decodeFromByteBuffer(ByteBuffer.wrap(compressed), MICROS_MAX);
  }

  /// The points of the whole run so far.
  public synchronized List<Point> points() {
    List<Point> points = new ArrayList<>(slices.size() + 1);
    slices.forEach(slice -> points.add(Point.of(slice.begin, histogram(slice.latencies))));
    points.add(Point.of(lastBegin, last));
    return points;
  }

  public synchronized List<LeaderChange> leaderChanges() {
    return List.copyOf(leaderChanges);
  }
}
