package io.raftctl.system.file;

import java.io.IOException;
import java.nio.charset.Charset;

/// An input has bytes that are not text. The message names the input and the line.
public final class MalformedTextException extends IOException {
  private static final long serialVersionUID = 1;

  MalformedTextException(String name, Charset charset, long line) {
    super("%s is not valid %s in line %d".formatted(name, charset, line));
  }
}
