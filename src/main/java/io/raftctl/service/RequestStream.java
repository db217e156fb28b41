package io.raftctl.service;

import java.util.function.Function;

/// Takes the requests of one stream of a client. The API passes the first request on by itself, and
/// each further one after [ReplyStream#requestNext].
public interface RequestStream<Q> {
  void onRequest(Q request);

  /// The client sends no more requests, but still reads replies.
  void onLastRequest();

  /// The client takes replies again ([ReplyStream#isReady]).
  void onReady();

  /// The client is gone, or the API has ended the stream.
  void onCancel();

  /// The same stream, for requests in another form.
  default <W> RequestStream<W> decoding(Function<W, Q> decoder) {
    RequestStream<Q> typed = this;
    return new RequestStream<>() {
      @Override
      public void onRequest(W request) {
        typed.onRequest(decoder.apply(request));
      }

      @Override
      public void onLastRequest() {
        typed.onLastRequest();
      }

      @Override
      public void onReady() {
        typed.onReady();
      }

      @Override
      public void onCancel() {
        typed.onCancel();
      }
    };
  }
}
