package io.raftctl.storage.values;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentPagesTest {
  private final byte[] file = new byte[64 << 10];
  private int reads;
  private final RecentPages pages =
      new RecentPages((_, offset, target) -> {
        reads++;
        target.put(file, offset, target.remaining());
      });

  private ValuePlace write(int offset, byte... value) {
    System.arraycopy(value, 0, file, offset, value.length);
    return new ValuePlace(1, offset, value.length, ValuePlace.checksumOf(value));
  }

  @Test
  void neighboursShareOneRead() {
    ValuePlace first = write(20_000, (byte) 1);
    ValuePlace second = write(21_000, (byte) 2);
    assertThat(pages.find(first)).isNull();
    assertThat(pages.find(second)).containsExactly(2);
    assertThat(pages.find(first)).containsExactly(1);
    assertThat(reads).isOne();
  }

  @Test
  void outdatedPageIsLoadedAgain() {
    ValuePlace first = write(0, (byte) 1);
    assertThat(pages.find(first)).isNull();
    assertThat(pages.find(first)).containsExactly(1);
    ValuePlace later = write(1, (byte) 2);
    assertThat(pages.find(later)).isNull();
    assertThat(pages.find(later)).containsExactly(2);
  }
}
