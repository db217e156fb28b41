package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.statemachine.exec.ExecSettings;
import io.raftctl.statemachine.exec.Protocol;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only the answer of a program to `hello` says whether it has reads and snapshots.
class StartingProgramTest {
  private static final String READ = "{\"command\": \"get x\"}";

  @TempDir private Path folder;

  private NodeServer start(String program, Protocol protocol) {
    return TestNodes.start(
        TestServer.alone(folder.resolve("data")),
        new ExecSettings(program, protocol, "1", Duration.ZERO),
        _ -> {});
  }

  @Test
  void readsAndSnapshotsAreUnavailableUntilTheProgramHasStarted() throws Exception {
    try (NodeServer server = start("read -r hello; exec sleep 600", Protocol.JSONL)) {
      HttpResponse<String> read = Requests.post(server.address(), "/v1/read", READ);
      assertThat(read.statusCode()).isEqualTo(503);
      assertThat(read.body()).contains("the state machine program has not started");
      assertThat(Requests.get(server.address(), "/v1/snapshot").statusCode()).isEqualTo(503);
      assertThat(readOnStream(server.address()).getUnavailable().getReason())
          .isEqualTo("the state machine program has not started");
    }
  }

  @Test
  void readsOfAProgramWithoutThemAreInvalid() throws Exception {
    try (NodeServer server = start("cat", Protocol.LINES)) {
      HttpResponse<String> read = Requests.post(server.address(), "/v1/read", READ);
      assertThat(read.statusCode()).isEqualTo(400);
      assertThat(read.body()).contains("does not support reads");
      assertThat(Requests.get(server.address(), "/v1/snapshot").statusCode()).isEqualTo(400);
    }
  }

  private static CommandOutcome readOnStream(Address address) throws Exception {
    CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
    StreamObserver<OutcomeBatch> answers =
        new StreamObserver<>() {
          @Override
          public void onNext(OutcomeBatch batch) {
            outcome.complete(batch.getOutcomes(0));
          }

          @Override
          public void onError(Throwable error) {
            outcome.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {}
        };
    try (IoThread io = new IoThread("test-client")) {
      ManagedChannel channel =
          Channels.open(io, new InetSocketAddress(address.host(), address.port()), null);
      try {
        CommandRequest.Builder read =
            CommandRequest.newBuilder().setSession(7).setSequence(1).setReadOnly(true);
        ClientGrpc.newStub(channel)
            .submit(answers)
            .onNext(CommandBatch.newBuilder().addRequests(read).build());
        return outcome.get(1, TimeUnit.MINUTES);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
