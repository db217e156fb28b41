package io.raftctl.storage.snapshot;

import io.raftctl.storage.snapshot.CheckpointFormat.Reference;
import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes or reads the references of a checkpoint in their order. Version 3 has short forms, which
/// omit what an earlier reference of the same chunk implies. The upper four bits of the first field
/// name the form, and the others are `count`:
///
/// ```
/// 8   file (4)  offset (4)  CRC32C (4)   a whole value
/// 9   CRC32C (4)                         the same, directly after the last whole value in its file
/// 10                                     more bytes of the last value that was not whole
/// ```
final class ReferenceCodec {
  /// The length of the longest form, after its first field.
  static final int BYTES_MAX = 6 * Integer.BYTES;

  private static final int COUNT_BITS = 28;
  private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;

  private static final int LONG = 0;
  private static final int WHOLE = 8;
  private static final int NEXT = 9;
  private static final int MORE = 10;

  private @Nullable ValuePlace lastWhole;
  private @Nullable Reference lastPartial;

  /// Whether a record with this first field is a reference.
  static boolean isReference(int first) {
    int form = first >>> COUNT_BITS;
    return first == LONG || (form >= WHOLE && form <= MORE);
  }

  /// The length of a reference after its first field.
  static int bytesAfter(int first) {
    return switch (first >>> COUNT_BITS) {
      case WHOLE -> 3 * Integer.BYTES;
      case NEXT -> Integer.BYTES;
      case MORE -> 0;
      default -> BYTES_MAX;
    };
  }

  private static void writeLong(Reference reference, ByteBuffer target) {
    ValuePlace place = reference.place();
    target.putInt(LONG).putInt(place.file()).putInt(place.offset());
    target.putInt(place.length()).putInt(place.checksum());
    target.putInt(reference.from()).putInt(reference.count());
  }

  void write(Reference reference, ByteBuffer target) {
    ValuePlace place = reference.place();
    int form = reference.count() > COUNT_MAX ? LONG : formOf(reference);
    int first = form << COUNT_BITS | reference.count();
    switch (form) {
      case WHOLE ->
          target.putInt(first).putInt(place.file()).putInt(place.offset()).putInt(place.checksum());
      case NEXT -> target.putInt(first).putInt(place.checksum());
      case MORE -> target.putInt(first);
      default -> writeLong(reference, target);
    }
    remember(reference);
  }

  private int formOf(Reference reference) {
    if (reference.isWhole()) {
      return lastWhole != null && reference.place().follows(lastWhole) ? NEXT : WHOLE;
    }
    boolean continues =
        lastPartial != null
            && reference.place().equals(lastPartial.place())
            && reference.from() == lastPartial.from() + lastPartial.count();
    return continues ? MORE : LONG;
  }

  /// Reads a reference after its first field.
  Reference read(int first, ByteBuffer in) throws IOException {
    CheckpointFormat.require(in.remaining() >= bytesAfter(first));
    int count = first & COUNT_MAX;
    Reference reference =
        switch (first >>> COUNT_BITS) {
          case WHOLE ->
              new Reference(new ValuePlace(in.getInt(), in.getInt(), count, in.getInt()), 0, count);
          case NEXT -> next(count, in.getInt());
          case MORE -> more(count);
          default ->
              new Reference(
                  new ValuePlace(in.getInt(), in.getInt(), in.getInt(), in.getInt()),
                  in.getInt(),
                  in.getInt());
        };
    if (reference == null || !reference.isPossible()) {
      throw CheckpointFormat.impossible();
    }
    remember(reference);
    return reference;
  }

  private @Nullable Reference next(int length, int checksum) {
    if (lastWhole == null) {
      return null;
    }
    int offset = lastWhole.offset() + lastWhole.length();
    return new Reference(new ValuePlace(lastWhole.file(), offset, length, checksum), 0, length);
  }

  private @Nullable Reference more(int count) {
    return lastPartial == null
        ? null
        : new Reference(lastPartial.place(), lastPartial.from() + lastPartial.count(), count);
  }

  private void remember(Reference reference) {
    if (reference.isWhole()) {
      lastWhole = reference.place();
    } else {
      lastPartial = reference;
    }
  }
}
