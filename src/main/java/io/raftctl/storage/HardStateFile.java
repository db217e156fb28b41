package io.raftctl.storage;

import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node's term and vote. The file has two copies, each a [ControlBlock] in a block of 4 KiB of
/// its own.
///
/// ```
/// 16  int   the owner: checksum of the node's identity
/// 20  int   which copy this is, 0 or 1
/// 24  long  sequence number, one more with each state
/// 32  long  term
/// 40  int   length of the vote; 0 for none
/// 44  ...   the vote, ASCII
/// ```
///
/// **Both copies are written for each state. The first one is synced before the second one is
/// touched, and the node acts on a state only once both are synced.** So at any moment one copy is
/// complete, and any intact copy is at least as new as the last state that this node has acted on:
/// - A crash during the first write leaves one copy torn, old or new, and the other one with the
///   previous state.
/// - A crash during the second write leaves one copy new, and the other one torn, old or new.
/// - In both cases the node has not acted on the new state, so both states are legal. The newer one
///   is taken, and written to both copies before the node acts on it. (A start may read bytes that
///   exist only in the memory of the operating system.)
/// - Until both copies are written, a start relies on the one that is certain to be on the disk
///   ([ControlBlock#firstToWrite]), and both copies get the bytes that were found.
/// - A copy that is damaged later is recovered from the other one. If the copies took turns, this
///   would be impossible, because the other copy would hold an older vote.
///
/// If both copies are damaged or the file is missing, the state is lost. The node then has to learn
/// from the others up to which term it may have promised anything
/// ([io.raftctl.raft.ReportedTerms]). No state is written before that, so that the loss is still
/// known after another crash. If a disk loses a synced write of one copy and damages the other
/// copy, this is not noticed.
public final class HardStateFile {
  public static final String NAME = "hard-state";

  private static final long MAGIC = 0x7261667463746c48L; // "raftctlH"
  private static final int VERSION = 1;
  private static final int COPIES = 2;
  private static final int COPY_BYTES = 4096;

  private final Disk.File file;
  private final int owner;
  private HardState state;
  private long sequence;

  /// The copy that is written first.
  private final int first;

  private record Copy(long sequence, HardState state) {}

  private HardStateFile(Disk.File file, int owner, Copy copy, int first) {
    this.file = file;
    this.owner = owner;
    this.state = copy.state;
    this.sequence = copy.sequence;
    this.first = first;
  }

  /// Creates the file of a node that has never run.
  public static void create(Disk disk, int owner) throws IOException {
    Disk.File file = disk.create(NAME);
    file.write(ByteBuffer.allocate(COPIES * COPY_BYTES), 0);
    new HardStateFile(file, owner, new Copy(0, HardState.INITIAL), 0).store(HardState.INITIAL);
    file.close();
    disk.syncDirectory();
  }

  /// Like [#open]. If the file is missing, the state is lost, and a file that records this is
  /// created.
  public static HardStateFile openOrReplace(Disk disk, int owner) throws IOException {
    if (!disk.list().contains(NAME)) {
      try (Disk.File file = disk.create(NAME)) {
        file.write(ByteBuffer.allocate(COPIES * COPY_BYTES), 0);
        file.sync();
      }
      disk.syncDirectory();
    }
    return open(disk, owner);
  }

  /// Reads the newer copy; changes nothing. If neither is intact, the state is lost.
  public static HardStateFile open(Disk disk, int owner) throws IOException {
    Disk.File file = disk.open(NAME);
    Copy one = read(disk, file, 0, owner);
    Copy other = read(disk, file, 1, owner);
    Copy newer = one == null || (other != null && other.sequence > one.sequence) ? other : one;
    Copy found = newer != null ? newer : new Copy(0, HardState.LOST);
    int first =
        ControlBlock.firstToWrite(
            one == null ? null : one.sequence, other == null ? null : other.sequence);
    return new HardStateFile(file, owner, found, first);
  }

  /// The numbers of the copies that are not intact: they were damaged, or a crash tore the write.
  public static List<Integer> damagedCopies(Disk disk, int owner) throws IOException {
    List<Integer> damaged = new ArrayList<>();
    try (Disk.File file = disk.open(NAME)) {
      for (int number = 0; number < COPIES; number++) {
        if (read(disk, file, number, owner) == null) {
          damaged.add(number);
        }
      }
    }
    return damaged;
  }

  public HardState state() {
    return state;
  }

  /// Returns once the state survives a crash.
  public void store(HardState next) throws IOException {
    sequence++;
    write(next);
    state = next;
  }

  private void write(HardState next) throws IOException {
    for (int written = 0; written < COPIES; written++) {
      int number = (first + written) % COPIES;
      BlockWriter.overwrite(file, encode(next, number), (long) number * COPY_BYTES);
      file.sync();
    }
  }

  /// Writes the state that was found to both copies again, and raises its term to `term`, that of
  /// the last entry in the log. A lost state stays lost.
  ///
  /// After a crash the log can have a later term: the node wrote a new state and entries together,
  /// and only the entries reached the disk. Then the state of that term was never synced, so the
  /// node never voted in that term and never acknowledged an entry of it. The node may continue in
  /// that term without a vote, like a node that has just received the term from another one.
  public void settle(long term) throws IOException {
    if (state.lost()) {
      return;
    }
    write(state);
    if (state.term() < term) {
      store(new HardState(term, null));
    }
  }

  public void close() throws IOException {
    file.close();
  }

  private ByteBuffer encode(HardState next, int number) {
    NodeId vote = next.vote();
    byte[] name = vote == null ? new byte[0] : vote.value().getBytes(StandardCharsets.US_ASCII);
    return ControlBlock.seal(
        ControlBlock.begin(MAGIC, VERSION)
            .putInt(owner)
            .putInt(number)
            .putLong(sequence)
            .putLong(next.term())
            .putInt(name.length)
            .put(name));
  }

  private static @Nullable Copy read(Disk disk, Disk.File file, int number, int owner)
      throws IOException {
    ByteBuffer block =
        ControlBlock.read(disk, NAME, file, (long) number * COPY_BYTES, MAGIC, VERSION);
    if (block == null) {
      return null;
    }
    if (block.getInt() != owner) {
      throw StorageException.damaged(disk, NAME, "the file belongs to another node or cluster");
    }
    if (block.getInt() != number) {
      return null; // The other copy, written to the wrong place.
    }
    long sequence = block.getLong();
    long term = block.getLong();
    byte[] vote = new byte[block.getInt()];
    block.get(vote);
    return new Copy(
        sequence,
        new HardState(
            term,
            vote.length == 0 ? null : new NodeId(new String(vote, StandardCharsets.US_ASCII))));
  }
}
