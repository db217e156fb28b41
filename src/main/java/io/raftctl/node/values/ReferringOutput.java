package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.storage.snapshot.CheckpointOutput;
import io.raftctl.store.history.BlockOutput;
import java.io.IOException;

/// Writes a state into a checkpoint, with the places of its values instead of their bytes. All of
/// them must be written.
public final class ReferringOutput extends BlockOutput {
  private final CheckpointOutput target;

  public ReferringOutput(CheckpointOutput target) {
    super(target);
    this.target = target;
  }

  @Override
  public void writeLarge(LargeValue value) throws IOException {
    target.refer(((DiskValue) value).place());
  }

  @Override
  public void writeLarge(LargeValue value, int from, int count) throws IOException {
    target.refer(((DiskValue) value).place(), from, count);
  }

  @Override
  public void writeFor(Audience audience) throws IOException {
    target.setOnlyForNode(audience == Audience.NODE);
    target.setSkipped(audience == Audience.PEERS);
  }

  @Override
  public void markIncomplete() {
    target.markIncomplete();
  }
}
