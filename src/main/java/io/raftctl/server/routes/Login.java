package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Viewer;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.RequestClient;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Admits the readers of the live page.
///
/// A browser cannot send a token in a header when it opens a page. So the page asks for the token,
/// and the browser then sends it as a cookie. No script can read the cookie, and requests from
/// other sites do not contain it.
public final class Login {
  private static final int COOKIE_SECONDS = 30 * 24 * 3600;

  private final AccessControl access;
  private final Function<Viewer, RouteResponse> page;
  private final UnaryOperator<String> formHtml;

  /// @param formHtml as [Pages#login]
  public Login(
      AccessControl access, Function<Viewer, RouteResponse> page, UnaryOperator<String> formHtml) {
    this.access = access;
    this.page = page;
    this.formHtml = formHtml;
  }

  /// The live page, or the form for a token.
  public RouteResponse show(RouteRequest request, Caller anybody) {
    try {
      return page.apply(access.admitViewer(request.client()));
    } catch (RequestException refusal) {
      return refusal.code() == ErrorCode.DENIED ? form(refusal, "") : HttpProblems.json(refusal);
    }
  }

  /// Takes the form. It has the address of the page, so that the browser keeps the part after `#`,
  /// which names a moment. The field `sign-out` deletes the cookie instead.
  public RouteResponse submit(RouteRequest request, Caller anybody) {
    if (request.provenance().foreign(List.of())) {
      throw RequestException.foreignPage();
    }
    Map<String, List<String>> fields =
        new QueryStringDecoder(new String(request.body(), UTF_8), false).parameters();
    if (fields.containsKey("sign-out")) {
      return withCookie(new RouteResponse(204, "text/plain", new byte[0]), request, "", 0);
    }
    String token = fields.getOrDefault("token", List.of("")).getFirst().strip();
    try {
      var _ = access.admitViewer(new Credentials(null, token, request.client().isPrivate()));
    } catch (RequestException refusal) {
      return form(refusal, refusal.message());
    }
    RouteResponse back = new RouteResponse(303, "text/plain", new byte[0]).with("Location", "/");
    // A token that is known has no characters with a meaning in a header.
    return withCookie(back, request, token, COOKIE_SECONDS);
  }

  private static RouteResponse withCookie(
      RouteResponse response, RouteRequest request, String token, int seconds) {
    String name = RequestClient.cookieName(request.provenance().host());
    return response.with(
        "Set-Cookie",
        name + "=" + token + "; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=" + seconds);
  }

  private RouteResponse form(RequestException refusal, String text) {
    byte[] html = formHtml.apply(text).getBytes(UTF_8);
    return new RouteResponse(refusal.code().httpStatus(), RouteResponse.HTML, html);
  }
}
