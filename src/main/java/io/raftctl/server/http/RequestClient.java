package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.transport.grpc.ShownCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Finds out which client has sent an HTTP request.
public final class RequestClient {
  private static final String COOKIE = "raftctl-token";

  /// The user for whom a node passes on a request, in hexadecimal digits.
  private static final String USER = "Raftctl-User";

  /// Marks the requests that a node passes on.
  static final String MEMBER = "Raftctl-Member";

  /// The gateway of etcd passes headers that begin with `Grpc-Metadata-` on as metadata.
  private static final List<String> TOKEN_HEADERS =
      List.of("Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization");

  private static final Pattern PORT = Pattern.compile(":([0-9]+)$");

  private RequestClient() {}

  /// The name of the cookie with the token. Browsers send a cookie to all ports of a host, and each
  /// port may be that of another cluster, so the name contains the port.
  ///
  /// @param host the header `Host`, whose port is the one that the browser knows
  public static String cookieName(@Nullable String host) {
    Matcher port = PORT.matcher(host == null ? "" : host);
    return port.find() ? COOKIE + "-" + port.group(1) : COOKIE;
  }

  static Credentials of(Channel connection, HttpHeaders headers) {
    SSLSession session = PortTls.session(connection.pipeline());
    InetAddress address =
        connection.remoteAddress() instanceof InetSocketAddress peer ? peer.getAddress() : null;
    boolean isLocal = address != null && address.isLoopbackAddress();
    String token =
        Credentials.token(
            TOKEN_HEADERS.stream()
                .map(headers::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null));
    return new Credentials(
        ShownCertificate.name(session),
        token == null ? cookie(headers) : token,
        token == null,
        session != null || isLocal,
        user(headers),
        address);
  }

  /// The headers with which a node passes on a request. The other node checks the user again,
  /// because this one may be cut off from the last change of the users.
  public static Map<String, String> onBehalfOf(Caller caller) {
    String user = caller.permissions().user();
    return user == null
        ? Map.of(MEMBER, "1")
        : Map.of(MEMBER, "1", USER, HexFormat.of().formatHex(user.getBytes(UTF_8)));
  }

  private static @Nullable String user(HttpHeaders headers) {
    String digits = headers.get(USER);
    try {
      return digits == null ? null : new String(HexFormat.of().parseHex(digits), UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static @Nullable String cookie(HttpHeaders headers) {
    String all = headers.get(HttpHeaderNames.COOKIE);
    String name = cookieName(headers.get(HttpHeaderNames.HOST));
    return all == null
        ? null
        : ServerCookieDecoder.STRICT.decode(all).stream()
            .filter(cookie -> cookie.name().equals(name))
            .map(Cookie::value)
            .findFirst()
            .orElse(null);
  }
}
