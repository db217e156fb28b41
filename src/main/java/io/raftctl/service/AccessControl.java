package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.node.Node;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.token.AccessToken;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/// Decides which client may send which request, over HTTP and gRPC.
///
/// If a request has a token, only the token decides its permissions, even if the client also has a
/// certificate. An unknown token from a cookie is ignored if its client has a certificate or needs
/// none.
///
/// @param isRequired whether each client needs a certificate or a token
/// @param log receives a line for each act of an operator with a certificate or a token
public record AccessControl(Node node, boolean isRequired, Consumer<String> log) {
  private static final int DETAILS_CHARS_MAX = 1000;

  /// @return the client, whose permissions include the needed role
  /// @throws RequestException if the client may not send this request
  public Caller admit(Credentials client, ClientRole needed, Entrance entrance) {
    return new Caller(entrance, check(client, needed), () -> check(client, needed));
  }

  public Permissions check(Credentials client, ClientRole needed) {
    Permissions permissions = permissions(client);
    requireRole(permissions, needed);
    return permissions;
  }

  public static void requireRole(Permissions permissions, ClientRole needed) {
    if (!permissions.allow(needed)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "this needs the role '%s', which %s does not have"
              .formatted(needed.text(), permissions.holder()),
          "use a certificate or a token with --role " + needed.text());
    }
  }

  /// Whether requests that need this role are acts of an operator.
  public static boolean isAct(ClientRole needed) {
    return needed == ClientRole.OPERATE || needed == ClientRole.BREAK;
  }

  /// Logs an act of an operator.
  ///
  /// @param permissions the permissions of the client
  /// @param request the route or the method
  /// @param details the members, tokens or links that it concerns, in one line; may be empty
  public void logAct(Credentials client, Permissions permissions, String request, String details) {
    boolean isNamed = !permissions.equals(Permissions.ALL);
    if (isNamed && !isOfNode(client, request)) {
      String front =
          details.length() <= DETAILS_CHARS_MAX
              ? details
              : details.substring(0, DETAILS_CHARS_MAX) + "...";
      log.accept((permissions.holder() + " requests " + request + " " + front).strip());
    }
  }

  /// Whether a node sent the request. Such requests are not logged: a joining node sends several a
  /// second, and a node that passes on a request has already logged it.
  private static boolean isOfNode(Credentials client, String request) {
    CertifiedName certificate = client.certificate();
    return client.token() == null
        && certificate != null
        && certificate.clients().isEmpty()
        && (!certificate.nodes().isEmpty() || request.equals("raftctl.v1.Admin/ChangeMembers"));
  }

  private Permissions permissions(Credentials client) {
    String token = client.token();
    if (token == null) {
      return withoutToken(client);
    }
    try {
      return ofToken(token, client.isPrivate());
    } catch (RequestException refusal) {
      if (client.isCookie() && (!isRequired || client.certificate() != null)) {
        return withoutToken(client);
      }
      throw refusal;
    }
  }

  private Permissions withoutToken(Credentials client) {
    if (!isRequired) {
      return Permissions.ALL;
    }
    CertifiedName certificate = client.certificate();
    if (certificate == null) {
      throw new RequestException(
          ErrorCode.DENIED,
          "this cluster answers only clients with a certificate or a token",
          "give --tls-cert and --tls-key, or --token-file");
    }
    return certificate.permissions();
  }

  private Permissions ofToken(String token, boolean isPrivate) {
    if (!isPrivate) {
      throw new RequestException(
          ErrorCode.DENIED,
          "a token was sent in plain text, so others may know it",
          "revoke it with 'raftctl token revoke', and use TLS");
    }
    boolean knowsAll = node.hasCaughtUp(); // Asked first, because the token may arrive meanwhile.
    AccessToken known = node.tokens().ofHash(Tokens.hash(token));
    if (known != null) {
      return permissions(known);
    }
    if (!knowsAll) {
      throw RequestException.mayLackTokens();
    }
    throw new RequestException(
        ErrorCode.DENIED,
        "the token is unknown or revoked",
        "'raftctl token create' makes a new one");
  }

  private static Permissions permissions(AccessToken token) {
    Set<ClientRole> roles = EnumSet.of(ClientRole.READ);
    for (ClientRole role : ClientRole.values()) {
      if (token.roles().contains(role.text())) {
        roles.add(role);
      }
    }
    String name = token.name().isEmpty() ? "" : " (" + token.name() + ")";
    return new Permissions("token " + token.id() + name, roles, token.prefix());
  }
}
