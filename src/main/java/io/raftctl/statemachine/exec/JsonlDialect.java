package io.raftctl.statemachine.exec;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonStringWriter;
import com.grack.nanojson.JsonWriter;
import io.raftctl.statemachine.NoStateException;
import io.raftctl.statemachine.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// One JSON object a line in each direction. `docs/use/exec.md` defines them.
///
/// A command that is not UTF-8 is sent as `commandBase64`. An answer must be an object with the
/// fields for its request; unknown fields are ignored. A line depends only on the command and its
/// place in the log, so it is the same on every node.
final class JsonlDialect {
  private static final int VERSION = 1;
  private static final int QUOTED_MAX = 80;

  private static final Reply NO_TEXT =
      Reply.no("the program has run it, and its reply is not valid Unicode and not kept");

  /// The optional features that a program reports.
  ///
  /// @param queries whether it answers reads
  /// @param snapshots whether it can save and restore its state
  record Features(boolean queries, boolean snapshots) {}

  private JsonlDialect() {}

  /// Determines the features of a program that has just started.
  static Features greet(Program program, ExecSettings settings) throws ProgramEndedException {
    JsonStringWriter hello = message("hello").value("version", VERSION);
    JsonObject answer = ask(program, hello.value("node", settings.node()));
    if (answer.getInt("version", 0) != VERSION) {
      throw new ProgramEndedException("its answer to hello must have \"version\":" + VERSION);
    }
    return new Features(answer.getBoolean("queries", false), answer.getBoolean("snapshots", false));
  }

  static Reply apply(Program program, long term, long index, byte[] command)
      throws ProgramEndedException {
    JsonStringWriter line = message("apply").value("index", index).value("term", term);
    return reply(program.ask(bytes(command(line, command))), "entry " + index);
  }

  static Reply query(Program program, byte[] command) throws ProgramEndedException {
    return reply(program.ask(bytes(command(message("query"), command))), "the query");
  }

  /// @throws NoStateException if the answer is invalid
  static String save(Program program) throws ProgramEndedException {
    ProgramOutput answer = program.ask(bytes(message("snapshot")));
    try {
      return text(oneObject(answer), "state");
    } catch (ProgramEndedException e) {
      throw new NoStateException(e.reason());
    }
  }

  /// Restores a state from [#save]. The program has not run any command yet.
  static void restore(Program program, String state) throws ProgramEndedException {
    JsonObject answer = ask(program, message("restore").value("state", state));
    if (!answer.getBoolean("ok", true)) {
      throw new ProgramEndedException("it refused to restore its own snapshot");
    }
  }

  private static JsonStringWriter message(String type) {
    return JsonWriter.string().object().value("type", type);
  }

  private static JsonStringWriter command(JsonStringWriter line, byte[] command) {
    String text = ProgramOutput.text(command);
    return text != null
        ? line.value("command", text)
        : line.value("commandBase64", Base64.getEncoder().encodeToString(command));
  }

  private static byte[] bytes(JsonStringWriter message) {
    return message.end().done().getBytes(StandardCharsets.UTF_8);
  }

  /// An invalid answer counts as a negative reply, because the program has run the command and
  /// continues.
  private static Reply reply(ProgramOutput answer, String asked) {
    if (answer.lines() != 1) {
      return Reply.no(answer.refusal(asked));
    }
    try {
      JsonObject json = object(answer);
      String text = text(json, "reply");
      if (json.get("ok") != null && !json.isBoolean("ok")) { // Null counts as missing.
        return Reply.no("the program ran " + asked + ", but \"ok\" is neither true nor false");
      }
      if (text.length() > LinesDialect.REPLY_BYTES_MAX) {
        return LinesDialect.TOO_LONG;
      }
      return StandardCharsets.UTF_8.newEncoder().canEncode(text)
          ? new Reply(json.getBoolean("ok", true), text)
          : NO_TEXT;
    } catch (ProgramEndedException e) {
      return Reply.no("the program ran " + asked + ", but " + e.getMessage());
    }
  }

  private static String text(JsonObject answer, String field) throws ProgramEndedException {
    if (answer.get(field) instanceof String text) {
      return text;
    }
    throw new ProgramEndedException("its answer has no text in \"" + field + "\"");
  }

  private static JsonObject ask(Program program, JsonStringWriter message)
      throws ProgramEndedException {
    return oneObject(program.ask(bytes(message)));
  }

  private static JsonObject oneObject(ProgramOutput answer) throws ProgramEndedException {
    if (answer.lines() != 1) {
      throw new ProgramEndedException(
          "it answered with " + answer.lines() + " lines instead of one");
    }
    return object(answer);
  }

  private static JsonObject object(ProgramOutput answer) throws ProgramEndedException {
    if (answer.first() == null) {
      throw new ProgramEndedException("its answer is over 64 MiB");
    }
    String text = ProgramOutput.text(answer.first());
    if (text == null) {
      throw new ProgramEndedException("its answer is not UTF-8");
    }
    try {
      return JsonParser.object().from(text);
    } catch (JsonParserException e) {
      String front = text.substring(0, Math.min(QUOTED_MAX, text.length()));
      throw new ProgramEndedException("its answer is no JSON object", front);
    }
  }
}
