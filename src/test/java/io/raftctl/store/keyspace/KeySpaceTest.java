package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Request.Compare;
import io.raftctl.store.request.Request.Relation;
import io.raftctl.store.request.Request.Target;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class KeySpaceTest {
  private static final Bytes A = Bytes.of("a");
  private static final Bytes B = Bytes.of("b");
  private static final Bytes C = Bytes.of("c");

  private KeySpace keys = KeySpace.EMPTY.withRevisions();

  private Result run(Request request) throws StoreException {
    KeySpace.Applied applied = keys.apply(request);
    keys = applied.next();
    return applied.result();
  }

  private Result put(Bytes key, String value) throws StoreException {
    return run(Request.Put.of(key, Bytes.of(value)));
  }

  private static KeyValue pair(Bytes key, String value, long create, long mod, long version) {
    return KeyValue.of(key, Bytes.of(value), create, mod, version, 0);
  }

  private List<KeyValue> all() throws StoreException {
    return ((Result.Range) keys.apply(Request.Range.of(KeyRange.from(A))).result()).pairs();
  }

  private void assertRefused(Code code, ThrowingCallable call) {
    KeySpace before = keys;
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StoreException.class, refused -> assertThat(refused.code()).isEqualTo(code));
    assertThat(keys).isSameAs(before);
  }

  @Nested
  class Revisions {
    @Test
    void eachWriteMakesOneRevision() throws StoreException {
      assertThat(keys.revision()).isEqualTo(1);
      assertThat(put(A, "1")).isEqualTo(new Result.Put(2, null));
      assertThat(put(B, "1").revision()).isEqualTo(3);
      assertThat(put(A, "2").revision()).isEqualTo(4);
      assertThat(all()).containsExactly(pair(A, "2", 2, 4, 2), pair(B, "1", 3, 3, 1));
    }

    @Test
    void deletionOfNothingMakesNoRevision() throws StoreException {
      Request delete = new Request.DeleteRange(KeyRange.key(A), true);
      assertThat(run(delete)).isEqualTo(new Result.DeleteRange(1, 0, List.of()));
      put(A, "1");
      assertThat(run(delete))
          .isEqualTo(new Result.DeleteRange(3, 1, List.of(pair(A, "1", 2, 2, 1))));
      assertThat(run(delete).revision()).isEqualTo(3);
    }

    @Test
    void keyThatIsCreatedAgainStartsAtVersionOne() throws StoreException {
      put(A, "1");
      put(A, "2");
      run(new Request.DeleteRange(KeyRange.key(A), false));
      put(A, "3");
      assertThat(all()).containsExactly(pair(A, "3", 5, 5, 1));
    }
  }

  @Nested
  class Transactions {
    /// A comparison reads every key of its range.
    @Test
    void comparedKeysAreCounted() throws StoreException {
      put(A, "1");
      put(B, "1");
      Compare all = new Compare(KeyRange.ALL, Target.VERSION, Relation.GREATER, 0, Bytes.EMPTY);
      Request.Range read = Request.Range.of(KeyRange.key(A));
      Request.Txn txn = new Request.Txn(List.of(all, all), List.of(read), List.of());
      assertThat(keys.keysAtOnce(txn)).isEqualTo(5);
    }

    /// Servers refuse a transaction that reads too many keys.
    @Test
    void keysThatAReadLeavesOutAreNotCounted() throws StoreException {
      for (Bytes key : List.of(A, B, C)) {
        put(key, "1");
      }
      Request.Sort newest =
          new Request.Sort(Request.Target.MOD_REVISION, Request.Direction.DESCENDING);
      Request.Bounds none = Request.Bounds.NONE;
      assertThat(keysRead(0, Request.Sort.BY_KEY, false, none)).isEqualTo(3);
      assertThat(keysRead(0, Request.Sort.BY_KEY, true, none)).as("only counted").isEqualTo(1);
      assertThat(keysRead(1, Request.Sort.BY_KEY, false, none)).as("and the next").isEqualTo(2);
      assertThat(keysRead(5, Request.Sort.BY_KEY, false, none)).isEqualTo(3);
      assertThat(keysRead(1, newest, false, none)).as("sorted before the limit").isEqualTo(3);
      assertThat(keysRead(1, Request.Sort.BY_KEY, false, new Request.Bounds(4, 0))).isEqualTo(3);
    }

    private long keysRead(
        long limit, Request.Sort sort, boolean countOnly, Request.Bounds modRevisions) {
      return keys.keysAtOnce(
          new Request.Range(
              KeyRange.ALL, 0, limit, sort, false, countOnly, modRevisions, Request.Bounds.NONE));
    }

    @Test
    void readSeesEarlierWritesOfItsTransaction() throws StoreException {
      Request.Range read = Request.Range.of(KeyRange.key(A));
      Result result =
          run(new Request.Txn(List.of(), List.of(read, Request.Put.of(A, B), read), List.of()));
      assertThat(result)
          .isEqualTo(
              new Result.Txn(
                  2,
                  true,
                  List.of(
                      new Result.Range(1, List.of(), 0, false),
                      new Result.Put(2, null),
                      new Result.Range(2, List.of(pair(A, "b", 2, 2, 1)), 1, false))));
    }

    @Test
    void comparisonsOfInnerTransactionsPrecedeTheFirstOperation() throws StoreException {
      Compare absent = new Compare(KeyRange.key(A), Target.VERSION, Relation.EQUAL, 0, A);
      Request.Txn inner =
          new Request.Txn(List.of(absent), List.of(Request.Put.of(B, Bytes.of("1"))), List.of());
      run(new Request.Txn(List.of(), List.of(Request.Put.of(A, B), inner), List.of()));
      assertThat(all()).extracting(KeyValue::key).containsExactly(A, B);
    }

    @Test
    void secondPutOfAKeyIsRefused() {
      Request.Put put = Request.Put.of(C, A);
      assertRefused(
          Code.DUPLICATE_KEY, () -> run(new Request.Txn(List.of(), List.of(put, put), List.of())));
    }

    @Test
    void absentKeyHasVersionZeroAndNoValue() throws StoreException {
      Compare version = new Compare(KeyRange.key(A), Target.VERSION, Relation.EQUAL, 0, A);
      Compare value = new Compare(KeyRange.key(A), Target.VALUE, Relation.NOT_EQUAL, 0, A);
      assertThat(run(new Request.Txn(List.of(version), List.of(), List.of())))
          .isEqualTo(new Result.Txn(1, true, List.of()));
      assertThat(run(new Request.Txn(List.of(value), List.of(), List.of())))
          .isEqualTo(new Result.Txn(1, false, List.of()));
    }
  }
}
