package io.raftctl.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/// The standard error of this process.
final class StandardError extends PrintStream {

  StandardError() {
    super(new FileOutputStream(FileDescriptor.err), true, UTF_8);
  }
}
