package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.Address;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// A client port with scripted reactions: it reads a whole request, and then answers, closes the
/// connection, or keeps it open without an answer.
public final class ScriptedNode implements AutoCloseable {
  /// @param target method and path, such as `POST /v1/submit`
  /// @param body the first object of the body; empty if the request has no body
  public record Request(String target, JsonObject body) {}

  /// The node's reaction to a request.
  public sealed interface Reply {
    record Json(int status, String body) implements Reply {}

    record Bytes(String bytes) implements Reply {}

    /// A response that begins at once, sends a blank from time to time, and ends after `time`.
    record Working(Duration time, String body) implements Reply {}

    /// A response that begins and never continues.
    record Frozen() implements Reply {}

    /// The same, after the first part of the body.
    record Unfinished(String body) implements Reply {}

    /// The same, but another part follows once the latch is open.
    record Continued(String first, CountDownLatch latch, String second) implements Reply {}

    /// Connects a client of gRPC with this port, because a node serves both protocols on one.
    record Tunnel(int port) implements Reply {}

    record Close() implements Reply {}

    record Silence() implements Reply {}
  }

  /// The target with which a connection of gRPC begins.
  public static final String GRPC = "PRI *";

  private static final long BLANK_MILLIS = 100;

  private final ServerSocket server;
  private final Function<Request, Reply> script;
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final List<Socket> open = new CopyOnWriteArrayList<>();

  private ScriptedNode(ServerSocket server, Function<Request, Reply> script) {
    this.script = script;
    this.server = server;
    Thread.ofVirtual().start(this::accept);
  }

  public static ScriptedNode start(Function<Request, Reply> script) throws IOException {
    return start(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), script);
  }

  /// @param server takes the connections; closed with the node
  public static ScriptedNode start(ServerSocket server, Function<Request, Reply> script) {
    return new ScriptedNode(server, script);
  }

  /// A leader with scripted answers to commands and reads.
  public static ScriptedNode leader(Function<Request, Reply> script) throws IOException {
    return start(request ->
        request.target().equals("GET /v1/status")
            ? status("1", "leader", 1, "1")
            : script.apply(request));
  }

  public static Reply status(String id, String role, long term, String leader) {
    String known = leader == null ? "null" : "\"" + leader + "\"";
    return new Reply.Json(
        200,
        """
        {"cluster":"c","id":"%s","role":"%s","term":%d,"leader":%s,"commitIndex":3}\
        """
            .formatted(id, role, term, known));
  }

  public static Reply done(String reply) {
    return new Reply.Json(
        200,
        """
        {"index":7,"term":2,"requestId":"x","ok":true,"reply":"%s"}\
        """
            .formatted(reply));
  }

  public static Reply error(int status, String code) {
    return new Reply.Json(
        status,
        """
        {"code":"%s","message":"it is %s","hint":"do better"}\
        """
            .formatted(code, code));
  }

  public static Reply notLeader(Address leader) {
    return new Reply.Json(
        421,
        """
        {"code":"not-leader","message":"node 1 leads","hint":"","leader":"1","leaderAddress":"%s"}\
        """
            .formatted(leader));
  }

  public Address endpoint() {
    return new Address("127.0.0.1", server.getLocalPort());
  }

  /// How many requests of this target have been read whole.
  public long count(String target) {
    return requests.stream().filter(request -> request.target().equals(target)).count();
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        open.add(socket);
        Thread.ofVirtual().start(() -> serve(socket));
      }
    } catch (IOException e) {
      // Closed: the test is over.
    }
  }

  private void serve(Socket socket) {
    try {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      Request request = read(in);
      requests.add(request);
      OutputStream out = socket.getOutputStream();
      switch (script.apply(request)) {
        case Reply.Json(int status, String body) -> {
          byte[] bytes = body.getBytes(UTF_8);
          String head =
              "HTTP/1.1 %d Told\r\nContent-Type: application/json\r\n".formatted(status)
                  + "Connection: close\r\nContent-Length: "
                  + bytes.length;
          out.write((head + "\r\n\r\n").getBytes(UTF_8));
          out.write(bytes);
          socket.close();
        }
        case Reply.Bytes(String bytes) -> {
          out.write(bytes.getBytes(UTF_8));
          socket.close();
        }
        case Reply.Working(Duration time, String body) -> {
          out.write("HTTP/1.1 200 Told\r\n\r\n".getBytes(UTF_8));
          for (long left = time.toMillis(); left > 0; left -= BLANK_MILLIS) {
            LockSupport.parkNanos(BLANK_MILLIS * 1_000_000);
            out.write(' ');
          }
          out.write(body.getBytes(UTF_8));
          socket.close();
        }
        case Reply.Frozen() -> out.write("HTTP/1.1 200 Told\r\n\r\n ".getBytes(UTF_8));
        case Reply.Unfinished(String body) ->
            out.write(("HTTP/1.1 200 Told\r\n\r\n" + body).getBytes(UTF_8));
        case Reply.Continued(String first, CountDownLatch latch, String second) -> {
          out.write(("HTTP/1.1 200 Told\r\n\r\n" + first).getBytes(UTF_8));
          latch.await();
          out.write(second.getBytes(UTF_8));
        }
        case Reply.Tunnel(int port) -> tunnel(in, socket, port);
        case Reply.Close() -> socket.close();
        case Reply.Silence() -> {} // The socket stays open until the test is over.
      }
    } catch (IOException | JsonParserException e) {
      // The client has closed the connection.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void tunnel(InputStream in, Socket client, int port) throws IOException {
    Socket other = new Socket(server.getInetAddress(), port);
    open.add(other);
    other.getOutputStream().write((GRPC + " HTTP/2.0\r\n\r\n").getBytes(UTF_8));
    InputStream answers = other.getInputStream();
    Thread.ofVirtual().start(() -> copy(answers, client));
    copy(in, other);
  }

  private static void copy(InputStream from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  private static Request read(InputStream in) throws IOException, JsonParserException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("ended early");
      }
      head.append((char) next);
    }
    int length = 0;
    for (String line : head.toString().split("\r\n")) {
      if (line.startsWith("Content-Length: ")) {
        length = Integer.parseInt(line.substring("Content-Length: ".length()));
      }
    }
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new IOException("ended early");
    }
    String target = head.substring(0, head.indexOf(" HTTP/"));
    String first = new String(body, UTF_8).replaceFirst("(?s)\\}\\{.*", "}"); // A watch sends two.
    JsonObject json = length == 0 ? new JsonObject() : JsonParser.object().from(first);
    return new Request(target, json);
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : open) {
      socket.close();
    }
  }
}
