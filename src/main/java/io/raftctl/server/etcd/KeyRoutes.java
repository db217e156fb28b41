package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.server.http.JsonText;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Keys over plain HTTP, for `curl` and for programs without a client of etcd.
///
/// `/kv/KEY` is a key. Its value is the body, and the revision of its last change is the ETag, so a
/// PUT with `If-Match` is a compare-and-set. All other paths go to the routes of raftctl.
final class KeyRoutes implements Routes {
  private static final String PATH = "/kv/";

  /// The number of keys in one part of a long list. A list of any length thus needs little memory.
  private static final int PAGE_KEYS = 1000;

  private final LocalClient local;
  private final ServedNode served;
  private final CallAccess access;
  private final Routes others;

  /// @param access gives the client's permissions to the requests that `local` sends
  /// @param others answers requests for all other routes
  KeyRoutes(LocalClient local, ServedNode served, CallAccess access, Routes others) {
    this.local = local;
    this.served = served;
    this.access = access;
    this.others = others;
  }

  @Override
  public RouteResponse refusal(Refusal refusal) {
    return others.refusal(refusal);
  }

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    if (!request.path().startsWith(PATH)) {
      others.handle(request, done);
      return;
    }
    Runnable answer =
        access
            .contextOf(request.client(), request.permissions(), "etcdserverpb.KV/Range")
            .wrap(Routes.answering(done, () -> answer(request)));
    Thread.ofVirtual().name("kv").start(answer);
  }

  private RouteResponse answer(RouteRequest request) {
    boolean writes = !request.route().startsWith("GET ");
    try {
      if (writes) {
        served.requireNoForeignPage(request.provenance()::foreign);
      }
      ByteString key = ByteString.copyFromUtf8(request.path().substring(PATH.length()));
      return switch (request.route().substring(0, request.route().indexOf(' '))) {
        case "GET" -> get(key, request);
        case "PUT" -> put(key, request);
        case "DELETE" -> delete(key, request);
        default -> throw RequestException.noRoute(request.route());
      };
    } catch (RequestException problem) {
      RouteResponse answer = JsonText.problem(problem);
      boolean isCondition = problem.code() == ErrorCode.NEGATIVE;
      return isCondition ? new RouteResponse(412, answer.contentType(), answer.body()) : answer;
    } catch (StatusRuntimeException refusal) {
      return JsonText.problem(problem(refusal, writes));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return JsonText.problem(
          new RequestException(ErrorCode.UNAVAILABLE, "the node is stopping", "ask another node"));
    }
  }

  private RouteResponse get(ByteString key, RouteRequest request)
      throws RequestException, InterruptedException {
    request.requireParameters(List.of("prefix", "watch", "from"));
    boolean isPrefix = flag(request, "prefix");
    if (flag(request, "watch")) {
      Bytes start = StoreRequests.bytes(key);
      requireKey(key, isPrefix);
      return KeyEvents.response(
          local, isPrefix ? KeyRange.prefix(start) : KeyRange.key(start), request);
    }
    if (request.query().containsKey("from")) {
      throw RequestException.invalid("'from' needs 'watch'");
    }
    if (isPrefix) {
      return list(key);
    }
    requireKey(key, false);
    RangeResponse found = local.range(RangeRequest.newBuilder().setKey(key).build());
    if (found.getKvsCount() == 0) {
      throw absent("PUT creates it");
    }
    KeyValue pair = found.getKvs(0);
    String tag = tag(pair.getModRevision());
    String wanted = header(request, "If-Match");
    if (!wanted.isEmpty() && !names(wanted, pair.getModRevision())) {
      throw new RequestException(
          ErrorCode.NEGATIVE, "the condition does not hold", "the ETag of the key is " + tag);
    }
    boolean isKnown = names(header(request, "If-None-Match"), pair.getModRevision());
    return new RouteResponse(
            isKnown ? 304 : 200,
            "application/octet-stream",
            isKnown ? new byte[0] : pair.getValue().toByteArray())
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

  private static void requireKey(ByteString key, boolean isPrefix) throws RequestException {
    if (key.isEmpty() && !isPrefix) {
      throw RequestException.invalid("the key is missing; the path is /kv/KEY");
    }
  }

  /// Lists the keys with a prefix, with a line for each. All of them are read at one revision.
  private RouteResponse list(ByteString prefix) throws InterruptedException {
    KeyRange all = KeyRange.prefix(StoreRequests.bytes(prefix));
    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(prefix.isEmpty() ? ByteString.copyFrom(new byte[1]) : prefix)
            .setRangeEnd(ByteString.copyFrom(all.end().buffer()))
            .setLimit(PAGE_KEYS)
            .build();
    return KeyList.response(local, first);
  }

  private RouteResponse put(ByteString key, RouteRequest request)
      throws RequestException, InterruptedException {
    request.requireParameters(List.of("lease"));
    requireKey(key, false);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFrom(request.body()))
            .setLease(lease(request))
            .build();
    TxnResponse done = guarded(key, RequestOp.newBuilder().setRequestPut(put).build(), request);
    long revision = done.getHeader().getRevision();
    return json(Map.of("revision", revision)).with("ETag", tag(revision));
  }

  private RouteResponse delete(ByteString key, RouteRequest request)
      throws RequestException, InterruptedException {
    request.requireParameters(List.of("prefix"));
    boolean isPrefix = flag(request, "prefix");
    if (key.isEmpty()) {
      throw RequestException.invalid("the key or prefix is missing; the path is /kv/KEY");
    }
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key);
    if (isPrefix) {
      KeyRange all = KeyRange.prefix(StoreRequests.bytes(key));
      delete.setRangeEnd(ByteString.copyFrom(all.end().buffer()));
    }
    DeleteRangeResponse done = delete(delete.build(), request, isPrefix);
    if (done.getDeleted() == 0 && !isPrefix) {
      throw absent("");
    }
    return json(Map.of("revision", done.getHeader().getRevision(), "deleted", done.getDeleted()));
  }

  /// Deletes keys if the conditions of the request hold. Without conditions there is no limit for
  /// the number of keys.
  private DeleteRangeResponse delete(
      DeleteRangeRequest delete, RouteRequest request, boolean isPrefix)
      throws RequestException, InterruptedException {
    boolean isConditional =
        !(condition(request, "If-Match") + condition(request, "If-None-Match")).isEmpty();
    if (!isConditional) {
      return local.delete(delete);
    }
    if (isPrefix) {
      throw RequestException.invalid("a condition needs a single key; leave out 'prefix'");
    }
    RequestOp change = RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    TxnResponse done = guarded(delete.getKey(), change, request);
    return done.getResponses(0).getResponseDeleteRange().toBuilder()
        .setHeader(done.getHeader())
        .build();
  }

  /// Applies a change if the conditions of the request hold.
  private TxnResponse guarded(ByteString key, RequestOp change, RouteRequest request)
      throws RequestException, InterruptedException {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(change);
    String match = condition(request, "If-Match");
    String noMatch = condition(request, "If-None-Match");
    if (match.equals("*")) {
      txn.addCompare(version(key, Compare.CompareResult.GREATER));
    } else if (!match.isEmpty()) {
      txn.addCompare(
          Compare.newBuilder()
              .setKey(key)
              .setTarget(Compare.CompareTarget.MOD)
              .setModRevision(revision(match)));
    }
    if (noMatch.equals("*")) {
      txn.addCompare(version(key, Compare.CompareResult.EQUAL));
    } else if (!noMatch.isEmpty()) {
      throw RequestException.invalid("If-None-Match must be * for a write");
    }
    TxnResponse done = local.txn(txn.build());
    if (!done.getSucceeded()) {
      throw new RequestException(
          ErrorCode.NEGATIVE,
          "the condition does not hold, and nothing was changed",
          "GET shows the value and its ETag");
    }
    return done;
  }

  private static Compare version(ByteString key, Compare.CompareResult relation) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.VERSION)
        .setResult(relation)
        .build();
  }

  private static String tag(long revision) {
    return "\"" + revision + "\"";
  }

  private static long revision(String tag) throws RequestException {
    if (!tag.matches("(\"?)[0-9]{1,18}\\1")) {
      throw RequestException.invalid("If-Match must be * or a single ETag, such as \"7\"");
    }
    return Long.parseLong(tag.replace("\"", ""));
  }

  private static long lease(RouteRequest request) throws RequestException {
    String id = request.query().getOrDefault("lease", "0");
    if (!id.matches("[0-9a-f]{1,16}")) {
      throw RequestException.invalid("'lease' must be the id that 'raftctl lease grant' prints");
    }
    return Long.parseUnsignedLong(id, 16);
  }

  /// The condition of a write, or an empty text if it has none. An empty header is refused: a
  /// client that has lost the ETag would otherwise overwrite another client's value.
  private static String condition(RouteRequest request, String name) throws RequestException {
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

  private static boolean flag(RouteRequest request, String name) throws RequestException {
    return switch (request.query().getOrDefault(name, "false")) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw RequestException.invalid("'" + name + "' must be true or false");
    };
  }

  private static RouteResponse json(Map<String, ?> fields) {
    return RouteResponse.json(200, JsonWriter.string(new JsonObject(fields)));
  }

  /// Translates a refusal by the service of etcd into an error of raftctl's own routes.
  ///
  /// @param writes whether the request may have changed something
  private static RequestException problem(StatusRuntimeException refusal, boolean writes) {
    String reason = String.valueOf(refusal.getStatus().getDescription());
    String text = reason.replaceFirst("^etcdserver: ", "");
    return switch (refusal.getStatus().getCode()) {
      case INVALID_ARGUMENT ->
          EtcdError.REQUEST_TOO_LARGE.is(refusal)
              ? new RequestException(ErrorCode.TOO_LARGE, text, "split the value")
              : RequestException.invalid(text);
      case RESOURCE_EXHAUSTED ->
          EtcdError.NO_SPACE.is(refusal)
              ? new RequestException(ErrorCode.UNAVAILABLE, text, EtcdError.NO_SPACE_ADVICE)
              : new RequestException(ErrorCode.TOO_LARGE, text, "split the value");
      case NOT_FOUND -> new RequestException(ErrorCode.NOT_FOUND, text, "");
      case PERMISSION_DENIED ->
          new RequestException(
              ErrorCode.DENIED, text, "use another token (docs/operate/security.md)");
      case OUT_OF_RANGE -> new RequestException(ErrorCode.EXPIRED, text, "use another revision");
      default ->
          writes && (EtcdError.TIMED_OUT.is(refusal) || EtcdError.CONNECTION_LOST.is(refusal))
              ? new RequestException(
                  ErrorCode.INDETERMINATE, text, "GET shows whether the key was changed")
              : new RequestException(ErrorCode.UNAVAILABLE, text, "try again");
    };
  }
}
