package io.raftctl.transport.grpc.bypass;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;

/// The sizes of the reads from one connection of a server.
///
/// Each connection gets two reads in turn, so that a burst of calls delays heartbeats less. The
/// second one finds the end of a connection before its request is served. A read takes up to 64 KiB
/// from a client, and more from a node that sends long frames.
public final class ReadSizes extends AdaptiveRecvByteBufAllocator {
  private static final int LONG_BYTES = 512 << 10;

  private boolean allowsLongReads;

  public ReadSizes() {
    respectMaybeMoreData(false).maxMessagesPerRead(2);
  }

  void allowLongReads() {
    allowsLongReads = true;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's own allocators return this type.
  public Handle newHandle() {
    return new DelegatingHandle(super.newHandle()) {
      // A long buffer takes a chunk of the pool for itself, which is costly for a few bytes.
      private boolean wasLong;

      @Override
      public ByteBuf allocate(ByteBufAllocator buffers) {
        return buffers.ioBuffer(allowsLongReads && wasLong ? LONG_BYTES : guess());
      }

      @Override
      public void lastBytesRead(int bytes) {
        super.lastBytesRead(bytes);
        if (bytes > 0) {
          wasLong = bytes >= DEFAULT_MAXIMUM;
        }
      }
    };
  }
}
