package io.raftctl.statemachine;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// The stream to which a [StateMachine.State] is written. A subclass may write a reference in place
/// of a large value.
public class StateOutput extends DataOutputStream {
  protected StateOutput(OutputStream target) {
    super(target);
  }

  /// The same stream if it is of this class; otherwise one that gets the content of all values.
  public static StateOutput of(OutputStream target) {
    return target instanceof StateOutput output ? output : new StateOutput(target);
  }

  public void writeLarge(LargeValue value) throws IOException {
    write(value.read());
  }
}
