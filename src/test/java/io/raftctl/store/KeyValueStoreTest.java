package io.raftctl.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.LongDeletion;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.testing.LongRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyValueStoreTest {
  private final KeyValueStore store = new KeyValueStore();

  /// Each row has commands, separated by `;`, and the reply to the last one.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "put k v                          | true  | OK",
        "put k v; get k                   | true  | v",
        "put k a b  c; get k              | true  | a b  c",
        "put k \"a b\"; get k             | true  | a b",
        "put k \"a\" b; get k             | true  | \"a\" b",
        "put k say \"hi\"; get k          | true  | say \"hi\"",
        "put k \"tab\\there\"; get k      | true  | tab\there",
        "put k \"open; get k              | true  | \"open",
        "put k C:\\dir; get k             | true  | C:\\dir",
        "`put k \"v\"\n`                    | false"
            + " | not understood: a blank must follow a closing quote",
        "put \"a key\" v; get \"a key\"   | true  | v",
        "get k                            | false | (not found)",
        "put k v; del k                   | true  | OK",
        "put k v; del k; get k            | false | (not found)",
        "del k                            | false | (not found)",
        "put k v; cas k v w               | true  | OK",
        "put k v; cas k v w; get k        | true  | w",
        "put k v; cas k x w               | false | v",
        "put k v; cas k x w; get k        | true  | v",
        "put k a b; cas k \"a b\" \"\"; cas k \"\" c; get k | true | c",
        "cas k x w                        | false | (not found)",
        "incr k                           | true  | 1",
        "incr k; incr k                   | true  | 2",
        "incr k 5; incr k -7              | true  | -2",
        "put k v; incr k                  | false | not a number: k holds 'v'",
        "put k ٣; incr k                  | false | not a number: k holds '٣'",
        "put k 9223372036854775807; incr k | false"
            + " | too large: 9223372036854775807 and 1 need more than 64 bits",
        "put k 9223372036854775807; incr k; get k | true | 9223372036854775807",
        "put b 1; put a 1; put c 1; keys  | true  | `a\nb\nc`",
        "put a1 1; put b1 1; put a2 1; keys a | true | `a1\na2`",
        "put \"a\\nb\" 1; keys             | true  | \"a\\nb\"",
      })
  void everyCommandHasItsReply(String commands, boolean ok, String text) {
    KeyValueStore withRevisions = new KeyValueStore();
    withRevisions.beginRevisions();
    for (KeyValueStore each : List.of(store, withRevisions)) {
      Reply last = Reply.no("nothing was asked");
      for (String command : commands.split("; ")) {
        last = each.apply(1, command.getBytes(UTF_8));
      }
      assertThat(last).isEqualTo(new Reply(ok, text));
    }
  }

  private long revision() {
    return Objects.requireNonNull(store.keySpace()).revision();
  }

  private Result run(Request request) throws StoreException {
    return Result.of(store.apply(1, RequestFormat.encode(request)));
  }

  @Test
  void keysFromBeforeRevisionsHaveRevisionOne() throws StoreException {
    apply("put b 2");
    apply("put ü 3");
    apply("put b 1");
    assertThat(store.keySpace()).isNull();
    store.beginRevisions();
    apply("put b 4");
    store.beginRevisions(); // A later configuration changes nothing.
    assertThat(run(Request.Range.of(KeyRange.from(Bytes.of("a")))))
        .isEqualTo(
            new Result.Range(
                2,
                List.of(
                    KeyValue.of(Bytes.of("b"), Bytes.of("4"), 1, 2, 2, 0),
                    KeyValue.of(Bytes.of("ü"), Bytes.of("3"), 1, 1, 1, 0)),
                2,
                false));
    KeySpace keys = Objects.requireNonNull(store.keySpace());
    assertThat(keys.compactedRevision()).isEqualTo(2);
    assertThatThrownBy(() -> keys.events(1)).isInstanceOf(StoreException.class);
    assertThat(keys.events(2)).hasSize(1);
  }

  /// Otherwise a store that is full and loses all keys at once would stay full.
  @Test
  void compactionFreesALargeDeletionAtOnce() throws StoreException {
    store.beginRevisions();
    for (int i = 0; i < 5_000; i++) {
      apply("put k" + i + " " + "v".repeat(300));
    }
    run(new Request.DeleteRange(KeyRange.prefix(Bytes.of("k")), false));
    KeySpace before = Objects.requireNonNull(store.keySpace());
    run(new Request.Compact(before.revision()));
    KeySpace after = Objects.requireNonNull(store.keySpace());
    assertThat(before.bytes()).isGreaterThan(4_000_000);
    assertThat(after.bytes()).isZero();
    assertThat(after.pairs(KeyRange.ALL)).isEmpty();
    // A watch that has missed the deletion is told so.
    assertThatThrownBy(() -> after.events(before.revision())).isInstanceOf(StoreException.class);
    apply("put k v");
    assertThat(Objects.requireNonNull(store.keySpace()).events(before.revision() + 1)).hasSize(1);
  }

  @Test
  void smallQuotaIsFreeAgainAfterADeletionAndACompaction() throws StoreException {
    KeyValueStore small = new KeyValueStore(200_000);
    small.beginRevisions();
    String value = "v".repeat(9_000);
    int index = 1;
    for (; !small.exceedsQuota(("put k" + index + " " + value).getBytes(UTF_8)); index++) {
      small.apply(index, ("put k" + index + " " + value).getBytes(UTF_8));
    }
    assertThat(small.quotaPermille()).isEqualTo(1000);
    Request delete = new Request.DeleteRange(KeyRange.prefix(Bytes.of("k")), false);
    small.apply(index, RequestFormat.encode(delete));
    small.apply(index + 1, RequestFormat.encode(new Request.Compact(index + 1)));
    assertThat(small.quotaPermille()).isZero();
  }

  @Test
  void quotaCountsKeysValuesAndHistory() {
    KeyValueStore small = new KeyValueStore(10_000);
    small.beginRevisions();
    assertThat(small.quotaPermille()).isZero();
    small.apply(1, ("put k " + "v".repeat(5_000)).getBytes(UTF_8));
    int used = small.quotaPermille();
    assertThat(used).isBetween(500, 600);
    small.apply(2, "put k v".getBytes(UTF_8)); // The history has the old value.
    assertThat(small.quotaPermille()).isGreaterThan(used);
    small.apply(3, "put k v".getBytes(UTF_8));
    small.apply(4, RequestFormat.encode(new Request.Compact(4)));
    assertThat(small.quotaPermille()).isLessThan(100);
    assertThat(new KeyValueStore().quotaPermille()).isZero();
  }

  @Test
  void quotaCountsAsUsedAfterARefusedWrite() {
    KeyValueStore small = new KeyValueStore(10_000);
    small.beginRevisions();
    small.apply(1, ("put k " + "v".repeat(8_800)).getBytes(UTF_8));
    assertThat(small.quotaPermille()).isBetween(900, 999);
    assertThat(small.exceedsQuota("put l v".getBytes(UTF_8))).isFalse();
    assertThat(small.exceedsQuota(("put l " + "v".repeat(1_000)).getBytes(UTF_8))).isTrue();
    assertThat(small.quotaPermille()).isEqualTo(1000);
    assertThat(small.exceedsQuota("del k".getBytes(UTF_8))).isFalse();
    small.apply(2, "put k v".getBytes(UTF_8));
    small.apply(3, "del k".getBytes(UTF_8));
    small.apply(4, RequestFormat.encode(new Request.Compact(4)));
    assertThat(small.quotaPermille()).isLessThan(100);
  }

  /// Release 0.1.0 compares UTF-16 code units, so an emoji comes before a full-width character.
  @Test
  void keysHaveTheOrderOfTheFirstRelease() throws IOException {
    apply("put ！ full-width");
    apply("put 🙂 emoji");
    apply("put z z");
    assertThat(apply("keys").text()).isEqualTo("z\n🙂\n！");
    assertThat(new String(written(store.state()), UTF_8))
        .matches("(?s)\u0001.*z.*🙂.*emoji.*！.*full-width");
    store.beginRevisions();
    assertThat(apply("keys").text()).isEqualTo("z\n🙂\n！");
  }

  /// Nodes of earlier releases give the same reply to the same entry.
  @Test
  void requestIsNotUnderstoodBeforeRevisionsBegin() {
    byte[] command = RequestFormat.encode(Request.Put.of(Bytes.of("k"), Bytes.of("v")));
    assertThat(store.apply(1, command).text()).startsWith("not understood: the store has no comm");
    store.beginRevisions();
    assertThat(store.apply(1, command).ok()).isTrue();
    assertThat(apply("get k")).isEqualTo(Reply.ok("v"));
    assertThat(store.apply(1, new byte[] {0, 9}).text()).startsWith("not understood: ");
  }

  @Test
  void commandMakesARevisionIfItChangesAKey() {
    store.beginRevisions();
    for (String changing : List.of("put k 1", "incr k", "cas k 2 2", "del k", "put \"\" v")) {
      long before = revision();
      assertThat(apply(changing).ok()).isTrue();
      assertThat(revision()).isEqualTo(before + 1);
    }
    for (String other : List.of("get k", "del k", "cas k 1 2", "keys", "incr \"\"", "frob")) {
      long before = revision();
      apply(other);
      assertThat(revision()).isEqualTo(before);
    }
  }

  /// Nodes that start again from the log, or apply it on another thread, may prepare nothing.
  @Test
  @LongRun
  void preparationDoesNotChangeTheOutcome() throws IOException {
    List<Request> requests = new ArrayList<>(List.of(new Request.LeaseGrant(7, 60)));
    for (int key = 0; key < 3 * LongDeletion.KEYS_AT_ONCE; key++) {
      requests.add(new Request.Put(Bytes.of("k" + key), Bytes.EMPTY, 7, false, false, false));
    }
    Request some = new Request.DeleteRange(KeyRange.prefix(Bytes.of("k1")), false);
    requests.addAll(List.of(some, some, new Request.LeaseRevoke(7), new Request.LeaseRevoke(7)));
    KeyValueStore other = new KeyValueStore();
    store.beginRevisions();
    other.beginRevisions();
    boolean inSteps = false;
    byte[] skipped = RequestFormat.encode(new Request.LeaseRevoke(7));
    for (Request request : requests) {
      byte[] command = RequestFormat.encode(request);
      boolean _ = store.prepare(skipped); // Its session has expired, for example.
      while (!store.prepare(command)) {
        inSteps = true;
      }
      assertThat(store.apply(1, command)).isEqualTo(other.apply(1, command));
    }
    assertThat(inSteps).isTrue();
    assertThat(written(store.state())).isEqualTo(written(other.state()));
  }

  /// Text cannot show these bytes, and must not match them.
  @Test
  void binaryValueDoesNotEqualItsText() throws StoreException {
    store.beginRevisions();
    run(Request.Put.of(Bytes.of("k"), Bytes.wrap(new byte[] {(byte) 0xff})));
    assertThat(apply("get k")).isEqualTo(Reply.ok("\ufffd"));
    assertThat(apply("cas k \ufffd x")).isEqualTo(Reply.no("\ufffd"));
  }

  @Test
  void requestForKeysOutsideAPrefixIsRecognized() {
    Request.Put inside = Request.Put.of(Bytes.of("a/1"), Bytes.EMPTY);
    Request.Put outside = Request.Put.of(Bytes.of("b"), Bytes.EMPTY);
    assertThat(usesOnlyA(inside)).isTrue();
    assertThat(usesOnlyA(outside)).isFalse();
    assertThat(usesOnlyA(new Request.Txn(List.of(), List.of(inside), List.of(outside)))).isFalse();
    assertThat(usesOnlyA(new Request.DeleteRange(KeyRange.prefix(Bytes.of("a/")), false))).isTrue();
    assertThat(usesOnlyA(new Request.DeleteRange(KeyRange.from(Bytes.of("a/")), false))).isFalse();
    assertThat(usesOnlyA(new Request.Compact(1))).isFalse();
    assertThat(usesOnlyA(new Request.LeaseRevoke(1))).isFalse();
  }

  private static boolean usesOnlyA(Request request) {
    KeySet keys = KeySet.of(List.of(KeyRange.prefix(Bytes.of("a/"))));
    return KeyValueStore.requestOf(RequestFormat.encode(request)).usesOnly(keys, keys);
  }

  @Test
  void listOfKeysIsASnapshotInPieces() {
    for (int key = 10_000; key < 20_000; key++) {
      apply("put k" + key + " v");
    }
    Reply keys = store.query("keys k1".getBytes(UTF_8));
    apply("put k15000x v");
    apply("del k10000");
    assertThat(keys.text().lines())
        .hasSize(10_000)
        .isSorted()
        .contains("k10000")
        .doesNotContain("k15000x");
    assertThat(keys.pieces()).hasSizeGreaterThan(3).allMatch(piece -> piece.length() < 20_000);
  }

  /// As a command, the list would delay the heartbeats of every node.
  @Test
  void listOfManyKeysIsRefusedAsACommand() {
    byte[] command = " keys k".getBytes(UTF_8);
    apply("put k v");
    assertThat(store.reasonToRefuse(command)).isNull();
    String end = "x".repeat(200);
    for (int key = 0; key < 20_000; key++) {
      apply("put k" + key + end + " v");
    }
    assertThat(store.reasonToRefuse(command)).contains("too long");
    assertThat(store.reasonToRefuse("keys other".getBytes(UTF_8))).isNull();
    assertThat(store.reasonToRefuse("get keys".getBytes(UTF_8))).isNull();
    assertThat(apply("keys k").text().lines()).hasSize(20_001); // Every command in the log runs.
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "   ",
        "frobnicate",
        "PUT k v",
        "put",
        "put k",
        "put k  ",
        "get",
        "get a b",
        "get \"a",
        "get \"a\"b",
        "get \"\\x\"",
        "del a b",
        "cas k a",
        "cas k a b c",
        "incr",
        "incr k x",
        "incr k 1 2",
        "incr k 99999999999999999999",
        "keys a b",
        "put \"k v",
        "get k\u0000 x"
      })
  void invalidCommandIsReportedAndChangesNothing(String command) {
    apply("put k v");

    Reply reply = apply(command);

    assertThat(reply.ok()).isFalse();
    assertThat(reply.text()).startsWith("not understood: ").doesNotContain("\n");
    assertThat(apply("keys")).isEqualTo(Reply.ok("k"));
    assertThat(apply("get k")).isEqualTo(Reply.ok("v"));
  }

  @Test
  void invalidUtf8IsReported() {
    byte[] command = {'g', 'e', 't', ' ', (byte) 0xc3, (byte) 0x28};

    assertThat(store.apply(1, command))
        .isEqualTo(Reply.no("not understood: the command is not UTF-8"));
  }

  @Test
  void queriesCannotWrite() {
    apply("put k v");

    assertThat(query("get k")).isEqualTo(Reply.ok("v"));
    assertThat(query("keys")).isEqualTo(Reply.ok("k"));
    for (String writing : List.of("put k w", "del k", "cas k v w", "incr k")) {
      assertThat(query(writing).ok()).isFalse();
    }
    assertThat(query("get k")).isEqualTo(Reply.ok("v"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "a b", "\"", "\\", "a\\", "\\n", "\n\r\t", "ü", "a\"b", " "})
  void quotedArgumentIsOneWord(String argument) {
    apply(CommandText.join(List.of("put", argument, "x")));
    apply(CommandText.join(List.of("cas", argument, "x", argument)));

    assertThat(apply(CommandText.join(List.of("get", argument)))).isEqualTo(Reply.ok(argument));
  }

  private Reply apply(String command) {
    return store.apply(1, command.getBytes(UTF_8));
  }

  private Reply query(String command) {
    return store.query(command.getBytes(UTF_8));
  }

  private byte[] written(StateMachine.State state) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    state.write(bytes);
    return bytes.toByteArray();
  }

  private String get(StateMachine machine, String key) {
    return machine.query(("get " + key).getBytes(UTF_8)).text();
  }

  @Test
  void savedStateDoesNotChange() throws IOException {
    apply("put a 1");
    StateMachine.State then = store.state();
    byte[] before = written(then);
    apply("put a 2");
    apply("put b 2");
    apply("del a");
    assertThat(written(then)).isEqualTo(before);
    assertThat(written(store.state())).isNotEqualTo(before);
    store.beginRevisions();
    apply("del b");
    assertThat(written(then)).isEqualTo(before);
  }

  @Test
  void restoreReplacesTheWholeState() throws IOException {
    apply("put a é\nb");
    apply("put \"\" empty");
    byte[] bytes = written(store.state());
    KeyValueStore other = new KeyValueStore();
    other.apply(1, "put stale 1".getBytes(UTF_8));
    other.restore(other.read(new ByteArrayInputStream(bytes)));
    assertThat(get(other, "a")).isEqualTo("é\nb");
    assertThat(get(other, "\"\"")).isEqualTo("empty");
    assertThat(get(other, "stale")).isEqualTo("(not found)");
    assertThat(written(other.state())).isEqualTo(bytes);
  }

  @Test
  void equalStatesHaveEqualBytes() throws IOException {
    apply("put b 1");
    apply("put a 1");
    KeyValueStore other = new KeyValueStore();
    for (String command : List.of("put c 1", "put a 1", "put b 2", "del c", "put b 1")) {
      other.apply(1, command.getBytes(UTF_8));
    }
    assertThat(written(other.state())).isEqualTo(written(store.state()));
  }

  @Test
  void incompleteOrUnknownStateIsRefused() throws IOException {
    apply("put a 1");
    byte[] bytes = written(store.state());
    for (int length = 0; length < bytes.length; length++) {
      byte[] shorter = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> store.read(new ByteArrayInputStream(shorter)))
          .isInstanceOf(IOException.class);
    }
    bytes[0] = 5;
    assertThatThrownBy(() -> store.read(new ByteArrayInputStream(bytes)))
        .hasMessageContaining("version 5");
  }

  /// The effect of a command depends only on the commands before it, and not on settings of the
  /// node or the history of its state.
  @Test
  void restoredStoreBehavesLikeTheSavedOne() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    KeyValueStore original = new KeyValueStore();
    KeyValueStore restored = new KeyValueStore();
    for (int index = 1; index <= 2000; index++) {
      if (index == 1000) {
        original.beginRevisions();
        restored.beginRevisions();
      }
      if (index % 50 == 0) {
        restored.restore(restored.read(new ByteArrayInputStream(written(original.state()))));
      }
      byte[] command = command(random).getBytes(UTF_8);
      assertThat(restored.apply(index, command)).isEqualTo(original.apply(index, command));
    }
    byte[] all = "keys".getBytes(UTF_8);
    assertThat(restored.query(all)).isEqualTo(original.query(all));
  }

  /// Each node would have to read them between two heartbeats.
  @Test
  void transactionOverTooManyKeysIsNoticed() {
    store.beginRevisions();
    Request read = new Request.Txn(List.of(), List.of(Request.Range.of(KeyRange.ALL)), List.of());
    for (int i = 1; i <= KeySpace.KEYS_AT_ONCE_MAX; i++) {
      assertThat(store.apply(i, ("put k" + i + " v").getBytes(UTF_8)).ok()).isTrue();
    }
    assertThat(store.keySpace().keysAtOnce(read)).isLessThanOrEqualTo(KeySpace.KEYS_AT_ONCE_MAX);
    assertThat(store.apply(1, "put k v".getBytes(UTF_8)).ok()).isTrue();
    assertThat(store.keySpace().keysAtOnce(read)).isGreaterThan(KeySpace.KEYS_AT_ONCE_MAX);
  }

  private static String command(SplittableRandom random) {
    String key = " k" + random.nextInt(5);
    String value = " " + random.nextInt(4);
    return switch (random.nextInt(6)) {
      case 0 -> "put" + key + value;
      case 1 -> "get" + key;
      case 2 -> "del" + key;
      case 3 -> "cas" + key + value + " " + random.nextInt(4);
      case 4 -> "incr" + key + value;
      default -> "keys k";
    };
  }

  @Test
  void resultOfARequestIsNotConverted() throws StoreException {
    KeyValueStore keys = new KeyValueStore();
    keys.beginRevisions();
    Request put = new Request.Put(Bytes.of("k"), Bytes.of("v"), 0, true, false, false);
    Reply reply = keys.apply(1, RequestFormat.encode(put));
    assertThat(Result.of(reply)).isSameAs(reply.typed()).isEqualTo(new Result.Put(2, null));
    // A session keeps only the text.
    assertThat(Result.of(Reply.ok(reply.text()))).isEqualTo(reply.typed());
  }
}
