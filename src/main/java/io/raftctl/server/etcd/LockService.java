package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.LockResponse;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.proto.etcd.UnlockResponse;

/// Locks for clients. A client that has got a lock holds it until the client's key is deleted.
final class LockService extends LockGrpc.LockImplBase {
  private final LocalClient local;

  LockService(LocalClient local) {
    this.local = local;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    Candidates.answer(
        client,
        () -> {
          Candidates candidates = new Candidates(local, request.getName());
          Candidates.Entry entry = candidates.enter(request.getLease(), ByteString.EMPTY);
          ByteString key = entry.candidate().key();
          ResponseHeader header =
              candidates.awaitVictory(entry.candidate(), "mutex: session is expired");
          client.onNext(LockResponse.newBuilder().setHeader(header).setKey(key).build());
        });
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    Candidates.answer(
        client,
        () ->
            client.onNext(
                UnlockResponse.newBuilder().setHeader(local.delete(deletion).getHeader()).build()));
  }
}
