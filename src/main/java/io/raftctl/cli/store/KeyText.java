package io.raftctl.cli.store;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;

/// Prints keys and values.
final class KeyText {
  private KeyText() {}

  /// The fields that all writes have, with the new revision.
  static JsonObject json(StoreClient.Written written, String reply) {
    JsonObject json = Submission.json(written.done());
    json.put("reply", reply);
    json.put("revision", written.result().revision());
    return json;
  }

  /// Prints the outcome of a write.
  ///
  /// @param reply the text, which is the whole output without `-o json`
  /// @param more further fields of the JSON object
  static ExitCode written(
      StoreClient.Written written, String reply, Map<String, ?> more, Report report) {
    JsonObject json = json(written, reply);
    json.putAll(more);
    report.print(reply, json);
    return ExitCode.DONE;
  }

  /// Adds a list of the keys that are text. If there are others, they go to a second list, in
  /// base64.
  static void addKeys(Stream<Bytes> keys, JsonObject json) {
    JsonArray texts = new JsonArray();
    JsonArray others = new JsonArray();
    for (Bytes key : keys.toList()) {
      String text = key.exactText();
      if (text != null) {
        texts.add(text);
      } else {
        others.add(Base64.getEncoder().encodeToString(key.toArray()));
      }
    }
    json.put("keys", texts);
    if (!others.isEmpty()) {
      json.put("keysBase64", others);
    }
  }

  /// Prints key and value as the words of a command.
  static void line(KeyValue pair, boolean keyOnly, Report report) {
    String key = CommandText.quote(pair.key());
    report.line(keyOnly ? key : key + " " + CommandText.quote(pair.value()));
  }

  /// Prints a change of a key: its revision, its type, the key if there may be several, and the
  /// value.
  static void change(KeyValue pair, boolean named, Report report) {
    if (report.json()) {
      report.line(KeyJson.change(pair));
      return;
    }
    String key = named ? " " + CommandText.quote(pair.key()) : "";
    String value = pair.isDeletion() ? "" : " " + CommandText.quote(pair.value());
    report.line(pair.modRevision() + " " + KeyJson.type(pair) + key + value);
  }
}
