package io.raftctl.lab.benchmark;

import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.util.function.Consumer;

/// Sends requests to the cluster. Tests replace it.
///
/// Each callback is called once. One thread calls all of them, but never within `write` or `read`.
interface Connection {
  void write(byte[] command, Consumer<? super Outcome> done);

  void read(byte[] command, Consumer<? super Outcome> done);

  static Connection of(StreamClient client) {
    return new Connection() {
      @Override
      public void write(byte[] command, Consumer<? super Outcome> done) {
        client.submit(command, done);
      }

      @Override
      public void read(byte[] command, Consumer<? super Outcome> done) {
        client.read(command, done);
      }
    };
  }
}
