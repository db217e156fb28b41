package io.raftctl.cli.bulk;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.raftctl.store.request.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads keys from JSON values that follow each other.
///
/// | written by | form | in base64 |
/// |---|---|---|
/// | `raftctl export` | `{"key", "value", "lease", "secondsLeft"}` | `keyBase64`, `valueBase64` |
/// | `consul kv export` | `[{"key", "flags", "value"}, …]` | `value` |
/// | `etcdctl get -w json` | `{"header", "kvs": [{"key", "mod_revision", "value"}, …]}` | both |
final class JsonKeys {
  private static final List<String> TEXTS = List.of("key", "value", "keyBase64", "valueBase64");
  private static final List<String> NUMBERS =
      List.of("lease", "secondsLeft", "flags", "mod_revision");

  private enum Source {
    RAFTCTL,
    CONSUL,
    ETCD
  }

  private final ImportText text;
  private final CheckedKeys keys;

  /// Whether a key of the current list has had a value.
  private boolean hasValues;

  JsonKeys(ImportText text, CheckedKeys keys) {
    this.text = text;
    this.keys = keys;
  }

  void read() throws IOException {
    try {
      while (text.skipWhitespace() >= 0) {
        JsonReader json = new JsonReader(text); // A strict reader takes only one value.
        json.setStrictness(Strictness.STRICT);
        if (json.peek() == JsonToken.BEGIN_ARRAY) {
          readList(json, Source.CONSUL);
        } else {
          readObject(json, Source.RAFTCTL);
        }
      }
    } catch (MalformedJsonException e) {
      throw text.mistake(text.line(), "this is not valid JSON");
    } catch (EOFException e) {
      throw text.mistake(text.line(), "the JSON ends too early");
    }
  }

  private void readList(JsonReader json, Source source) throws IOException {
    require(json.peek() == JsonToken.BEGIN_ARRAY, "a list of keys is expected");
    json.beginArray();
    while (json.hasNext()) {
      readObject(json, source);
    }
    json.endArray();
  }

  /// etcdctl leaves out empty values, and with `--keys-only` all values. That must erase nothing.
  private void readKeysOfEtcd(JsonReader json) throws IOException {
    long before = keys.count();
    hasValues = false;
    readList(json, Source.ETCD);
    require(
        hasValues || keys.count() == before,
        "no key has a value; leave out --keys-only, or use jq '.kvs[]' if they are all empty");
  }

  /// Reads a key, or a whole reply of etcd.
  private void readObject(JsonReader json, Source source) throws IOException {
    text.beginKey();
    require(json.peek() == JsonToken.BEGIN_OBJECT, "an object with a key and a value is expected");
    long line = text.line();
    Map<String, String> fields = new HashMap<>();
    boolean isReply = false;
    json.beginObject();
    while (json.hasNext()) {
      String name = json.nextName();
      isReply |= source == Source.RAFTCTL && (name.equals("header") || name.equals("kvs"));
      if (isReply && name.equals("kvs")) {
        readKeysOfEtcd(json);
      } else if (isReply && name.equals("more") && json.peek() == JsonToken.BOOLEAN) {
        if (json.nextBoolean()) {
          keys.warn("etcd has more keys than the input, because of a --limit");
        }
      } else {
        readField(json, name, fields);
      }
    }
    json.endObject();
    try {
      if (!isReply || !fields.isEmpty()) {
        add(fields, source);
      }
    } catch (IllegalArgumentException e) {
      throw text.mistake(line, String.valueOf(e.getMessage()));
    }
  }

  private void readField(JsonReader json, String name, Map<String, String> fields)
      throws IOException {
    JsonToken type = json.peek();
    if (type == JsonToken.NULL || !(TEXTS.contains(name) || NUMBERS.contains(name))) {
      json.skipValue();
    } else if (type == JsonToken.STRING || (type == JsonToken.NUMBER && NUMBERS.contains(name))) {
      fields.put(name, json.nextString());
    } else {
      throw text.mistake(text.line(), "\"" + name + "\" must be a string");
    }
  }

  /// The fields show the source even if jq has taken the keys out of their list.
  private void add(Map<String, String> fields, Source list) {
    hasValues |= fields.containsKey("value");
    boolean isOfEtcd = list == Source.ETCD || fields.containsKey("mod_revision");
    boolean isOfConsul = fields.containsKey("flags");
    if (list == Source.CONSUL && !isOfEtcd && !isOfConsul) {
      throw new IllegalArgumentException(
          "a list must be an export of Consul, with \"flags\"; for plain values, use jq '.[]'");
    }
    Bytes key = bytes(fields, "key", isOfEtcd);
    if (isOfEtcd || isOfConsul) {
      fields.putIfAbsent("value", "");
    }
    Bytes value = bytes(fields, "value", isOfEtcd || isOfConsul);
    if (!fields.getOrDefault("flags", "0").equals("0")) {
      keys.warn("the flags of Consul's keys are not imported");
    }
    long lease = number(fields, "lease", isOfEtcd ? 10 : 16);
    if (fields.containsKey("secondsLeft")) {
      keys.add(key, value, lease, Math.max(1, number(fields, "secondsLeft", 10)));
    } else if (lease != 0) {
      keys.addLeased(key, value, lease);
    } else {
      keys.add(key, value);
    }
  }

  private static long number(Map<String, String> fields, String name, int radix) {
    try {
      return new BigInteger(fields.getOrDefault(name, "0"), radix).longValue();
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + name + "\" is not a whole number", e);
    }
  }

  private static Bytes bytes(Map<String, String> fields, String name, boolean isBase64) {
    String plain = fields.get(name);
    String encoded = fields.get(name + "Base64");
    if ((plain == null) == (encoded == null)) {
      throw new IllegalArgumentException(
          "the object needs either \"%s\" or \"%<sBase64\"".formatted(name));
    }
    try {
      return plain != null && !isBase64
          ? Bytes.of(plain)
          : Bytes.wrap(Base64.getDecoder().decode(plain != null ? plain : encoded));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the " + name + " is not valid base64", e);
    }
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw text.mistake(text.line(), otherwise);
    }
  }
}
