package io.raftctl.service;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Runs steps that wait, each sequence on a thread of its own. The simulator cannot run such code.
public final class Blocking {
  private Blocking() {}

  /// Starts the steps on a virtual thread. Cancelling the result interrupts them.
  public static <A> CompletableFuture<A> start(Callable<A> steps) {
    CompletableFuture<A> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .name("request")
            .start(() -> {
              try {
                result.complete(steps.call());
              } catch (Exception failure) {
                result.completeExceptionally(failure);
              }
            });
    var _ =
        result.whenComplete((_, _) -> {
          if (result.isCancelled()) {
            thread.interrupt();
          }
        });
    return result;
  }

  /// Runs the steps again and again on a platform thread, with a pause before each run.
  ///
  /// @return the action that prevents further runs. It does not wait for the current one
  public static Runnable repeat(String threadName, long pauseMillis, Runnable steps) {
    CountDownLatch stopped = new CountDownLatch(1);
    Runnable loop =
        () -> {
          try {
            while (!stopped.await(pauseMillis, TimeUnit.MILLISECONDS)) {
              steps.run();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // No code interrupts this thread.
          } catch (RejectedExecutionException e) {
            // The node was stopped during a step, so nobody waits for the result.
          }
        };
    Thread.ofPlatform().daemon().name(threadName).start(loop);
    return stopped::countDown;
  }

  /// Waits for the result of a step, or throws its exception.
  public static <A> A await(CompletableFuture<A> step) throws InterruptedException {
    try {
      return step.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : RequestException.of(Objects.requireNonNullElse(e.getCause(), e));
    }
  }
}
