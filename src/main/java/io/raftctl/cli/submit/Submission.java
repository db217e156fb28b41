package io.raftctl.cli.submit;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome.Done;

/// Submits one command and prints its outcome.
///
/// A negative reply is printed to standard output like any other; only the exit code differs.
public final class Submission {
  /// The character that stands for bytes that are not UTF-8 in a reply, which is always text.
  public static final char REPLACEMENT = '\ufffd';

  private static final String HINT =
      "U+FFFD in the reply may stand for bytes that are not text; 'raftctl get K' and 'raftctl"
          + " keys' show them exactly";

  private Submission() {}

  public static ExitCode submit(ClusterClient cluster, String command, Report report) {
    Done done = cluster.submit(command).orThrow();
    report.print(done.reply(), json(done));
    if (mayBeAltered(done.reply())) {
      warn(report);
    }
    if (!report.json() && !done.ok() && done.reply().startsWith("not understood: ")) {
      report.warn(WarningCode.NOT_UNDERSTOOD, CommandAdvice.notUnderstood(command, done.index()));
    }
    return done.ok() ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  /// Whether a reply may lack the exact bytes of a key or a value.
  public static boolean mayBeAltered(String reply) {
    return reply.indexOf(REPLACEMENT) >= 0;
  }

  /// Warns of a reply that may be altered.
  static void warn(Report report) {
    report.warn(WarningCode.ALTERED, HINT);
  }

  public static JsonObject json(Done done) {
    JsonObject json =
        JsonData.of("index", done.index())
            .and("term", done.term())
            .and("requestId", done.requestId().toString())
            .and("ok", done.ok())
            .and("reply", done.reply());
    if (mayBeAltered(done.reply())) {
      json.put("hint", HINT);
    }
    return json;
  }
}
