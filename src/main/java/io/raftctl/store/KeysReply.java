package io.raftctl.store;

import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyValue;
import java.util.Iterator;

/// The keys of a state with a given prefix, as the text of a reply: sorted, one per line, each
/// quoted as in a command.
///
/// Creating it takes no time. The text is produced in pieces of some keys each.
record KeysReply(StoreState state, String prefix) implements Iterable<String> {
  private static final int PIECE_CHARS = 16 << 10;

  @Override
  public Iterator<String> iterator() {
    return new Pieces(state.pairs(Bytes.of(prefix)).iterator());
  }

  private static final class Pieces implements Iterator<String> {
    private final Iterator<KeyValue> pairs;

    /// The text before the next piece.
    private String separator = "";

    Pieces(Iterator<KeyValue> pairs) {
      this.pairs = pairs;
    }

    @Override
    public boolean hasNext() {
      return pairs.hasNext();
    }

    @Override
    public String next() {
      StringBuilder piece = new StringBuilder(separator);
      String between = "";
      do {
        piece.append(between).append(CommandText.quote(pairs.next().key().text()));
        between = "\n";
      } while (pairs.hasNext() && piece.length() < PIECE_CHARS);
      separator = "\n";
      return piece.toString();
    }
  }
}
