package io.raftctl.lab.testraft.wire;

import static java.util.Objects.requireNonNull;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import java.util.List;

/// One message from a node to another one. As a step, it is the moment at which raftctl reads it.
public final class Packet implements Step {
  private static final int EXCERPT_HEAD = 70;
  private static final int EXCERPT_TAIL = 30;

  private static final int LONG_EXCERPT_CHARS = 400;

  private final long micros;
  private final String from;
  private final String to;
  private final String line;

  /// `msg_id` and `in_reply_to`; 0 if they are missing.
  private final long id;

  private final long inReplyTo;

  /// Whether the sender reports that it has saved nothing while it handled the request.
  private final boolean isUnsaved;

  /// It changes if later messages explain this one.
  private Rpc rpc;

  /// The requests that this reply may answer, in the order of their delivery. The judge sets them.
  private List<Delivered> requests = List.of();

  /// The time of the first delivery; later than all times if there was none.
  private long deliveredMicros = Long.MAX_VALUE;

  public Packet(long micros, String from, String to, String line, JsonObject body, Rpc rpc) {
    this.micros = micros;
    this.from = from;
    this.to = to;
    this.line = line;
    this.id = body.getLong("msg_id");
    this.inReplyTo = body.getLong("in_reply_to");
    this.isUnsaved = "unchanged".equals(body.get("persister"));
    this.rpc = rpc;
  }

  public String from() {
    return from;
  }

  public String to() {
    return to;
  }

  public String line() {
    return line;
  }

  public long id() {
    return id;
  }

  public long inReplyTo() {
    return inReplyTo;
  }

  public boolean isUnsaved() {
    return isUnsaved;
  }

  public Rpc rpc() {
    return rpc;
  }

  public List<Delivered> requests() {
    return requests;
  }

  public long deliveredMicros() {
    return deliveredMicros;
  }

  @Override
  public long micros() {
    return micros;
  }

  /// Replaces the meaning, because later messages have explained this one.
  public void readAs(Rpc meaning) {
    rpc = meaning;
  }

  public void pairWith(List<Delivered> possibleRequests) {
    requests = possibleRequests;
  }

  /// Only the first delivery counts.
  public void markDelivered(long atMicros) {
    deliveredMicros = Math.min(deliveredMicros, atMicros);
  }

  public long term() {
    return rpc.term();
  }

  public boolean is(MessageMatcher kind) {
    return kind.test(this);
  }

  /// Whether this is a reply, and all requests that it may answer are of this kind.
  public boolean answers(MessageMatcher kind) {
    return !requests.isEmpty()
        && requests.stream().allMatch(delivery -> delivery.packet().is(kind));
  }

  public Packet request() {
    return requests.getLast().packet();
  }

  /// The sender of this reply has decided after this time. It may answer a duplicate from a cache,
  /// so the first delivery counts.
  public long askedMicros() {
    return requests.stream()
        .mapToLong(delivery -> delivery.packet().deliveredMicros)
        .min()
        .orElse(micros);
  }

  /// Parses the line again. A run keeps all packets, and text needs less memory.
  public JsonObject body() {
    return requireNonNull(Json.object(line)).getObject("body");
  }

  @Override
  public String toString() {
    return from + " > " + to + " " + rpc;
  }

  /// The first 400 characters of a program's text, without control characters.
  public static String longExcerpt(String text) {
    String line = Problem.oneLine(text);
    return line.length() > LONG_EXCERPT_CHARS
        ? line.substring(0, LONG_EXCERPT_CHARS) + "..."
        : line;
  }

  /// The beginning and the end of a program's text, without control characters.
  public static String excerpt(String text) {
    int tail = text.length() - EXCERPT_TAIL;
    return Problem.oneLine(
        tail > EXCERPT_HEAD
            ? text.substring(0, EXCERPT_HEAD) + "..." + text.substring(tail)
            : text);
  }
}
