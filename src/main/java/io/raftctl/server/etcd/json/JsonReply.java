package io.raftctl.server.etcd.json;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// A text that ends with a [StatusRuntimeException] instead of filling the memory.
final class LimitedText implements Appendable {
  private final StringBuilder text = new StringBuilder();
  private final int charsMax;

  LimitedText(int charsMax) {
    this.charsMax = charsMax;
  }

  private void requireRoom(int more) {
    if (more > charsMax - text.length()) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              "the reply has more than %d characters in JSON; read fewer keys at once"
                  .formatted(charsMax))
          .asRuntimeException();
    }
  }

  @Override
  public Appendable append(CharSequence more) {
    requireRoom(more.length());
    text.append(more);
    return this;
  }

  @Override
  public Appendable append(CharSequence more, int from, int to) {
    requireRoom(to - from);
    text.append(more, from, to);
    return this;
  }

  @Override
  public Appendable append(char more) {
    requireRoom(1);
    text.append(more);
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
