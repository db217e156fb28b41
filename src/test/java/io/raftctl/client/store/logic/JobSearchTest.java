package io.raftctl.client.store.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class JobSearchTest {
  private final TreeMap<Bytes, KeyValue> store = new TreeMap<>();
  private long revision;
  private int keysRead;

  private void put(String name, long lease) {
    Bytes key = Bytes.of(name);
    store.put(key, KeyValue.put(store.get(key), key, Bytes.EMPTY, ++revision, lease));
  }

  private void add(String... jobs) {
    List.of(jobs).forEach(job -> put(job, 0));
  }

  /// The key of the job; empty if none is free.
  private String next() {
    JobSearch search = new JobSearch(KeyRange.prefix(Bytes.of("q/")), 1);
    for (Request.Range page = search.nextPage(); page != null; page = search.nextPage()) {
      KeyRange keys = page.keys();
      List<KeyValue> rest = store.values().stream().filter(it -> keys.contains(it.key())).toList();
      int count = (int) Math.min(page.limit(), rest.size());
      search.add(rest.subList(0, count), count < rest.size());
      keysRead += count;
    }
    return search.jobs().isEmpty() ? "" : search.jobs().getFirst().key().text();
  }

  @Test
  void newJobsAreTakenInTheOrderOfTheirKeys() {
    add("q/2", "q/1");

    assertThat(next()).isEqualTo("q/1");
  }

  @Test
  void keyOfALockIsNoJobButAKeyWithALeaseIs() {
    put("q/1f", 0x1f);
    assertThat(next()).isEmpty();

    put("q/2f", 0x1f);
    assertThat(next()).isEqualTo("q/2f");
  }

  @Test
  void jobIsHeldEvenIfOtherJobsLieBeforeItsLock() {
    add("q/a", "q/a-1", "q/a-2", "q/a-3");
    put("q/a/1f", 0x1f);

    assertThat(next()).isEqualTo("q/a-1");
  }

  @Test
  void jobThatWasTriedKeepsItsPlace() {
    add("q/1", "q/2", "q/1");
    put("q/1/.attempts/1f", 0x1f);

    assertThat(next()).isEqualTo("q/1");
  }

  @Test
  void noteOfADeletedJobIsNoJob() {
    put("q/1/.attempts/1f", 0x1f);

    assertThat(next()).isEmpty();
  }

  @Test
  void searchReadsOnlyTheStartOfALongQueue() {
    for (int job = 1000; job < 2000; job++) {
      add("q/" + job, "q/" + job); // As after an attempt.
    }

    assertThat(next()).isEqualTo("q/1000");
    assertThat(keysRead).isEqualTo(3);
  }
}
