package io.raftctl.server.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.RequestId;
import io.raftctl.api.Viewer;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.page.LoginPage;
import io.raftctl.server.http.HttpPort;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.testing.Await;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/// The page of a running cluster, with events and answers that the test chooses.
@Slow
@LongRun
class ScriptedPageBrowserTest {
  private static final long MINUTE = 60_000_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DRAWING_MAX = Duration.ofSeconds(20);

  private final long start = System.currentTimeMillis() * 1000 - 2 * MINUTE;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<String> writes = new CopyOnWriteArrayList<>();
  private final Deque<RouteResponse> answers = new ConcurrentLinkedDeque<>();

  /// Added to the time of the leader's election when the next reader connects.
  private volatile long movedMicros;

  /// Whether the token of the reader was revoked.
  private volatile boolean isRevoked;

  private volatile Viewer viewer = Viewer.OWNER;
  private volatile Map<String, Object> health = Map.of();

  /// The number of open streams.
  private final AtomicInteger readers = new AtomicInteger();

  private IoThread io;
  private HttpPort port;

  /// A node whose first events are two minutes old. A minute later it becomes the leader. It gives
  /// `answers` to writes, and then denies each write.
  private final Routes leader =
      new Routes() {
        @Override
        public void handle(RouteRequest request, Consumer<RouteResponse> done) {
          done.accept(
              switch (request.route()) {
                case "GET /" ->
                    isRevoked
                        ? page(403, LoginPage.html(""))
                        : page(200, ClusterPage.live("test", viewer, false, false, TIMEOUT));
                case "GET /v1/events" ->
                    RouteResponse.streamed(200, "text/event-stream", this::writeEvents);
                case "GET /v1/health" -> RouteResponse.ok(health);
                case "GET /v1/keys" ->
                    RouteResponse.ok(Map.of("appliedIndex", 0, "count", 0, "keys", List.of()));
                default -> answer(request);
              });
        }

        private RouteResponse page(int status, String html) {
          return new RouteResponse(status, "text/html; charset=utf-8", html.getBytes(UTF_8));
        }

        private RouteResponse answer(RouteRequest write) {
          writes.add(new String(write.body(), UTF_8));
          RouteResponse next = answers.poll();
          return next == null ? error(403, "denied") : next;
        }

        private void writeEvents(OutputStream target) throws IOException {
          long elected = start + MINUTE + movedMicros;
          readers.incrementAndGet();
          try {
            target.write(EventText.of(List.of(state(start, "follower", 1)), start));
            target.write(EventText.of(List.of(state(elected, "leader", 2)), elected));
            while (!isRevoked && !stopped.await(100, TimeUnit.MILLISECONDS)) {
              target.write(EventText.of(List.of(), System.currentTimeMillis() * 1000));
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            readers.decrementAndGet();
          }
        }
      };

  private static RouteResponse error(int status, String code) {
    return RouteResponse.json(
        status, "{\"code\":\"%s\",\"message\":\"no\",\"hint\":\"hint\"}".formatted(code));
  }

  private static JsonObject state(long at, String role, int term) throws IOException {
    String now =
        """
        {'up':true,'role':'%s','term':%d,'leader':'1','votes':['1'],'voters':['1'],
        'last':7,'commit':7}\
        """
            .formatted(role, term);
    try {
      return JsonParser.object()
          .from("{'at':%d,'node':'1','now':%s}".formatted(at, now).replace('\'', '"'));
    } catch (JsonParserException e) {
      throw new IOException(e);
    }
  }

  @BeforeEach
  void serve() throws IOException {
    io = new IoThread("page");
    port =
        HttpPort.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            leader,
            8,
            io,
            PortTls.none(_ -> {}));
    port.start();
  }

  @AfterEach
  void stop() {
    stopped.countDown();
    port.close();
    io.close();
  }

  @Test
  void linkLeadsToItsMomentAlthoughEarlierEventsArriveFirst() {
    try (Browser browser = Browser.start()) {
      browser.open(
          "http://127.0.0.1:%d/#t=%.6f".formatted(port.port(), (start + 1.5 * MINUTE) / 1e6));
      Await.until(
          "the page shows the moment",
          DRAWING_MAX,
          () -> browser.run("return !player.follows && Math.round(player.time / 1e6)").equals(90L));
      browser.awaitText("#bodies", "term 2");
    }
  }

  @Test
  void linkLeadsToItsEventAlthoughItsTimeHasMoved() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      // At first the page stands at the election itself, and there is no earlier event.
      Await.until(
          "the page has passed the election",
          () -> browser.run("return player.time > " + MINUTE).equals(true));
      browser.press(Keys.ARROW_LEFT);
      Await.until(
          "the address contains the moment",
          () -> browser.run("return location.hash.includes('t=')").equals(true));
      String link = (String) browser.run("return location.href");

      movedMicros = 140_000;
      browser.open("about:blank"); // Otherwise the browser would not load the page again.
      browser.open(link + "."); // Mail programs take the full stop after a link for a part of it.
      Await.until(
          "the page shows the event",
          DRAWING_MAX,
          () -> browser.run("return !player.follows && player.time").equals(MINUTE + movedMicros));
      browser.awaitText("#card", "Node 1 is the leader of term 2");
    }
  }

  /// Otherwise six tabs would take all connections that a browser allows to one address.
  @Test
  void pageHasNoConnectionWhileItIsHidden() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");

      setHidden(browser, true);
      Await.until("the stream ends", () -> readers.get() == 0);
      browser.awaitText("#sentence", "Connecting to the nodes");

      setHidden(browser, false);
      browser.awaitText("#sentence", "writes work");
      assertThat(readers).hasValue(1);
    }
  }

  /// Makes the page believe that its tab was left or chosen.
  private static void setHidden(Browser browser, boolean hidden) {
    browser.run(
        "Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true});"
            + " document.dispatchEvent(new Event('visibilitychange'))",
        hidden);
  }

  /// The page was hidden and shown twice, and each time checks whether the server still has it.
  @Test
  void failureOfAnEarlierCheckDoesNotEndTheStream() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");
      browser.run(
          "window.sent = []; window.fetch = path =>"
              + " new Promise((answer, fail) => path === '.' && sent.push({answer, fail}))");
      for (boolean hidden : new boolean[] {true, false, true, false}) {
        setHidden(browser, hidden);
      }
      browser.run("sent[1].answer(new Response('', {status: 503}))");
      Await.until(
          "the page has a stream", () -> browser.run("return source.isBehind").equals(false));

      browser.run("sent[0].fail(new Error('timeout'))");
      assertThat(browser.run("return source.isLost")).isEqualTo(false);
    }
  }

  @Test
  void pageAsksForAnotherTokenWhenItsTokenWasRevoked() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/#on=n1");
      browser.awaitText("#sentence", "writes work");
      isRevoked = true;
      browser.awaitText("h1", "The web UI needs an access token");
      assertThat(browser.run("return location.hash")).isEqualTo("#on=n1");
    }
  }

  @Test
  void deniedWriteNamesItsExitCode() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");
      browser.press("w");
      browser.press("put x 1", Keys.ENTER);
      browser.awaitText("#card", "“put x 1” had no effect");
      browser.awaitText("#card", "Exit code 5");
    }
  }

  /// Nodes send `not-leader` with the status 421, after which the browser itself asks again.
  @ParameterizedTest
  @CsvSource({"not-leader, choose the leader", "unavailable, hint"})
  void refusedWriteIsNotRepeated(String code, String hint) {
    answers.add(error(503, code));
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");

      browser.press("w");
      browser.press("put x 1", Keys.ENTER);

      browser.awaitText("#answer", "“put x 1” to node 1: No; " + hint);
      assertThat(writes).hasSize(1);
    }
  }

  @Test
  void unknownWriteNamesTheCommandThatFindsItsOutcome() throws Exception {
    answers.add(error(504, "indeterminate"));
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");
      browser.press("w");
      browser.press("put x 1", Keys.ENTER);
      browser.awaitText("#answer", "No; 'raftctl outcome ");
      assertThat(writes).hasSize(1);
      JsonObject write = JsonParser.object().from(writes.getFirst());
      RequestId id = RequestId.parse(write.getString("requestId"));
      assertThat(write.getLong("since")).isEqualTo(7);
      browser.awaitText("#answer", "'raftctl outcome " + id + " --since 7' tells");
    }
  }

  @Test
  void findingsOverruleTheEventsWhileTheyLast() {
    health =
        Map.of(
            "writesWork",
            false,
            "summary",
            "Writes do not work.",
            "findings",
            List.of(Map.of("evidence", "<b>An alarm.", "remedy", "Disarm it.")));
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "Writes do not work");
      browser.awaitText("#findings", "<b>An alarm.");
      browser.awaitText("#findings", "Disarm it.");
      health = Map.of();
      browser.awaitText("#sentence", "writes work");
    }
  }

  @Test
  void readerCannotWriteAndCanSignOut() {
    viewer = new Viewer(false, false, true);
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");
      assertThat(browser.run("return byId('send').disabled")).isEqualTo(true);

      browser.driver().findElement(By.xpath("//button[.='Sign out']")).click();
      Await.until("the page signs out", () -> writes.equals(List.of("sign-out=")));
    }
  }

  @Test
  void secondLinkInTheSameTabIsFollowed() {
    try (Browser browser = Browser.start()) {
      for (int seconds : new int[] {90, 30}) {
        browser.open("http://127.0.0.1:%d/#t=%.6f".formatted(port.port(), start / 1e6 + seconds));
        browser.awaitText("#bodies", seconds < 60 ? "term 1" : "term 2");
      }
    }
  }

  @Test
  void longCommandDoesNotWidenThePage() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port.port() + "/");
      browser.awaitText("#sentence", "writes work");
      browser.run("submit('put big ' + '😀'.repeat(2000))");
      browser.awaitText("#answer", "😀…” to node 1");

      assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
          .isEqualTo(true);
    }
  }
}
