package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.ResponseBody;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Keys over plain HTTP, for `curl` and for programs without a client of etcd.
///
/// `/kv/KEY` is a key. Its value is the body, and the revision of its last change is the ETag, so a
/// PUT with `If-Match` is a compare-and-set.
public final class KeyRoutes {
  /// A list asks the leader for the leases of so many keys at once.
  private static final int PART_KEYS = 256;

  private final StoreService store;

  public KeyRoutes(StoreService store) {
    this.store = store;
  }

  public RouteResponse get(RouteRequest request, Caller caller) throws InterruptedException {
    Bytes key = key(request);
    boolean isPrefix = Boolean.TRUE.equals(request.flag("prefix"));
    requireKey(key, isPrefix);
    KeyRange keys = isPrefix ? KeyRange.prefix(key) : KeyRange.key(key);
    Runnable check = store.readGuard(caller, keys);
    if (Boolean.TRUE.equals(request.flag("watch"))) {
      return KeyEvents.response(store, keys, request, caller).whileAllowed(check);
    }
    if (request.query().containsKey("from")) {
      throw RequestException.invalid("'from' needs 'watch'");
    }
    // The store refuses an empty key, and has none.
    Request read = Request.Range.of(key.isEmpty() ? KeyRange.from(key.with(0)) : keys);
    List<KeyValue> found = execute(caller, read, Result.Range.class).pairs();
    if (isPrefix) {
      return RouteResponse.inPieces(
              "application/x-ndjson", 0, target -> write(found, caller, target))
          .whileAllowed(check);
    }
    if (found.isEmpty()) {
      throw absent("PUT creates it");
    }
    KeyValue pair = found.getFirst();
    String tag = tag(pair.modRevision());
    String wanted = header(request, "If-Match");
    if (!wanted.isEmpty() && !names(wanted, pair.modRevision())) {
      return failedCondition("the condition does not hold", "the ETag of the key is " + tag);
    }
    boolean isKnown = names(header(request, "If-None-Match"), pair.modRevision());
    return new RouteResponse(
            isKnown ? 304 : 200,
            "application/octet-stream",
            isKnown ? new byte[0] : pair.value().shared())
        .with("ETag", tag);
  }

  /// Whether the condition of a read is `*`, or lists the revision. As for writes, the quotes of an
  /// ETag may be left out.
  private static boolean names(String condition, long revision) {
    List<String> tags = List.of(condition.split(" *, *"));
    return condition.equals("*") || tags.contains(tag(revision)) || tags.contains("" + revision);
  }

  private static RequestException absent(String hint) {
    return new RequestException(ErrorCode.NOT_FOUND, "there is no such key", hint);
  }

  private static void requireKey(Bytes key, boolean isPrefix) {
    if (key.isEmpty() && !isPrefix) {
      throw RequestException.invalid("the key is missing; the path is /kv/KEY");
    }
  }

  private static Bytes key(RouteRequest request) {
    return Bytes.of(request.path().substring("/kv/".length()));
  }

  private <R extends Result> R execute(Caller caller, Request request, Class<R> type)
      throws InterruptedException {
    return Blocking.await(store.execute(caller, request, type));
  }

  /// Writes a JSON object for each key.
  private void write(List<KeyValue> pairs, Caller caller, OutputStream target) throws IOException {
    Writer lines = ResponseBody.textWriter(target);
    for (Iterator<KeyValue> rest = pairs.iterator(); rest.hasNext(); ) {
      List<KeyValue> part = new ArrayList<>();
      Map<Long, CompletableFuture<LeaseService.State>> leases = new TreeMap<>();
      while (rest.hasNext() && part.size() < PART_KEYS) {
        part.add(rest.next());
        if (part.getLast().lease() != 0) {
          leases.computeIfAbsent(
              part.getLast().lease(), id -> store.leases().timeToLive(caller, id, false));
        }
      }
      for (KeyValue pair : part) {
        KeyLines.write(pair, whole -> json(whole, leases.get(whole.lease())), lines);
        lines.write('\n');
      }
    }
    lines.flush();
  }

  private static JsonObject json(
      KeyValue pair, @Nullable CompletableFuture<LeaseService.State> lease) {
    JsonObject json = KeyJson.of(pair, false);
    if (lease != null) {
      json.put("secondsLeft", Math.max(0, lease.join().leftSeconds()));
    }
    return json;
  }

  public RouteResponse put(RouteRequest request, Caller caller) throws InterruptedException {
    Bytes key = key(request);
    requireKey(key, false);
    Request.Put put =
        new Request.Put(key, Bytes.wrap(request.body()), lease(request), false, false, false);
    Result done = writeIf(conditions(key, request), put, caller);
    return done == null
        ? unchanged()
        : RouteResponse.ok(Map.of("revision", done.revision())).with("ETag", tag(done.revision()));
  }

  public RouteResponse delete(RouteRequest request, Caller caller) throws InterruptedException {
    Bytes key = key(request);
    boolean isPrefix = Boolean.TRUE.equals(request.flag("prefix"));
    if (key.isEmpty()) {
      throw RequestException.invalid("the key or prefix is missing; the path is /kv/KEY");
    }
    List<Request.Compare> conditions = conditions(key, request);
    if (isPrefix && !conditions.isEmpty()) {
      throw RequestException.invalid("a condition needs a single key; leave out 'prefix'");
    }
    KeyRange keys = isPrefix ? KeyRange.prefix(key) : KeyRange.key(key);
    Result done = writeIf(conditions, new Request.DeleteRange(keys, false), caller);
    if (!(done instanceof Result.DeleteRange(long revision, long deleted, _))) {
      return unchanged();
    }
    if (deleted == 0 && !isPrefix) {
      throw absent("");
    }
    return RouteResponse.ok(Map.of("revision", revision, "deleted", deleted));
  }

  /// The result of a change; null if one of the conditions does not hold.
  private @Nullable Result writeIf(
      List<Request.Compare> conditions, Request.Operation change, Caller caller)
      throws InterruptedException {
    if (conditions.isEmpty()) {
      return execute(caller, change, Result.class);
    }
    Request txn = new Request.Txn(conditions, List.of(change), List.of());
    Result.Txn done = execute(caller, txn, Result.Txn.class);
    return done.succeeded() ? done.results().getFirst() : null;
  }

  private static List<Request.Compare> conditions(Bytes key, RouteRequest request) {
    List<Request.Compare> conditions = new ArrayList<>();
    String match = condition(request, "If-Match");
    String noMatch = condition(request, "If-None-Match");
    if (match.equals("*")) {
      conditions.add(compare(key, Request.Target.VERSION, Request.Relation.GREATER, 0));
    } else if (!match.isEmpty()) {
      conditions.add(
          compare(key, Request.Target.MOD_REVISION, Request.Relation.EQUAL, revision(match)));
    }
    if (noMatch.equals("*")) {
      conditions.add(compare(key, Request.Target.VERSION, Request.Relation.EQUAL, 0));
    } else if (!noMatch.isEmpty()) {
      throw RequestException.invalid("If-None-Match must be * for a write");
    }
    return conditions;
  }

  private static Request.Compare compare(
      Bytes key, Request.Target target, Request.Relation relation, long number) {
    return new Request.Compare(KeyRange.key(key), target, relation, number, Bytes.EMPTY);
  }

  private static RouteResponse unchanged() {
    return failedCondition(
        "the condition does not hold, and nothing was changed", "GET shows the value and its ETag");
  }

  private static RouteResponse failedCondition(String message, String hint) {
    return HttpProblems.json(412, new RequestException(ErrorCode.NEGATIVE, message, hint));
  }

  private static String tag(long revision) {
    return "\"" + revision + "\"";
  }

  private static long revision(String tag) {
    if (!tag.matches("(\"?)[0-9]{1,18}\\1")) {
      throw RequestException.invalid("If-Match must be * or a single ETag, such as \"7\"");
    }
    return Long.parseLong(tag.replace("\"", ""));
  }

  private static long lease(RouteRequest request) {
    String id = request.query().getOrDefault("lease", "0");
    if (!id.matches("[0-9a-f]{1,16}")) {
      throw RequestException.invalid("'lease' must be the id that 'raftctl lease grant' prints");
    }
    return Long.parseUnsignedLong(id, 16);
  }

  /// The condition of a write, or an empty text if it has none. An empty header is refused: a
  /// client that has lost the ETag would otherwise overwrite another client's value.
  private static String condition(RouteRequest request, String name) {
    String given = header(request, name);
    if (given.isEmpty() && request.headers().containsKey(name)) {
      throw new RequestException(
          ErrorCode.INVALID,
          name + " is empty, and nothing was changed",
          "give an ETag, or leave out the header to write without a condition");
    }
    return given;
  }

  private static String header(RouteRequest request, String name) {
    return request.headers().getOrDefault(name, "").strip();
  }
}
