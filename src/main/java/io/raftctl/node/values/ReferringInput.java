package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.storage.snapshot.CheckpointInput;
import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the state from a checkpoint, which has the places of large values instead of their bytes.
public class ReferringInput extends StateInput {
  @FunctionalInterface
  public interface Resolver {
    LargeValue valueAt(ValuePlace place) throws IOException;
  }

  private final CheckpointInput checkpoint;
  private final Resolver resolver;

  /// A value that a block and a key both have must be one object, because a cleaning moves it once.
  private final Map<ValuePlace, LargeValue> shared = new TreeMap<>();

  public ReferringInput(CheckpointInput checkpoint, Resolver resolver) {
    super(checkpoint);
    this.checkpoint = checkpoint;
    this.resolver = resolver;
  }

  @Override
  public @Nullable LargeValue readLarge(int length) throws IOException {
    ValuePlace place = length == 0 ? null : checkpoint.nextPlace();
    if (place == null) {
      return null;
    }
    LargeValue known = shared.get(place);
    return known != null ? known : resolver.valueAt(place);
  }

  @Override
  public LargeValue readShared() throws IOException {
    ValuePlace place = checkpoint.nextPlace();
    if (place == null) {
      throw new IOException("the reference to a value is missing");
    }
    LargeValue value = shared.get(place);
    if (value == null) {
      value = resolver.valueAt(place);
      shared.put(place, value);
    }
    return value;
  }
}
