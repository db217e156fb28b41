package io.raftctl.transport.grpc;

/// A peer has sent an invalid message. The exception's message says in one line what is wrong.
final class MalformedMessageException extends Exception {
  MalformedMessageException(String message) {
    super(message);
  }
}
