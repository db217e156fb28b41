package io.raftctl.storage.values;

import io.raftctl.storage.Disk;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Appends values to files that no other writer uses. Any thread may call it.
///
/// A full disk is no failure: the write can be repeated. Any other error is final, and each later
/// call throws the same [StorageException]. After a failed sync, values that are no longer in
/// memory may be lost, so no checkpoint may refer to them.
public final class ValueWriter {
  /// A file is synced in pieces, because a sync of the log may have to wait for the current piece.
  private static final int PIECE_BYTES = 4 << 20;

  private final Disk disk;
  private final ValueFiles files;
  private final int fileBytes;
  private final int pieceBytes;
  private final IntConsumer completed;

  /// The file that takes the next values; null until there are some.
  private Disk.@Nullable File file;

  private int number;
  private int size;
  private int syncedSize;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private @Nullable StorageException failure;

  /// @param fileBytes a file of this size gets no more values
  /// @param completed takes the number of each file that is synced and gets no more values
  public ValueWriter(ValueFiles files, int fileBytes, IntConsumer completed) {
    this(files, fileBytes, PIECE_BYTES, completed);
  }

  /// @param pieceBytes the file is synced after so many bytes
  public ValueWriter(ValueFiles files, int fileBytes, int pieceBytes, IntConsumer completed) {
    this.pieceBytes = pieceBytes;
    this.disk = files.disk();
    this.files = files;
    this.fileBytes = fileBytes;
    this.completed = completed;
  }

  /// Writes values in one operation. They can be read at once, and survive a crash after [#sync].
  ///
  /// @return their places, in their order
  /// @throws NoRoomException if the disk is full; then none of the values has a place
  public synchronized List<ValuePlace> write(List<byte[]> values) throws NoRoomException {
    append(joined(values));
    List<ValuePlace> places = new ArrayList<>(values.size());
    for (byte[] value : values) {
      places.add(nextPlace(value.length, ValuePlace.checksumOf(value)));
    }
    grown();
    return places;
  }

  /// The same for one value, which is the beginning of an array.
  public synchronized ValuePlace write(byte[] bytes, int length) throws NoRoomException {
    append(ByteBuffer.wrap(bytes, 0, length));
    ValuePlace place = nextPlace(length, ValuePlace.checksumOf(bytes, length));
    grown();
    return place;
  }

  private void append(ByteBuffer bytes) throws NoRoomException {
    requireHealthy();
    try {
      Disk.File target = file != null ? file : begin();
      target.write(bytes, size);
    } catch (NoRoomException e) {
      throw e;
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private ValuePlace nextPlace(int length, int checksum) {
    size += length;
    return new ValuePlace(number, size - length, length, checksum);
  }

  private void grown() {
    files.grown(number, size);
    if (size >= fileBytes) {
      completeFile();
    } else if (size - syncedSize >= pieceBytes) {
      sync();
    }
  }

  private Disk.File begin() throws IOException {
    number = files.nextNumber();
    Disk.File created = disk.create(ValueFiles.name(number));
    file = created;
    size = 0;
    syncedSize = 0;
    files.grown(number, 0);
    try {
      disk.syncDirectory();
    } catch (IOException e) {
      throw fail(e);
    }
    return created;
  }

  private ByteBuffer joined(List<byte[]> values) {
    if (values.size() == 1) {
      return ByteBuffer.wrap(values.getFirst());
    }
    int length = values.stream().mapToInt(value -> value.length).sum();
    buffer = buffer.capacity() < length ? ByteBuffer.allocate(length) : buffer.clear();
    values.forEach(buffer::put);
    return buffer.flip();
  }

  /// Returns once all values that were written survive a crash.
  public synchronized void sync() {
    requireHealthy();
    if (file != null && syncedSize < size) {
      try {
        file.sync();
      } catch (IOException e) {
        throw fail(e);
      }
      syncedSize = size;
    }
  }

  /// Syncs the current file, and continues in a new one with the next value.
  public synchronized void completeFile() {
    sync();
    close();
  }

  /// Closes the current file without a sync.
  public synchronized void close() {
    Disk.File open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw fail(e);
      }
      completed.accept(number);
    }
  }

  private void requireHealthy() {
    if (failure != null) {
      throw failure;
    }
  }

  private StorageException fail(IOException cause) {
    failure = StorageException.failed(cause);
    return failure;
  }
}
