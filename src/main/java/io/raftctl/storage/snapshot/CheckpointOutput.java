package io.raftctl.storage.snapshot;

import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// The section of a checkpoint with the state ([CheckpointFormat]). It ends when it is closed.
public final class CheckpointOutput extends OutputStream {
  private static final int NO_LITERAL = -1;

  private final SnapshotWriter writer;
  private ReferenceCodec references = new ReferenceCodec();
  private ByteBuffer records = ByteBuffer.allocate(4 << 10);

  /// The position of the length of the literal that takes the next bytes.
  private int literalAt = NO_LITERAL;

  /// The bytes of the snapshot for which `records` stands, or about their own length if they are
  /// only for the node.
  private int represented;

  private boolean isOnlyForNode;
  private boolean isSkipped;

  public CheckpointOutput(SnapshotWriter writer) {
    this.writer = writer;
  }

  @Override
  public void write(int one) throws IOException {
    var _ = literal(1);
    records.put((byte) one);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = literal(length - done);
      records.put(bytes, from + done, count);
      done += count;
    }
  }

  /// Stands for the bytes of a value.
  public void refer(ValuePlace place) throws IOException {
    refer(place, 0, place.length());
  }

  /// Stands for some of them.
  public void refer(ValuePlace place, int from, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = length - done;
      if (isOnlyForNode) {
        var _ = take(ReferenceCodec.BYTES_MAX);
      } else {
        count = take(count);
      }
      endLiteral();
      reserve(Integer.BYTES + ReferenceCodec.BYTES_MAX);
      references.write(new CheckpointFormat.Reference(place, from + done, count), records);
      done += count;
    }
  }

  /// States whether the next bytes are no part of the snapshot. Such bytes must precede all others.
  public void setOnlyForNode(boolean isOnly) throws IOException {
    if (isOnly != isOnlyForNode) {
      isOnlyForNode = isOnly;
      if (isOnly) {
        assert records.position() == 0 : "a chunk of the snapshot has begun";
        mark(CheckpointFormat.ONLY_NODE);
      } else {
        endChunk();
      }
    }
  }

  /// States whether the node skips the next bytes when it loads the checkpoint.
  public void setSkipped(boolean skips) {
    if (skips != isSkipped) {
      isSkipped = skips;
      mark(skips ? CheckpointFormat.SKIP : CheckpointFormat.RESUME);
    }
  }

  public void markIncomplete() {
    mark(CheckpointFormat.INCOMPLETE);
  }

  private void mark(int kind) {
    endLiteral();
    reserve(Integer.BYTES);
    records.putInt(kind);
  }

  /// Makes room in a literal, and returns the number of bytes that must be added to it.
  private int literal(int wanted) throws IOException {
    int count = take(wanted);
    reserve(Integer.BYTES + count);
    if (literalAt == NO_LITERAL) {
      literalAt = records.position();
      records.putInt(0);
    }
    return count;
  }

  /// Counts as many of the bytes as fit into one chunk of the snapshot, and returns their number.
  private int take(int wanted) throws IOException {
    if (represented == SnapshotFormat.CHUNK_BYTES_MAX) {
      endChunk();
    }
    int count = Math.min(wanted, SnapshotFormat.CHUNK_BYTES_MAX - represented);
    represented += count;
    return count;
  }

  private void reserve(int bytes) {
    if (records.remaining() < bytes) {
      records = ByteBuffer.allocate(2 * records.position() + bytes).put(records.flip());
    }
  }

  private void endLiteral() {
    if (literalAt != NO_LITERAL) {
      records.putInt(literalAt, records.position() - literalAt - Integer.BYTES);
      literalAt = NO_LITERAL;
    }
  }

  private void endChunk() throws IOException {
    endLiteral();
    writer.writeChunk(SnapshotFormat.STATE, records.flip());
    records.clear();
    references = new ReferenceCodec();
    represented = 0;
    if (isOnlyForNode) {
      mark(CheckpointFormat.ONLY_NODE);
    }
  }

  @Override
  public void close() throws IOException {
    endChunk();
  }
}
