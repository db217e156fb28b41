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
      @Override
      public ByteBuf allocate(ByteBufAllocator buffers) {
        boolean isLong = allowsLongReads && guess() == DEFAULT_MAXIMUM;
        return buffers.ioBuffer(isLong ? LONG_BYTES : guess());
      }
    };
  }
}
