package io.raftctl.lab.testraft.network;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The request of a client, and its answer. Each request has a client of its own, so that a late
/// answer is never confused with another one.
public final class Call {
  private static final int NO_SUCH_KEY = 20;
  private static final int OTHER_VALUE = 22;

  /// The errors of Maelstrom which say that a request has no effect, now or later.
  private static final List<Integer> DEFINITE = List.of(1, 10, 11, 12, 14, 20, 21, 22, 30);

  final int number;
  private final String node;
  final JsonObject request;

  /// The request, and then its answer.
  private final List<Step> steps = new ArrayList<>();

  /// The nodes that may have learnt of the request before its answer, each with the time.
  final TreeMap<String, Long> informed = new TreeMap<>();

  /// Whether a message has come back from one of the other informed nodes.
  boolean hasRoundTrip;

  Result result = Result.UNKNOWN;
  private String answer = "no answer";
  private Value read = Value.ABSENT;

  Call(int number, String node, JsonObject request, long micros) {
    this.number = number;
    this.node = node;
    this.request = request;
    informed.put(node, micros);
    JsonData event = JsonData.of("what", "asks").and("node", node).and("command", text(request));
    String text = "c%d > %s %s".formatted(number, node, text(request));
    steps.add(new Step.Note(micros, text, event.and("call", number)));
  }

  public String node() {
    return node;
  }

  public List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  public String answer() {
    return answer;
  }

  /// @throws io.raftctl.lab.testraft.judge.Finding if the line is no answer to this request
  void answer(Output output, JsonObject body, long micros) {
    String ok = request.get("type") + "_ok";
    boolean isOk = ok.equals(body.get("type"));
    if (body.getLong("in_reply_to") != number || !(isOk || "error".equals(body.get("type")))) {
      String advice = "reply with the type " + ok + " or error, and with in_reply_to " + number;
      throw output.refusal("is no answer to '" + this + "'", advice);
    }
    int code = body.getInt("code");
    if (isOk || (isRead() && code == NO_SUCH_KEY)) {
      result = Result.DONE;
      read = isRead() ? value(isOk ? body.get("value") : null) : Value.ABSENT;
    } else if (DEFINITE.contains(code)) {
      boolean differs = request.has("from") && (code == NO_SUCH_KEY || code == OTHER_VALUE);
      result = differs ? Result.REFUSED : Result.FAILED;
    }
    answer =
        Packet.excerpt(isOk ? ok + " " + read : "error " + code + " " + body.getString("text", ""))
            .strip();
    String outcome =
        result == Result.FAILED ? "refused" : result == Result.UNKNOWN ? "unknown" : "done";
    JsonData event = JsonData.of("what", "finishes").and("outcome", outcome).and("reply", answer);
    String text = "%s > c%d %s".formatted(output.node(), number, answer);
    Step.Note note = new Step.Note(micros, text, event.and("call", number));
    steps.add(new Step.Answered(output.node(), isDone() && !isRead(), note));
  }

  /// Keeps an answer that is not judged. The call stays open until [#markCommitted].
  Step keepAnswer(String text, long micros) {
    answer = Packet.excerpt(text);
    return Step.Note.comment(micros, "%s > c%d %s".formatted(node, number, answer));
  }

  void markCommitted(long micros) {
    result = Result.DONE;
    JsonData event =
        JsonData.of("what", "finishes").and("outcome", "done").and("reply", "committed");
    String text = "%s has committed the write of c%d".formatted(node, number);
    steps.add(new Step.Note(micros, text, event.and("call", number)));
  }

  public boolean isAnswered() {
    return steps.size() > 1;
  }

  public boolean isDone() {
    return result == Result.DONE;
  }

  boolean isRead() {
    return "read".equals(request.get("type"));
  }

  Operation operation() {
    boolean isCas = request.has("from");
    Function function = isRead() ? Function.GET : isCas ? Function.CAS : Function.PUT;
    Value in = isCas ? Value.of(List.of(value(request.get("from")), written())) : written();
    long end = result == Result.UNKNOWN ? Operation.OPEN : steps.getLast().micros();
    return new Operation(
        "c" + number,
        function,
        "" + request.get("key"),
        in,
        read,
        steps.getFirst().micros(),
        end,
        result);
  }

  Value written() {
    return isRead() ? Value.ABSENT : value(request.get(request.has("to") ? "to" : "value"));
  }

  private static Value value(@Nullable Object json) {
    return json == null ? Value.NIL : Value.of(json.toString().replaceFirst("\\.0$", ""));
  }

  /// A request in a few words, such as `write key=3 value=1`.
  public static String text(JsonObject request) {
    return Stream.of("key", "value", "from", "to")
        .filter(request::has)
        .map(field -> " " + field + "=" + request.get(field))
        .reduce("" + request.get("type"), String::concat);
  }

  @Override
  public String toString() {
    return text(request);
  }
}
