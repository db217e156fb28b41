package io.raftctl.raft.members;

import java.nio.ByteBuffer;

/// The data of the entry that stands for a configuration of the old cluster in a recovered one.
///
/// The new cluster does not have the old members. But the entry keeps the version of the formats
/// that the configuration allowed ([FormatVersion]), because later entries may need it: the store
/// understands requests with revisions only from such an entry on. The data are that version, an
/// int, or nothing for the formats of release 0.1.0.
public final class OmittedConfiguration {
  private OmittedConfiguration() {}

  /// @param formats the version that the configuration allowed
  public static byte[] encode(int formats) {
    return formats == FormatVersion.FIRST
        ? new byte[0]
        : ByteBuffer.allocate(Integer.BYTES).putInt(formats).array();
  }

  /// The version of the formats that the cluster may write from this entry on.
  ///
  /// @param data of any entry without members and without a command. The one that opens a term has
  ///   none
  /// @throws IllegalArgumentException if this release does not know the version
  public static int formats(byte[] data) {
    if (data.length == 0) {
      return FormatVersion.FIRST;
    }
    boolean isKnown = data.length == Integer.BYTES || RestoreEntry.decode(data) != null;
    int formats = isKnown ? ByteBuffer.wrap(data).getInt() : -1;
    if (formats < FormatVersion.FIRST || formats > FormatVersion.NEWEST) {
      throw new IllegalArgumentException(
          "the cluster was recovered from data of a newer release; upgrade this node");
    }
    return formats;
  }
}
