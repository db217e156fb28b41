package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.lab.simulation.invariants.TurnWork;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine, whose commands, replies and states are compared with those of the other
/// nodes.
class ObservedMachine implements StoreMachine {
  /// The whole state is compared at every entry whose index is a multiple of this.
  private static final int STATE_EVERY = 16;

  private final SimulatedNode node;
  private final World world;
  private final TurnWork work;
  private KeyValueStore machine = new KeyValueStore();
  private boolean lost;

  /// The index of the last command; the next field is its result.
  private long ran;

  private Safety.@Nullable Applied observed;

  ObservedMachine(SimulatedNode node, TurnWork work) {
    this.node = node;
    this.work = work;
    this.world = node.world();
  }

  @Override
  public Reply apply(long index, byte[] command) {
    work.runs(command);
    Reply reply = machine.apply(index, command);
    String text = new String(command, StandardCharsets.UTF_8);
    ran = index;
    observed =
        reply.equals(KeyValueStore.DROPPED)
            ? null
            : new Safety.Applied(text, reply, visible(index));
    return reply;
  }

  /// Records that the reply at this position counts, if the machine ran the command at all.
  ///
  /// @return the same reply
  Reply passed(LogPosition at, Reply reply) {
    if (at.index() == ran && observed != null) {
      world.safety().applied(node.id(), ran, observed);
    }
    observed = null;
    return reply;
  }

  /// The whole state in text form, because a reply such as OK hides most of it.
  private String visible(long index) {
    if (index % STATE_EVERY > 0) {
      return ""; // Doing this for each entry would take longer than everything else.
    }
    StringBuilder state = new StringBuilder();
    KeySpace keys = machine.keySpace();
    if (keys != null) {
      state.append(keys.revision()).append(' ').append(keys.compactedRevision()).append('\n');
      state.append(keys.leases()).append('\n');
    }
    for (KeyValue pair : ((KeySpace) machine.state()).pairs(KeyRange.ALL)) {
      // The loop reads no large value. The replies and the snapshots show their content.
      Object value = pair.isLarge() ? pair.valueLength() + " bytes" : pair.value();
      state.append(pair.key()).append('=').append(value).append('\n');
    }
    return state.toString();
  }

  /// The store itself. A machine that loses its state replaces it.
  KeyValueStore keys() {
    return machine;
  }

  @Override
  public Reply query(byte[] command) {
    return work.watched(machine.query(command));
  }

  @Override
  public void allowExpiringCounters(boolean areAllowed) {
    machine.allowExpiringCounters(areAllowed);
  }

  @Override
  public void beginRevisions() {
    machine.beginRevisions();
  }

  @Override
  public void prefetch(List<byte[]> commands) {
    machine.prefetch(commands);
  }

  @Override
  public boolean prepare(byte[] command) {
    return machine.prepare(command);
  }

  @Override
  public boolean isWaiting() {
    return machine.isWaiting();
  }

  @Override
  public boolean dropUnreadableReply() {
    return machine.dropUnreadableReply();
  }

  @Override
  public void keepValuesIn(Values values) {
    machine.keepValuesIn(values);
  }

  @Override
  public long heapBytes() {
    return machine.heapBytes();
  }

  @Override
  public void useSealed(State same) {

    machine.useSealed(same);
  }

  @Override
  public void discardState() {
    world.coverage().reach(Mark.STATE_DISCARDED);
    machine.discardState();
  }

  @Override
  public @Nullable String reasonToRefuse(byte[] command) {
    return machine.reasonToRefuse(command);
  }

  @Override
  public boolean frees(byte[] command) {
    return !world.config().core().appliesAsync() && machine.frees(command);
  }

  @Override
  public int quotaPermille() {
    return machine.quotaPermille();
  }

  @Override
  public long lastBulkDeletion() {
    return machine.lastBulkDeletion();
  }

  @Override
  public void beginRestored(long revision) {
    machine.beginRestored(revision);
  }

  void loseState() {
    machine = new KeyValueStore();
    lost = true;
    observed = null;
  }

  @Override
  public State state() {
    return machine.state();
  }

  @Override
  public State read(InputStream written) throws IOException {
    return machine.read(written);
  }

  @Override
  public void restore(State state) {
    machine.restore(state);
    world.note(node.id(), node.id() + " goes on from a snapshot");
    if (node.running() && !lost) { // If the node is not running, this is part of its start.
      node.installed();
    }
    lost = false;
  }
}
