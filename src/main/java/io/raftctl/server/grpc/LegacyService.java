package io.raftctl.server.grpc;

import io.grpc.stub.StreamObserver;
import io.raftctl.api.CommandSize;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.proto.legacy.ClientRequestArgs;
import io.raftctl.proto.legacy.ClientRequestResult;
import io.raftctl.proto.legacy.RpcGrpc;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.session.SessionCommand;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/// The service of the Go project from which raftctl grew, for its clients.
///
/// There, true meant that the command was in a leader's log. This leader waits for the commit
/// first. True therefore means that the command is committed, or that it could not be committed in
/// time and still may be. False means that it was certainly not accepted, and the client should try
/// another node.
public final class LegacyService extends RpcGrpc.RpcImplBase {
  private final ServedNode served;

  public LegacyService(ServedNode served) {
    this.served = served;
  }

  @Override
  public void clientRequest(ClientRequestArgs request, StreamObserver<ClientRequestResult> answer) {
    byte[] command = request.getCmd().getBytes(StandardCharsets.UTF_8);
    if (command.length > CommandSize.BYTES_MAX) {
      answer.onError(RequestException.tooLarge().toException());
      return;
    }
    try {
      served.requireKeys(CallAccess.current(), command);
    } catch (RequestException problem) {
      answer.onError(problem.toException());
      return;
    }
    // The client does not learn this id, so it cannot repeat the request, and no session needs to
    // remember it.
    RequestId id = new RequestId(ThreadLocalRandom.current().nextLong(), 1);
    SessionCommand plain = new SessionCommand.Plain(id, command);
    served.node().submit(plain, Limits.TIMEOUT_DEFAULT, outcome -> answer(answer, outcome));
  }

  private static void answer(StreamObserver<ClientRequestResult> answer, Answer outcome) {
    boolean inTheLog =
        switch (outcome) {
          case Answer.Done done -> true;
          case Answer.Indeterminate indeterminate -> true;
          case Answer.NotApplied notApplied -> false;
          case Answer.Known known ->
              throw new AssertionError("a plain command cannot have this outcome: " + known);
        };
    answer.onNext(ClientRequestResult.newBuilder().setIsLeader(inTheLog).build());
    answer.onCompleted();
  }
}
