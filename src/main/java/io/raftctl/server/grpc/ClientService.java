package io.raftctl.server.grpc;

import io.grpc.stub.StreamObserver;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.OutcomeReply;
import io.raftctl.proto.v1.OutcomeRequest;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.function.Consumer;

/// Takes commands from clients on a stream, and reports the outcome of earlier commands.
public final class ClientService extends ClientGrpc.ClientImplBase {
  private final ServedNode served;
  private final IoThread io;

  public ClientService(ServedNode served, IoThread io) {
    this.served = served;
    this.io = io;
  }

  @Override
  public StreamObserver<CommandBatch> submit(StreamObserver<OutcomeBatch> outcomes) {
    return new SubmitStream(served, io, outcomes);
  }

  @Override
  public void outcome(OutcomeRequest request, StreamObserver<OutcomeReply> answer) {
    if (request.getSequence() <= 0 || request.getSince() < 0) {
      RequestException problem =
          RequestException.invalid("sequence must be at least 1, and since at least 0");
      answer.onError(problem.toException());
      return;
    }
    RequestId id = new RequestId(request.getSession(), request.getSequence());
    Duration timeout = SubmitStream.timeout(request.getTimeoutMillis());
    Consumer<Answer> done = outcome -> answer(answer, outcome);
    if (request.getCancel()) {
      served.node().submit(new SessionCommand.Cancel(id, request.getSince()), timeout, done);
    } else {
      served.node().ask(id, request.getSince(), timeout, done);
    }
  }

  private void answer(StreamObserver<OutcomeReply> answer, Answer outcome) {
    if (outcome instanceof Answer.Known known) {
      answer.onNext(WireRequestState.reply(known));
      answer.onCompleted();
    } else {
      answer.onError(served.problem(outcome).toException());
    }
  }
}
