package io.raftctl.lab.simulation.observers;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.events.EntryText;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.Event.Conclusion;
import io.raftctl.node.events.EventChoice;
import io.raftctl.node.events.NodeEvents;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.store.ReadableText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reports the events of a run to a listener, in the order of their times. Without a listener it
/// does nothing.
///
/// Tests extend this class to compare the events with the nodes.
public class RunEvents {
  private final @Nullable Consumer<Event> listener;
  private final TreeMap<NodeId, NodeEvents> nodes = new TreeMap<>();

  /// The ends of the pauses. The simulation has no event for the end of a pause, so the end is
  /// reported before the next event.
  private final TreeMap<NodeId, Long> pausedUntil = new TreeMap<>();

  public RunEvents(@Nullable Consumer<Event> listener) {
    this.listener = listener;
  }

  /// A node has started.
  public void starts(long nowMicros, NodeId node, NodeLoop loop, long tickMicros) {
    of(nowMicros, node).ifPresent(events -> events.starts(nowMicros, loop, tickMicros));
  }

  /// The events of a node; empty without a listener.
  private Optional<NodeEvents> of(long nowMicros, NodeId node) {
    Consumer<Event> consumer = listener;
    if (consumer == null) {
      return Optional.empty();
    }
    endPauses(nowMicros);
    return Optional.of(
        nodes.computeIfAbsent(node, id -> new NodeEvents(id, EventChoice.ALL, consumer)));
  }

  private void endPauses(long nowMicros) {
    while (!pausedUntil.isEmpty()) {
      Map.Entry<NodeId, Long> first =
          pausedUntil.entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow();
      long endMicros = first.getValue();
      if (endMicros > nowMicros) {
        return;
      }
      NodeEvents paused = nodes.get(first.getKey());
      pausedUntil.remove(first.getKey()); // `first` may contain another pause from here on.
      if (paused != null) {
        paused.pauses(endMicros, false);
      }
    }
  }

  /// A node has taken a turn.
  public void turned(long nowMicros, NodeId node) {
    of(nowMicros, node).ifPresent(events -> events.turned(nowMicros));
  }

  /// The process of a node has ended.
  public void crashes(long nowMicros, NodeId node) {
    of(nowMicros, node).ifPresent(events -> events.crashes(nowMicros));
    pausedUntil.remove(node);
  }

  /// A node is paused until this time, which may lie in the past.
  public void pauses(long nowMicros, NodeId node, long untilMicros) {
    boolean paused = untilMicros > nowMicros;
    of(nowMicros, node).ifPresent(events -> events.pauses(nowMicros, paused));
    if (paused) {
      pausedUntil.put(node, untilMicros);
    } else {
      pausedUntil.remove(node);
    }
  }

  /// A link of a node was cut, or was healed.
  ///
  /// @param cut the nodes to which the node can send nothing
  public void links(long nowMicros, NodeId node, List<NodeId> cut) {
    of(nowMicros, node).ifPresent(events -> events.links(nowMicros, cut, List.of()));
  }

  public void sends(long nowMicros, Message message) {
    of(nowMicros, message.from()).ifPresent(events -> events.sends(nowMicros, message));
  }

  public void receives(long nowMicros, Message message) {
    of(nowMicros, message.to()).ifPresent(events -> events.receives(nowMicros, message));
  }

  /// The message has not reached its receiver.
  public void loses(long nowMicros, Message message) {
    of(nowMicros, message.from()).ifPresent(events -> events.loses(nowMicros, message));
  }

  /// A client sends a request.
  ///
  /// @param node the node that it was told to ask, or null
  public void asks(long nowMicros, @Nullable NodeId node, long call, String command) {
    request(nowMicros, node, new Event.Asks(call, EntryText.shortened(command)));
  }

  /// A client has an answer.
  public void answered(long nowMicros, long call, Answer answer) {
    if (listener == null) {
      return; // The text of a reply can be long.
    }
    switch (answer) {
      case Answer.Done done ->
          answered(nowMicros, call, Conclusion.DONE, ReadableText.reply(done.reply()).text());
      case Answer.Denied _ -> answered(nowMicros, call, Conclusion.DENIED, null);
      case Answer.NotApplied _ -> answered(nowMicros, call, Conclusion.NOT_APPLIED, null);
      case Answer.Known _, Answer.Indeterminate _ ->
          answered(nowMicros, call, Conclusion.INDETERMINATE, null);
    }
  }

  /// A client has an answer, or has stopped waiting for it.
  ///
  /// @param reply the text of the answer, or null
  public void answered(long nowMicros, long call, Conclusion outcome, @Nullable String reply) {
    String text = reply == null ? null : EntryText.shortened(reply);
    request(nowMicros, null, new Event.Finishes(call, outcome, text));
  }

  /// The author of a script explains what happens next.
  public void says(long nowMicros, String text) {
    request(nowMicros, null, new Event.Says(text));
  }

  private void request(long nowMicros, @Nullable NodeId node, Event.Occurrence what) {
    if (listener != null) {
      endPauses(nowMicros);
      listener.accept(new Event(nowMicros, node, what, null));
    }
  }
}
