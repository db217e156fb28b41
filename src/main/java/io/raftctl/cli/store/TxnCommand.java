package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.util.List;

/// `txn`: reads and changes several keys at once, if conditions hold.
public final class TxnCommand extends Subcommand {
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Read and change several keys at once.

    Standard input is a JSON object with three lists, which may be missing. If all
    conditions in 'if' hold, the operations in 'then' run, otherwise those in 'else'.

      condition  {"key": K, "value": V}, or instead of the value 'revision',
                 'createRevision', 'version' or 'lease'; and "is": "=", "!=", "<" or ">"
      operation  {"put": K, "value": V, "lease": ID}, {"get": K}, {"del": K} or
                 {"txn": {…}}; with "prefix": true for all keys that start with K

    An absent key has revision 0. Names that end in Base64, such as valueBase64, are for
    bytes that are not text.

    Exit code 1: 'else' ran, or nothing was changed because a lease has ended.

    Examples:
      echo '{"then": [{"put": "a", "value": "1"}, {"del": "b"}]}' | raftctl txn
      raftctl txn <<<'{"if": [{"key": "new", "revision": 0}], "then": [{"put": "new", \
    "value": "1"}]}'
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    StoreClient store = new StoreClient(client.client(report.console()));
    Request.Txn txn = TxnText.parse(TextInput.read(report.console().in(), "standard input"));
    try {
      RequestRules.check(txn, RequestRules.OPERATIONS_MAX);
    } catch (StoreException e) {
      throw StoreClient.refused(e, txn);
    }
    StoreClient.Written written = store.write(txn);
    Result.Txn result = (Result.Txn) written.result();
    if (report.json()) {
      JsonObject json =
          KeyText.json(written, result.succeeded() ? "OK" : "a condition did not hold");
      json.put("ok", result.succeeded());
      json.put("results", results(result));
      report.line(json);
    } else {
      print(result, report);
    }
    return result.succeeded() ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  private static void print(Result.Txn txn, Report report) {
    for (Result result : txn.results()) {
      switch (result) {
        case Result.Range range -> range.pairs().forEach(it -> KeyText.line(it, false, report));
        case Result.DeleteRange delete -> report.line(String.valueOf(delete.deleted()));
        case Result.Txn inner -> print(inner, report);
        default -> report.line("OK");
      }
    }
  }

  /// One object for each operation that ran.
  private static List<JsonData> results(Result.Txn txn) {
    return txn.results().stream().map(TxnCommand::json).toList();
  }

  private static JsonData json(Result result) {
    return switch (result) {
      case Result.Range range ->
          JsonData.of("keys", range.pairs().stream().map(pair -> KeyJson.of(pair, false)).toList());
      case Result.DeleteRange delete -> JsonData.of("deleted", delete.deleted());
      case Result.Txn inner -> JsonData.of("ok", inner.succeeded()).and("results", results(inner));
      default -> JsonData.of("reply", "OK");
    };
  }
}
