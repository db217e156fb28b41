package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;

/// Something that has happened in a run. Its `toString` is a line of a proof.
public sealed interface Step
    permits Packet, Step.Delivered, Step.Killed, Step.Answered, Step.Applied, Step.Note {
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

  /// A step that the rules do not need, such as the request of a client.
  ///
  /// @param event the step for the page (docs/test/events.md)
  record Note(long micros, String text, JsonObject event) implements Step {
    @Override
    public String toString() {
      return text;
    }
  }

  static String seconds(long micros) {
    return "%.3f s".formatted(micros / 1e6);
  }
}
