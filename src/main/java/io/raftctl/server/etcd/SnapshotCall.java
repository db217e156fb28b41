package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.SnapshotResponse;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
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

/// One call of `Snapshot`: sends the keys of one moment as a snapshot of etcd, as fast as the
/// client reads. Writes go on meanwhile.
final class SnapshotCall extends OutputStream {
  /// Each piece costs a switch between threads. gRPC clients accept 4 MiB by default.
  private static final int GRPC_PIECE_BYTES = 512 << 10;

  /// In JSON a piece is a line, and many readers limit a line to 64 KiB.
  private static final int JSON_PIECE_BYTES = 32 << 10;

  /// The memory for sorting a key, beside that of the list.
  private static final int KEY_BYTES = 4;

  private final Caller caller;
  private final RpcMethod.Sender<SnapshotResponse> client;
  private final byte[] piece;
  private int length;
  private long left;

  SnapshotCall(Caller caller, RpcMethod.Sender<SnapshotResponse> client) {
    this.caller = caller;
    this.client = client;
    this.piece = new byte[caller.api() == ClientApi.HTTP ? JSON_PIECE_BYTES : GRPC_PIECE_BYTES];
  }

  /// @return the last reply, which has the hash
  SnapshotResponse send(StoreService store) throws InterruptedException {
    KeySpace keys = Blocking.await(store.keysForBackup(caller));
    UserTable users = store.localUsers();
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
        .setVersion(EtcdSettings.STORAGE_VERSION)
        .build();
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    for (int done = 0; done < count; ) {
      int part = Math.min(count - done, piece.length - length);
      System.arraycopy(bytes, from + done, piece, length, part);
      done += part;
      length += part;
      left -= part;
      if (length == piece.length || left == 0) {
        sendPiece();
      }
    }
  }

  private void sendPiece() throws InterruptedIOException {
    var _ = caller.current();
    try {
      client.send(reply(ByteString.copyFrom(piece, 0, length)));
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the client is gone");
    }
    length = 0;
  }
}
