package io.raftctl.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftctl.api.RequestId;
import io.raftctl.node.ForwardTag;
import io.raftctl.node.Node;
import io.raftctl.proto.v1.HistoryIdentity;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.security.Tokens;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.GreetingCodec;
import io.raftctl.transport.grpc.ShownCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads and writes the headers of gRPC that describe a [Caller].
///
/// | header | |
/// |---|---|
/// | `authorization`, `token` | an access token, or the token of a login or of a node |
/// | `raftctl-session` | any text that no other client uses, for the id of a write |
/// | `raftctl-seq` | the number of the write in its session, from 1 |
/// | `raftctl-passed-on` | another node has passed the call on |
/// | `raftctl-tag-bin` | the [ForwardTag] of a write that was passed on |
/// | `raftctl-prefix-bin` | the prefix of the keys that the client of that node may use |
/// | `raftctl-user-bin` | the user of that client; empty if it has none |
/// | `raftctl-history-bin` | the [ClusterIdentity] of the calling node |
/// | `client-api-version` | the release of a client of etcd, such as `3.6` |
/// | `hasleader` | see [LeaderRequirement] |
public final class CallHeaders {
  private static final Metadata.Key<String> AUTHORIZATION = text("authorization");
  private static final Metadata.Key<String> TOKEN = text("token");
  private static final Metadata.Key<String> SESSION = text("raftctl-session");
  private static final Metadata.Key<String> SEQUENCE = text("raftctl-seq");
  private static final Metadata.Key<String> FORWARDED = text("raftctl-passed-on");
  private static final Metadata.Key<String> API_VERSION = text("client-api-version");

  private static final Metadata.Key<String> HAS_LEADER = text("hasleader");
  private static final Metadata.Key<byte[]> PREFIX =
      Metadata.Key.of("raftctl-prefix-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<byte[]> USER =
      Metadata.Key.of("raftctl-user-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Metadata.Key<byte[]> HISTORY =
      Metadata.Key.of("raftctl-history-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Metadata.Key<byte[]> TAG =
      Metadata.Key.of("raftctl-tag-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final int TAG_BYTES = 16;

  private CallHeaders() {}

  private static Metadata.Key<String> text(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  static Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    InetAddress address =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress peer
            ? peer.getAddress()
            : null;
    boolean isLocal = address != null && address.isLoopbackAddress();
    byte[] user = headers.get(USER);
    // As in etcd, the first of several tokens counts.
    Iterable<String> tokens = headers.getAll(headers.containsKey(TOKEN) ? TOKEN : AUTHORIZATION);
    return new Credentials(
        ShownCertificate.name(session),
        Credentials.token(tokens == null ? null : tokens.iterator().next()),
        false,
        session != null || isLocal,
        user == null ? null : new String(user, UTF_8),
        address);
  }

  /// Whether the client is one of etcd 3.5 or later.
  static boolean isRecentEtcd(Metadata headers) {
    String version = headers.get(API_VERSION);
    return version != null && !version.startsWith("3.4");
  }

  static boolean requiresLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  /// The caller with the choices of the current call. Only the methods of etcd take them from
  /// headers.
  static Caller read(Caller admitted, Metadata headers) {
    if (admitted.api() == ClientApi.RAFTCTL) {
      return admitted;
    }
    Caller caller = admitted.withWriteId(writeId(headers));

    if (!headers.containsKey(FORWARDED)) {
      return caller;
    }
    byte[] prefix = headers.get(PREFIX);
    return caller.passingOn(prefix == null ? "" : new String(prefix, UTF_8)).withTag(tag(headers));
  }

  private static @Nullable ForwardTag tag(Metadata headers) {
    byte[] tag = headers.get(TAG);
    if (tag == null) {
      return null;
    }
    if (tag.length != TAG_BYTES) {
      throw RequestException.invalid("the header " + TAG.name() + " is invalid");
    }
    ByteBuffer fields = ByteBuffer.wrap(tag);
    return new ForwardTag(fields.getLong(), fields.getLong());
  }

  /// Whether the sender says that it is a node. Only its credentials can prove that.
  static boolean isFromMember(Metadata headers) {
    return headers.containsKey(HISTORY);
  }

  /// The cluster of the calling node; [ClusterIdentity#NONE] for a client.
  static ClusterIdentity history(Metadata headers) {
    byte[] history = headers.get(HISTORY);
    try {
      return history == null
          ? ClusterIdentity.NONE
          : GreetingCodec.decode(HistoryIdentity.parseFrom(history));
    } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
      throw RequestException.invalid("the header " + HISTORY.name() + " is invalid");
    }
  }

  /// The headers with which a node calls another one.
  static Metadata ofNode(Node node) {
    Metadata headers = new Metadata();
    String token = node.access().users().nodeToken();
    if (token != null) {
      headers.put(TOKEN, token);
    }
    headers.put(HISTORY, GreetingCodec.encode(node.cluster()).toByteArray());
    return headers;
  }

  /// The headers with which a node passes on the call of a client.
  public static Metadata passingOn(Node node, Caller client) {
    Metadata headers = ofNode(node);
    String user = client.permissions().user();
    if (user != null) {
      headers.put(USER, user.getBytes(UTF_8));
    }
    headers.put(FORWARDED, "1");
    headers.put(PREFIX, client.permissions().prefix().getBytes(UTF_8));
    if (client.tag() instanceof ForwardTag(long session, long term)) {
      headers.put(TAG, ByteBuffer.allocate(TAG_BYTES).putLong(session).putLong(term).array());
    }
    RequestId id = client.writeId();
    if (id != null) {
      headers.put(SESSION, HexFormat.of().toHexDigits(id.session()));
      headers.put(SEQUENCE, Long.toString(id.sequence()));
    }
    return headers;
  }

  private static @Nullable RequestId writeId(Metadata headers) {
    String session = headers.get(SESSION);
    String sequence = headers.get(SEQUENCE);
    if (session == null && sequence == null) {
      return null;
    }
    if (session == null
        || session.isEmpty()
        || sequence == null
        || !sequence.matches("0*[1-9][0-9]{0,17}")) {
      throw Status.INVALID_ARGUMENT
          .withDescription(
              "send both raftctl-session and raftctl-seq; raftctl-seq is a number from 1")
          .asRuntimeException();
    }
    // 16 hexadecimal digits are the number itself, as `raftctl outcome` takes it.
    long number =
        session.matches("[0-9a-f]{16}") ? Long.parseUnsignedLong(session, 16) : hash(session);
    return new RequestId(number, Long.parseLong(sequence));
  }

  /// A number for a name. All nodes compute the same one.
  public static long hash(String name) {
    return ByteBuffer.wrap(Tokens.sha256().digest(name.getBytes(UTF_8))).getLong();
  }
}
