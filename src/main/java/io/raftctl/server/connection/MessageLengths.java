package io.raftctl.server.connection;

import io.netty.buffer.ByteBuf;
import io.raftctl.transport.grpc.bypass.FrameWriter;
import java.util.function.LongPredicate;

/// Finds the beginning of each message in the data of a call of gRPC, however they are cut into
/// frames.
final class MessageLengths {
  /// The bytes of the next prefix that have arrived, and their number.
  private long prefix;

  private int prefixBytes;

  /// The bytes of the current message that have not arrived.
  private long missing;

  private boolean isCompressed;

  /// @param onMessage takes the length of each message that begins in the data
  /// @return false as soon as `onMessage` does
  boolean scan(ByteBuf data, LongPredicate onMessage) {
    int at = data.readerIndex();
    while (at < data.writerIndex()) {
      if (missing > 0) {
        int count = (int) Math.min(missing, data.writerIndex() - at);
        missing -= count;
        at += count;
        continue;
      }
      prefix = prefix << 8 | data.getUnsignedByte(at++);
      if (++prefixBytes == FrameWriter.PREFIX_BYTES) {
        missing = prefix & 0xffff_ffffL;
        isCompressed |= (prefix >> 32 & 0xff) != 0;
        prefixBytes = 0;
        if (!onMessage.test(missing)) {
          return false;
        }
      }
    }
    return true;
  }

  boolean isInMessage() {
    return missing > 0;
  }

  /// Whether any message so far was compressed.
  boolean isCompressed() {
    return isCompressed;
  }
}
