package io.raftctl.server.grpc;

import static io.raftctl.security.ClientRole.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.proto.legacy.ClientRequestArgs;
import io.raftctl.proto.legacy.ClientRequestResult;
import io.raftctl.proto.legacy.RpcGrpc;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.OutcomeReply;
import io.raftctl.proto.v1.OutcomeRequest;
import io.raftctl.security.ClientRole;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.IoThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The methods for commands: the stream, the outcome of earlier commands, and the method of the Go
/// project from which raftctl grew.
public final class CommandMethods {
  private final CommandService commands;
  private final IoThread io;

  public CommandMethods(CommandService commands, IoThread io) {
    this.commands = commands;
    this.io = io;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        new RpcMethod<>(
            RpcMethod.withViews(ClientGrpc.getSubmitMethod()),
            ClientRole.READ, // Each command that is no read needs the role WRITE.
            (caller, client) -> new SubmitStream(commands, io, caller, client)),
        RpcMethod.unary(ClientGrpc.getOutcomeMethod(), WRITE, this::outcome),
        RpcMethod.unary(RpcGrpc.getClientRequestMethod(), WRITE, this::clientRequest));
  }

  private CompletableFuture<OutcomeReply> outcome(Caller caller, OutcomeRequest request) {
    if (request.getSequence() <= 0 || request.getSince() < 0) {
      throw RequestException.invalid("sequence must be at least 1, and since at least 0");
    }
    return commands
        .outcome(
            caller.withTimeout(SubmitStream.timeout(request.getTimeoutMillis())),
            new RequestId(request.getSession(), request.getSequence()),
            request.getSince(),
            request.getCancel())
        .thenApply(WireRequestState::reply);
  }

  /// In the Go project, true meant that the command was in a leader's log. This leader waits for
  /// the commit first. True therefore means that the command is committed, or that it could not be
  /// committed in time and still may be. False means that it was certainly not accepted, and the
  /// client should try another node.
  private CompletableFuture<ClientRequestResult> clientRequest(
      Caller caller, ClientRequestArgs request) {
    CompletableFuture<Answer> outcome = new CompletableFuture<>();
    commands.submit(caller, null, request.getCmd().getBytes(UTF_8), outcome::complete);
    return outcome.thenApply(answer ->
        ClientRequestResult.newBuilder()
            .setIsLeader(!(answer instanceof Answer.NotApplied))
            .build());
  }
}
