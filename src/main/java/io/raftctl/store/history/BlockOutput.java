package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateOutput;
import java.io.IOException;
import java.io.OutputStream;

/// The stream of a checkpoint that may refer to blocks. It has two audiences: the node itself,
/// which loads it at a start, and peers, which get the snapshot that it stands for.
public abstract class BlockOutput extends StateOutput {
  public enum Audience {
    BOTH,
    /// Only at the beginning of the stream.
    NODE,
    PEERS
  }

  protected BlockOutput(OutputStream target) {
    super(target);
  }

  /// Names the readers of the next bytes.
  public abstract void writeFor(Audience audience) throws IOException;

  /// Refers to some bytes of a value.
  public abstract void writeLarge(LargeValue value, int from, int count) throws IOException;

  /// States that bytes for peers are missing, because a block is corrupt.
  public abstract void markIncomplete() throws IOException;
}
