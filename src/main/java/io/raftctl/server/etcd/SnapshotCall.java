package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.SnapshotRequest;
import io.raftctl.proto.etcd.SnapshotResponse;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.StoreService;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.ReadMemory;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.Semaphore;

/// One call of `Snapshot`: sends the keys of one moment as a snapshot of etcd, as fast as the
/// client reads. Writes go on meanwhile.
final class SnapshotCall extends OutputStream {
  private static final int PIECE_BYTES = 32 << 10;

  /// The memory for sorting a key, beside that of the list.
  private static final int KEY_BYTES = 4;

  private final Caller caller;
  private final ReplyStream<SnapshotResponse> client;
  private final Semaphore ready = new Semaphore(0);
  private final byte[] piece = new byte[PIECE_BYTES];
  private int length;
  private long left;

  private SnapshotCall(Caller caller, ReplyStream<SnapshotResponse> client) {
    this.caller = caller;
    this.client = client;
  }

  static RequestStream<SnapshotRequest> open(
      StoreService store, Caller caller, ReplyStream<SnapshotResponse> client) {
    SnapshotCall call = new SnapshotCall(caller, client);
    return RpcMethod.single(
        client,
        _ ->
            Blocking.start(
                () -> call.send(Blocking.await(store.keysForBackup(caller)), store.localUsers())),
        call.ready::release);
  }

  /// @return the last reply, which has the hash
  private SnapshotResponse send(KeySpace keys, UserTable users) throws InterruptedException {
    long listBytes = ReadMemory.of(keys, Request.Range.of(KeyRange.ALL).at(keys.unbrokenSince()));
    Blocking.await(caller.memory().awaitRead(listBytes + (long) KEY_BYTES * keys.size()));
    try {
      EtcdSnapshot snapshot = new EtcdSnapshot(keys, users);
      left = snapshot.databaseBytes();
      return reply(ByteString.copyFrom(snapshot.writeDatabase(this)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private SnapshotResponse reply(ByteString bytes) {
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(left)
        .setBlob(bytes)
        .setVersion(EtcdSettings.CLUSTER_VERSION)
        .build();
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    for (int done = 0; done < count; ) {
      int part = Math.min(count - done, PIECE_BYTES - length);
      System.arraycopy(bytes, from + done, piece, length, part);
      done += part;
      length += part;
      left -= part;
      if (length == PIECE_BYTES || left == 0) {
        sendPiece();
      }
    }
  }

  private void sendPiece() throws InterruptedIOException {
    try {
      while (!client.isReady()) {
        ready.acquire();
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the client is gone");
    }
    var _ = caller.current();
    client.send(reply(ByteString.copyFrom(piece, 0, length)));
    length = 0;
  }
}
