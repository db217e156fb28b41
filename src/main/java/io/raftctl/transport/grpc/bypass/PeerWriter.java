package io.raftctl.transport.grpc.bypass;

import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the messages of the only call on a connection to a peer. grpc-java opens the call, reads
/// its replies, and ends it.
public final class PeerWriter {
  private final FrameWriter frames;
  private final Http2Connection http2;

  /// @param socket one on which grpc-java has opened the call
  public PeerWriter(Channel socket) {
    ChannelHandlerContext ctx = socket.pipeline().context(Http2ConnectionHandler.class);
    Http2ConnectionHandler handler = (Http2ConnectionHandler) ctx.handler();
    this.frames = new FrameWriter(handler, ctx);
    this.http2 = handler.connection();
  }

  /// Null if the call has ended.
  private @Nullable Http2Stream stream() {
    return http2.stream(http2.local().lastStreamCreated());
  }

  /// Whether the call is open, and nothing holds back its earlier messages.
  public boolean isReady() {
    Http2Stream open = stream();
    return open != null && frames.isReady(open);
  }

  /// Sends a message, after [#isReady].
  ///
  /// @param sent runs once the message has left, or has failed to
  public void send(Message message, Runnable sent) {
    var _ = frames.write(Objects.requireNonNull(stream()), message).addListener(_ -> sent.run());
    frames.flush();
  }
}
