package io.raftctl.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The origin of a request, by its headers.
///
/// A web page can make a browser send requests to any address that the browser reaches, including
/// ports of this machine. The page cannot read the answers, but the node would still run a command
/// or cut a link. Requests that change something are therefore checked here. A page cannot forge
/// these headers, and programs other than browsers do not send them:
/// - `Sec-Fetch-Site` says whether the page is from the same site. Browsers send it only over TLS
///   or to their own machine.
/// - Otherwise there is `Origin`, at least with POST. It must be the host to which the request
///   goes. Without TLS, that host must also be an IP address, `localhost` or a known name of a
///   node. An attacker could otherwise point a name of his own to this node (DNS rebinding).
/// - A browser that sends neither is refused, because any site may have caused the request.
///
/// After DNS rebinding, a page can also read the answers. So reads get the check of the host too.
///
/// @param site `Sec-Fetch-Site`
/// @param origin `Origin`
/// @param host `Host`
/// @param isTls whether the request came over TLS
/// @param browser whether the client looks like a browser
/// @param mayBeBrowser whether it has a header that browsers always send. In Firefox, a script can
///   replace `User-Agent`
public record RequestOrigin(
    @Nullable String site,
    @Nullable String origin,
    @Nullable String host,
    boolean isTls,
    boolean browser,
    boolean mayBeBrowser) {
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]");

  static RequestOrigin of(HttpHeaders headers, boolean isTls) {
    String agent = headers.get(HttpHeaderNames.USER_AGENT, "");
    // All browsers begin their name with this.
    boolean browser = agent.startsWith("Mozilla/") && !agent.contains("PowerShell/");
    return new RequestOrigin(
        headers.get("Sec-Fetch-Site"),
        headers.get(HttpHeaderNames.ORIGIN),
        headers.get(HttpHeaderNames.HOST),
        isTls,
        browser || headers.contains(HttpHeaderNames.REFERER),
        // Node.js sends both. Browsers send the second one only together with `Sec-Fetch-Site`.
        headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !headers.contains("Sec-Fetch-Mode"));
  }

  /// Whether a page of another site may have caused the request.
  ///
  /// @param names the hosts of this node and its peers
  public boolean foreign(Collection<String> names) {
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    if (origin == null) {
      return browser;
    }
    return isTls
        ? !origin.equalsIgnoreCase("https://" + host)
        : !(origin.equalsIgnoreCase("http://" + host) && known(host, names));
  }

  /// Whether a browser has reached this node by a name that another site may control.
  ///
  /// @param names gives the hosts of this node and its peers
  public boolean mayBeRebound(Supplier<List<String>> names) {
    return !isTls
        && site == null
        && (browser || mayBeBrowser || origin != null)
        && !known(host, names.get());
  }

  private static boolean known(@Nullable String hostAndPort, Collection<String> names) {
    if (hostAndPort == null) {
      return false;
    }
    String host = hostAndPort.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
    return IP_ADDRESS.matcher(host).matches()
        || host.equals("localhost")
        || names.stream().anyMatch(host::equalsIgnoreCase);
  }
}
