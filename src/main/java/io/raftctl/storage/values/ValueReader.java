package io.raftctl.storage.values;

import io.raftctl.storage.Disk;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.zip.CRC32C;

/// Reads values and verifies their checksums. Any thread may read, and may be interrupted.
public final class ValueReader implements AutoCloseable {
  /// A stream has this much of its value in memory.
  private static final int PIECE_BYTES = 32 << 10;

  private static final String MISMATCH = "the checksum of a value does not match";

  private final Disk disk;

  /// The open files by number. Entries are added and removed only while this object is locked.
  private final Map<Integer, Disk.File> files = new ConcurrentSkipListMap<>();

  private final RecentPages recent =
      new RecentPages((file, offset, target) -> shared(file).read(target, offset));

  private boolean isClosed;

  public ValueReader(Disk disk) {
    this.disk = disk;
  }

  /// @throws CorruptValueException if the value is not intact
  public byte[] read(ValuePlace place) throws IOException {
    byte[] value = new byte[place.length()];
    fill(place, 0, ByteBuffer.wrap(value));
    if (!place.matches(value)) {
      throw new CorruptValueException(disk, place, MISMATCH);
    }
    return value;
  }

  /// The same for a value whose neighbours may be read next.
  public byte[] readSmall(ValuePlace place) throws IOException {
    byte[] value = recent.find(place);
    return value != null ? value : read(place);
  }

  /// Appends values to a buffer. Values that follow each other in a file take one read together.
  ///
  /// @throws CorruptValueException if a value is not intact
  public void read(List<ValuePlace> places, ByteBuffer target) throws IOException {
    int first = 0;
    for (int next = 1; next <= places.size(); next++) {
      if (next == places.size() || !places.get(next).follows(places.get(next - 1))) {
        List<ValuePlace> adjacent = places.subList(first, next);
        if (!tryRead(adjacent, target)) {
          for (ValuePlace place : adjacent) {
            target.put(read(place)); // This finds out which one is corrupt.
          }
        }
        first = next;
      }
    }
  }

  /// @return whether all values are intact. Otherwise the buffer keeps its position
  private boolean tryRead(List<ValuePlace> adjacent, ByteBuffer target) {
    ValuePlace first = adjacent.getFirst();
    int length = adjacent.getLast().offset() - first.offset() + adjacent.getLast().length();
    ByteBuffer all = target.slice(target.position(), length);
    try {
      if (shared(first.file()).read(all, first.offset()) < length) {
        return false;
      }
    } catch (IOException e) {
      return false;
    }
    CRC32C crc = new CRC32C();
    for (ValuePlace place : adjacent) {
      int from = place.offset() - first.offset();
      crc.reset();
      crc.update(all.limit(from + place.length()).position(from));
      if ((int) crc.getValue() != place.checksum()) {
        return false;
      }
    }
    target.position(target.position() + length);
    return true;
  }

  /// Verifies a value, and returns a stream that never has all of a long value in memory.
  ///
  /// @throws CorruptValueException if the value is not intact
  public InputStream open(ValuePlace place) throws IOException {
    if (place.length() <= PIECE_BYTES) {
      return new ByteArrayInputStream(read(place));
    }
    new ValueStream(place).transferTo(OutputStream.nullOutputStream());
    return new BufferedInputStream(new ValueStream(place), PIECE_BYTES);
  }

  private void fill(ValuePlace place, int from, ByteBuffer target) throws IOException {
    long position = (long) place.offset() + from;
    int length = target.remaining();
    int count;
    try {
      count = shared(place.file()).read(target.duplicate(), position);
    } catch (IOException e) {
      // An interrupt of any reader closes the shared file, so the value may be intact.
      forget(place.file());
      count = readAlone(place, position, target);
    }
    if (count < length) {
      throw new CorruptValueException(disk, place, "the file ends too early");
    }
  }

  private int readAlone(ValuePlace place, long position, ByteBuffer target) throws IOException {
    try (Disk.File file = disk.open(ValueFiles.name(place.file()))) {
      return file.read(target, position);
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      throw new CorruptValueException(disk, place, "cannot be read (" + e.getMessage() + ")");
    }
  }

  private Disk.File shared(int number) throws IOException {
    Disk.File file = files.get(number);
    return file != null ? file : openShared(number);
  }

  private synchronized Disk.File openShared(int number) throws IOException {
    if (isClosed) {
      throw new IOException("the value files are closed");
    }
    Disk.File file = files.get(number);
    if (file == null) {
      file = disk.open(ValueFiles.name(number));
      files.put(number, file);
    }
    return file;
  }

  /// Closes a file. A removed file takes up space until then.
  synchronized void forget(int number) throws IOException {
    Disk.File file = files.remove(number);
    if (file != null) {
      file.close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    for (int number : files.keySet()) {
      forget(number);
    }
  }

  /// Fails before it returns the last bytes of a value whose checksum does not match.
  private final class ValueStream extends InputStream {
    private final ValuePlace place;
    private final CRC32C crc = new CRC32C();
    private int done;

    ValueStream(ValuePlace place) {
      this.place = place;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
      if (done == place.length()) {
        return -1;
      }
      int count = Math.min(length, place.length() - done);
      fill(place, done, ByteBuffer.wrap(target, from, count));
      crc.update(target, from, count);
      done += count;
      if (done == place.length() && (int) crc.getValue() != place.checksum()) {
        throw new CorruptValueException(disk, place, MISMATCH);
      }
      return count;
    }
  }
}
