package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.raftctl.service.Credentials;
import org.junit.jupiter.api.Test;

class RouteRequestTest {
  @Test
  void repeatedParameterHasAllItsValues() {
    String target = "/health?exclude=CORRUPT&other=1&exclude=NOSPACE";
    RouteRequest request =
        RouteRequest.of(
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target),
            true,
            new Credentials(null, null, true),
            (_, _) -> {});

    assertThat(request.query())
        .containsEntry("exclude", "CORRUPT,NOSPACE")
        .containsEntry("other", "1");
    assertThat(request.repeated()).containsExactly("exclude");
  }
}
