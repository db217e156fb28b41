package io.raftctl.service;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Runs steps that wait, each sequence on a virtual thread. The simulator cannot run such code.
public final class Blocking {
  private Blocking() {}

  /// Starts the steps. Cancelling the result interrupts them.
  public static <A> CompletableFuture<A> start(Callable<A> steps) {
    CompletableFuture<A> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .name("request")
            .start(
                () -> {
                  try {
                    result.complete(steps.call());
                  } catch (Exception failure) {
                    result.completeExceptionally(failure);
                  }
                });
    var _ =
        result.whenComplete(
            (_, _) -> {
              if (result.isCancelled()) {
                thread.interrupt();
              }
            });
    return result;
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
