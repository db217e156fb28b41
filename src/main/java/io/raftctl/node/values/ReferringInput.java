package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.storage.snapshot.CheckpointInput;
import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the state from a checkpoint, which has the places of large values instead of their bytes.
public final class ReferringInput extends StateInput {
  @FunctionalInterface
  public interface Resolver {
    LargeValue valueAt(ValuePlace place) throws IOException;
  }

  private final CheckpointInput checkpoint;
  private final Resolver resolver;

  public ReferringInput(CheckpointInput checkpoint, Resolver resolver) {
    super(checkpoint);
    this.checkpoint = checkpoint;
    this.resolver = resolver;
  }

  @Override
  public @Nullable LargeValue readLarge(int length) throws IOException {
    ValuePlace place = length == 0 ? null : checkpoint.nextPlace();
    return place == null ? null : resolver.valueAt(place);
  }
}
