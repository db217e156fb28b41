package io.raftctl.node.snapshot;

import io.raftctl.node.values.ReferringOutput;
import io.raftctl.node.values.ValueLoader;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.access.AccessFormat;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.CheckpointOutput;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.snapshot.SnapshotFormat;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.snapshot.SnapshotWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// The state after all entries up to `last`: everything that a node needs to continue without them.
/// It is immutable, so it can be written while the node continues.
///
/// @param configuration the data of the latest configuration entry; empty where there is none
public record AppliedState(EntryId last, byte[] configuration, SessionMachine.State state) {
  private static final String ADVICE = "use the version of raftctl that wrote it";

  /// Writes the sections of a snapshot.
  public void write(SnapshotWriter writer) throws IOException {
    try (OutputStream section = writer.section(SnapshotFormat.STATE)) {
      state.machine().write(section);
    }
    writeSessionsAndAccess(writer);
  }

  /// Writes the sections of a checkpoint.
  void writeCheckpoint(SnapshotWriter writer) throws IOException {
    try (OutputStream section = new ReferringOutput(new CheckpointOutput(writer))) {
      state.machine().write(section);
    }
    writeSessionsAndAccess(writer);
  }

  private void writeSessionsAndAccess(SnapshotWriter writer) throws IOException {
    try (DataOutputStream section = new DataOutputStream(writer.section(SnapshotFormat.SESSIONS))) {
      state.sessions().save(section);
    }
    if (!state.access().equals(AccessTable.EMPTY)) {
      try (DataOutputStream section = new DataOutputStream(writer.section(SnapshotFormat.TOKENS))) {
        AccessFormat.write(state.access(), section);
      }
    }
  }

  /// The same state without the secret that a backup must not have.
  public AppliedState forBackup() {
    AccessTable access = state.access().withoutLogins();
    return new AppliedState(
        last, configuration, new SessionMachine.State(state.machine(), state.sessions(), access));
  }

  /// The version of the formats that the cluster could write at `last`.
  public int formats() {
    return configuration.length == 0
        ? FormatVersion.FIRST
        : ConfigurationFormat.decode(configuration).formats();
  }

  /// Reads snapshots of a machine's states into the heap. They must not be checkpoints.
  public static SnapshotStore.Loader<AppliedState> loader(SessionMachine machine) {
    return reader -> read(reader, machine, machine::readMachine);
  }

  /// Reads snapshots or checkpoints, and leaves their large values on the disk.
  static SnapshotStore.Loader<AppliedState> loader(SessionMachine machine, ValueLoader values) {
    return reader -> read(reader, machine, section -> values.read(reader, section, machine));
  }

  @FunctionalInterface
  interface StateReader {
    StateMachine.State read(InputStream section) throws IOException;
  }

  static AppliedState read(SnapshotReader reader, SessionMachine machine, StateReader stateReader)
      throws IOException {
    Sections sections = new Sections(reader.name(), machine, stateReader);
    reader.sections(sections::take);
    if (sections.state == null || sections.sessions == null) {
      throw new StorageException(reader.name() + " lacks the state or the sessions", ADVICE);
    }
    requireConfiguration(reader);
    return new AppliedState(
        reader.header().last(),
        reader.header().configuration(),
        new SessionMachine.State(sections.state, sections.sessions, sections.tokens));
  }

  static void requireConfiguration(SnapshotReader reader) {
    byte[] configuration = reader.header().configuration();
    try {
      if (configuration.length > 0) {
        var _ = ConfigurationFormat.decode(configuration);
      }
    } catch (IllegalArgumentException e) {
      throw new StorageException(
          reader.name() + " has an unreadable list of members (" + e.getMessage() + ")", ADVICE, e);
    }
  }

  /// The sections that were read so far.
  private static final class Sections {
    private final String name;
    private final SessionMachine machine;
    private final StateReader stateReader;
    private StateMachine.@Nullable State state;
    private @Nullable SessionTable sessions;
    private AccessTable tokens = AccessTable.EMPTY;

    Sections(String name, SessionMachine machine, StateReader stateReader) {
      this.stateReader = stateReader;
      this.name = name;
      this.machine = machine;
    }

    void take(int number, InputStream data) throws IOException {
      try {
        switch (number) {
          case SnapshotFormat.STATE -> state = stateReader.read(data);
          case SnapshotFormat.SESSIONS -> sessions = machine.readSessions(data);
          case SnapshotFormat.TOKENS -> tokens = AccessFormat.read(new DataInputStream(data));
          default ->
              throw new StorageException(
                  name + " has the section " + number + ", which is unknown here", ADVICE);
        }
      } catch (SnapshotDamagedException | NoRoomException e) {
        throw e; // Another copy may be intact, and a later attempt may find space.
      } catch (IOException e) {
        String why = e.getMessage() == null ? "it ends too early" : e.getMessage();
        throw new StorageException(name + " is intact, but cannot be read: " + why, ADVICE, e);
      }
    }
  }
}
