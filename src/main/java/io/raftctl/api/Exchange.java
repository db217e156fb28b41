package io.raftctl.api;

import com.grack.nanojson.JsonObject;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One HTTP request to a node, on a connection of its own. Its result tells whether the node can
/// have read the request.
///
/// It runs on a thread of its own, so that its caller can leave at the deadline, whatever blocks: a
/// name that is not resolved, a host that drops packets, or a node that accepts the connection and
/// then answers slowly or not at all.
public final class Exchange {
  /// The end of an exchange.
  public sealed interface Result {}

  /// @param body the whole answer, unless there is a stream
  /// @param stream the answer to [#stream] if its status is 200. The caller reads and closes it
  public record Answered(int status, byte[] body, @Nullable InputStream stream) implements Result {
    public Answered(int status, byte[] body) {
      this(status, body, null);
    }
  }

  /// No complete answer has arrived.
  ///
  /// @param problem UNAVAILABLE if the node cannot have read the whole request, INDETERMINATE if it
  ///   may have, and DENIED if one side does not trust the other one or the connection
  public record Failed(Problem problem) implements Result {}

  private enum Stage {
    UNSENT,
    SENT,
    GIVEN_UP
  }

  /// The time limit for connecting. It is short, because other hosts may have to be tried.
  private static final Duration CONNECT_MAX = Duration.ofSeconds(1);

  /// Idle threads are reused, because starting one costs a tenth of a short request.
  public static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("exchange").factory());

  private static final int CHUNK_BYTES = 64 << 10;

  /// The largest answer. There are several copies of it while it is read, so it may take only a
  /// part of the heap.
  private static final int ANSWER_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 16 << 20, 1 << 30);

  private final Address node;
  private final ClientCredentials credentials;
  private final String path;
  private final byte @Nullable [] body;
  private final Deadline deadline;
  private final CompletableFuture<Result> result = new CompletableFuture<>();

  /// Changes from UNSENT to SENT before the byte that completes the request is written, or to
  /// GIVEN_UP when the caller has left. In that case this byte is never written. A request whose
  /// login was refused is UNSENT again.
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.UNSENT);

  private volatile @Nullable HttpURLConnection connection;

  /// The time at which the other side last sent a part of its answer, or else the start of the
  /// exchange.
  private volatile long lastReceivedNanos = System.nanoTime();

  private volatile boolean answering;
  private volatile boolean cutShort;
  private volatile boolean tooLarge;

  // Both are set before the start.
  private Map<String, String> headers = Map.of();
  private boolean streams;

  /// Prepares a POST of JSON, or a GET if there is no body.
  public Exchange(
      Address node,
      ClientCredentials credentials,
      String path,
      byte @Nullable [] body,
      Deadline deadline) {
    this.node = node;
    this.credentials = credentials;
    this.path = path;
    this.body = body;
    this.deadline = deadline;
  }

  public Exchange withHeaders(Map<String, String> further) {
    headers = further;
    return this;
  }

  /// Starts an exchange whose answer is read while it arrives. The time until the deadline applies
  /// again to each read.
  public Exchange stream() {
    streams = true;
    return start();
  }

  public Exchange start() {
    THREADS.execute(this::run);
    return this;
  }

  /// Once it is cancelled, an incomplete request is never completed.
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
    while (!result.isDone()) {
      if (Thread.currentThread().isInterrupted()) {
        return giveUp("interrupted");
      }
      long quietNanos = lastReceivedNanos + silence.toNanos() - System.nanoTime();
      if (deadline.isOver() || quietNanos <= 0) {
        cutShort = answering && deadline.isOver();
        return giveUp("no answer from " + node + " in time");
      }
      var _ = endsWithin(Duration.ofNanos(quietNanos));
    }
    return result.isCancelled() ? giveUp("cancelled") : result.join();
  }

  /// Waits for the end, at most for `time` and until the deadline or an interrupt. The exchange
  /// goes on.
  public boolean endsWithin(Duration time) {
    try {
      var _ = result.get(deadline.atMost(time).remaining().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | CancellationException e) {
      // The result is still missing.
    }
    return result.isDone();
  }

  /// Whether [#await] ended at the deadline while the other side was still sending its answer.
  public boolean isCutShort() {
    return cutShort;
  }

  /// Whether the exchange has failed because the answer does not fit into this process.
  public boolean isTooLarge() {
    return tooLarge;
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
    return failed(reason, !unsent);
  }

  private static Failed failed(String reason, boolean sent) {
    return new Failed(
        new Problem(sent ? ErrorCode.INDETERMINATE : ErrorCode.UNAVAILABLE, reason, ""));
  }

  /// Closes the connection of another thread. If that thread closes it at the same moment, the JDK
  /// throws a NullPointerException.
  private static void disconnect(HttpURLConnection open) {
    try {
      open.disconnect();
    } catch (NullPointerException e) {
      // The connection is closed already.
    }
  }

  private void run() {
    try {
      Problem exposure = exposure(node.host(), node, credentials);
      result.complete(exposure == null ? exchangeWithLogin() : new Failed(exposure));
    } catch (IOException | RuntimeException e) {
      boolean sent = stage.get() == Stage.SENT;
      String reason = node + " " + SingleRequest.describe(e, sent, credentials.identity());
      SSLException failure = TlsFailure.in(e);
      String distrust =
          failure != null && TlsFailure.isPlainText(failure)
              ? "connect without TLS: leave out --secret-file, --tls-ca and their variables"
              : TlsFailure.isDistrust(e) ? "'raftctl cert ls' lists certificates" : null;
      result.complete(
          distrust == null
              ? failed(reason, sent)
              : new Failed(new Problem(ErrorCode.DENIED, reason, distrust)));
    }
  }

  /// A node refuses an expired login before it reads the request, so the request can be repeated.
  private Result exchangeWithLogin() throws IOException {
    Result first = exchange();
    if (first instanceof Answered answer && refusesLogin(answer)) {
      stage.set(Stage.UNSENT);
      return credentials.logIn().getAsBoolean() && !deadline.isOver() ? exchange() : first;
    }
    return first;
  }

  private static boolean refusesLogin(Answered answer) {
    JsonObject json = answer.status() == 403 ? Json.object(answer.body()) : null;
    Problem problem = json == null ? null : Problem.fromJson(json);
    return answer.status() == 401 // From the gateway.
        || (problem != null && problem.etcdError() == EtcdError.INVALID_LOGIN);
  }

  private Result exchange() throws IOException {
    HttpURLConnection open =
        body == null
            ? SingleRequest.open(node.toString(), credentials, path)
            : SingleRequest.openPost(node.toString(), credentials, path, body.length);
    connection = open;
    headers.forEach(open::setRequestProperty);
    open.setConnectTimeout(millis(deadline.atMost(CONNECT_MAX)));
    open.setReadTimeout(millis(deadline));
    if (!streams) {
      open.setRequestProperty("Accept", "application/json");
      open.setRequestProperty("Prefer", SingleRequest.PREFER_BLANKS); // Shows that the node works.
    }
    open.connect();
    if (!(body == null ? mayComplete() : send(open, body))) {
      return failed("given up", false);
    }
    int status = open.getResponseCode();
    received();
    InputStream answer = SingleRequest.answer(open);
    return streams && status == 200
        ? new Answered(status, new byte[0], answer)
        : new Answered(status, read(answer));
  }

  /// The refusal to send the access token to a host in plain text; null if nobody else can read it.
  ///
  /// @param host the host of `node`, or the IP address that it stands for
  public static @Nullable Problem exposure(
      String host, Address node, ClientCredentials credentials) {
    return credentials.isExposedTo(host)
        ? new Problem(
            ErrorCode.DENIED, node + " would get the token in plain text", "use TLS, with --tls-ca")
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
    return !result.isCancelled() && stage.compareAndSet(Stage.UNSENT, Stage.SENT);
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
          tooLarge = true;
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
