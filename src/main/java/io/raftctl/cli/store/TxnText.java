package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Json;
import io.raftctl.cli.command.Options;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads a transaction that is written in JSON (docs/use/store.md). Unknown fields are refused.
/// Otherwise a misspelled `if` would be ignored, and the transaction would run without its
/// conditions. All methods throw a [ClusterException] for wrong text.
final class TxnText {

  private static final Map<String, Request.Relation> RELATIONS =
      Map.of(
          "=", Request.Relation.EQUAL,
          "!=", Request.Relation.NOT_EQUAL,
          "<", Request.Relation.LESS,
          ">", Request.Relation.GREATER);

  private static final Map<String, Request.Target> NUMBERS =
      Map.of(
          "revision", Request.Target.MOD_REVISION,
          "createRevision", Request.Target.CREATE_REVISION,
          "version", Request.Target.VERSION);

  private TxnText() {}

  static Request.Txn parse(String text) {
    if (text.isBlank()) {
      throw ClusterException.usage("standard input has no transaction", "");
    }
    try {
      return txn(JsonParser.object().from(text));
    } catch (JsonParserException e) {
      String place = "line " + e.getLinePosition() + ", column " + e.getCharPosition();
      throw ClusterException.usage("the transaction is not a JSON object: see " + place, "");
    } catch (StackOverflowError e) {
      throw ClusterException.usage("the transaction is nested too deeply", "flatten it");
    }
  }

  private static Request.Txn txn(JsonObject json) {
    requireKnown(json, Set.of("if", "then", "else"));
    List<Request.Compare> compares = objects(json, "if").stream().map(TxnText::compare).toList();
    return new Request.Txn(compares, operations(json, "then"), operations(json, "else"));
  }

  private static List<Request.Operation> operations(JsonObject json, String field) {
    return objects(json, field).stream().map(TxnText::operation).toList();
  }

  private static Request.Operation operation(JsonObject json) {
    Bytes put = bytes(json, "put");
    Bytes get = bytes(json, "get");
    Bytes del = bytes(json, "del");
    if (put != null) {
      requireKnown(json, Set.of("put", "putBase64", "value", "valueBase64", "lease"));
      Bytes value = bytes(json, "value");
      if (value == null) {
        throw wrong("'put' needs a 'value'", json);
      }
      return new Request.Put(put, value, lease(json), false, false, false);
    }
    if (get != null) {
      requireKnown(json, Set.of("get", "getBase64", "prefix"));
      return Request.Range.of(range(get, json));
    }
    if (del != null) {
      requireKnown(json, Set.of("del", "delBase64", "prefix"));
      if (del.isEmpty() && json.getBoolean("prefix")) { // Often a variable that was not set.
        throw wrong("the prefix to delete is empty, so every key starts with it", json);
      }
      return new Request.DeleteRange(range(del, json), false);
    }
    if (json.get("txn") instanceof JsonObject inner) {
      requireKnown(json, Set.of("txn"));
      return txn(inner);
    }
    throw wrong("an operation must be a 'put', 'get', 'del' or 'txn'", json);
  }

  private static Request.Compare compare(JsonObject json) {
    Bytes key = bytes(json, "key");
    if (key == null) {
      throw wrong("a condition needs a 'key'", json);
    }
    Set<String> known = new TreeSet<>(NUMBERS.keySet());
    known.addAll(Set.of("key", "keyBase64", "prefix", "is", "value", "valueBase64", "lease"));
    requireKnown(json, known);
    Object sign = json.getOrDefault("is", "=");
    Request.Relation relation = sign instanceof String text ? RELATIONS.get(text) : null;
    if (relation == null) {
      throw wrong("'is' must be =, !=, < or >", json);
    }
    KeyRange keys = range(key, json);
    List<Request.Compare> found = new ArrayList<>();
    Bytes value = bytes(json, "value");
    if (value != null) {
      found.add(new Request.Compare(keys, Request.Target.VALUE, relation, 0, value));
    }
    if (json.has("lease")) {
      found.add(
          new Request.Compare(keys, Request.Target.LEASE, relation, lease(json), Bytes.EMPTY));
    }
    NUMBERS.forEach((field, target) -> {
      if (json.has(field)) {
        long number = number(json, field);
        found.add(new Request.Compare(keys, target, relation, number, Bytes.EMPTY));
      }
    });
    if (found.size() != 1) {
      throw wrong(
          "a condition needs one of 'value', 'revision', 'createRevision', 'version' and 'lease'",
          json);
    }
    return found.getFirst();
  }

  private static KeyRange range(Bytes key, JsonObject json) {
    Object prefix = json.getOrDefault("prefix", false);
    if (!(prefix instanceof Boolean many)) {
      throw wrong("'prefix' must be true or false", json);
    }
    return many ? StoreOptions.prefix(key) : KeyRange.key(key);
  }

  private static long number(JsonObject json, String field) {
    Object value = json.get(field);
    long number =
        switch (value) {
          case Integer small -> small;
          case Long large -> large;
          case null, default -> -1; // Also a BigInteger, which no revision reaches.
        };
    if (number < 0) {
      throw wrong(
          "'%s' must be a whole number from 0 to %d".formatted(field, Long.MAX_VALUE), json);
    }
    return number;
  }

  /// The id of a lease as other commands print it; 0 for no lease.
  private static long lease(JsonObject json) {
    Object id = json.get("lease");
    if (id == null || id.equals(0) || id.equals("0")) {
      return 0;
    }
    if (id instanceof String text) {
      return Options.read(() -> StoreOptions.parseLease(text));
    }
    throw wrong("'lease' must be a string, as 'raftctl lease ls' prints it", json);
  }

  /// The bytes of a key or a value, which is given as text in `field` or as base64 in
  /// `fieldBase64`; null if both are missing.
  private static @Nullable Bytes bytes(JsonObject json, String field) {
    Object text = json.get(field);
    Object base64 = json.get(field + "Base64");
    if (text == null && base64 == null) {
      return null;
    }
    if (text instanceof String string && base64 == null) {
      return Bytes.of(string);
    }
    if (text == null && base64 instanceof String string) {
      try {
        return Bytes.wrap(Base64.getDecoder().decode(string));
      } catch (IllegalArgumentException e) {
        throw wrong("'" + field + "Base64' is not base64", json);
      }
    }
    throw wrong("'" + field + "' must be one string", json);
  }

  private static List<JsonObject> objects(JsonObject json, String field) {
    List<JsonObject> objects = json.has(field) ? Json.objects(json, field) : List.of();
    if (objects == null) {
      throw ClusterException.usage("'" + field + "' must be a list of objects", "");
    }
    return objects;
  }

  private static void requireKnown(JsonObject json, Set<String> known) {
    for (String field : json.keySet()) {
      if (!known.contains(field)) {
        String all = String.join(", ", new TreeSet<>(known));
        throw wrong("unknown field '" + field + "' (allowed: " + all + ")", json);
      }
    }
  }

  private static ClusterException wrong(String why, JsonObject where) {
    return ClusterException.usage(why + ": " + JsonWriter.string(where), "");
  }
}
