package io.raftctl.api;

import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFailure;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A single HTTP request to a node: opens its connection, and reads the answer or the failure. It
/// uses TLS if the credentials have an identity.
///
/// The JDK would keep connections and reuse them, even if the other side has closed them in the
/// meantime. A request on such a connection fails after it was sent, so nobody knows whether it had
/// an effect. The JDK reads the property that prevents this only once, before the first connection
/// of the process. So this class sets the property, and opens all HTTP connections of the process.
public final class SingleRequest {
  /// The value of the header `Prefer` (RFC 7240) with which a client asks for blanks before a slow
  /// answer (docs/use/http.md).
  public static final String PREFER_BLANKS = "blanks";

  static {
    // The header `Connection: close` is not enough: the JDK keeps a connection that the other side
    // leaves open.
    System.setProperty("http.keepAlive", "false");
  }

  private SingleRequest() {}

  /// Loads the JDK's HTTP client in the background, while the command line is parsed. It connects
  /// to nothing.
  public static void prepare() {
    Runnable load =
        () -> {
          try (Socket unconnected = new Socket(Proxy.NO_PROXY)) {
            var _ = URI.create("http://127.0.0.1/").toURL().openConnection(Proxy.NO_PROXY);
            unconnected.setTcpNoDelay(true); // Creates the socket.
          } catch (IOException e) {
            // The first request reports it.
          }
        };
    Thread.ofPlatform().daemon().name("load HTTP").start(load);
  }

  /// @param address `HOST:PORT`
  /// @param path with the query
  /// @throws IllegalArgumentException if others could read the access token on its way
  public static HttpURLConnection open(String address, ClientCredentials credentials, String path)
      throws IOException {
    TlsIdentity identity = credentials.identity();
    if (identity != null) {
      // Otherwise the JDK first reads all public authorities, in a quarter of a command's time.
      HttpsURLConnection.setDefaultSSLSocketFactory(identity.context().getSocketFactory());
    }
    String scheme = identity == null ? "http://" : "https://";
    HttpURLConnection open =
        (HttpURLConnection)
            URI.create(scheme + address + path).toURL().openConnection(Proxy.NO_PROXY);
    if (identity != null && open instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(identity.context().getSocketFactory());
    }
    open.setInstanceFollowRedirects(false);
    open.setUseCaches(false);
    open.setRequestProperty("Connection", "close");
    open.setRequestProperty("User-Agent", "raftctl");
    credentials
        .tokenFor(open.getURL().getHost().replaceAll("[\\[\\]]", ""))
        .ifPresent(token -> open.setRequestProperty("Authorization", "Bearer " + token));
    return open;
  }

  /// Opens a connection for a POST of JSON.
  ///
  /// The JDK resends some requests by itself when a connection breaks, and a command would be
  /// applied twice. It never does so for a body of announced length.
  ///
  /// @param bodyBytes the length of the body, which the caller writes
  public static HttpURLConnection openPost(
      String address, ClientCredentials credentials, String path, int bodyBytes)
      throws IOException {
    HttpURLConnection open = open(address, credentials, path);
    open.setDoOutput(true);
    open.setFixedLengthStreamingMode(bodyBytes);
    open.setRequestProperty("Content-Type", "application/json");
    return open;
  }

  /// The content of the answer, whatever its status. Waits for the answer.
  public static InputStream answer(HttpURLConnection open) throws IOException {
    InputStream content =
        open.getResponseCode() < 400 ? open.getInputStream() : open.getErrorStream();
    return content == null ? InputStream.nullInputStream() : content;
  }

  private static boolean isClosed(Exception failure) {
    String message = String.valueOf(failure.getMessage());
    return message.equals("Broken pipe") || message.startsWith("Connection reset");
  }

  /// The behaviour of the node in a failed request, such as "refuses connections".
  ///
  /// @param sent whether the node may have read the request
  public static String describe(Exception failure, boolean sent, @Nullable TlsIdentity own) {
    return switch (failure) {
      case SSLException refusal -> TlsFailure.describe(refusal, own);
      case UnknownHostException _ -> "is not a known host";
      case NoRouteToHostException _ -> "cannot be reached";
      case SocketTimeoutException _ -> sent ? "does not answer" : "does not take connections";
      case ConnectException _ -> "refuses connections";
      case IOException _ when "Invalid Http response".equals(failure.getMessage()) ->
          "does not speak HTTP";
      // With TLS 1.3, the other side checks the certificate after the handshake has ended here.
      case IOException _ when own != null && isClosed(failure) ->
          "ends the connection; it may not trust " + TlsFailure.ownCertificate(own);
      default -> (sent ? "broke the connection: " : "failed: ") + failure.getMessage();
    };
  }
}
