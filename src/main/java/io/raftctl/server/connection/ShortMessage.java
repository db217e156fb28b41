package io.raftctl.server.connection;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import java.io.IOException;

/// An element of a [MessageView] that knows its length, and encodes itself in one step. In a long
/// list, that is much faster than building each element twice.
public interface ShortMessage {
  int length();

  /// Whether the two methods below may wait for the disk.
  boolean readsDisk();

  void writeTo(CodedOutputStream out) throws IOException;

  Message toMessage();
}
