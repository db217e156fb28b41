package io.raftctl.store.history;

import io.raftctl.store.request.FieldFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// The place of a page or of a value within the parts of a block.
///
/// @param checksum CRC32C of its bytes
record Extent(int part, int offset, int length, int checksum) {
  void write(DataOutputStream out) throws IOException {
    FieldFormat.writeNumber(part, out);
    FieldFormat.writeNumber(offset, out);
    FieldFormat.writeNumber(length, out);
    out.writeInt(checksum);
  }

  static Extent read(DataInputStream in) throws IOException {
    return new Extent(
        (int) FieldFormat.number(in),
        (int) FieldFormat.number(in),
        (int) FieldFormat.number(in),
        in.readInt());
  }
}
