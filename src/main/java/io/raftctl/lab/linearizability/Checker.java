package io.raftctl.lab.linearizability;

import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.Verdict.Linearizable;
import io.raftctl.lab.linearizability.Verdict.Resource;
import io.raftctl.lab.linearizability.Verdict.Unknown;
import io.raftctl.lab.linearizability.search.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Checks a history, one object at a time on each thread. Every object gets a short time first, and
/// a longer one in each further round, so that a hard object does not delay the others.
public final class Checker {
  private static final long FIRST_STEPS = 1 << 17;
  private static final int STEPS_GROWTH = 8;

  private final int threads;
  private final long bytesMax;

  /// @param threads the number of objects that are checked at the same time
  /// @param bytesMax the memory limit of all searches together
  public Checker(int threads, long bytesMax) {
    this.threads = threads;
    this.bytesMax = bytesMax;
  }

  /// Checks the operations on each key.
  ///
  /// @param expired whether the time is up
  /// @return the verdict for the object with the earliest error among those that are found in time;
  ///   without an error, the verdict for an object that could not be checked, or [Linearizable]
  public Verdict check(Model<?> model, List<Operation> operations, BooleanSupplier expired)
      throws InterruptedException {
    SortedMap<String, List<Operation>> left = new TreeMap<>();
    for (Operation operation : operations) {
      left.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
    }
    TimeLimit limit = new TimeLimit(expired);
    Verdict worst = new Linearizable();
    SortedMap<String, List<Operation>> large = new TreeMap<>();
    for (long steps = FIRST_STEPS; !left.isEmpty(); steps *= STEPS_GROWTH) {
      SortedMap<String, List<Operation>> again = new TreeMap<>();
      long stepsMax = left.size() == 1 ? Long.MAX_VALUE : steps;
      for (Verdict verdict : check(model, left, stepsMax, limit)) {
        if (verdict instanceof Unknown(String key, Resource exhausted)
            && exhausted == Resource.TIME
            && !limit.isOver()) {
          again.put(key, left.get(key));
        } else if (verdict instanceof Unknown(String key, Resource exhausted)
            && exhausted == Resource.MEMORY
            && left.size() > 1) {
          large.put(key, left.get(key));
        } else {
          worst = moreSevere(worst, verdict);
        }
      }
      left = again;
    }
    return moreSevere(worst, checkEachAlone(model, large, limit));
  }

  /// Checks objects that need more than their share of the memory. After one that needs more than
  /// all of it, the others are not checked.
  private Verdict checkEachAlone(
      Model<?> model, SortedMap<String, List<Operation>> large, TimeLimit limit)
      throws InterruptedException {
    Verdict worst = new Linearizable();
    for (String key : large.keySet()) {
      if (!(worst instanceof Unknown)) {
        SortedMap<String, List<Operation>> alone = new TreeMap<>(Map.of(key, large.get(key)));
        worst = moreSevere(worst, check(model, alone, Long.MAX_VALUE, limit).getFirst());
      }
    }
    return worst;
  }

  private List<Verdict> check(
      Model<?> model, SortedMap<String, List<Operation>> byKey, long stepsMax, TimeLimit limit)
      throws InterruptedException {
    // An object that is checked alone gets all of the memory.
    long wordsMax = bytesMax / Long.BYTES / Math.min(threads, byKey.size());
    BooleanSupplier over = () -> Thread.currentThread().isInterrupted() || limit.isOver();
    List<Callable<Verdict>> searches = new ArrayList<>();
    for (String key : byKey.keySet()) {
      Search<?> search = new Search<>(model, byKey.get(key), wordsMax, over);
      searches.add(() -> limit.noteVerdict(search.run(key, stepsMax)));
    }
    try (ExecutorService executor =
        Executors.newFixedThreadPool(threads, Thread.ofPlatform().name("check-", 1).factory())) {
      List<Verdict> verdicts = new ArrayList<>();
      // An interrupt is passed on to the searches. The executor waits for their end.
      for (Future<Verdict> verdict : executor.invokeAll(searches)) {
        verdicts.add(verdict.get());
      }
      return verdicts;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /// The time limit. After the first error, the check of the other objects goes on, because one of
  /// them may have an earlier error. It ends after twice the time until the first error, plus a
  /// second.
  private static final class TimeLimit {
    private static final long LEAST_NANOS = 1_000_000_000;

    private final BooleanSupplier expired;
    private final long begin = System.nanoTime();
    private final AtomicLong nanosMax = new AtomicLong(Long.MAX_VALUE);

    TimeLimit(BooleanSupplier expired) {
      this.expired = expired;
    }

    Verdict noteVerdict(Verdict verdict) {
      if (verdict instanceof Illegal) {
        nanosMax.compareAndSet(Long.MAX_VALUE, 2 * (System.nanoTime() - begin) + LEAST_NANOS);
      }
      return verdict;
    }

    boolean isOver() {
      return System.nanoTime() - begin > nanosMax.get() || expired.getAsBoolean();
    }
  }

  private static Verdict moreSevere(Verdict one, Verdict other) {
    if (one instanceof Illegal first && other instanceof Illegal second) {
      return first.unexplained().end() <= second.unexplained().end() ? first : second;
    }
    return other instanceof Illegal || one instanceof Linearizable ? other : one;
  }
}
