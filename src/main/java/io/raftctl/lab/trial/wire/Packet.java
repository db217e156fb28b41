package io.raftctl.lab.trial.wire;

import static java.util.Objects.requireNonNull;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import java.util.List;

/// One message from a node to another one. As a step, it is the moment at which raftctl reads it.
public final class Packet implements Step {
  private final long micros;
  public final String from;
  public final String to;
  public final String line;

  /// `msg_id` and `in_reply_to`; 0 if they are missing.
  public final long id;

  public final long inReplyTo;

  /// It changes if later messages explain this one.
  public Rpc rpc;

  /// The requests that this reply may answer, in the order of their delivery. The judge sets them.
  public List<Delivered> requests = List.of();

  /// The time of the first delivery; later than all times if there was none.
  public long deliveredMicros = Long.MAX_VALUE;

  public Packet(long micros, String from, String to, String line, JsonObject body, Rpc rpc) {
    this.micros = micros;
    this.from = from;
    this.to = to;
    this.line = line;
    this.id = body.getLong("msg_id");
    this.inReplyTo = body.getLong("in_reply_to");
    this.rpc = rpc;
  }

  @Override
  public long micros() {
    return micros;
  }

  public long term() {
    return rpc.term();
  }

  public boolean is(Packets kind) {
    return kind.test(this);
  }

  /// Whether this is a reply, and all requests that it may answer are of this kind.
  public boolean answers(Packets kind) {
    return !requests.isEmpty() && requests.stream().allMatch(it -> it.packet().is(kind));
  }

  public Packet request() {
    return requests.getLast().packet();
  }

  /// The sender of this reply has decided after this time. It may answer a duplicate from a cache,
  /// so the first delivery counts.
  public long askedMicros() {
    return requests.stream().mapToLong(it -> it.packet().deliveredMicros).min().orElse(micros);
  }

  /// Parses the line again. A run keeps all packets, and text needs less memory.
  public JsonObject body() {
    return requireNonNull(Json.object(line)).getObject("body");
  }

  @Override
  public String toString() {
    return from + " > " + to + " " + rpc;
  }

  /// The beginning and the end of a program's text, without control characters.
  public static String excerpt(String text) {
    int end = text.length() - 30;
    return Problem.oneLine(end > 70 ? text.substring(0, 70) + "..." + text.substring(end) : text);
  }
}
