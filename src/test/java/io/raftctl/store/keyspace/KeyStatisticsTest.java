package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyStatisticsTest {
  private KeySpace keys = KeySpace.EMPTY.withRevisions();

  @Test
  void censusOfASnapshotEqualsTheStore() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    keys = keys.withLease(7, 60);
    for (int step = 0; step < 300; step++) {
      Bytes key = Bytes.of("k" + random.nextInt(30));
      keys =
          keys.apply(new Request.Put(key, key, 7L * random.nextInt(2), false, false, false)).next();
      keys =
          switch (random.nextInt(20)) {
            case 0 -> keys.apply(new Request.Compact(keys.revision())).next();
            case 1 -> keys.raisedTo(keys.revision() + 100);
            case 2 -> keys.apply(new Request.Settings(step, false)).next();
            case 3, 4, 5 -> keys.apply(new Request.DeleteRange(KeyRange.prefix(key), false)).next();
            default -> keys;
          };
      ByteArrayOutputStream written = new ByteArrayOutputStream();
      keys.write(written);
      assertThat(KeySpaceFormat.count(new ByteArrayInputStream(written.toByteArray())))
          .isEqualTo(new KeyCensus.Count(keys.revision(), keys.size()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', 1, /r/ 3 24 4; top 1 5 1",
    "'', 2, /r/a/ 2 16 3; /r/b/ 1 8 1",
    "/r/a, 1, /r/a/1 1 8 2; /r/a/2 1 8 1"
  })
  void largestPrefixesComeFirst(String start, int depth, String expected) {
    for (String key : List.of("/r/a/1", "/r/a/1", "/r/a/2", "/r/b/1", "top")) {
      keys = keys.put(Bytes.of(key), Bytes.of("vv"));
    }
    assertThat(PrefixSizes.of(keys, Bytes.of(start), (byte) '/', depth, 2).largest())
        .map(it -> "%s %d %d %d".formatted(it.prefix().text(), it.keys(), it.bytes(), it.writes()))
        .containsExactly(expected.split("; "));
  }
}
