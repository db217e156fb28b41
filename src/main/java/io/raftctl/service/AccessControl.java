package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Viewer;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the client of a request and its [Permissions], over HTTP and gRPC.
///
/// If a request has a token, only the token decides its permissions, even if the client also has a
/// certificate. An unknown token from a cookie is ignored if its client has a certificate or needs
/// none. With Auth on, a client without a token is the user that its certificate names, if the port
/// allows that.
public final class AccessControl {

  /// The rules of a port.
  ///
  /// @param needsCredentials whether each client needs a certificate or a token
  /// @param takesPasswords whether a login is enough for that
  /// @param namesUsers whether the common name of a certificate counts as a user
  /// @param ignoresForeignTokens whether a bearer token that is not raftctl's counts as the login
  ///   of another server, as in etcd. A gateway in front of the node may have sent its own
  /// @param isOfNode whether a certificate stands for a node here, and not for a user
  public record Port(
      boolean needsCredentials,
      boolean takesPasswords,
      boolean namesUsers,
      boolean ignoresForeignTokens,
      Predicate<CertifiedName> isOfNode) {
    /// A port for clients only. As in etcd, a password does not replace a certificate.
    public static Port forClients(
        boolean needsCertificate, boolean namesUsers, boolean ignoresForeignTokens) {
      return new Port(needsCertificate, false, namesUsers, ignoresForeignTokens, _ -> false);
    }
  }

  private final Identities identities;
  private final Port port;

  public AccessControl(Identities identities, Port port) {
    this.identities = identities;
    this.port = port;
  }

  /// @return the client, whose permissions include the needed role
  /// @throws RequestException if the client may not send this request
  public Caller admit(Credentials client, ClientRole needed, ClientApi api) {
    Permissions granted = check(client, needed);
    return new Caller(api, granted, permissionCheck(client, needed, granted));
  }

  /// Admits a request whose answer may contain any key or command. [Caller#current] fails once the
  /// client may no longer read all keys.
  public Caller admitToAllKeys(Credentials client, ClientRole needed, ClientApi api) {
    Caller admitted = admit(client, needed, api);
    admitted.requireAllKeys();
    return new Caller(
        api,
        admitted.permissions(),
        use -> {
          Permissions now = admitted.permissionCheck().permissions(use);
          new Caller(api, now).requireAllKeys();
          return now;
        });
  }

  /// Admits a browser to the web UI, which shows all keys.
  public Viewer admitViewer(Credentials client) {
    Permissions permissions =
        admitToAllKeys(client, ClientRole.READ, ClientApi.RAFTCTL).permissions();
    return new Viewer(
        permissions.allow(ClientRole.WRITE),
        permissions.allow(ClientRole.BREAK),
        client.isCookie() && client.token() != null);
  }

  /// Admits a stream of watches or renewals. As in etcd, it opens even without a valid user, and
  /// each of its requests is checked.
  public Caller admitStream(Credentials client, ClientRole needed, ClientApi api) {
    try {
      return admit(client, needed, api);
    } catch (RequestException refusal) {
      if (refusal.refusal() == null) {
        throw refusal;
      }
      return new Caller(api, Permissions.NONE, permissionCheck(client, needed, Permissions.NONE));
    }
  }

  public Permissions check(Credentials client, ClientRole needed) {
    return permissionCheck(client, needed, Permissions.NONE).permissions(PermissionCheck.Use.NEW);
  }

  /// @param admitted the permissions at the arrival of the request
  private PermissionCheck permissionCheck(
      Credentials client, ClientRole needed, Permissions admitted) {
    return use -> {
      Permissions now = permissions(client, use == PermissionCheck.Use.NEW ? null : admitted);
      now.require(needed);
      return now;
    };
  }

  /// Admits a request that needs no user even with Auth on, such as a login or a probe.
  public Caller admitWithoutUser(Credentials client, ClientApi api) {
    PermissionCheck permissionCheck =
        _ -> {
          if (hasAccessToken(client)) {
            var _ = permissions(client, Permissions.NONE);
          } else if (!port.takesPasswords || !identities.users().isEnabled()) {
            requireCertificate(client);
          }
          return Permissions.NONE;
        };
    return new Caller(api, permissionCheck.permissions(PermissionCheck.Use.NEW), permissionCheck);
  }

  /// @throws RequestException if the port needs credentials, and the client has no certificate
  public void requireCertificate(Credentials client) {
    if (port.needsCredentials && client.certificate() == null) {
      String password =
          port.takesPasswords && identities.users().isEnabled()
              ? "--user and --password-file, "
              : "";
      throw new RequestException(
          ErrorCode.DENIED,
          "this cluster answers only clients with a certificate or a token",
          "give " + password + "--secret-file, --token-file, or --tls-cert and --tls-key");
    }
  }

  /// @param admitted the permissions at the arrival of a running request; null for a new one
  private Permissions permissions(Credentials client, @Nullable Permissions admitted) {
    boolean hasAuth = identities.users().isEnabled();
    String token = client.token();
    if (token != null && hasAccessToken(client)) {
      try {
        return identities.ofToken(token, client.isPrivate());
      } catch (RequestException refusal) {
        if (!client.isCookie() || (client.certificate() == null && port.needsCredentials)) {
          throw refusal;
        }
        token = null;
      }
    }
    CertifiedName holder = client.certificate();
    if (holder != null) {
      identities.refuseRemovedNode(holder);
    }
    if (!hasAuth) {
      return withoutAuth(client);
    }
    if (token == null || !port.takesPasswords) {
      requireCertificate(client);
    }
    Permissions own = withAuth(client.certificate(), token, admitted);
    String user = client.onBehalfOf();
    return user != null && own.equals(Permissions.NODE) ? identities.ofUser(user) : own;
  }

  private boolean hasAccessToken(Credentials client) {
    String token = client.token();
    return token != null
        && client.hasAccessToken()
        && (!port.ignoresForeignTokens || Tokens.beginsLikeToken(token));
  }

  private Permissions withoutAuth(Credentials client) {
    requireCertificate(client);
    CertifiedName certificate = client.certificate();
    return certificate != null && port.needsCredentials
        ? Identities.ofCertificate(certificate)
        : Permissions.ALL;
  }

  private Permissions withAuth(
      @Nullable CertifiedName certificate, @Nullable String login, @Nullable Permissions admitted) {
    if (certificate != null && !Logins.isOfUser(login) && standsForNode(certificate)) {
      return Permissions.NODE;
    }
    if (login != null) {
      return admitted != null && admitted.isUser()
          ? identities.ofUser(Objects.requireNonNull(admitted.user()))
          : identities.ofLogin(login, admitted == null);
    }
    if (certificate == null || !port.namesUsers) {
      throw new RequestException(EtcdError.withoutUser());
    }
    return identities
        .ofUser(certificate.commonName())
        .limitedBy(Identities.ofCertificate(certificate));
  }

  /// A client on a member's host may have a certificate for that host. If its common name is a
  /// user, it counts as that user. A node with such a certificate still has the nodes' token.
  private boolean standsForNode(CertifiedName certificate) {
    boolean namesUser =
        port.namesUsers
            && certificate.nodes().isEmpty()
            && identities.users().users().containsKey(certificate.commonName());
    return !namesUser && port.isOfNode.test(certificate);
  }
}
