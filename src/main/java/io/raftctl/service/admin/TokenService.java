package io.raftctl.service.admin;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.api.TokenList;
import io.raftctl.node.Answer;
import io.raftctl.security.ClientRole;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.service.Permissions;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Lists, creates and revokes access tokens, on the leader. A change ends when all nodes that can
/// be reached use it, or when the time of the request is over.
public final class TokenService {

  private final LocalMember served;
  private final CommandService commands;
  private final AdminService admin;

  public TokenService(LocalMember served, CommandService commands, AdminService admin) {
    this.served = served;
    this.commands = commands;
    this.admin = admin;
  }

  public LocalMember served() {
    return served;
  }

  public TokenList list() {
    var _ = served.requireLeader();
    if (!served.node().hasCaughtUp()) {
      throw RequestException.notCaughtUp();
    }
    return tokens(List.of());
  }

  public CompletableFuture<TokenList> create(Caller caller, AccessToken token) {
    if (token.name().chars().anyMatch(Character::isISOControl)) {
      // The logs of operators' acts contain it.
      throw new RequestException(
          ErrorCode.INVALID, "the name of a token must be one line of text", "choose another name");
    }
    token
        .roles()
        .forEach(role -> requireGrantable(ClientRole.of(role), token, caller.permissions()));
    return change(caller, new AccessChange.CreateToken(token));
  }

  public CompletableFuture<TokenList> revoke(Caller caller, String id) {
    if (!AccessToken.isId(id)) {
      throw new RequestException(
          ErrorCode.INVALID,
          "'id' must be the id of a token, which has 8 hexadecimal digits in lower case, not '%s'"
              .formatted(id),
          "GET /v1/tokens lists the tokens");
    }
    return change(caller, new AccessChange.RevokeToken(id));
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
    if (role.isAct()) {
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

  private CompletableFuture<TokenList> change(Caller caller, AccessChange change) {
    var _ = served.requireLeader();
    RequestId id = Objects.requireNonNullElseGet(caller.writeId(), commands::newId);
    long deadline = admin.background().nanos() + caller.timeout().toNanos();
    CompletableFuture<Answer> submitted = new CompletableFuture<>();
    commands.submit(caller.withWriteId(id), change, submitted::complete);
    return submitted
        .thenApply(answer -> requireApplied(answer, id))
        .thenComposeAsync(index -> admin.whenApplied(index, deadline), admin.background()::soon)
        .thenApply(this::tokens);
  }

  private long requireApplied(Answer answer, RequestId id) {
    return switch (answer) {
      case Answer.Done done when done.reply().ok() -> done.id().index();
      case Answer.Done refused ->
          throw new RequestException(
              ErrorCode.NEGATIVE,
              refused.reply().text(),
              "revoke a token that is no longer used, and try again");
      case Answer failed -> throw commands.problem(failed).about(id);
    };
  }

  /// @param late the nodes that may not use the last change yet
  private TokenList tokens(List<String> late) {
    return new TokenList(
        served.node().access().all().stream()
            .map(it ->
                new TokenList.Token(it.id(), it.name(), it.roles(), it.prefix(), it.endMillis()))
            .toList(),
        late);
  }
}
