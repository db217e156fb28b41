package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftctl.api.ErrorCode;
import io.raftctl.security.ClientRole;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.RequestClient;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Admits the readers of the live page.
///
/// A browser cannot send a token in a header when it opens a page. So the page asks for the token,
/// and the browser then sends it as a cookie. No script can read the cookie, and requests from
/// other sites do not contain it.
public final class Login {
  private final AccessControl access;
  private final Supplier<RouteResponse> page;
  private final UnaryOperator<String> formHtml;

  /// @param formHtml as [Pages#login]
  public Login(AccessControl access, Supplier<RouteResponse> page, UnaryOperator<String> formHtml) {
    this.access = access;
    this.page = page;
    this.formHtml = formHtml;
  }

  /// The live page, or the form for a token.
  public RouteResponse show(RouteRequest request, Caller anybody) {
    try {
      admit(request.client());
      return page.get();
    } catch (RequestException refusal) {
      return refusal.code() == ErrorCode.DENIED ? form(refusal, "") : HttpProblems.json(refusal);
    }
  }

  /// Takes the form. It has the address of the page, so that the browser keeps the part after `#`,
  /// which names a moment.
  public RouteResponse submit(RouteRequest request, Caller anybody) {
    if (request.provenance().foreign(List.of())) {
      throw RequestException.foreignPage();
    }
    Map<String, List<String>> fields =
        new QueryStringDecoder(new String(request.body(), UTF_8), false).parameters();
    String token = fields.getOrDefault("token", List.of("")).getFirst().strip();
    try {
      admit(new Credentials(null, token, request.client().isPrivate()));
    } catch (RequestException refusal) {
      return form(refusal, refusal.message());
    }
    // A token that is known has no characters with a meaning in a header.
    String cookie = RequestClient.cookieName(request.provenance().host()) + "=" + token;
    return new RouteResponse(303, "text/plain", new byte[0])
        .with("Location", "/")
        .with(
            "Set-Cookie", cookie + "; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=2592000");
  }

  private void admit(Credentials client) {
    var _ = access.admitToAllKeys(client, ClientRole.READ, ClientApi.RAFTCTL);
  }

  private RouteResponse form(RequestException refusal, String text) {
    byte[] html = formHtml.apply(text).getBytes(UTF_8);
    return new RouteResponse(refusal.code().httpStatus(), RouteResponse.HTML, html);
  }
}
