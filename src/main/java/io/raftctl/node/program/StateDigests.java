package io.raftctl.node.program;

import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.NoStateException;
import io.raftctl.statemachine.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// Checksums of a program's state at indexes that all nodes choose alike, so that they can compare
/// them: the last index before a pause, and under load the multiples of a power of two. A node with
/// a larger power still has indexes in common with the others.
///
/// The worker calls all methods, except that any thread may call [#recent].
public final class StateDigests {
  private static final Duration QUIET = Duration.ofSeconds(1);

  /// After a digest, the next one in a pause waits this many times as long as it has taken.
  private static final int REST_FACTOR = 20;

  /// Under load, there are so many entries between two digests, and one for so many bytes of state.
  private static final long ENTRIES_MIN = 1024;

  private static final int BYTES_PER_ENTRY = 64;

  /// A failure may cost the program a replay. So the wait doubles each time, up to 16 minutes.
  private static final Duration RETRY = Duration.ofSeconds(15);

  private static final int DOUBLINGS_MAX = 6;
  private static final int KEPT = 16;

  private final Supplier<Duration> clock;
  private volatile SortedMap<Long, Integer> recent = Collections.emptySortedMap();
  private long entriesBetween = ENTRIES_MIN;
  private int failures;
  private Duration lastApplied = Duration.ZERO;
  private Duration restsUntil = Duration.ZERO;

  public StateDigests(Supplier<Duration> clock) {
    this.clock = clock;
  }

  /// The newest checksums, by index.
  public SortedMap<Long, Integer> recent() {
    return recent;
  }

  /// The program has applied an entry for the first time.
  public void advanced() {
    lastApplied = clock.get();
  }

  /// @param isIdle whether no further entry waits
  public boolean isDue(long index, boolean isIdle) {
    if (index == 0 || (!isIdle && index % entriesBetween != 0) || recent.containsKey(index)) {
      return false;
    }
    Duration now = clock.get();
    boolean hasRested = now.compareTo(restsUntil) >= 0;
    return index % entriesBetween == 0
        ? hasRested || failures == 0
        : hasRested && now.minus(lastApplied).compareTo(QUIET) >= 0;
  }

  /// @param state if it throws, the next digest is due much later
  public void take(long index, Supplier<StateMachine.State> state) {
    Duration begun = clock.get();
    Duration wait = Duration.ZERO;
    try {
      add(index, state.get());
      failures = 0;
    } catch (MachineLostException | NoStateException e) {
      wait = RETRY.multipliedBy(1L << Math.min(failures++, DOUBLINGS_MAX));
      throw e;
    } finally {
      Duration now = clock.get();
      restsUntil = now.plus(now.minus(begun).multipliedBy(REST_FACTOR)).plus(wait);
    }
  }

  /// Adapts the interval to a state that the node has loaded or saved. A digest of a large state
  /// holds up the commands on all nodes at once.
  public void adaptTo(StateMachine.State state) {
    var _ = measure(state);
  }

  private Checksum measure(StateMachine.State state) {
    Checksum written = new Checksum();
    try {
      state.write(written);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // The state is in memory.
    }
    entriesBetween = Long.highestOneBit(Math.max(ENTRIES_MIN, written.bytes / BYTES_PER_ENTRY));
    return written;
  }

  private void add(long index, StateMachine.State state) {
    Checksum written = measure(state);
    TreeMap<Long, Integer> next = new TreeMap<>(recent);
    next.put(index, (int) written.crc.getValue());
    if (next.size() > KEPT) {
      next.pollFirstEntry();
    }
    recent = Collections.unmodifiableSortedMap(next);
  }

  private static final class Checksum extends OutputStream {
    private final CRC32C crc = new CRC32C();
    private long bytes;

    @Override
    public void write(int next) {
      crc.update(next);
      bytes++;
    }

    @Override
    public void write(byte[] source, int from, int length) {
      crc.update(source, from, length);
      bytes += length;
    }
  }
}
