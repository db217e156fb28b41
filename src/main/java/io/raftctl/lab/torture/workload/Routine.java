package io.raftctl.lab.torture.workload;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// The operations that one client repeats on the shared objects. Owned by its thread.
abstract class Routine {
  final RecordingClient client;

  /// The keys of the objects; at least one.
  final List<String> keys;

  final Random random;
  private @Nullable String broken;

  Routine(RecordingClient client, List<String> keys, Random random) {
    this.client = client;
    this.keys = keys;
    this.random = random;
  }

  /// Runs one step of the routine, and records its operations.
  abstract void runOnce() throws InterruptedException;

  /// Releases the client's resources, such as a lock.
  void end() throws InterruptedException {}

  /// Reads an object and records it.
  ///
  /// @return whether there was an answer
  boolean readObject(String key) throws InterruptedException {
    return client.get(key).answered();
  }

  final String anyKey() {
    return keys.get(random.nextInt(keys.size()));
  }

  /// Reports an answer that contradicts this client's own knowledge.
  final void broken(String what) {
    broken = what;
  }

  /// The last contradiction that was reported. The history alone would not show it.
  final Optional<String> broken() {
    return Optional.ofNullable(broken);
  }
}
