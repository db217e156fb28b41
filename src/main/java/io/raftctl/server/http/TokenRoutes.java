package io.raftctl.server.http;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.service.ClusterStatus;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.token.AccessToken;
import io.raftctl.statemachine.token.TokenChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// The routes for access tokens. A change is answered when all nodes that can be reached use it, or
/// when the time of the request is over.
final class TokenRoutes {
  private static final long SPREAD_PAUSE_MILLIS = 20;

  private final ServedNode served;
  private final PeerAdmin peers;

  TokenRoutes(ServedNode served, PeerAdmin peers) {
    this.served = served;
    this.peers = peers;
  }

  /// Answers `GET /v1/tokens`.
  void list(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    NodeStatus now = served.node().status();
    if (!now.leads()) {
      throw RequestException.notLeader(now.leader(), served.addressOf(now.leader()));
    }
    if (!served.node().hasCaughtUp()) {
      throw RequestException.mayLackTokens();
    }
    done.accept(RouteResponse.json(200, JsonWriter.string(tokens(List.of()))));
  }

  /// Answers `POST /v1/tokens`.
  void create(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(
            request.body(),
            List.of("hash", "name", "roles", "prefix", "requestId", "timeoutMillis"));
    AccessToken token;
    List<ClientRole> roles;
    try {
      roles = json.words("roles").stream().map(ClientRole::of).toList();
      token =
          new AccessToken(
              text(json, "hash"),
              text(json, "name"),
              roles.stream().map(ClientRole::text).toList(),
              text(json, "prefix"));
    } catch (IllegalArgumentException e) {
      throw new RequestException(ErrorCode.INVALID, String.valueOf(e.getMessage()), "");
    }
    if (token.name().chars().anyMatch(Character::isISOControl)) {
      // The logs of operators' acts contain it.
      throw new RequestException(
          ErrorCode.INVALID, "the name of a token must be one line of text", "choose another name");
    }
    for (ClientRole role : roles) {
      requireGrantable(role, token, request.permissions());
    }
    change(new TokenChange.Create(token), json, done);
  }

  /// Answers `POST /v1/tokens/revoke`.
  void revoke(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(request.body(), List.of("id", "requestId", "timeoutMillis"));
    String id = text(json, "id");
    if (!AccessToken.isId(id)) {
      throw new RequestException(
          ErrorCode.INVALID,
          "'id' must be the id of a token, which has 8 hexadecimal digits in lower case, not '%s'"
              .formatted(id),
          "GET /v1/tokens lists the tokens");
    }
    change(new TokenChange.Revoke(id), json, done);
  }

  private static String text(JsonRequest json, String name) throws RequestException {
    String text = json.string(name);
    return text == null ? "" : text;
  }

  private void requireGrantable(ClientRole role, AccessToken token, Permissions client)
      throws RequestException {
    if (!client.allow(role)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s does not have the role '%s' itself".formatted(client.holder(), role.text()),
          "leave out this role, or ask somebody who has it");
    }
    if (token.prefix().isEmpty()) {
      return;
    }
    if (role == ClientRole.OPERATE || role == ClientRole.BREAK) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the role '" + role.text() + "' concerns all keys, so the token cannot have a prefix",
          "create one token with the prefix, and another one with this role");
    }
    if (served.program() != null) {
      throw new RequestException(
          ErrorCode.INVALID,
          "this cluster runs a program, and raftctl does not know which keys its commands use",
          "leave out --prefix");
    }
  }

  private void change(TokenChange change, JsonRequest json, Consumer<RouteResponse> done)
      throws RequestException {
    requireAgreedFormat();
    RequestId given = json.requestId();
    RequestId id = given == null ? new RequestId(ThreadLocalRandom.current().nextLong(), 1) : given;
    RequestHeader header = RequestHeader.first(id, served.node().status().commitIndex());
    Duration timeout = json.timeout();
    long deadline = System.nanoTime() + timeout.toNanos();
    served
        .node()
        .submit(
            new SessionCommand.ChangeTokens(header, change),
            timeout,
            outcome -> answer(outcome, id, deadline, done));
  }

  /// Nodes of earlier releases cannot read tokens.
  private void requireAgreedFormat() throws RequestException {
    NodeStatus now = served.node().status();
    if (!now.leads()) {
      throw RequestException.notLeader(now.leader(), served.addressOf(now.leader()));
    }
    if (now.members().formats() < FormatVersion.RELEASE_0_2) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          now.membersWithOldFormats().isEmpty()
              ? "the nodes have not agreed yet to use tokens"
              : "nodes of earlier releases do not know tokens: " + now.membersWithOldFormats(),
          "upgrade these nodes, or try again in a moment");
    }
  }

  private void answer(Answer outcome, RequestId id, long deadline, Consumer<RouteResponse> done) {
    switch (outcome) {
      case Answer.Done changed when changed.reply().ok() ->
          Thread.ofVirtual()
              .name("tokens")
              .start(
                  Routes.answering(
                      done,
                      () ->
                          RouteResponse.json(
                              200,
                              JsonWriter.string(
                                  tokens(awaitNodes(changed.id().index(), deadline))))));
      case Answer.Done refused ->
          done.accept(
              JsonText.problem(
                  new RequestException(
                      ErrorCode.NEGATIVE,
                      refused.reply().text(),
                      "revoke a token that is no longer used, and try again")));
      default -> done.accept(JsonText.problem(served.problem(outcome).about(id)));
    }
  }

  /// Waits until all nodes that can be reached have applied an entry, or until the deadline.
  ///
  /// @return the nodes that are not known to have applied it
  private List<NodeId> awaitNodes(long index, long deadline) {
    while (true) {
      List<ClusterStatus.Row> late =
          ClusterStatus.ask(served, peers).rows().stream()
              .filter(row -> row.status() == null || row.status().getAppliedIndex() < index)
              .toList();
      boolean isOver =
          late.stream().allMatch(row -> row.status() == null) || System.nanoTime() - deadline > 0;
      if (isOver) {
        return late.stream().map(ClusterStatus.Row::id).toList();
      }
      try {
        Thread.sleep(SPREAD_PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return late.stream().map(ClusterStatus.Row::id).toList();
      }
    }
  }

  /// @param late the nodes that may not use the last change yet
  private JsonObject tokens(List<NodeId> late) {
    JsonArray tokens = new JsonArray();
    for (AccessToken token : served.node().tokens().all()) {
      tokens.add(
          JsonObject.builder()
              .value("id", token.id())
              .value("name", token.name())
              .value("roles", new JsonArray(token.roles()))
              .value("prefix", token.prefix())
              .done());
    }
    return JsonObject.builder()
        .value("tokens", tokens)
        .value("late", new JsonArray(late.stream().map(NodeId::value).toList()))
        .done();
  }
}
