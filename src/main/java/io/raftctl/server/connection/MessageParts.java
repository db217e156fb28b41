package io.raftctl.server.connection;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/// Counts the parts of a message before any of them is created. Two bytes on the wire can become an
/// object in memory, so a message of the largest legal size could take hundreds of megabytes.
final class MessageParts {
  /// Protobuf refuses messages that are nested more than this deep, so their parts do not count.
  private static final int DEPTH_MAX = 100;

  private MessageParts() {}

  /// Whether a message has more than `countMax` messages, texts and byte fields, at any depth that
  /// protobuf reads.
  ///
  /// @throws IOException if the bytes are not a message of this type
  static boolean exceed(int countMax, byte[] bytes, Descriptor shape) throws IOException {
    return left(countMax, CodedInputStream.newInstance(bytes), shape, 0) < 0;
  }

  /// @return the number of parts that may still follow; negative if there are too many
  private static int left(int count, CodedInputStream in, Descriptor shape, int depth)
      throws IOException {
    int left = count;
    while (left >= 0 && !in.isAtEnd()) {
      int tag = in.readTag();
      FieldDescriptor field = shape.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean part = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      left -= part ? 1 : 0;
      boolean message =
          part && field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (message && depth < DEPTH_MAX) {
        int around = in.pushLimit(in.readRawVarint32());
        left = left(left, in, field.getMessageType(), depth + 1);
        in.popLimit(around);
      } else {
        in.skipField(tag);
      }
    }
    return left;
  }
}
