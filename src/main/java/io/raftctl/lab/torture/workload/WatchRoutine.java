package io.raftctl.lab.torture.workload;

import io.raftctl.lab.torture.watch.Watchers;
import java.util.List;
import java.util.Random;

/// Writes and reads registers that are watched. No value is written twice, so each event shows
/// which write it reports.
final class WatchRoutine extends Routine {
  private final Watchers watchers;

  WatchRoutine(RecordingClient client, List<String> keys, Random random, Watchers watchers) {
    super(client, keys, random);
    this.watchers = watchers;
  }

  @Override
  void runOnce() throws InterruptedException {
    String key = anyKey();
    if (random.nextInt(3) == 0) {
      var _ = client.get(key);
      return;
    }
    String value = client.newValue();
    if (client.put(key, value).done()) {
      watchers.acknowledged(value);
    }
  }
}
