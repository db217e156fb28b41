package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftctl.service.Credentials;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestClientTest {
  private static Credentials client(HttpHeaders headers) {
    return RequestClient.of(new EmbeddedChannel(), headers);
  }

  /// A browser sends the cookies of all ports of a host.
  @ParameterizedTest
  @CsvSource({"n1:9090, one", "n1:9091, other", "[::1]:9091, other", "n1, none", "n1:9092,"})
  void cookieCountsOnlyAtThePortThatSetIt(String host, String token) {
    HttpHeaders headers = new DefaultHttpHeaders().set("Host", host);
    headers.set("Cookie", "raftctl-token-9090=one; raftctl-token=none; raftctl-token-9091=other");
    assertThat(client(headers).token()).isEqualTo(token);
    assertThat(client(headers).isCookie()).isTrue();
  }

  @Test
  void headerCountsInPlaceOfTheCookie() {
    HttpHeaders headers = new DefaultHttpHeaders().set("Cookie", "raftctl-token=cookie");
    headers.set("Authorization", "Bearer header");
    assertThat(client(headers).token()).isEqualTo("header");
    assertThat(client(headers).isCookie()).isFalse();
  }
}
