package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome.Done;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.request.Bytes;

/// Submits one command and prints its outcome.
///
/// A negative reply is printed to standard output like any other; only the exit code differs.
public final class Submission {
  private static final String NOT_UNDERSTOOD = "not understood: ";

  private Submission() {}

  public static ExitCode submit(ClusterClient cluster, String command, Report report) {
    Done done = cluster.submit(command).orThrow();
    Bytes reply = ExactReply.of(command.getBytes(UTF_8), done.reply(), cluster);
    boolean isIgnored = !done.ok() && done.reply().startsWith(NOT_UNDERSTOOD);
    if (report.json()) {
      report.line(json(done, reply));
    } else if (!isIgnored || !report.console().printsToTerminal()) { // A person needs one message.
      ExactReply.print(reply, report);
    }
    if (!report.json() && isIgnored) {
      String reason = done.reply().substring(NOT_UNDERSTOOD.length());
      report.warn(
          WarningCode.NOT_UNDERSTOOD, CommandAdvice.notUnderstood(command, done.index(), reason));
    }
    return done.ok() ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  /// An exact reply that is not text is also in `replyBase64`.
  static JsonObject json(Done done, Bytes reply) {
    JsonObject json = json(done);
    KeyJson.add("reply", reply, json);
    return json;
  }

  public static JsonObject json(Done done) {
    return JsonData.of("index", done.index())
        .and("term", done.term())
        .and("requestId", done.requestId().toString())
        .and("ok", done.ok())
        .and("reply", done.reply());
  }
}
