package io.raftctl.storage.snapshot;

import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the state from a checkpoint ([CheckpointFormat]), without the values to which it refers.
public final class CheckpointInput extends InputStream {
  private final InputStream section;
  private final ByteBuffer fields = ByteBuffer.allocate(ReferenceCodec.BYTES_MAX);
  private final ReferenceCodec references = new ReferenceCodec();

  /// The unread bytes of the current literal.
  private int left;

  /// The current record, if it is a reference.
  private CheckpointFormat.@Nullable Reference reference;

  private boolean isSkipping;

  public CheckpointInput(InputStream section) {
    this.section = section;
  }

  /// Skips the next value and returns its place; null if the bytes of the value follow instead.
  public @Nullable ValuePlace nextPlace() throws IOException {
    if (!advance() || reference == null) {
      return null;
    }
    ValuePlace place = reference.place();
    for (int done = 0; done < place.length(); reference = null) {
      if (!advance() || reference == null || !reference.place().equals(place)) {
        throw new IOException("the reference to a value is incomplete");
      }
      done += reference.count();
    }
    return place;
  }

  @Override
  public int read() throws IOException {
    if (!hasLiteral()) {
      return -1;
    }
    left--;
    return section.read();
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    int count = hasLiteral() ? section.read(target, from, Math.min(length, left)) : -1;
    left -= Math.max(0, count);
    return count;
  }

  private boolean hasLiteral() throws IOException {
    boolean hasRecord = advance();
    CheckpointFormat.require(reference == null);
    return hasRecord;
  }

  /// Begins the next record for the node if the current one is used up. Returns false at the end.
  private boolean advance() throws IOException {
    while (left == 0 && reference == null) {
      if (section.readNBytes(fields.array(), 0, Integer.BYTES) < Integer.BYTES) {
        return false;
      }
      int kind = fields.clear().getInt(0);
      if (ReferenceCodec.isReference(kind)) {
        fields.limit(section.readNBytes(fields.array(), 0, ReferenceCodec.bytesAfter(kind)));
        CheckpointFormat.Reference read = references.read(kind, fields);
        reference = isSkipping ? null : read;
      } else if (kind < 0) {
        isSkipping =
            kind == CheckpointFormat.SKIP || (isSkipping && kind != CheckpointFormat.RESUME);
      } else if (isSkipping) {
        section.skipNBytes(kind);
      } else {
        left = kind;
      }
    }
    return true;
  }
}
