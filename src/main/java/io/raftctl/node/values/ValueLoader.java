package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.snapshot.CheckpointInput;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueWriter;
import io.raftctl.store.request.FieldFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the large values out of the heap while a snapshot is read. A checkpoint refers to them.
/// Any other snapshot contains them, and they are copied to new value files.
///
/// One thread reads. Afterwards any thread calls [#release] or [#discard].
public final class ValueLoader {
  private final ValueStore store;
  private final List<Integer> newFiles = new ArrayList<>();
  private final ValueWriter writer;
  private final ValueBatch batch;

  public ValueLoader(ValueStore store) {
    this.store = store;
    this.writer = new ValueWriter(store.files(), store.options().fileBytes(), newFiles::add);
    this.batch = new ValueBatch(writer, store.options());
  }

  /// Reads the section of a snapshot with the state. The copied values are synced afterwards.
  ///
  /// @throws NoRoomException if the disk is too full for them
  public StateMachine.State read(InputStream section, boolean isCheckpoint, SessionMachine machine)
      throws IOException {
    StateMachine.State state =
        machine.readMachine(
            isCheckpoint ? referring(new CheckpointInput(section)) : copying(section));
    batch.write();
    writer.completeFile();
    return state;
  }

  private StateInput referring(CheckpointInput checkpoint) {
    return new StateInput(checkpoint) {
      @Override
      public @Nullable LargeValue readLarge(int length) throws IOException {
        ValuePlace place = length == 0 ? null : checkpoint.nextPlace();
        if (place == null) {
          return null;
        }
        DiskValue value = new DiskValue(store, place);
        store.loaded(value, true);
        return value;
      }
    };
  }

  private StateInput copying(InputStream section) {
    return new StateInput(section) {
      @Override
      public @Nullable LargeValue readLarge(int length) throws IOException {
        if (length <= store.options().smallBytesMax()) {
          return null;
        }
        byte[] content = FieldFormat.bytes(length, this).shared();
        DiskValue value = new DiskValue(store, content);
        batch.add(value, content);
        store.loaded(value, false);
        return value;
      }
    };
  }

  /// Whether the snapshot has contained large values, which are now on the disk twice.
  public boolean hasCopied() {
    return !newFiles.isEmpty();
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
