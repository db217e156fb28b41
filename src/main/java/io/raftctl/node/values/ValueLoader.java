package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.snapshot.CheckpointInput;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.values.ValueWriter;
import io.raftctl.store.history.BlockStorage;
import io.raftctl.store.request.FieldFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Keeps the large values out of the heap while a snapshot is read. A checkpoint refers to them.
/// Any other snapshot contains them, and they are copied to new value files, unless the snapshot's
/// file becomes a value file itself ([#leaveValuesInPlace]). A long history is sealed into new
/// value files too.
///
/// One thread reads. Afterwards any thread calls [#release] or [#discard].
public final class ValueLoader {
  private final ValueStore store;
  private final List<Integer> newFiles = new ArrayList<>();
  private final ValueWriter writer;
  private final ValueBatch batch;
  private final BlockFiles blocks;
  private boolean leavesValuesInPlace;

  /// The number that the snapshot's file gets as a value file; 0 while no value has remained in it.
  private int ownFile;

  public ValueLoader(ValueStore store) {
    this.store = store;
    this.writer = new ValueWriter(store.files(), store.options().fileBytes(), newFiles::add);
    this.batch = new ValueBatch(writer, store.options());
    this.blocks = new BlockFiles(store, writer);
  }

  /// Copies only the values that lie in several chunks of the snapshot.
  public void leaveValuesInPlace() {
    leavesValuesInPlace = true;
  }

  /// The number that the snapshot's file must get as a value file, if values have remained in it.
  public OptionalInt ownFile() {
    return ownFile == 0 ? OptionalInt.empty() : OptionalInt.of(ownFile);
  }

  /// Reads the section of a snapshot with the state. The copied values are synced afterwards.
  ///
  /// @throws NoRoomException if the disk is too full for them
  public StateMachine.State read(SnapshotReader reader, InputStream section, SessionMachine machine)
      throws IOException {
    StateMachine.State state =
        machine.readMachine(
            reader.isCheckpoint() ? new OfCheckpoint(section) : new OfSnapshot(reader, section));
    batch.write();
    writer.completeFile();
    return state;
  }

  private final class OfCheckpoint extends ReferringInput implements BlockStorage.Source {
    OfCheckpoint(InputStream section) {
      super(new CheckpointInput(section), store::storedAt);
    }

    @Override
    public BlockStorage blocks() {
      return blocks;
    }
  }

  private final class OfSnapshot extends StateInput implements BlockStorage.Source {
    private final SnapshotReader reader;

    OfSnapshot(SnapshotReader reader, InputStream section) {
      super(section);
      this.reader = reader;
    }

    @Override
    public @Nullable LargeValue readLarge(int length) throws IOException {
      if (length <= store.options().smallBytesMax()) {
        return null;
      }
      SingleValue value = leavesValuesInPlace ? inPlace(reader, length) : null;
      if (value == null) {
        byte[] content = FieldFormat.bytes(length, this).shared();
        value = new SingleValue(store, content);
        batch.add(value, content);
      }
      store.setUsed();
      return value;
    }

    @Override
    public BlockStorage blocks() {
      return blocks;
    }
  }

  private @Nullable SingleValue inPlace(SnapshotReader reader, int length) {
    if (!reader.hasInOneChunk(length)) {
      return null;
    }
    if (ownFile == 0) {
      ownFile = store.files().nextNumber();
      newFiles.add(ownFile);
    }
    return new SingleValue(store, reader.skipValue(ownFile, length));
  }

  /// Whether the snapshot has contained large values or a long history, which are now on the disk
  /// twice.
  public boolean hasCopied() {
    return !newFiles.isEmpty() && ownFile == 0;
  }

  /// Called once the state is installed, or never will be. Until then, the new files are kept.
  public void release() {
    newFiles.forEach(store.files()::release);
  }

  /// Removes the new files, because the snapshot could not be loaded.
  public void discard() {
    writer.close();
    release();
    try {
      store.files().remove(newFiles);
    } catch (IOException e) {
      // The next start removes them.
    }
  }
}
