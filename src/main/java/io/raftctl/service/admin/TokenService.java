package io.raftctl.service.admin;

import io.raftctl.api.ClusterStatus;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.api.TokenList;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.token.AccessToken;
import io.raftctl.statemachine.token.TokenChange;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Lists, creates and revokes access tokens, on the leader. A change waits until all nodes that can
/// be reached use it, or until the time of the request is over.
public record TokenService(ServedNode served, CommandService commands, AdminService admin) {
  private static final long SPREAD_PAUSE_MILLIS = 20;

  public TokenList list() {
    var _ = served.requireLeader();
    if (!served.node().hasCaughtUp()) {
      throw RequestException.mayLackTokens();
    }
    return tokens(List.of());
  }

  public TokenList create(Caller caller, AccessToken token) throws InterruptedException {
    if (token.name().chars().anyMatch(Character::isISOControl)) {
      // The logs of operators' acts contain it.
      throw new RequestException(
          ErrorCode.INVALID, "the name of a token must be one line of text", "choose another name");
    }
    token
        .roles()
        .forEach(role -> requireGrantable(ClientRole.of(role), token, caller.permissions()));
    return change(caller, new TokenChange.Create(token));
  }

  public TokenList revoke(Caller caller, String id) throws InterruptedException {
    if (!AccessToken.isId(id)) {
      throw new RequestException(
          ErrorCode.INVALID,
          "'id' must be the id of a token, which has 8 hexadecimal digits in lower case, not '%s'"
              .formatted(id),
          "GET /v1/tokens lists the tokens");
    }
    return change(caller, new TokenChange.Revoke(id));
  }

  private void requireGrantable(ClientRole role, AccessToken token, Permissions client) {
    if (!client.allow(role)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s does not have the role '%s' itself".formatted(client.holder(), role.text()),
          "leave out this role, or ask somebody who has it");
    }
    if (token.prefix().isEmpty()) {
      return;
    }
    if (AccessControl.isAct(role)) {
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

  private TokenList change(Caller caller, TokenChange change) throws InterruptedException {
    NodeStatus now = served.requireLeader();
    if (now.members().formats() < FormatVersion.RELEASE_0_2) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          now.membersWithOldFormats().isEmpty()
              ? "the nodes have not agreed yet to use tokens"
              : "nodes of earlier releases do not know tokens: " + now.membersWithOldFormats(),
          "upgrade these nodes, or try again in a moment");
    }
    RequestId id = Objects.requireNonNullElseGet(caller.writeId(), commands::newId);
    long deadline = System.nanoTime() + caller.timeout().toNanos();
    CompletableFuture<Answer> submitted = new CompletableFuture<>();
    SessionCommand command = new SessionCommand.ChangeTokens(commands.firstTry(id), change);
    served.node().submit(command, caller.timeout(), submitted::complete);
    return switch (Blocking.await(submitted)) {
      case Answer.Done done when done.reply().ok() ->
          tokens(awaitNodes(done.id().index(), deadline));
      case Answer.Done refused ->
          throw new RequestException(
              ErrorCode.NEGATIVE,
              refused.reply().text(),
              "revoke a token that is no longer used, and try again");
      case Answer failed -> throw commands.problem(failed).about(id);
    };
  }

  /// Waits until all nodes that can be reached have applied an entry, or until the deadline.
  ///
  /// @return the nodes that are not known to have applied it
  private List<String> awaitNodes(long index, long deadline) throws InterruptedException {
    while (true) {
      List<ClusterStatus.Row> late =
          admin.cluster().nodes().stream()
              .filter(row -> row.report() == null || row.report().appliedIndex() < index)
              .toList();
      if (late.stream().noneMatch(ClusterStatus.Row::reachable)
          || System.nanoTime() - deadline > 0) {
        return late.stream().map(ClusterStatus.Row::id).toList();
      }
      Thread.sleep(SPREAD_PAUSE_MILLIS);
    }
  }

  /// @param late the nodes that may not use the last change yet
  private TokenList tokens(List<String> late) {
    return new TokenList(
        served.node().tokens().all().stream()
            .map(it -> new TokenList.Token(it.id(), it.name(), it.roles(), it.prefix()))
            .toList(),
        late);
  }
}
