package io.raftctl.raft.members;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The data of the entry that separates a restored or recovered cluster from the lost one.
///
/// The directories of the members are made separately, at different times. So they all hold the
/// unchanged data of the lost cluster, and the first leader writes the changes into the log, before
/// it takes any command ([io.raftctl.raft.RaftConfig.Restored]). All members then have the same
/// state, even if their clocks or the options of their restores differ. The entry also gives each
/// lease its whole time again.
///
/// ```
/// int formats ([FormatVersion#RELEASE_0_3])  long revision  byte dropsTokens
/// ```
///
/// The entry has no command and no members.
///
/// @param revision the revision with which the store continues; 0 to keep the old one
/// @param dropsTokens whether all access tokens are revoked
public record RestoreEntry(long revision, boolean dropsTokens) {
  /// The length of the data. No other entry of its kind has this length.
  public static final int BYTES = Integer.BYTES + Long.BYTES + 1;

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putInt(FormatVersion.RELEASE_0_3)
        .putLong(revision)
        .put((byte) (dropsTokens ? 1 : 0))
        .array();
  }

  /// @param data of any entry without members and without a command
  /// @return null if it is another entry
  public static @Nullable RestoreEntry decode(byte[] data) {
    ByteBuffer buffer = ByteBuffer.wrap(data);
    return data.length == BYTES && buffer.getInt() == FormatVersion.RELEASE_0_3
        ? new RestoreEntry(buffer.getLong(), buffer.get() != 0)
        : null;
  }
}
