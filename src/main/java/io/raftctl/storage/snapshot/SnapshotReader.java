package io.raftctl.storage.snapshot;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads and verifies a snapshot from a stream. The data of a section may be used only after
/// [#sections] has returned: until then the snapshot may turn out to be damaged.
public final class SnapshotReader {
  private final InputStream source;
  private final String name;
  private final CRC32C crc = new CRC32C();
  private final JoinedChecksum whole = new JoinedChecksum();
  private final SnapshotHeader header;
  private final boolean isCheckpoint;
  private long position;
  private long chunks;
  private @Nullable Snapshot snapshot;

  /// The current chunk. The next one takes its place.
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  private int section = -1;

  /// Receives the data of a section.
  @FunctionalInterface
  public interface Sections {
    /// @param data the data; unread bytes are skipped
    void section(int number, InputStream data) throws IOException;
  }

  /// Reads the header.
  ///
  /// @param source not closed by this class; read chunk by chunk
  /// @param name the snapshot's name in error messages
  /// @throws SnapshotDamagedException if this is no snapshot, or its header is not intact
  /// @throws StorageException if its version is unknown
  public SnapshotReader(InputStream source, String name) throws IOException {
    this(source, name, false);
  }

  /// @param takesCheckpoint whether the stream may be a checkpoint
  SnapshotReader(InputStream source, String name, boolean takesCheckpoint) throws IOException {
    this.source = source;
    this.name = name;
    byte[] bytes = readHeader();
    this.header = SnapshotFormat.decode(bytes, name);
    this.isCheckpoint =
        CheckpointFormat.isVersion(ByteBuffer.wrap(bytes).getInt(SnapshotFormat.VERSION_AT));
    if (isCheckpoint && !takesCheckpoint) {
      throw new StorageException(
          name + " lacks the large values, which are in other files of its data directory",
          "name the file in that directory, or make a backup with 'raftctl snapshot save'");
    }
  }

  /// Whether the section with the state is to be read by a [CheckpointInput].
  public boolean isCheckpoint() {
    return isCheckpoint;
  }

  public SnapshotHeader header() {
    return header;
  }

  /// The snapshot's name in error messages.
  public String name() {
    return name;
  }

  /// Reads everything after the header.
  ///
  /// @return the snapshot, complete and intact
  /// @throws SnapshotDamagedException if it is not
  public Snapshot sections(Sections sections) throws IOException {
    nextChunk();
    while (section != SnapshotFormat.END) {
      int number = section;
      Section data = new Section(number);
      sections.section(number, data);
      data.skipAll();
      if (section != SnapshotFormat.END && section <= number) {
        throw damaged("section " + section + " follows section " + number);
      }
    }
    return end();
  }

  /// Whether the next bytes of the current section follow each other in the stream.
  public boolean hasInOneChunk(int length) {
    return length <= chunk.remaining();
  }

  /// Skips such bytes, and returns their place as a value in the file that is being read.
  ///
  /// @param file the number that this file has as a value file
  public ValuePlace skipValue(int file, int length) {
    int offset = Math.toIntExact(position - chunk.remaining());
    crc.reset();
    crc.update(chunk.array(), chunk.position(), length);
    chunk.position(chunk.position() + length);
    return new ValuePlace(file, offset, length, (int) crc.getValue());
  }

  /// Receives a chunk, and its position in the stream.
  @FunctionalInterface
  interface Chunks {
    void chunk(int section, long position, ByteBuffer data) throws IOException;
  }

  /// Like [#sections], chunk by chunk.
  Snapshot chunks(Chunks taker) throws IOException {
    long begin = position;
    for (nextChunk(); section != SnapshotFormat.END; nextChunk()) {
      taker.chunk(section, begin, chunk);
      begin = position;
    }
    return end();
  }

  /// Reads everything after the header without using the data.
  public Snapshot verify() throws IOException {
    return sections((_, _) -> {});
  }

  /// Reads only the header and the trailer of a file.
  static Snapshot peek(Disk.File file, String name) throws IOException {
    SnapshotReader front = new SnapshotReader(new FileInput(file::read), name, true);
    long bytes = file.size();
    ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER);
    long begin = Math.max(0, bytes - SnapshotFormat.TRAILER);
    try {
      file.read(trailer, begin);
    } catch (IOException e) {
      throw new SnapshotDamagedException(name, begin, e);
    }
    CRC32C crc = new CRC32C();
    crc.update(trailer.clear().position(4));
    boolean intact =
        trailer.getInt(0) == (int) crc.getValue()
            && trailer.getInt(8) == SnapshotFormat.END
            && trailer.getLong(12) == begin;
    if (!intact) {
      throw new SnapshotDamagedException(name, begin, "its end is not intact");
    }
    int checksum = trailer.getInt(SnapshotFormat.CHUNK_HEAD);
    EntryId last = front.header().last();
    return front.isCheckpoint ? Snapshot.unidentified(last) : new Snapshot(last, bytes, checksum);
  }

  private byte[] readHeader() throws IOException {
    byte[] beginning = bytes(SnapshotFormat.HEADER_BEGINNING);
    ByteBuffer fields = ByteBuffer.wrap(beginning);
    if (fields.getLong() != SnapshotFormat.MAGIC) {
      throw new SnapshotDamagedException(name, 0, "this is not a raftctl snapshot");
    }
    int length = fields.getInt(SnapshotFormat.LENGTH_AT);
    if (length < SnapshotFormat.HEADER_BEGINNING + 28 || length > SnapshotFormat.HEADER_BYTES_MAX) {
      throw new SnapshotDamagedException(name, 0, "the header is not intact");
    }
    byte[] rest = bytes(length - beginning.length);
    return ByteBuffer.allocate(length).put(beginning).put(rest).array();
  }

  /// Reads the next chunk into `chunk`.
  private void nextChunk() throws IOException {
    long begin = position;
    int wholeBefore = whole.value();
    byte[] head = bytes(SnapshotFormat.CHUNK_HEAD);
    ByteBuffer fields = ByteBuffer.wrap(head);
    int checksum = fields.getInt();
    int length = fields.getInt();
    int max = isCheckpoint ? CheckpointFormat.CHUNK_BYTES_MAX : SnapshotFormat.CHUNK_BYTES_MAX;
    if (length < 0 || length > max) {
      throw new SnapshotDamagedException(name, begin, "the length of a chunk is impossible");
    }
    byte[] data = chunk.capacity() < length ? new byte[length] : chunk.array();
    read(data, length);
    JoinedChecksum ofData = new JoinedChecksum();
    ofData.add(ByteBuffer.wrap(data, 0, length));
    whole.add(ofData);
    if (SnapshotFormat.checksumOfChunk(fields, ofData) != checksum || fields.getLong(12) != begin) {
      throw new SnapshotDamagedException(name, begin, "the checksum of a chunk does not match");
    }
    section = fields.getInt(8);
    chunk = ByteBuffer.wrap(data, 0, length);
    if (section == SnapshotFormat.END) {
      boolean matches =
          length == SnapshotFormat.TRAILER_DATA
              && chunk.getInt(0) == wholeBefore
              && chunk.getLong(4) == chunks;
      if (!matches) {
        throw new SnapshotDamagedException(name, begin, "the checksum of the whole does not match");
      }
    }
    chunks++;
  }

  /// The snapshot that was read.
  ///
  /// @throws IllegalStateException if [#sections] has not returned yet
  public Snapshot snapshot() {
    if (snapshot == null) {
      throw new IllegalStateException(name + " is not read to its end");
    }
    return snapshot;
  }

  private Snapshot end() throws IOException {
    if (source.read() >= 0) {
      throw damaged("there are bytes after its end");
    }
    Snapshot found = new Snapshot(header.last(), position, chunk.getInt(0));
    snapshot = found;
    return found;
  }

  private byte[] bytes(int length) throws IOException {
    byte[] bytes = new byte[length];
    read(bytes, length);
    whole.add(ByteBuffer.wrap(bytes));
    return bytes;
  }

  private void read(byte[] bytes, int length) throws IOException {
    try {
      int count = source.readNBytes(bytes, 0, length);
      position += count;
      if (count < length) {
        throw damaged("the file ends too early");
      }
    } catch (SnapshotDamagedException e) {
      throw e;
    } catch (CorruptValueException e) {
      throw new SnapshotDamagedException(name, e);
    } catch (IOException e) {
      throw new SnapshotDamagedException(name, position, e);
    }
  }

  private SnapshotDamagedException damaged(String what) {
    return new SnapshotDamagedException(name, position, what);
  }

  /// The data of one section.
  private final class Section extends InputStream {
    private final int number;

    Section(int number) {
      this.number = number;
    }

    @Override
    public int read() throws IOException {
      return atEnd() ? -1 : chunk.get() & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (atEnd()) {
        return -1;
      }
      int part = Math.min(length, chunk.remaining());
      chunk.get(target, from, part);
      return part;
    }

    void skipAll() throws IOException {
      while (!atEnd()) {
        chunk.position(chunk.limit());
      }
    }

    private boolean atEnd() throws IOException {
      while (section == number && !chunk.hasRemaining()) {
        nextChunk();
      }
      return section != number;
    }
  }
}
