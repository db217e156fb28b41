package io.raftctl.store;

import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.ResultFormat;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Typed requests and their replies as text for people. `log`, `outcome` and the page show it.
///
/// ```
/// put app/a red --lease 00000000000000ff
/// del app/ --prefix
/// txn if revision(app/a) = 5 then put app/a blue else get app/a
/// ```
public final class ReadableText {
  /// The most bytes of a key or a value that are shown.
  private static final int WORD_BYTES_MAX = 200;

  /// The most elements of a list that are shown.
  private static final int LIST_MAX = 8;

  private static final int CHARS_MAX = 2000;

  private ReadableText() {}

  /// A command that is not text, in at most about 2,000 characters. Bytes that are no request are
  /// one quoted word.
  public static String command(byte[] command) {
    try {
      return shortened(request(RequestFormat.decode(command)));
    } catch (IOException e) {
      return word(Bytes.wrap(command));
    }
  }

  /// The same for the first bytes of a request.
  public static String startOfCommand(byte[] start) {
    try {
      return shortened(request(RequestFormat.decodeStart(start))) + "…";
    } catch (IOException e) {
      return word(Bytes.wrap(start));
    }
  }

  /// A request with its keys alone, for the log of a node.
  public static String withoutValues(Request request) {
    return switch (request) {
      case Request.Put put -> "put " + word(put.key());
      case Request.Txn txn ->
          "txn"
              + list(" then ", txn.success(), "; ", ReadableText::withoutValues)
              + list(" else ", txn.failure(), "; ", ReadableText::withoutValues);
      default -> request(request);
    };
  }

  /// The reply in words. It is negative if the request was refused, or if it was a transaction
  /// whose conditions did not hold. Replies to text commands stay as they are. For a reply from a
  /// session, this takes constant time.
  public static Reply reply(Reply reply) {
    try {
      return switch (ResultFormat.withoutKeys(reply)) {
        case null -> reply;
        case Result.Txn txn when !txn.succeeded() -> Reply.no("a condition did not hold");
        case Result.DeleteRange delete -> Reply.ok(String.valueOf(delete.deleted()));
        default -> Reply.ok("OK");
      };
    } catch (StoreException refusal) {
      String reason = refusal.code().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      return Reply.no("refused: " + reason);
    }
  }

  private static String request(Request request) {
    return switch (request) {
      case Request.Range range ->
          "get "
              + keys(range.keys())
              + (range.revision() > 0 ? " --revision " + range.revision() : "");
      case Request.Put put ->
          "put "
              + word(put.key())
              + (put.ignoreValue() ? " --ignore-value" : " " + word(put.value()))
              + (put.lease() == 0 ? "" : " --lease " + lease(put.lease()))
              + (put.ignoreLease() ? " --ignore-lease" : "");
      case Request.DeleteRange delete -> "del " + keys(delete.keys());
      case Request.Txn txn ->
          "txn"
              + list(" if ", txn.compares(), " and ", ReadableText::condition)
              + list(" then ", txn.success(), "; ", ReadableText::operation)
              + list(" else ", txn.failure(), "; ", ReadableText::operation);
      case Request.Compact(long revision) -> "compact " + revision;
      case Request.LeaseGrant(long id, long seconds) ->
          "lease grant " + seconds + "s as " + lease(id);
      case Request.LeaseRevoke(long id) -> "lease revoke " + lease(id);
      case Request.Alarm(long member, boolean isRaised) ->
          (isRaised ? "alarm raise " : "alarm disarm ") + Long.toHexString(member);
      case Request.Settings(long historyBytes, boolean isAtQuota) ->
          "settings: "
              + (historyBytes == 0
                  ? "default history"
                  : historyBytes == Long.MAX_VALUE
                      ? "history until compacted"
                      : "history of " + historyBytes + " bytes")
              + (isAtQuota ? ", alarm NOSPACE" : "");
      case Request.LeaseTimes times ->
          "lease times"
              + list(" ", times.leases(), ", ", it -> lease(it.lease()) + " " + it.seconds() + "s");
    };
  }

  private static String operation(Request.Operation operation) {
    String text = shortened(request(operation));
    return operation instanceof Request.Txn ? "(" + text + ")" : text;
  }

  private static String condition(Request.Compare compare) {
    String number = String.valueOf(compare.number());
    String relation =
        switch (compare.relation()) {
          case EQUAL -> " = ";
          case GREATER -> " > ";
          case LESS -> " < ";
          case NOT_EQUAL -> " != ";
        };
    String subject = "(" + keys(compare.keys()) + ")" + relation;
    return switch (compare.target()) {
      case VALUE -> "value" + subject + word(compare.value());
      case LEASE -> "lease" + subject + lease(compare.number());
      case VERSION -> "version" + subject + number;
      case MOD_REVISION -> "revision" + subject + number;
      case CREATE_REVISION -> "createRevision" + subject + number;
      case KEY -> throw new AssertionError("no request compares keys");
    };
  }

  private static String keys(KeyRange keys) {
    String start = word(keys.start());
    if (keys.isSingleKey()) {
      return start;
    }
    if (keys.isUnbounded()) {
      return start + " --from-key";
    }
    return start
        + (keys.equals(KeyRange.prefix(keys.start())) ? " --prefix" : " " + word(keys.end()));
  }

  private static <T> String list(
      String head, List<T> all, String separator, Function<T, String> each) {
    String rest = all.size() > LIST_MAX ? " … and " + (all.size() - LIST_MAX) + " more" : "";
    return all.isEmpty()
        ? ""
        : all.stream().limit(LIST_MAX).map(each).collect(Collectors.joining(separator, head, rest));
  }

  private static String lease(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  private static String word(Bytes bytes) {
    Bytes start = bytes.start(WORD_BYTES_MAX);
    return CommandText.quote(start) + (start.length() < bytes.length() ? "…" : "");
  }

  private static String shortened(String text) {
    return text.length() <= CHARS_MAX ? text : Bytes.of(text).start(CHARS_MAX).text() + "…";
  }
}
