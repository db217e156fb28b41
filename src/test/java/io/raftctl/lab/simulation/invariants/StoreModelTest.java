package io.raftctl.lab.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import org.junit.jupiter.api.Test;

class StoreModelTest {
  private static final Bytes KEY = Bytes.of("k");

  /// Clients may still read old revisions.
  @Test
  void repeatedDeletionKeepsOldVersions() {
    StoreModel model = new StoreModel();
    model.beginRevisions();
    model.put(KEY, Bytes.of("v"));
    model.delete(KEY);
    model.delete(KEY);
    assertThat(model.revision()).isEqualTo(3);
    assertThat(model.at(3, KeyRange.ALL)).isEmpty();
    assertThat(model.at(2, KeyRange.ALL))
        .containsExactly(KeyValue.of(KEY, Bytes.of("v"), 2, 2, 1, 0));
  }
}
