package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.raftctl.api.CommandSize;
import io.raftctl.lab.page.LoginPage;
import io.raftctl.node.Cancellation;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.server.EchoNode;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.http.HttpPort;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.TestAccess;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.testing.Browser;
import io.raftctl.transport.grpc.IoThread;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/// A table of routes with the login of the page, for clients without a certificate.
class RouterTest {
  private final String token = Tokens.create();

  /// For keys that begin with `app/`.
  private final String limited = Tokens.create();

  private EchoNode node;
  private Router routes;

  /// Answers with the prefix that the client may use. The parameter `revoke` revokes all tokens.
  private RouteResponse prefix(RouteRequest request, Caller caller) {
    if (request.query().containsKey("revoke")) {
      node.access = AccessTable.EMPTY;
    }
    return HttpProblems.line(200, "prefix '" + caller.permissions().prefix() + "'");
  }

  /// Parses the body, and answers with the id of the thread that has done it.
  private static CompletableFuture<RouteResponse> parse(RouteRequest request, Caller caller) {
    var _ = request.json("command");
    String thread = Long.toString(Thread.currentThread().threadId());
    return CompletableFuture.completedFuture(HttpProblems.line(200, thread));
  }

  private void writeLong(OutputStream target) throws IOException {
    target.write("before".getBytes(UTF_8));
    node.access = AccessTable.EMPTY;
    target.write("after".getBytes(UTF_8));
  }

  private List<Route> table(Login login) {
    return List.of(
        Route.blocking("GET /", null, login::show),
        Route.blocking("POST /", null, login::submit),
        Route.blocking("GET /waits", ClientRole.READ, this::prefix)
            .takesAny()
            .with(Route.Trait.WAITS),
        Route.blocking("GET /all", ClientRole.READ, this::prefix).with(Route.Trait.SHOWS_ALL_KEYS),
        Route.blocking(
            "GET /long",
            ClientRole.READ,
            (_, _) -> RouteResponse.streamed(200, "text/plain", this::writeLong)),
        Route.blocking(
            "GET /bug",
            null,
            (_, _) -> {
              throw new IllegalStateException("a bug");
            }),
        Route.of("POST /parse", null, RouterTest::parse),
        Route.blocking("* *", ClientRole.READ, this::prefix).takesAny());
  }

  @BeforeEach
  void start() {
    node = new EchoNode(new NodeId("1"));
    node.leader = new NodeId("1");
    node.access =
        AccessTable.EMPTY
            .apply(1, new AccessChange.CreateToken(tokenOf(token, "")))
            .table()
            .apply(2, new AccessChange.CreateToken(tokenOf(limited, "app/")))
            .table();
    AccessControl access = TestAccess.of(node, true);
    Login login = new Login(access, _ -> HttpProblems.line(200, "the page"), LoginPage::html);
    routes =
        new Router(
            table(login),
            access,
            List::of,
            new RequestReports(_ -> {}, _ -> OptionalLong.empty()),
            CommandSize.DEFAULT_BYTES_MAX,
            CrossOrigin.NONE);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static AccessToken tokenOf(String token, String prefix) {
    return new AccessToken(Tokens.hash(token), "", List.of("read"), prefix, 0);
  }

  private RouteResponse ask(HttpMethod method, String path, @Nullable String sent, String body) {
    return ask(new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, path), sent, body);
  }

  private RouteResponse ask(HttpRequest head, @Nullable String sent, String body) {
    CompletableFuture<RouteResponse> answer = new CompletableFuture<>();
    routes.handle(
        RouteRequest.of(head, true, new Credentials(null, sent, true), (_, _) -> {})
            .with(body.getBytes(UTF_8), RequestMemory.UNLIMITED, Cancellation.NEVER),
        answer::complete);
    return answer.join();
  }

  @ParameterizedTest
  @CsvSource({"GET, /waits, 403", "POST, /writes, 200"})
  void onlyAReadIsRefusedIfItsTokenIsRevokedWhileItWaits(String method, String path, int status) {
    assertThat(ask(HttpMethod.valueOf(method), path + "?revoke", token, "").status())
        .isEqualTo(status);
  }

  private static String text(RouteResponse answer) {
    return new String(answer.body(), UTF_8);
  }

  @Test
  void pageAsksForATokenAndKeepsItInACookie() {
    RouteResponse form = ask(HttpMethod.GET, "/", null, "");
    assertThat(form.status()).isEqualTo(403);
    assertThat(text(form)).contains("<form method=\"post\">");

    RouteResponse wrong = ask(HttpMethod.POST, "/", null, "token=%3Cb%3E");
    assertThat(text(wrong)).contains("the token is unknown or revoked").doesNotContain("<b>");
    assertThat(wrong.headers()).isEmpty();

    RouteResponse right = ask(HttpMethod.POST, "/", null, "token=+" + token + "%0A");
    assertThat(right.status()).isEqualTo(303);
    assertThat(right.headers())
        .containsEntry("Location", "/")
        .hasEntrySatisfying(
            "Set-Cookie",
            cookie ->
                assertThat(cookie)
                    .startsWith("raftctl-token=" + token + ";")
                    .contains("; Secure; HttpOnly; SameSite=Strict"));
  }

  @Test
  void signingOutDeletesTheCookie() {
    RouteResponse answer = ask(HttpMethod.POST, "/", null, "sign-out=");

    assertThat(answer.headers().get("Set-Cookie"))
        .startsWith("raftctl-token=;")
        .endsWith("Max-Age=0");
  }

  /// A node that has just started may not know the token yet.
  @Test
  void nodeThatMayLackTokensDoesNotAskForAnother() {
    node.caughtUp = false;
    RouteResponse page = ask(HttpMethod.GET, "/", Tokens.create(), "");
    assertThat(page.status()).isEqualTo(503);
    assertThat(text(page)).contains("try again").doesNotContain("<form");

    RouteResponse login = ask(HttpMethod.POST, "/", null, "token=" + Tokens.create());
    assertThat(login.status()).isEqualTo(503);
    assertThat(text(login)).contains("<form method=\"post\">", "it may not know all tokens");
  }

  @Test
  void loginKeepsTheMomentInTheAddress() throws Exception {
    try (IoThread io = new IoThread("login");
        HttpPort port =
            HttpPort.bind(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                routes,
                8,
                io,
                PortTls.none(_ -> {}));
        Browser browser = Browser.start()) {
      port.start();
      browser.open("http://127.0.0.1:" + port.port() + "/#t=7");
      browser.press("wrong", Keys.ENTER);
      browser.awaitText("[role=alert]", "the token is unknown or revoked");
      browser.press(token, Keys.ENTER);
      browser.awaitText("body", "the page");
      assertThat(browser.run("return location.hash")).isEqualTo("#t=7");
    }
  }

  /// Otherwise that page could choose the token that a browser uses here.
  @Test
  void pageOfAnotherSiteCannotLogIn() {
    HttpRequest login = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/");
    login.headers().set("Host", "n1:9090").set("Origin", "https://evil.example");
    assertThat(ask(login, null, "token=" + token).status()).isEqualTo(403);
    login.headers().set("Origin", "https://n1:9090");
    RouteResponse right = ask(login, null, "token=" + token);
    assertThat(right.status()).isEqualTo(303);
    assertThat(right.headers().get("Set-Cookie")).startsWith("raftctl-token-9090=" + token + ";");
    login.headers().set("Sec-Fetch-Site", "cross-site");
    assertThat(ask(login, null, "token=" + token).status()).isEqualTo(403);
  }

  @Test
  void revokedTokenEndsALongAnswer() throws Exception {
    RouteResponse answer = ask(HttpMethod.GET, "/long", token, "");
    ByteArrayOutputStream got = new ByteArrayOutputStream();
    assertThatThrownBy(() -> answer.writeTo(got)).hasMessage("the token is unknown or revoked");
    assertThat(got.toString(UTF_8)).isEqualTo("before");
  }

  @Test
  void tokenWithAPrefixSeesNoOtherKeys() {
    assertThat(text(ask(HttpMethod.GET, "/status", limited, ""))).isEqualTo("prefix 'app/'\n");
    for (String path : List.of("/all", "/")) {
      assertThat(ask(HttpMethod.GET, path, limited, "").status()).as(path).isEqualTo(403);
    }
    assertThat(text(ask(HttpMethod.POST, "/", null, "token=" + limited)))
        .contains("may only use keys that begin with", "and this shows all keys");
  }

  /// The calling thread also sends the heartbeats of the node.
  @ParameterizedTest
  @CsvSource({"100, true", "100000, false"})
  void onlyASmallBodyIsParsedOnTheCallingThread(int bytes, boolean isOnCallingThread) {
    String body = "{\"command\": \"" + "v".repeat(bytes) + "\"}";
    long thread = Long.parseLong(text(ask(HttpMethod.POST, "/parse", null, body)).strip());
    assertThat(thread == Thread.currentThread().threadId()).isEqualTo(isOnCallingThread);
  }

  @Test
  void largeBodyThatIsInvalidIsRefused() {
    RouteResponse answer = ask(HttpMethod.POST, "/parse", null, "v".repeat(100_000));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(text(answer)).contains("the body is not a JSON object");
  }

  @Test
  void unexpectedFailureIsAnsweredWithAnError() {
    RouteResponse answer = ask(HttpMethod.GET, "/bug", null, "");
    assertThat(answer.status()).isEqualTo(500);
    assertThat(text(answer))
        .contains("the node could not answer: java.lang.IllegalStateException: a bug");
  }
}
