package io.raftctl.server.connection;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;

/// An element of a [MessageView] that knows its length, and encodes itself in one step. Building
/// each element twice would make a range of 100,000 keys take 1.5 times as long, and a watch that
/// catches up 1.9 times.
public interface ShortMessage {
  int length();

  /// Whether the methods below may wait for the disk.
  boolean readsDisk();

  void writeTo(CodedOutputStream out) throws IOException;

  /// Appends the text that protobuf's printer would make of the message.
  void printJson(StringBuilder json);
}
