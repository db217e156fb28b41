package io.raftctl.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Request.Compare;
import io.raftctl.store.request.Request.Relation;
import io.raftctl.store.request.Request.Target;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadableTextTest {
  private static final Bytes A = Bytes.of("a");
  private static final Bytes B = Bytes.of("b c");
  private static final Request.Put PUT = Request.Put.of(A, B);
  private static final Request.Txn TXN =
      new Request.Txn(
          List.of(
              new Compare(KeyRange.key(A), Target.MOD_REVISION, Relation.LESS, 5, Bytes.EMPTY),
              new Compare(KeyRange.prefix(A), Target.VALUE, Relation.NOT_EQUAL, 0, B)),
          List.of(PUT, new Request.Txn(List.of(), List.of(PUT), List.of())),
          List.of(Request.Range.of(KeyRange.key(A)).at(3)));

  private static String text(Request request) {
    return ReadableText.command(RequestFormat.encode(request));
  }

  @Test
  void everyRequestIsACommand() {
    assertThat(text(PUT)).isEqualTo("put a \"b c\"");
    assertThat(text(new Request.Put(A, Bytes.EMPTY, 255, false, true, false)))
        .isEqualTo("put a --ignore-value --lease 00000000000000ff");
    assertThat(text(new Request.DeleteRange(KeyRange.key(A), false))).isEqualTo("del a");
    assertThat(text(new Request.DeleteRange(KeyRange.prefix(A), false)))
        .isEqualTo("del a --prefix");
    assertThat(text(new Request.DeleteRange(KeyRange.from(A), false)))
        .isEqualTo("del a --from-key");
    assertThat(text(new Request.DeleteRange(new KeyRange(A, B), false))).isEqualTo("del a \"b c\"");
    assertThat(text(TXN))
        .isEqualTo(
            "txn if revision(a) < 5 and value(a --prefix) != \"b c\""
                + " then put a \"b c\"; (txn then put a \"b c\") else get a --revision 3");
    assertThat(text(new Request.Compact(9))).isEqualTo("compact 9");
    assertThat(text(new Request.LeaseGrant(1, 60)))
        .isEqualTo("lease grant 60s as 0000000000000001");
    assertThat(text(new Request.LeaseRevoke(1))).isEqualTo("lease revoke 0000000000000001");
    assertThat(text(new Request.LeaseTimes(List.of(new Request.RemainingTime(1, 7)))))
        .isEqualTo("lease times 0000000000000001 7s");
  }

  @Test
  void otherBytesAreEscaped() {
    assertThat(text(Request.Put.of(A, Bytes.wrap(new byte[] {'x', -1}))))
        .isEqualTo("put a \"x\\xff\"");
    assertThat(ReadableText.command(new byte[] {0, 9, -1})).isEqualTo("\"\\x00\\x09\\xff\"");
  }

  @Test
  void largeRequestsGiveShortTexts() {
    Request.Put large = Request.Put.of(A, Bytes.of("€".repeat(10_000)));
    assertThat(text(large)).isEqualTo("put a " + "€".repeat(66) + "…");
    assertThat(text(new Request.Txn(List.of(), Collections.nCopies(10, PUT), List.of())))
        .endsWith("put a \"b c\" … and 2 more");
    Request.Txn inner = new Request.Txn(List.of(), Collections.nCopies(8, large), List.of());
    assertThat(text(new Request.Txn(List.of(), Collections.nCopies(8, inner), List.of())))
        .hasSizeLessThanOrEqualTo(2001)
        .endsWith("…");
  }

  @Test
  void everyStartOfARequestIsReadable() {
    byte[] whole = RequestFormat.encode(TXN);
    for (int length = 3; length < whole.length; length++) {
      assertThat(ReadableText.startOfCommand(Arrays.copyOf(whole, length)))
          .matches("txn( if revision\\(a\\) < 5.*)?…");
    }
  }

  private static void assertReadable(Reply reply, Reply readable) {
    assertThat(ReadableText.reply(reply)).isEqualTo(readable);
  }

  @Test
  void resultsAreInWords() {
    KeyValue large = KeyValue.of(A, Bytes.of("v".repeat(1000)), 2, 2, 1, 0);
    assertReadable(new Result.Put(7, large).reply(), Reply.ok("OK"));
    assertReadable(new Result.LeaseGrant(7, 1, 60).reply(), Reply.ok("OK"));
    assertReadable(new Result.DeleteRange(7, 3, List.of(large)).reply(), Reply.ok("3"));
    assertReadable(new Result.Txn(7, true, List.of()).reply(), Reply.ok("OK"));
    assertReadable(
        new Result.Txn(7, false, List.of()).reply(), Reply.no("a condition did not hold"));
    assertReadable(
        new StoreException(StoreException.Code.LEASE_NOT_FOUND).reply(),
        Reply.no("refused: lease not found"));
  }

  @Test
  void otherRepliesStay() {
    for (Reply reply : List.of(Reply.ok("hello"), Reply.no(""), Reply.ok("\u0001 of a program"))) {
      assertReadable(reply, reply);
    }
  }
}
