package io.raftctl.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A node's long reply for a reader of any speed. A node ends a reply that its client does not
/// take, so a thread of this stream takes at least 300 kB per second. The part that the reader is
/// not ready for waits in a temporary file. If that cannot be written, the node has to wait.
public final class SpooledInput extends InputStream {
  private static final int PIECE_BYTES = 64 << 10;
  private static final int PIECES_IN_MEMORY_MAX = 16;

  /// A piece waits this long for the reader before it goes to the file.
  private static final long PIECE_WAIT_MILLIS = 200;

  private final InputStream source;
  private final Thread receiver;

  /// The piece that the reader is at. Only the reader's thread uses it.
  private ByteBuffer current = ByteBuffer.allocate(0);

  // The fields below are guarded by this object.

  /// These pieces come before those in the file.
  private final Queue<byte[]> memory = new ArrayDeque<>();

  private @Nullable FileChannel file;
  private long fileStart;
  private long fileEnd;
  private boolean isComplete;
  private boolean isClosed;

  /// The reader gets it after the last piece.
  private @Nullable Exception failure;

  private SpooledInput(InputStream source) {
    this.source = source;
    this.receiver = Thread.ofPlatform().daemon().name("spool").unstarted(this::receive);
  }

  /// Begins to read the source, and closes it at the end.
  public static InputStream of(InputStream source) {
    SpooledInput input = new SpooledInput(source);
    input.receiver.start();
    return input;
  }

  private void receive() {
    try (source) {
      byte[] piece = source.readNBytes(PIECE_BYTES);
      while (piece.length > 0 && add(piece)) {
        piece = source.readNBytes(PIECE_BYTES);
      }
      end(null);
    } catch (IOException | InterruptedException | RuntimeException e) {
      end(e);
    }
  }

  /// @return false if the reader has closed this stream
  private synchronized boolean add(byte[] piece) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PIECE_WAIT_MILLIS);
    while (isBehind() && !isClosed && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    if (isClosed) {
      return false;
    }
    if (!isBehind() || !append(ByteBuffer.wrap(piece))) {
      while (isBehind()) {
        wait();
      }
      memory.add(piece);
    }
    notifyAll();
    return true;
  }

  private boolean isBehind() {
    return memory.size() == PIECES_IN_MEMORY_MAX || fileStart < fileEnd;
  }

  /// @return false if the file cannot take the piece
  private boolean append(ByteBuffer piece) {
    try {
      if (file == null) {
        file =
            FileChannel.open(
                Files.createTempFile("raftctl-", ".spool"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      while (piece.hasRemaining()) {
        int _ = file.write(piece, fileEnd + piece.position());
      }
      fileEnd += piece.position();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized void end(@Nullable Exception cause) {
    isComplete = true;
    failure = cause;
    notifyAll();
  }

  /// The next piece; empty at the end.
  private synchronized ByteBuffer take() throws IOException, InterruptedException {
    while (memory.isEmpty() && fileStart == fileEnd && !isComplete) {
      wait();
    }
    ByteBuffer piece = ByteBuffer.allocate(0);
    if (!memory.isEmpty()) {
      piece = ByteBuffer.wrap(memory.remove());
    } else if (file != null && fileStart < fileEnd) {
      piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, fileEnd - fileStart));
      fileStart += file.read(piece, fileStart);
      piece.flip();
    } else if (failure instanceof RuntimeException e) {
      throw e;
    } else if (failure != null) {
      throw failure instanceof IOException e ? e : new InterruptedIOException();
    }
    if (fileStart == fileEnd) {
      fileStart = 0;
      fileEnd = 0;
    }
    if (!isBehind()) {
      notifyAll();
    }
    return piece;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    try {
      current = current.hasRemaining() ? current : take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    int count = Math.min(length, current.remaining());
    current.get(target, from, count);
    return count == 0 ? -1 : count;
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    receiver.interrupt();
    if (file != null) {
      file.close();
    }
  }
}
