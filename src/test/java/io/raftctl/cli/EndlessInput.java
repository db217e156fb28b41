package io.raftctl.cli;

import java.io.InputStream;

/// An input that repeats a text of ASCII for ever.
public final class EndlessInput extends InputStream {
  private final String text;
  private int position;

  public EndlessInput(String text) {
    this.text = text;
  }

  @Override
  public int read() {
    position %= text.length();
    return text.charAt(position++);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    for (int i = 0; i < length; i++) {
      bytes[offset + i] = (byte) read();
    }
    return length;
  }
}
