package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.testing.Etcd;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs random requests on a real etcd, and compares its results and events with ours.
class KeySpaceEtcdTest {
  private static final int REQUESTS = Integer.getInteger("requests", 1000);

  @Test
  void resultsAndEventsAreThoseOfEtcd(@TempDir Path folder) throws Exception {
    KeySpace ours = KeySpace.EMPTY.withRevisions();
    RandomRequests requests = new RandomRequests(Long.getLong("seed", 1));
    try (Etcd etcd = Etcd.start(folder);
        EtcdKeySpace theirs = new EtcdKeySpace(etcd.endpoint())) {
      for (int i = 0; i < REQUESTS; i++) {
        Request request = requests.next(ours.revision());
        Object expected = resultOrCode(() -> theirs.run(request));
        KeySpace before = ours;
        List<KeySpace> next = new ArrayList<>();
        Object actual =
            resultOrCode(() -> {
              KeySpace.Applied applied = before.apply(request);
              next.add(applied.next());
              return applied.result();
            });
        assertThat(actual).as("request %d: %s", i, request).isEqualTo(expected);
        ours = next.isEmpty() ? ours : next.getFirst();
      }
      // This release of etcd forgets the deletions of the compacted revision itself (etcd#18089).
      long first = Math.max(1, ours.compactedRevision() + 1);
      List<KeyChange> events = new ArrayList<>();
      for (List<KeyChange> some = ours.events(first);
          !some.isEmpty();
          some = ours.events(some.getLast().revision() + 1)) {
        events.addAll(some);
      }
      assertThat(events).isEqualTo(theirs.events(first, ours.revision()));
    }
  }

  private interface Attempt {
    Result run() throws StoreException;
  }

  private static Object resultOrCode(Attempt attempt) {
    try {
      return attempt.run();
    } catch (StoreException e) {
      return e.code();
    }
  }
}
