package io.raftctl.statemachine;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// A stream from which a [StateMachine.State] is read without its large values entering the heap.
public abstract class StateInput extends DataInputStream {
  protected StateInput(InputStream source) {
    super(source);
  }

  /// Reads the next value if it is large. Otherwise it reads nothing, and returns null.
  public abstract @Nullable LargeValue readLarge(int length) throws IOException;

  /// Reads a reference to a value. Later references to the same value give the same object.
  public LargeValue readShared() throws IOException {
    throw new IOException("only a checkpoint may refer to values");
  }
}
