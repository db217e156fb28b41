package io.raftctl.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.etcd.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyValue;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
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
    if (report.json()) {
      JsonObject json = json(written, reply);
      json.putAll(more);
      report.line(json);
    } else {
      report.line(reply);
    }
    return ExitCode.DONE;
  }

  /// Adds a list of the keys that are text. If there are others, they go to a second list, in
  /// base64.
  static void add(String field, Stream<Bytes> keys, JsonObject json) {
    JsonArray texts = new JsonArray();
    JsonArray others = new JsonArray();
    keys.forEach(
        key -> {
          JsonObject one = new JsonObject();
          KeyJson.add("key", key, one);
          if (one.has("key")) {
            texts.add(one.get("key"));
          } else {
            others.add(one.get("keyBase64"));
          }
        });
    json.put(field, texts);
    if (!others.isEmpty()) {
      json.put(field + "Base64", others);
    }
  }

  /// A key or a value as a word of a command. If it is not UTF-8 text, it stands in quotes with
  /// escapes such as `\xff`. No text is written like that, and no command takes it for text.
  static String word(Bytes bytes) {
    try {
      return CommandText.quote(UTF_8.newDecoder().decode(bytes.buffer()).toString());
    } catch (CharacterCodingException e) {
      StringBuilder word = new StringBuilder("\"");
      for (byte each : bytes.toArray()) {
        if (each >= ' ' && each < 0x7f && each != '"' && each != '\\') {
          word.append((char) each);
        } else {
          word.append("\\x").append(HexFormat.of().toHexDigits(each));
        }
      }
      return word.append('"').toString();
    }
  }

  /// Prints key and value as the words of a command.
  static void line(KeyValue pair, boolean keyOnly, Report report) {
    String key = word(pair.key());
    report.line(keyOnly ? key : key + " " + word(pair.value()));
  }

  /// Prints a change of a key: its revision, its type, the key if there may be several, and the
  /// value.
  static void change(KeyValue pair, boolean named, Report report) {
    if (report.json()) {
      report.line(KeyJson.change(pair));
      return;
    }
    String key = named ? " " + word(pair.key()) : "";
    String value = pair.isDeletion() ? "" : " " + word(pair.value());
    report.line(pair.modRevision() + " " + KeyJson.type(pair) + key + value);
  }

  /// Prints text as a line, and other bytes exactly as they are, so that they can go into a file.
  static void value(Bytes value, Report report) {
    try {
      report.line(UTF_8.newDecoder().decode(value.buffer()).toString());
    } catch (CharacterCodingException e) {
      byte[] bytes = value.toArray();
      report.console().out().write(bytes, 0, bytes.length);
    }
  }
}
