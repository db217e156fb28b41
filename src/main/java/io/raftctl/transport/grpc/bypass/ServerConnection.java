package io.raftctl.transport.grpc.bypass;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 connection of a server. It sees the frames before grpc-java does, because grpc-java
/// keeps all that arrives, and shows a message only once it is complete.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the connection.
public final class ServerConnection {
  /// Decides what becomes of each stream.
  public interface Listener {
    /// The headers of a request have arrived. grpc-java gets them only through
    /// [ServerStream#passHeaders].
    void onStream(ServerStream stream);

    /// @param isBusy whether any stream is open
    void onBusy(boolean isBusy);
  }

  /// A read that is younger than this is not repeated.
  private static final long FRESH_NANOS = Duration.ofMillis(2).toNanos();

  private final Http2ConnectionHandler handler;
  private final Channel channel;
  private final Attributes attributes;
  private final Listener listener;
  private final Http2Connection http2;
  private final Http2Connection.PropertyKey key;
  private final Http2FrameListener grpc;
  private @Nullable ReplyFrames frames;
  private long readNanos = System.nanoTime() - FRESH_NANOS;

  ServerConnection(
      Http2ConnectionHandler handler, Channel channel, Attributes attributes, Listener listener) {
    this.handler = handler;
    this.channel = channel;
    this.attributes = attributes;
    this.listener = listener;
    this.http2 = handler.connection();
    this.key = http2.newKey();
    this.grpc = handler.decoder().frameListener();
    handler.decoder().frameListener(new Frames());
    http2.addListener(new Streams());
    channel
        .closeFuture()
        .addListener(_ -> streamListeners().forEach(ServerStream.Listener::onDisconnected));
  }

  /// Lets the client send this many bytes on the whole connection without waiting.
  public void widenWindow(int bytes) {
    frames().widen(http2.connectionStream(), bytes);
  }

  /// Sets the bytes that the client may send on each stream without waiting.
  public void setStreamWindow(int bytes) {
    ChannelHandlerContext ctx = frames().ctx();
    handler
        .encoder()
        .writeSettings(ctx, new Http2Settings().initialWindowSize(bytes), ctx.newPromise());
  }

  /// Lets a node send a part of a snapshot, or a batch of entries or puts, in one frame instead of
  /// 31. Such a frame takes several reads, whose buffers are joined without a copy.
  public void acceptLongFrames() {
    if (channel.config().getRecvByteBufAllocator() instanceof ReadSizes sizes) {
      sizes.allowLongReads();
    }
    handler.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
    ChannelHandlerContext ctx = frames().ctx();
    Http2Settings settings = new Http2Settings().maxFrameSize(FrameWriter.AT_ONCE_BYTES_MAX);
    handler.encoder().writeSettings(ctx, settings, ctx.newPromise());
  }

  /// The listeners of the open streams.
  public List<ServerStream.Listener> streamListeners() {
    List<ServerStream.Listener> all = new ArrayList<>();
    try {
      http2.forEachActiveStream(open -> {
        listenerOf(open).ifPresent(all::add);
        return true;
      });
    } catch (Http2Exception e) {
      throw new AssertionError("the visitor throws nothing", e);
    }
    return all;
  }

  /// The client retries the calls that the node has not seen on a new connection.
  public void sendGoAway() {
    ChannelHandlerContext ctx = channel.pipeline().context(handler);
    if (ctx != null && !http2.goAwaySent()) {
      int last = http2.remote().lastStreamCreated();
      ignoreLaterStreams();
      handler.goAway(
          ctx, last, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, ctx.newPromise());
      ctx.flush();
    }
  }

  /// Frames of streams that cross a GOAWAY must be ignored (RFC 9113, §6.8). Netty does that only
  /// up to the highest stream that has existed. Otherwise it closes the connection, and the calls
  /// in progress lose their replies.
  private void ignoreLaterStreams() {
    try {
      http2.remote().maxActiveStreams(Integer.MAX_VALUE);
      http2.remote().createStream(Integer.MAX_VALUE - 2, true).close();
    } catch (Http2Exception e) {
      // The client has used up the ids of its streams.
    }
  }

  /// Reads the socket without waiting for the selector, unless the connection is held back.
  void readAgain() {
    if (System.nanoTime() - readNanos >= FRESH_NANOS
        && channel.eventLoop().inEventLoop()
        && channel.isActive()
        && channel.config().isAutoRead()
        && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
      socket.read();
      readNanos = System.nanoTime();
    }
  }

  private Optional<ServerStream.Listener> listenerOf(Http2Stream open) {
    return open.getProperty(key) instanceof ServerStream stream
        ? Optional.ofNullable(stream.listener())
        : Optional.empty();
  }

  /// The handler of grpc-java is in the pipeline from the first frame on.
  private ReplyFrames frames() {
    if (frames == null) {
      frames = new ReplyFrames(handler, channel.pipeline().context(handler));
    }
    return frames;
  }

  private final class Frames extends Http2FrameListenerDecorator {
    Frames() {
      super(grpc);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast) {
      Http2Stream open = http2.stream(id);
      if (open.getProperty(key) instanceof ServerStream stream) {
        stream.receive(
            Unpooled.EMPTY_BUFFER, isLast); // No service reads the trailers of a request.
      } else {
        ServerStream stream =
            new ServerStream(
                ServerConnection.this, handler, grpc, frames(), attributes, open, headers, isLast);
        open.setProperty(key, stream);
        ServerConnection.this.listener.onStream(stream);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
      ServerStream stream = http2.stream(id).getProperty(key);
      return padding + (stream == null ? data.readableBytes() : stream.receive(data, isLast));
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
        throws Http2Exception {
      frames().onSettings();
      super.onSettingsRead(ctx, settings);
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      frames().messages().onPing();
      super.onPingRead(ctx, data);
    }
  }

  private final class Streams extends Http2ConnectionAdapter {
    @Override
    public void onStreamActive(Http2Stream stream) {
      if (http2.numActiveStreams() == 1) {
        listener.onBusy(true);
      }
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
      if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
        listenerOf(stream).ifPresent(ServerStream.Listener::onRepliedEarly);
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      listenerOf(stream).ifPresent(ServerStream.Listener::onClosed);
      if (http2.numActiveStreams() == 0) {
        listener.onBusy(false);
      }
    }
  }
}
