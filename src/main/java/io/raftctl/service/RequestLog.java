package io.raftctl.service;

import io.raftctl.node.Answer;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The node's log, for lines that name the client of a request. Any thread may call.
public interface RequestLog {
  RequestLog NONE = new RequestLog() {};

  /// Logs a denial that does not end the call with its own code.
  default void denied(RequestException problem) {}

  /// Logs a request to the store if it turns out to be slow or large.
  default void observe(Request request, CompletableFuture<? extends Result> result) {}

  /// The same for a command. Its answer must go to the returned callback, which takes constant
  /// time.
  default Consumer<Answer> observe(byte[] command, Consumer<Answer> done) {
    return done;
  }
}
