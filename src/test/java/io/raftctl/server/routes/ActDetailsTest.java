package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.raftctl.node.Cancellation;
import io.raftctl.security.Tokens;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.service.Credentials;
import io.raftctl.service.budget.RequestMemory;
import org.junit.jupiter.api.Test;

class ActDetailsTest {
  private static String details(String target, String body) {
    return ActDetails.of(
        RouteRequest.of(
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, target),
                true,
                new Credentials(null, null, true),
                (_, _) -> {})
            .with(body.getBytes(UTF_8), RequestMemory.UNLIMITED, Cancellation.NEVER));
  }

  @Test
  void changedMembersAndFaultsAreNamed() {
    assertThat(
            details(
                "/v1/members",
                "{\"add\":\"4=db4:8080\",\"remove\":\"\",\"vote\":true,\"timeoutMillis\":9}"))
        .isEqualTo("{\"add\":\"4=db4:8080\"}");
    assertThat(details("/disk?full=true&token=x", "ignored")).isEqualTo("{\"full\":\"true\"}");
    assertThat(details("/v1/snapshot", "")).isEmpty();
  }

  @Test
  void newTokenIsNamedByItsId() {
    String hash = Tokens.hash("a token");
    assertThat(details("/v1/tokens", "{\"hash\":\"" + hash + "\",\"name\":\"backup\"}"))
        .isEqualTo("{\"id\":\"" + hash.substring(0, 8) + "\",\"name\":\"backup\"}");
  }

  /// A client could send the token itself in the place of its hash.
  @Test
  void secretIsNotLogged() {
    assertThat(details("/v1/tokens", "{\"hash\":\"" + Tokens.create() + "\"}")).isEmpty();
  }

  @Test
  void detailsAreOneLine() {
    assertThat(details("/v1/tokens/revoke", "{\"id\":\"a\\nb\\u0085c\\u2028d\"}"))
        .isEqualTo("{\"id\":\"a\\nb\\u0085c\\u2028d\"}");
  }
}
