package io.raftctl.store.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.StoreException.Code;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The bytes of requests and results are in the logs and snapshots of users, so they never change.
class RequestFormatTest {
  private static final Bytes K = Bytes.of("k");
  private static final Bytes V = Bytes.wrap(new byte[] {(byte) 0xff});
  private static final KeyValue PAIR = KeyValue.of(K, V, 2, 3, 4, 5);
  private static final String PAIR_HEX = "00 000000016b 00000001ff 03 02 04 05";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  @Test
  void transactionWithoutPutsIsAcceptedWhenMemoryIsShort() {
    Request.Operation delete = new Request.DeleteRange(KeyRange.key(K), false);
    Request.Txn deletes = new Request.Txn(List.of(), List.of(delete), List.of());
    Request.Txn sets = new Request.Txn(List.of(), List.of(), List.of(Request.Put.of(K, V)));

    assertThat(RequestFormat.frees(RequestFormat.encode(deletes))).isTrue();
    assertThat(RequestFormat.frees(RequestFormat.encode(sets))).isFalse();
    Request.Txn nested = new Request.Txn(List.of(), List.of(deletes, sets), List.of());
    assertThat(RequestFormat.frees(RequestFormat.encode(nested))).isFalse();
  }

  static Stream<Arguments> requests() {
    Request.Put put = new Request.Put(K, V, 5, true, false, true);
    String putHex = "02 000000016b 00000001ff 0000000000000005 05";
    return Stream.of(
        Arguments.of(put, putHex),
        Arguments.of(
            new Request.Range(
                KeyRange.from(K),
                9,
                3,
                new Request.Sort(Request.Target.VALUE, Request.Direction.DESCENDING),
                true,
                false,
                new Request.Bounds(1, 2),
                new Request.Bounds(3, 4)),
            "01 000000016b 0000000100 0000000000000009 0000000000000003 04 02 01"
                + " 0000000000000001 0000000000000002 0000000000000003 0000000000000004"),
        Arguments.of(new Request.DeleteRange(KeyRange.key(K), true), "03 000000016b 00000000 01"),
        Arguments.of(
            new Request.Txn(
                List.of(
                    new Request.Compare(
                        KeyRange.key(K), Request.Target.LEASE, Request.Relation.LESS, 7, V)),
                List.of(put),
                List.of(new Request.Txn(List.of(), List.of(), List.of()))),
            "04 00000001 000000016b 00000000 05 02 0000000000000007 00000001ff 00000001 "
                + putHex
                + " 00000001 04 00000000 00000000 00000000"),
        Arguments.of(new Request.Compact(6), "05 0000000000000006"),
        Arguments.of(new Request.LeaseGrant(7, 60), "06 0000000000000007 000000000000003c"),
        Arguments.of(new Request.Settings(5, true), "09 0000000000000005 01"),
        Arguments.of(new Request.Alarm(5, true), "0a 0000000000000005 01"),
        Arguments.of(new Request.LeaseRevoke(7), "07 0000000000000007"),
        Arguments.of(
            new Request.LeaseTimes(List.of(new Request.RemainingTime(7, 30))),
            "08 00000001 0000000000000007 000000000000001e"));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void requestHasTheseBytes(Request request, String hex) throws IOException {
    byte[] command = bytes("00 01 " + hex);
    assertThat(RequestFormat.encode(request)).isEqualTo(command);
    assertThat(RequestFormat.decode(command)).isEqualTo(request);
    for (int length = 0; length < command.length; length++) {
      byte[] shorter = Arrays.copyOf(command, length);
      assertThatThrownBy(() -> RequestFormat.decode(shorter)).isInstanceOf(IOException.class);
    }
    byte[] longer = Arrays.copyOf(command, command.length + 1);
    assertThatThrownBy(() -> RequestFormat.decode(longer)).isInstanceOf(IOException.class);
  }

  static Stream<Arguments> results() {
    return Stream.of(
        Arguments.of(
            new Result.Range(9, List.of(PAIR), 2, true),
            "01 0000000000000009 00000001 " + PAIR_HEX + " 0000000000000002 01"),
        Arguments.of(new Result.Put(9, null), "02 0000000000000009 00000000"),
        Arguments.of(new Result.Put(9, PAIR), "02 0000000000000009 00000001" + PAIR_HEX),
        Arguments.of(
            new Result.DeleteRange(9, 1, List.of()),
            "03 0000000000000009 0000000000000001 00000000"),
        Arguments.of(
            new Result.Txn(9, true, List.of(new Result.Put(9, null))),
            "04 0000000000000009 01 00000001 02 0000000000000009 00000000"),
        Arguments.of(new Result.Compact(9), "05 0000000000000009"),
        Arguments.of(
            new Result.LeaseGrant(9, 7, 60),
            "06 0000000000000009 0000000000000007 000000000000003c"),
        Arguments.of(new Result.LeaseRevoke(9), "07 0000000000000009"),
        Arguments.of(new Result.Settings(9), "09 0000000000000009"),
        Arguments.of(new Result.LeaseTimes(9), "08 0000000000000009"));
  }

  @ParameterizedTest
  @MethodSource("results")
  void resultHasTheseBytes(Result result, String hex) throws StoreException {
    Reply reply = Reply.ok(new String(bytes("01 " + hex), StandardCharsets.ISO_8859_1));
    assertThat(result.reply()).isEqualTo(reply);
    assertThat(ResultFormat.decode(reply)).isEqualTo(result);
  }

  @Test
  void codesOfRefusalsKeepTheirNumbers() {
    Map<Integer, Code> codes =
        Map.ofEntries(
            Map.entry(0, Code.EMPTY_KEY),
            Map.entry(1, Code.VALUE_PROVIDED),
            Map.entry(2, Code.LEASE_PROVIDED),
            Map.entry(3, Code.TOO_MANY_OPERATIONS),
            Map.entry(4, Code.DUPLICATE_KEY),
            Map.entry(5, Code.KEY_NOT_FOUND),
            Map.entry(6, Code.COMPACTED),
            Map.entry(7, Code.FUTURE_REVISION),
            Map.entry(8, Code.LEASE_NOT_FOUND),
            Map.entry(9, Code.LEASE_EXISTS),
            Map.entry(10, Code.LEASE_TTL_TOO_LARGE),
            Map.entry(11, Code.RESULT_TOO_LARGE));
    assertThat(codes).hasSameSizeAs(Code.values());
    codes.forEach((number, code) -> {
      Reply reply = Reply.no("\u0001\0" + (char) (int) number);
      assertThat(new StoreException(code).reply()).isEqualTo(reply);
      assertThatThrownBy(() -> ResultFormat.decode(reply)).hasMessage(code.name());
    });
  }

  @Test
  void replyInAnotherFormIsNoResult() {
    assertThatThrownBy(() -> ResultFormat.decode(Reply.no("not understood: x")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("not understood: x");
  }

  /// Each level takes some stack of every node that applies the request.
  @Test
  void deeplyNestedTransactionIsRefused() {
    Request.Txn txn = new Request.Txn(List.of(), List.of(), List.of());
    for (int depth = 0; depth < RequestFormat.DEPTH_MAX; depth++) {
      txn = new Request.Txn(List.of(), List.of(txn), List.of());
    }
    byte[] command = RequestFormat.encode(txn);
    assertThatThrownBy(() -> RequestFormat.decode(command)).isInstanceOf(IOException.class);
  }
}
