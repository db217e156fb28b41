package io.raftctl.server.grpc;

import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.server.http.RequiredRole;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.Caller;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;

/// Passes a call on if its client has the needed role, and refuses it otherwise.
public final class CallAccess implements ServerInterceptor {
  private static final Context.Key<Permissions> PERMISSIONS =
      Context.keyWithDefault("permissions", Permissions.ALL);
  private static final Context.Key<Check> CHECK = Context.keyWithDefault("check", () -> {});
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /// Escapes line breaks and other control characters.
  private static final TextFormat.Printer ONE_LINE = TextFormat.printer().emittingSingleLine(true);

  private final AccessControl access;

  public CallAccess(AccessControl access) {
    this.access = access;
  }

  /// The permissions of the client of the current call.
  public static Permissions current() {
    return PERMISSIONS.get();
  }

  /// The context of the current call, with permissions for only the keys that begin with a prefix.
  /// If the permissions have a prefix already, they stay as they are.
  public static Context limitedTo(String prefix) {
    Permissions given = current();
    return given.prefix().isEmpty()
        ? Context.current()
            .withValue(PERMISSIONS, new Permissions(given.holder(), given.roles(), prefix))
        : Context.current();
  }

  /// Decides again whether a client may send a call.
  private interface Check {
    void run() throws RequestException;
  }

  /// Checks the client of the current call again. Long streams need this, because a token may be
  /// revoked meanwhile.
  ///
  /// @throws StatusRuntimeException if the client may no longer send the call
  public static void checkAgain() {
    try {
      CHECK.get().run();
    } catch (RequestException refusal) {
      throw refusal.toException();
    }
  }

  /// Checks whether a client may make a call that has arrived as JSON over HTTP/1.1.
  ///
  /// @param permissions the client's permissions, as checked for the HTTP request
  /// @param method the full name of the method
  /// @return the context for the call
  public Context admit(Credentials client, Permissions permissions, String method)
      throws RequestException {
    ClientRole role = RequiredRole.ofMethod(method);
    if (!permissions.allow(role)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "this needs the role '" + role.text() + "'",
          "use another certificate or token (docs/operate/security.md)");
    }
    return contextOf(client, permissions, method);
  }

  /// Logs a call if it is an act of an operator.
  ///
  /// @param method the full name of the method
  public void log(
      Credentials client, Permissions permissions, String method, MessageOrBuilder request) {
    if (AccessControl.isAct(RequiredRole.ofMethod(method))) {
      access.logAct(client, permissions, method, ONE_LINE.printToString(request));
    }
  }

  /// A context for calls of a client whose permissions are checked.
  ///
  /// @param method the full name of the method
  public Context contextOf(Credentials client, Permissions permissions, String method) {
    ClientRole role = RequiredRole.ofMethod(method);
    Check check =
        () -> {
          Permissions _ = access.check(client, role);
        };
    return Context.current().withValues(PERMISSIONS, permissions, CHECK, check);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    boolean isLocal =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress peer
            && peer.getAddress().isLoopbackAddress();
    // The methods for nodes ignore tokens, because a node has a certificate.
    String token =
        RequiredRole.isOfNodes(method) ? null : Credentials.token(headers.get(AUTHORIZATION));
    try {
      Credentials client = new Credentials(Caller.name(session), token, session != null || isLocal);
      ClientRole role = RequiredRole.ofMethod(method);
      Permissions permissions = access.check(client, role);
      ServerCall.Listener<Q> listener =
          Contexts.interceptCall(contextOf(client, permissions, method), call, headers, next);
      return AccessControl.isAct(role) ? logging(listener, client, permissions, method) : listener;
    } catch (RequestException refusal) {
      StatusRuntimeException answer = refusal.toException();
      Metadata trailers = answer.getTrailers();
      call.close(answer.getStatus(), trailers == null ? new Metadata() : trailers);
      return new ServerCall.Listener<>() {};
    }
  }

  /// The request arrives after the headers, so the act is logged then.
  private <Q> ServerCall.Listener<Q> logging(
      ServerCall.Listener<Q> listener, Credentials client, Permissions permissions, String method) {
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onMessage(Q message) {
        // Requests that cannot be read have another type, and are refused by the next listener.
        if (message instanceof MessageOrBuilder request) {
          log(client, permissions, method, request);
        }
        super.onMessage(message);
      }
    };
  }
}
