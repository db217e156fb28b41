package io.raftctl.raft;

import io.raftctl.raft.members.ConfigurationFormat;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// One entry of the replicated log.
///
/// @param id its place in the log, and the term in which it was created
/// @param kind the meaning of the data
/// @param data never changed. The consensus algorithm interprets only the data of a configuration
public record Entry(EntryId id, Kind kind, byte[] data) {
  /// The purpose of an entry. The codes are part of the wire and disk formats.
  public enum Kind {
    /// Opens a leader's term, so that the leader can commit the entries of earlier terms (§8). A
    /// configuration may take its place. In a recovered cluster, such an entry also stands for each
    /// configuration of the old one ([io.raftctl.raft.members.OmittedConfiguration]). A
    /// [io.raftctl.raft.members.RestoreEntry] has this kind, too.
    NO_OP(0),
    /// A client's command, for the state machine.
    COMMAND(1),
    /// The members from this entry on (§6).
    CONFIGURATION(2);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }

    /// @throws IllegalArgumentException for a code that this version does not know
    public static Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown kind of entry: " + code);
    }
  }

  /// The overhead of an entry when sizes are added up for a limit, in bytes.
  public static final int OVERHEAD_BYTES = 48;

  public long index() {
    return id.index();
  }

  public long term() {
    return id.term();
  }

  /// The kind that people see: a configuration that only opens a term is a no-op.
  public Kind shownKind() {
    return kind == Kind.CONFIGURATION && ConfigurationFormat.isNoOp(data) ? Kind.NO_OP : kind;
  }

  /// The data and the overhead, in bytes.
  public long size() {
    return data.length + (long) OVERHEAD_BYTES;
  }

  /// The sum of the sizes of these entries.
  public static long size(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.size();
    }
    return bytes;
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Entry entry
            && id.equals(entry.id)
            && kind == entry.kind
            && Arrays.equals(data, entry.data));
  }

  @Override
  public int hashCode() {
    return 31 * id.hashCode() + Arrays.hashCode(data);
  }

  @Override
  public String toString() {
    return id + " " + kind + " " + data.length + " B";
  }

  public static int checksum(byte[] data) {
    CRC32C crc = new CRC32C();
    crc.update(data, 0, data.length);
    return (int) crc.getValue();
  }
}
