package io.raftctl.transport.grpc.bypass;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.InternalMetadata;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A call with one request and one reply that reaches its service without the server of gRPC. That
/// server costs more than a put itself. Together with [PeerWriter], it gives about a sixth more
/// puts per second with 256 clients.
///
/// Only the usual case is served here: the whole request is in one frame, and is not compressed.
/// gRPC gets all other calls, so it still reports the violations of its protocol. The thread that
/// serves the connection owns this object.
public final class DirectCall<A> extends ServerCall<Object, A> {
  private static final AsciiString POST = AsciiString.of("POST");
  private static final AsciiString CONTENT_TYPE = AsciiString.of("content-type");
  private static final AsciiString GRPC = AsciiString.of("application/grpc");

  private final ServerMethodDefinition<Object, A> method;
  private final Http2Headers headers;
  private final Attributes attributes;
  private final ReplyFrames frames;
  private final Http2Stream stream;
  private @Nullable Listener<Object> listener;
  private @Nullable Message reply;
  private boolean isClosed;

  /// Tells protobuf the length, so that it needs no buffer for a stream.
  private static final class Content extends ByteBufInputStream implements KnownLength {
    Content(ByteBuf data) {
      super(data);
    }
  }

  /// @param attributes those of the connection
  DirectCall(
      ServerMethodDefinition<Object, A> method,
      Http2Headers headers,
      Attributes attributes,
      ReplyFrames frames,
      Http2Stream stream) {
    this.method = method;
    this.headers = headers;
    this.attributes = attributes;
    this.frames = frames;
    this.stream = stream;
  }

  /// Whether the first data of a call are one whole message that is not compressed.
  private static boolean isWholeMessage(ByteBuf data) {
    int length = data.readableBytes() - FrameWriter.PREFIX_BYTES;
    int start = data.readerIndex();
    return length >= 0 && data.getByte(start) == 0 && data.getInt(start + 1) == length;
  }

  /// The headers as a service takes them; null if gRPC has to check them.
  private @Nullable Metadata metadata() {
    if (!POST.contentEquals(headers.method()) || !GRPC.contentEquals(headers.get(CONTENT_TYPE))) {
      return null;
    }
    byte[][] namesAndValues = new byte[2 * headers.size()][];
    int count = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      if (Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        continue;
      }
      String name = header.getKey().toString();
      byte[] value = bytes(AsciiString.of(header.getValue()));
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        try {
          value = Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException wrongPadding) {
          return null;
        }
      }
      namesAndValues[count++] = name.getBytes(ISO_8859_1);
      namesAndValues[count++] = value;
    }
    return InternalMetadata.newMetadata(count / 2, namesAndValues);
  }

  private static byte[] bytes(AsciiString text) {
    return text.isEntireArrayUsed() ? text.array() : text.toByteArray();
  }

  /// Passes the request to the service, if this is the usual case.
  ///
  /// @param data the only data of the call
  /// @return false if gRPC has to serve the call
  boolean start(ByteBuf data) {
    Metadata known = isWholeMessage(data) ? metadata() : null;
    if (known == null) {
      return false;
    }
    Listener<Object> started = method.getServerCallHandler().startCall(this, known);
    listener = started;
    Content message = new Content(data.skipBytes(FrameWriter.PREFIX_BYTES));
    started.onMessage(method.getMethodDescriptor().parseRequest(message));
    started.onHalfClose();
    return true;
  }

  /// Tells the service that the stream is closed.
  public void release() {
    if (listener != null && isClosed) {
      listener.onComplete();
    } else if (listener != null) {
      listener.onCancel();
    }
  }

  @Override
  public void request(int count) {}

  /// The services send no headers of their own. The usual ones leave with the reply.
  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(A message) {
    reply = (Message) message;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    isClosed = true;
    frames.finish(stream, reply, status, trailers);
  }

  @Override
  public boolean isCancelled() {
    return !isClosed && stream.state() == Http2Stream.State.CLOSED;
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public MethodDescriptor<Object, A> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }
}
