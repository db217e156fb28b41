package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.raftctl.api.ErrorCode;
import io.raftctl.service.RequestException;
import java.util.Arrays;
import java.util.List;

/// Begins TLS on a connection if its first byte is that of TLS. Refuses TLS or plain text if the
/// port does not accept it.
@SuppressWarnings("FutureReturnValueIgnored") // If a close fails, the connection is closed already.
final class TlsGate extends ByteToMessageDecoder {
  /// The first byte of each TLS connection.
  private static final byte HANDSHAKE = 22;

  /// The first byte of a client that ends its attempt before the handshake.
  private static final byte ALERT = 21;

  /// The first bytes of each HTTP/2 connection. No method of HTTP/1.1 begins with them.
  private static final byte[] HTTP2 = "PRI".getBytes(US_ASCII);

  private static final String NO_PLAIN_TEXT = "this node speaks TLS only";
  private static final String HINT = "give --secret-file or --tls-ca, or use https";

  private final PortTls tls;
  private final boolean hasHttp2;
  private boolean refused;

  /// @param hasHttp2 whether the port serves HTTP/2 beside HTTP/1.1
  TlsGate(PortTls tls, boolean hasHttp2) {
    this.hasHttp2 = hasHttp2;
    this.tls = tls;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (refused) {
      in.skipBytes(in.readableBytes());
      return;
    }
    byte first = in.getByte(in.readerIndex());
    boolean handshake = first == HANDSHAKE;
    if (handshake && tls.acceptsTls()) {
      ctx.pipeline().addAfter(ctx.name(), null, tls.handler(ctx, hasHttp2));
      ctx.pipeline().remove(this); // This passes on the bytes that were kept.
    } else if (!handshake && tls.acceptsPlainText()) {
      ctx.pipeline().remove(this);
    } else if (first == ALERT) {
      in.skipBytes(in.readableBytes());
      ctx.close();
    } else if (handshake) {
      tls.refused(ctx.channel(), "it uses TLS, and this node speaks plain text only");
      // A TLS client cannot read this answer. It only sees that the node does not use TLS.
      refuse(ctx, in, http("this node speaks plain text only", "use http"));
    } else if (in.readableBytes() >= HTTP2.length || first != HTTP2[0]) {
      tls.refused(ctx.channel(), "it uses plain text, and " + NO_PLAIN_TEXT);
      refuse(ctx, in, isHttp2(in) ? http2() : http(NO_PLAIN_TEXT, HINT));
    }
  }

  private static boolean isHttp2(ByteBuf in) {
    byte[] first = new byte[Math.min(in.readableBytes(), HTTP2.length)];
    in.getBytes(in.readerIndex(), first);
    return Arrays.equals(first, HTTP2);
  }

  private void refuse(ChannelHandlerContext ctx, ByteBuf in, ByteBuf answer) {
    refused = true;
    in.skipBytes(in.readableBytes());
    LastAnswer.closeAfter(ctx.channel());
    ctx.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
  }

  private static ByteBuf http(String message, String hint) {
    byte[] body = HttpProblems.json(new RequestException(ErrorCode.DENIED, message, hint)).body();
    String head =
        "HTTP/1.1 403 Forbidden\r\nContent-Type: application/json\r\nConnection: close\r\n"
            + "Content-Length: "
            + body.length
            + "\r\n\r\n";
    return Unpooled.wrappedBuffer(head.getBytes(UTF_8), body);
  }

  /// The two frames with which a server of HTTP/2 refuses a connection: empty settings, and the
  /// reason (RFC 9113, §6.8).
  private static ByteBuf http2() {
    byte[] reason = (NO_PLAIN_TEXT + "; " + HINT).getBytes(UTF_8);
    return Unpooled.buffer()
        .writeMedium(0)
        .writeByte(4) // SETTINGS
        .writeByte(0)
        .writeInt(0)
        .writeMedium(2 * Integer.BYTES + reason.length)
        .writeByte(7) // GOAWAY
        .writeByte(0)
        .writeInt(0)
        .writeInt(Integer.MAX_VALUE) // The last stream id. Clients would retry later streams.
        .writeInt(0xc) // INADEQUATE_SECURITY
        .writeBytes(reason);
  }
}
