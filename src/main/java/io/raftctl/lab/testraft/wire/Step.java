package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.Named;

/// Something that has happened in a run. Its `toString` is a line of a proof.
public sealed interface Step
    permits Packet,
        Step.Delivered,
        Step.Killed,
        Step.Answered,
        Step.Applied,
        Step.Snapshot,
        Step.Note {
  /// The time since the start of the run. No two steps have the same time.
  long micros();

  record Delivered(long micros, Packet packet) implements Step {
    /// A proof also names the time at which a later packet was sent.
    private static final long LATE_MICROS = 20_000;

    @Override
    public String toString() {
      boolean isLate = micros - packet.micros() > LATE_MICROS;
      return packet + (isLate ? " (sent at " + seconds(packet.micros()) + ")" : "");
    }
  }

  record Killed(long micros, String node) implements Step {
    @Override
    public String toString() {
      return node + " is killed";
    }
  }

  /// A node's answer to a client.
  ///
  /// @param isWrite whether it acknowledges a write
  record Answered(String node, boolean isWrite, Note note) implements Step {
    @Override
    public long micros() {
      return note.micros;
    }

    @Override
    public String toString() {
      return note.text;
    }
  }

  /// A node reports that it has applied a command.
  record Applied(long micros, String node, long index, String command) implements Step {
    @Override
    public String toString() {
      return "%s applies index %d: %s"
          .formatted(node, index, command.isEmpty() ? "no-op" : Packet.excerpt(command));
    }
  }

  /// A node reports a snapshot of its state machine.
  ///
  /// @param index the last index that the snapshot includes, according to the node's Raft
  /// @param dataIndex the same according to its data; -1 if the data is no snapshot
  record Snapshot(long micros, String node, Use use, long index, long dataIndex) implements Step {
    public enum Use implements Named {
      TAKES,
      /// From the disk, at a start.
      LOADS,
      /// From the node's Raft.
      INSTALLS
    }

    @Override
    public String toString() {
      return "%s %s a snapshot up to index %d".formatted(node, use.word(), index);
    }
  }

  /// A step that the rules do not need, such as the request of a client.
  ///
  /// @param event the step for the page (docs/develop/events.md)
  record Note(long micros, String text, JsonObject event) implements Step {
    /// A note that the report shows as a comment.
    public static Note comment(long micros, String text) {
      return new Note(micros, text, JsonData.of("what", "says").and("text", text));
    }

    @Override
    public String toString() {
      return text;
    }
  }

  static String seconds(long micros) {
    return "%.3f s".formatted(micros / 1e6);
  }
}
