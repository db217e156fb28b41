package io.raftctl.lab.cluster.observed;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/// Runs blocking tasks at the same time.
public final class Parallel {

  private Parallel() {}

  /// The results in the order of the items. If this thread is interrupted, some are missing.
  ///
  /// @throws IllegalStateException if a task fails; tasks handle the errors that can happen in
  ///   normal operation
  public static <I, R> List<R> map(Collection<I> items, Function<I, R> task) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<R>> running =
          items.stream().map(it -> threads.submit(() -> task.apply(it))).toList();
      List<R> results = new ArrayList<>();
      for (Future<R> result : running) {
        try {
          results.add(result.get());
        } catch (ExecutionException e) {
          throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      return results;
    }
  }
}
