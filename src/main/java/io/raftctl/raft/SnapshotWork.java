package io.raftctl.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The work on snapshots after a turn. The loop installs snapshots and compacts the log. Other
/// threads take, send and store snapshots, because that is slow and would delay heartbeats.
///
/// @param install the snapshot to install **before** the turn's entries are written, or null
/// @param compactTo the log need not keep entries up to this index; 0 for none
/// @param send chunks to read and send
/// @param receive chunks to store. [Input.ChunkStored] reports progress, and
///   [Input.SnapshotReceived] the complete snapshot
/// @param need the snapshot that a peer needs
public record SnapshotWork(
    @Nullable Installation install,
    long compactTo,
    List<Chunk> send,
    List<Message.WithChunk> receive,
    Need need) {
  /// Nothing to do.
  public static final SnapshotWork NONE =
      new SnapshotWork(null, 0, List.of(), List.of(), Need.NONE);

  /// The reason to take a snapshot before it is due.
  public enum Need {
    NONE,
    /// A new member is going to get a snapshot. With a recent one, it has fewer entries to apply.
    RECENT,
    /// A peer needs a snapshot that contains all applied entries.
    CURRENT
  }

  /// The installation of a received snapshot up to `last`. A state machine that has applied later
  /// entries keeps its state.
  ///
  /// @param keepsLog whether the log contains this entry and keeps all later ones, because the
  ///   snapshot only replaces damaged entries. Otherwise the log starts anew after it
  public record Installation(EntryId last, boolean keepsLog) {}

  /// A part of a snapshot to be read and sent.
  ///
  /// @param term the term of this leader; empty if the receiver has requested the part
  /// @param length the length in bytes; 0 asks whether the receiver has installed the snapshot
  public record Chunk(NodeId to, OptionalLong term, Snapshot snapshot, long position, int length) {
    /// The message with the bytes of this part.
    public Message.WithChunk message(NodeId from, byte[] data, int checksum) {
      SnapshotChunk chunk = new SnapshotChunk(snapshot, position, ByteBuffer.wrap(data), checksum);
      return term.isPresent()
          ? new Message.InstallSnapshot(from, to, term.getAsLong(), chunk)
          : new Message.ChunkReply(from, to, chunk);
    }
  }
}
