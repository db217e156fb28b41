package io.raftctl.server.etcd.file;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.storage.StorageException;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Keeps the large values of a snapshot in a file while a command converts it, so that the heap
/// holds only the keys. The values can be read until this is closed.
@SuppressWarnings("ByteBufferBackingArray") // Each buffer has an array of its own.
public final class FileValues implements Closeable {
  private final FileChannel file;

  FileValues(FileChannel file) {
    this.file = file;
  }

  /// An empty file, which is deleted when it is closed.
  public static FileValues temporary(Path directory) throws IOException {
    Path file = Files.createTempFile(directory, ".raftctl-values-", null);
    return new FileValues(
        FileChannel.open(
            file,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE));
  }

  static boolean isLarge(int length) {
    return length > LargeValue.SMALL_BYTES_MAX;
  }

  /// A value that the file contains already.
  LargeValue at(long position, int length) {
    return new Part(file, position, length);
  }

  /// A stream that appends its large values to the file, and stops before its keys fill the heap.
  public StateInput copying(InputStream state) {
    return new StateInput(state) {
      @Override
      public @Nullable LargeValue readLarge(int length) throws IOException {
        HeapRoom.require(Math.max(0, length));
        if (!isLarge(length)) {
          return null;
        }
        ByteBuffer value = ByteBuffer.allocate(length);
        readFully(value.array());
        long position = file.position();
        while (value.hasRemaining()) {
          file.write(value);
        }
        return at(position, length);
      }
    };
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private record Part(FileChannel file, long position, int length) implements LargeValue {
    @Override
    public byte[] read() {
      ByteBuffer value = ByteBuffer.allocate(length);
      try {
        while (value.hasRemaining()) {
          if (file.read(value, position + value.position()) < 0) {
            throw new EOFException("the snapshot has changed while it was being read");
          }
        }
      } catch (IOException e) {
        throw StorageException.failed(e);
      }
      return value.array();
    }
  }
}
