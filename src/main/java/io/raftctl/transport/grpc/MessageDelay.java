package io.raftctl.transport.grpc;

import java.time.Duration;
import java.util.function.BiConsumer;

/// Makes the network so slow that people can follow it.
///
/// Every message is delivered after the same additional time, so messages keep their order. A timer
/// runs the delivery on the thread that received the message, so no thread is blocked.
public final class MessageDelay {
  /// No additional time.
  public static final MessageDelay NONE = new MessageDelay(Duration.ZERO, (_, task) -> task.run());

  private final Duration time;
  private final BiConsumer<Duration, Runnable> timer;

  /// @param time the additional time of each message; zero for none
  /// @param timer runs a task after a time, on the thread that receives messages. Tasks with equal
  ///   times run in the order in which they came
  public MessageDelay(Duration time, BiConsumer<Duration, Runnable> timer) {
    this.time = time;
    this.timer = timer;
  }

  /// Runs `delivery` after the additional time of one message.
  void oneWay(Runnable delivery) {
    after(time, delivery);
  }

  /// Runs `answer` after the additional time of two messages: a request and its answer.
  void bothWays(Runnable answer) {
    after(time.multipliedBy(2), answer);
  }

  private void after(Duration wait, Runnable task) {
    if (wait.isZero()) {
      task.run();
    } else {
      timer.accept(wait, task);
    }
  }
}
