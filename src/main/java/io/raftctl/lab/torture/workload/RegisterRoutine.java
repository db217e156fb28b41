package io.raftctl.lab.torture.workload;

import io.raftctl.lab.linearizability.Operation.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Reads and writes registers, and uses `cas` to replace the last known value with a new one. No
/// value is written twice, so each read shows which write it saw.
final class RegisterRoutine extends Routine {
  private final Map<String, String> known = new HashMap<>();

  RegisterRoutine(RecordingClient client, List<String> keys, Random random) {
    super(client, keys, random);
  }

  @Override
  void runOnce() throws InterruptedException {
    String key = anyKey();
    switch (random.nextInt(5)) {
      case 0, 1 -> get(key);
      case 2 -> put(key);
      default -> cas(key);
    }
  }

  private void get(String key) throws InterruptedException {
    RecordingClient.Reply reply = client.get(key);
    if (reply.done()) {
      known.put(key, reply.reply());
    }
  }

  private void put(String key) throws InterruptedException {
    String value = client.newValue();
    var _ = client.put(key, value);
    known.put(key, value);
  }

  private void cas(String key) throws InterruptedException {
    String old = known.get(key);
    if (old == null) {
      get(key);
      return;
    }
    String value = client.newValue();
    RecordingClient.Reply reply = client.cas(key, old, value);
    if (reply.missing()) {
      known.remove(key);
    } else {
      known.put(key, reply.result() == Result.REFUSED ? reply.reply() : value);
    }
  }
}
