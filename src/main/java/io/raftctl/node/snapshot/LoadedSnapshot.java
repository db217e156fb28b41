package io.raftctl.node.snapshot;

import io.raftctl.node.values.ValueLoader;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.snapshot.SnapshotReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A snapshot from a peer that was read to its end.
///
/// @param state null if the snapshot is only verified
/// @param loader keeps the files of its large values
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record LoadedSnapshot(byte[] configuration, @Nullable AppliedState state, ValueLoader loader) {
  static LoadedSnapshot verify(SnapshotReader reader, ValueLoader loader) throws IOException {
    var _ = reader.verify();
    AppliedState.requireConfiguration(reader);
    return new LoadedSnapshot(reader.header().configuration(), null, loader);
  }

  static LoadedSnapshot load(SnapshotReader reader, SessionMachine machine, ValueLoader loader)
      throws IOException {
    AppliedState state = AppliedState.loader(machine, loader).load(reader);
    return new LoadedSnapshot(state.configuration(), state, loader);
  }
}
