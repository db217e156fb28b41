package io.raftctl.client.wire;

import io.raftctl.api.SingleRequest;
import io.raftctl.security.TlsFailure;
import io.raftctl.security.Tokens;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One HTTP request and its result, which tells whether the other side can have read the request.
///
/// It runs on a thread of its own, so that its caller can leave at the deadline, whatever blocks: a
/// name that is not resolved, a host that drops packets, or a node that accepts the connection and
/// then answers slowly or not at all.
public final class Exchange {
  /// The end of an exchange.
  public sealed interface Result {
    /// The other side answered.
    record Answered(int status, byte[] body) implements Result {}

    /// The other side cannot have read the whole request.
    record Unsent(String reason) implements Result {}

    /// The other side may have read the request, but no complete answer arrived.
    record Lost(String reason) implements Result {}

    /// One side does not trust the certificate of the other one, or the connection, so no request
    /// was read.
    record Distrusted(String reason, String hint) implements Result {}
  }

  private enum Stage {
    UNSENT,
    SENT,
    GIVEN_UP
  }

  /// The time limit for connecting. It is short, because other hosts may have to be tried.
  private static final Duration CONNECT_MAX = Duration.ofSeconds(1);

  private static final int CHUNK_BYTES = 64 << 10;

  /// The largest answer. There are several copies of it while it is read, so it may take only a
  /// part of the heap.
  private static final int ANSWER_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 16 << 20, 1 << 30);

  private final Endpoint endpoint;
  private final String path;
  private final byte @Nullable [] body;
  private final Deadline deadline;
  private final CompletableFuture<Result> result = new CompletableFuture<>();

  /// Leaves UNSENT once: to SENT before the byte that completes the request is written, or to
  /// GIVEN_UP when the caller has left. In that case this byte is never written.
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.UNSENT);

  private volatile @Nullable HttpURLConnection connection;

  /// The time at which the other side last sent a part of its answer, or else the start of the
  /// exchange.
  private volatile long lastReceivedNanos = System.nanoTime();

  private volatile boolean answering;
  private volatile boolean cutShort;

  private Exchange(Endpoint endpoint, String path, byte @Nullable [] body, Deadline deadline) {
    this.endpoint = endpoint;
    this.path = path;
    this.body = body;
    this.deadline = deadline;
  }

  /// Starts a POST of JSON, or a GET if there is no body.
  public static Exchange start(
      Endpoint endpoint, String path, byte @Nullable [] body, Deadline deadline) {
    Exchange exchange = new Exchange(endpoint, path, body, deadline);
    Thread.ofPlatform().daemon().name("exchange with " + endpoint).start(exchange::run);
    return exchange;
  }

  public CompletableFuture<Result> result() {
    return result;
  }

  /// Waits for the end, at most until the deadline.
  public Result await() {
    // Counted from the start of the exchange, which may lie a little back on a busy machine.
    return await(Duration.ofNanos(deadline.nanos() - lastReceivedNanos));
  }

  /// The same, but no longer than `silence` after the other side last sent a part of its answer. So
  /// a node that keeps sending a long answer has until the deadline, and a frozen node has only
  /// `silence`.
  public Result await(Duration silence) {
    try {
      while (!deadline.isOver()) {
        long left = lastReceivedNanos + silence.toNanos() - System.nanoTime();
        if (left <= 0) {
          break;
        }
        try {
          return result.get(Math.min(left, deadline.remaining().toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          // Some of the answer may have come meanwhile.
        }
      }
      cutShort = answering && deadline.isOver();
      return giveUp("no answer from " + endpoint + " in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return giveUp("interrupted");
    } catch (ExecutionException e) {
      return giveUp(String.valueOf(e.getMessage()));
    }
  }

  /// Whether [#await] ended at the deadline while the other side was still sending its answer.
  public boolean isCutShort() {
    return cutShort;
  }

  /// Ends the exchange now. The result shows whether the request can have been read.
  public Result giveUp(String reason) {
    boolean unsent = stage.compareAndSet(Stage.UNSENT, Stage.GIVEN_UP);
    HttpURLConnection open = connection;
    if (open != null && answering) {
      // While a part of the answer is awaited, the JDK may hold a lock that this needs.
      Thread.ofPlatform().daemon().name("end of exchange").start(() -> disconnect(open));
    } else if (open != null) {
      disconnect(open);
    }
    return unsent ? new Result.Unsent(reason) : new Result.Lost(reason);
  }

  /// Closes the connection of another thread. If that thread closes it at the same moment, the JDK
  /// throws a NullPointerException.
  public static void disconnect(HttpURLConnection open) {
    try {
      open.disconnect();
    } catch (NullPointerException e) {
      // The connection is closed already.
    }
  }

  private void run() {
    try {
      result.complete(exchange());
    } catch (IOException | RuntimeException e) {
      boolean sent = stage.get() == Stage.SENT;
      String reason = endpoint + " " + SingleRequest.describe(e, sent);
      SSLException failure = TlsFailure.in(e);
      if (failure != null && TlsFailure.isPlainText(failure)) {
        result.complete(
            new Result.Distrusted(
                reason, "connect without TLS: leave out --tls-ca and RAFTCTL_TLS_CA"));
      } else if (TlsFailure.isDistrust(e)) {
        result.complete(new Result.Distrusted(reason, "'raftctl cert ls' lists certificates"));
      } else {
        result.complete(sent ? new Result.Lost(reason) : new Result.Unsent(reason));
      }
    }
  }

  private Result exchange() throws IOException {
    Result.Distrusted exposure = exposure(endpoint);
    if (exposure != null) {
      return exposure;
    }
    HttpURLConnection open =
        body == null
            ? SingleRequest.open(endpoint.toString(), path)
            : SingleRequest.openPost(endpoint.toString(), path, body.length);
    connection = open;
    open.setConnectTimeout(millis(deadline.atMost(CONNECT_MAX)));
    open.setReadTimeout(millis(deadline));
    open.setRequestProperty("Accept", "application/json");
    open.setRequestProperty("Prefer", SingleRequest.PREFER_BLANKS); // Shows that the node works.
    open.connect();
    if (!(body == null ? mayComplete() : send(open, body))) {
      return new Result.Unsent("given up");
    }
    int status = open.getResponseCode();
    received();
    return new Result.Answered(status, read(SingleRequest.answer(open)));
  }

  /// The refusal to send the access token in plain text; null if nobody else can read it.
  public static Result.@Nullable Distrusted exposure(Endpoint endpoint) {
    return Tokens.isExposedTo(endpoint.host())
        ? new Result.Distrusted(
            endpoint + " would get the token in plain text", "use TLS, with --tls-ca")
        : null;
  }

  /// Writes the body; false if the exchange was given up before the last byte.
  private boolean send(HttpURLConnection open, byte[] body) throws IOException {
    try (OutputStream out = open.getOutputStream()) {
      int last = Math.max(0, (body.length - 1) / CHUNK_BYTES * CHUNK_BYTES);
      for (int at = 0; at < last; at += CHUNK_BYTES) {
        out.write(body, at, CHUNK_BYTES);
        out.write(body, at, 0); // Throws the error of the previous write.
      }
      if (!mayComplete()) {
        return false;
      }
      out.write(body, last, body.length - last);
      return true;
    }
  }

  private boolean mayComplete() {
    return stage.compareAndSet(Stage.UNSENT, Stage.SENT);
  }

  private void received() {
    lastReceivedNanos = System.nanoTime();
    answering = true;
  }

  private byte[] read(InputStream answer) throws IOException {
    try (answer) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      byte[] part = new byte[CHUNK_BYTES];
      for (int count = answer.read(part); count >= 0; count = answer.read(part)) {
        received();
        bytes.write(part, 0, count);
        if (bytes.size() > ANSWER_BYTES_MAX) {
          throw new IOException(
              "its answer has more than %d bytes; RAFTCTL_JAVA_OPTS=-Xmx4g gives more room"
                  .formatted(ANSWER_BYTES_MAX));
        }
      }
      return bytes.toByteArray();
    }
  }

  /// At least 1, because 0 means no limit for the JDK.
  private static int millis(Deadline deadline) {
    return Math.clamp(deadline.remaining().toMillis(), 1, Integer.MAX_VALUE);
  }
}
