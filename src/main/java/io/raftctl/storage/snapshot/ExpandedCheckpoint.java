package io.raftctl.storage.snapshot;

import io.raftctl.storage.Disk;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Produces the snapshot that a checkpoint stands for, one chunk at a time. For one thread.
///
/// The methods throw a [CorruptValueException] if a value is not intact, and a
/// [SnapshotDamagedException] if the checkpoint is not.
final class ExpandedCheckpoint {
  /// The chunks of a checkpoint with large values are short, so many are read at once.
  private static final int READ_AHEAD_BYTES = 64 << 10;

  private final Disk disk;
  private final String name;
  private final Checkpoint checkpoint;
  private final ValueReader values;

  /// The header, chunk or trailer that was produced last.
  private ByteBuffer part = ByteBuffer.allocate(0);

  private long partPosition;

  /// The value that was read last. It may continue in the next chunk.
  private byte[] value = {};

  private @Nullable ValuePlace valuePlace;

  /// The values that lie in the current chunk as a whole, one after another.
  private ByteBuffer wholeValues = ByteBuffer.allocate(0);

  /// The bytes of the checkpoint that were read last.
  private ByteBuffer buffered = ByteBuffer.allocate(0);

  private long bufferedPosition;

  ExpandedCheckpoint(Disk disk, String name, Checkpoint checkpoint, ValueReader values) {
    this.disk = disk;
    this.name = name;
    this.checkpoint = checkpoint;
    this.values = values;
  }

  Checkpoint checkpoint() {
    return checkpoint;
  }

  /// The bytes from a position up to the end of their header, chunk or trailer. They are valid
  /// until the next call.
  ///
  /// @param checksum the checksum of everything before the trailer; needed only for the trailer
  ByteBuffer from(long position, int checksum) throws IOException {
    requireComplete();
    if (position >= checkpoint.trailerPosition()) {
      ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER);
      trailer.position(SnapshotFormat.CHUNK_HEAD).putInt(checksum);
      trailer.putLong(checkpoint.chunks().size());
      SnapshotFormat.sealChunk(trailer, SnapshotFormat.END, checkpoint.trailerPosition());
      return trailer.flip().position((int) (position - checkpoint.trailerPosition()));
    }
    if (position < checkpoint.header().length) {
      return ByteBuffer.wrap(checkpoint.header()).position((int) position);
    }
    if (position < partPosition || position >= partPosition + part.limit()) {
      expand(checkpoint.chunkAt(position));
    }
    return part.duplicate().position((int) (position - partPosition));
  }

  /// Appends a chunk of the snapshot to a checksum. It reads only the values that continue in
  /// another chunk, because the checkpoint has the checksums of all others.
  void addChunk(Checkpoint.Chunk chunk, JoinedChecksum whole) throws IOException {
    requireComplete();
    JoinedChecksum data = new JoinedChecksum();
    readRecords(
        chunk,
        new CheckpointFormat.Records() {
          @Override
          public void literal(ByteBuffer bytes) {
            data.add(bytes);
          }

          @Override
          public void reference(CheckpointFormat.Reference reference) throws IOException {
            ValuePlace place = reference.place();
            if (reference.isWhole()) {
              data.add(place.checksum(), place.length());
            } else {
              data.add(ByteBuffer.wrap(value(place), reference.from(), reference.count()));
            }
          }
        });
    whole.add(SnapshotFormat.headOfChunk(chunk.section(), chunk.snapshotPosition(), data));
    whole.add(data);
  }

  private void requireComplete() throws CorruptValueException {
    if (!checkpoint.isComplete()) {
      throw new CorruptValueException(disk);
    }
  }

  private void expand(Checkpoint.Chunk chunk) throws IOException {
    int capacity = SnapshotFormat.CHUNK_HEAD + SnapshotFormat.CHUNK_BYTES_MAX;
    int needed = (int) Math.min(capacity, checkpoint.snapshotBytes());
    ByteBuffer target = part.capacity() < needed ? ByteBuffer.allocate(needed) : part.clear();
    part = ByteBuffer.allocate(0); // A failure must not leave half a chunk.
    target.position(SnapshotFormat.CHUNK_HEAD);
    List<ValuePlace> places = new ArrayList<>();
    List<Integer> positions = new ArrayList<>();
    readRecords(
        chunk,
        new CheckpointFormat.Records() {
          @Override
          public void literal(ByteBuffer bytes) {
            target.put(bytes);
          }

          @Override
          public void reference(CheckpointFormat.Reference reference) throws IOException {
            if (reference.isWhole()) {
              places.add(reference.place());
              positions.add(target.position());
              target.position(target.position() + reference.count());
            } else {
              target.put(value(reference.place()), reference.from(), reference.count());
            }
          }
        });
    insertValues(places, positions, target);
    SnapshotFormat.sealChunk(target, chunk.section(), chunk.snapshotPosition());
    part = target.flip();
    partPosition = chunk.snapshotPosition();
  }

  private void insertValues(List<ValuePlace> places, List<Integer> positions, ByteBuffer target)
      throws IOException {
    if (wholeValues.capacity() < target.capacity()) {
      wholeValues = ByteBuffer.allocateDirect(target.capacity()); // That saves a copy.
    }
    values.read(places, wholeValues.clear());
    int from = 0;
    for (int at = 0; at < places.size(); at++) {
      int length = places.get(at).length();
      target.put(positions.get(at), wholeValues, from, length);
      from += length;
    }
  }

  private void readRecords(Checkpoint.Chunk chunk, CheckpointFormat.Records records)
      throws IOException {
    if (chunk.section() == SnapshotFormat.STATE) {
      CheckpointFormat.read(read(chunk), records);
    } else {
      records.literal(read(chunk));
    }
  }

  private byte[] value(ValuePlace place) throws IOException {
    if (!place.equals(valuePlace)) {
      value = values.read(place);
      valuePlace = place;
    }
    return value;
  }

  private ByteBuffer read(Checkpoint.Chunk chunk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SnapshotFormat.CHUNK_HEAD + chunk.length());
    read(bytes, chunk.filePosition());
    if (bytes.hasRemaining() || !SnapshotFormat.isChunkIntact(bytes, chunk.filePosition())) {
      throw new SnapshotDamagedException(
          disk + "/" + name, chunk.filePosition(), "the checksum of a chunk does not match");
    }
    return bytes.position(SnapshotFormat.CHUNK_HEAD);
  }

  /// Reads from the checkpoint until `target` is full or the file ends.
  private void read(ByteBuffer target, long position) throws IOException {
    int length = target.remaining();
    if (position < bufferedPosition || position + length > bufferedPosition + buffered.limit()) {
      ByteBuffer next = ByteBuffer.allocate(Math.max(length, READ_AHEAD_BYTES));
      try (Disk.File file = disk.open(name)) {
        file.read(next, position);
      }
      buffered = next.flip();
      bufferedPosition = position;
    }
    int from = (int) (position - bufferedPosition);
    target.put(buffered.slice(from, Math.min(length, buffered.limit() - from)));
  }

  /// The whole snapshot. Closing the stream closes the reader of the values.
  InputStream stream() {
    return new InputStream() {
      private final CRC32C whole = new CRC32C();
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int from, int length) throws IOException {
        if (position == checkpoint.snapshotBytes()) {
          return length == 0 ? 0 : -1;
        }
        ByteBuffer next = from(position, (int) whole.getValue());
        int count = Math.min(length, next.remaining());
        next.get(target, from, count);
        if (position < checkpoint.trailerPosition()) {
          whole.update(target, from, count);
        }
        position += count;
        return count;
      }

      @Override
      public void close() throws IOException {
        values.close();
      }
    };
  }
}
