package io.raftctl.node.snapshot;

import io.raftctl.node.InlineApplier;
import io.raftctl.node.PendingRequests;
import io.raftctl.node.values.LoggedValues;
import io.raftctl.node.values.LostValue;
import io.raftctl.node.values.ReferringInput;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.Values;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.storage.snapshot.CheckpointInput;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueReader;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state after the last entry of a [Survivor] whose checkpoint has corrupt values.
///
/// A value is taken from the log if that has a copy. Otherwise, zeros stand for it while the log is
/// applied. A command that compares the value with an equal one contains a copy, so each test for
/// equality keeps its result. Other comparisons may not, and are reported. At the end, the keys
/// that still have such a value are deleted, and the history is dropped if it has one or a corrupt
/// block.
public final class SalvagedState implements Closeable {
  private final ValueReader files;
  private final AppliedState state;
  private final SortedSet<Bytes> lostKeys = new TreeSet<>();
  private final List<Long> uncertainEntries = new ArrayList<>();
  private boolean losesHistory;

  public SalvagedState(Survivor survivor) throws IOException {
    files = new ValueReader(survivor.disk());
    KeyValueStore store = new KeyValueStore();
    SessionMachine machine = new SessionMachine(store, new SessionTable(SessionLimits.DEFAULT));
    AppliedState checkpoint =
        survivor.load(reader ->
            AppliedState.read(reader, machine, section -> machine.readMachine(referring(section))));
    findCopies((KeySpace) checkpoint.state().machine(), survivor);
    InlineApplier applier =
        new InlineApplier(machine, new PendingRequests(), NodeStorage.Recovered.NOTHING);
    applier.restore(checkpoint);
    survivor.entries(entry -> {
      if (dependsOnLostValue(LoggedValues.requestOf(entry), (KeySpace) store.state())) {
        uncertainEntries.add(entry.index());
      }
      applier.apply(List.of(entry));
      while (applier.more()) {
        applier.apply(List.of());
      }
    });
    SessionMachine.State last = machine.state();
    KeySpace keys = withoutLostValues((KeySpace) last.machine());
    state =
        new AppliedState(
            survivor.last(),
            new byte[0],
            new SessionMachine.State(keys, last.sessions(), last.access()));
  }

  /// Its values are read from the survivor's disk.
  public AppliedState state() {
    return state;
  }

  public SortedSet<Bytes> lostKeys() {
    return lostKeys;
  }

  /// Whether the state has no old revisions. That is always so if a key is lost.
  public boolean losesHistory() {
    return losesHistory;
  }

  /// The indexes of transactions that may have taken the wrong branch.
  public List<Long> uncertainEntries() {
    return uncertainEntries;
  }

  private static boolean dependsOnLostValue(@Nullable Request request, KeySpace keys) {
    return request instanceof Request.Txn txn
        && (txn.compares().stream().anyMatch(compare -> isUncertain(compare, keys))
            || Stream.concat(txn.success().stream(), txn.failure().stream())
                .anyMatch(nested -> dependsOnLostValue(nested, keys)));
  }

  private static boolean isUncertain(Request.Compare compare, KeySpace keys) {
    boolean testsEquality =
        compare.relation() == Request.Relation.EQUAL
            || compare.relation() == Request.Relation.NOT_EQUAL;
    // Copies are found only for the first key of a range.
    return compare.target() == Request.Target.VALUE
        && keys.pairs(compare.keys()).stream()
            .anyMatch(pair ->
                isLost(pair) && !(testsEquality && pair.key().equals(compare.keys().start())));
  }

  private StateInput referring(InputStream section) {
    return new ReferringInput(new CheckpointInput(section), StoredValue::new);
  }

  private void findCopies(KeySpace keys, Survivor survivor) throws IOException {
    Map<LostValue, StoredValue> lost = new LinkedHashMap<>();
    keys.forEachLargePair(
        SalvagedState::isLost,
        pair -> {
          if (pair.largeValue() instanceof StoredValue value) {
            lost.put(LostValue.of(pair, value.place), value);
          }
        });
    LoggedValues logged =
        new LoggedValues(
            lost.keySet(), (value, copy) -> Objects.requireNonNull(lost.get(value)).copy = copy);
    survivor.allEntries(logged::search);
  }

  private KeySpace withoutLostValues(KeySpace keys) {
    keys.forEachLargeValue(value -> losesHistory |= isLost(value));
    KeySpace left = keys;
    for (KeyValue pair : keys.pairs(KeyRange.ALL)) {
      if (isLost(pair)) {
        lostKeys.add(pair.key());
        left =
            left.applyText(new Request.DeleteRange(KeyRange.key(pair.key()), false), Values.IN_HEAP)
                .next();
      }
    }
    return losesHistory ? left.withoutHistory() : left;
  }

  private static boolean isLost(KeyValue pair) {
    return isLost(pair.largeValue());
  }

  private static boolean isLost(@Nullable LargeValue value) {
    return value instanceof StoredValue stored && stored.isLost();
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  private final class StoredValue implements LargeValue {
    private final ValuePlace place;
    private boolean isCorrupt;
    private @Nullable Bytes copy;

    StoredValue(ValuePlace place) throws IOException {
      this.place = place;
      try {
        var _ = files.read(place);
      } catch (CorruptValueException e) {
        isCorrupt = true;
      }
    }

    boolean isLost() {
      return isCorrupt && copy == null;
    }

    @Override
    public int length() {
      return place.length();
    }

    @Override
    public byte[] read() {
      if (isCorrupt) {
        return copy == null ? new byte[length()] : copy.shared();
      }
      return readIntact(place);
    }

    /// The pages of a corrupt part are empty, so that commands can still read old revisions.
    @Override
    public LargeValue slice(int offset, int length, int checksum) {
      return new LargeValue() {
        @Override
        public int length() {
          return length;
        }

        @Override
        public byte[] read() {
          return isCorrupt ? new byte[0] : readIntact(place.slice(offset, length, checksum));
        }
      };
    }
  }

  private byte[] readIntact(ValuePlace place) {
    try {
      return files.read(place);
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }
}
