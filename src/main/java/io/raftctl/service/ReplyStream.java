package io.raftctl.service;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes the replies to one stream of a client. Any thread may call, and no call waits. Calls after
/// the end have no effect.
public interface ReplyStream<A> {
  /// Whether the client has read enough of the earlier replies. Further replies wait in memory.
  boolean isReady();

  void send(A reply);

  /// Asks for one more request.
  void requestNext();

  /// @param failure null for a normal end
  void end(@Nullable Throwable failure);

  /// The same stream, for replies in another form.
  ///
  /// @param encoder makes the messages of a reply
  default <T> ReplyStream<T> encoding(Function<T, List<A>> encoder) {
    ReplyStream<A> wire = this;
    return new ReplyStream<>() {
      @Override
      public boolean isReady() {
        return wire.isReady();
      }

      @Override
      public void send(T reply) {
        encoder.apply(reply).forEach(wire::send);
      }

      @Override
      public void requestNext() {
        wire.requestNext();
      }

      @Override
      public void end(@Nullable Throwable failure) {
        wire.end(failure);
      }
    };
  }
}
