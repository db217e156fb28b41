package io.raftctl.cli.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.client.Outcome.Done;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.keyspace.Result;
import io.raftctl.store.keyspace.StoreException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreReplyTest {
  private static void assertReadable(Reply reply, boolean ok, String text) {
    Done done = new Done(new RequestId(1, 1), 5, 2, reply.ok(), reply.text());
    assertThat(StoreReply.readable(done)).isEqualTo(new Done(new RequestId(1, 1), 5, 2, ok, text));
  }

  @Test
  void resultsAreInWords() {
    assertReadable(new Result.Put(7, null).reply(), true, "OK");
    assertReadable(new Result.DeleteRange(7, 3, List.of()).reply(), true, "3");
    assertReadable(new Result.Txn(7, true, List.of()).reply(), true, "OK");
    assertReadable(new Result.Txn(7, false, List.of()).reply(), false, "a condition did not hold");
    assertReadable(
        new StoreException(StoreException.Code.LEASE_NOT_FOUND).reply(),
        false,
        "refused: lease not found");
  }

  @Test
  void otherRepliesStay() {
    assertReadable(Reply.ok("hello"), true, "hello");
    assertReadable(Reply.no(""), false, "");
    assertReadable(Reply.ok("\u0001 of a program"), true, "\u0001 of a program");
  }
}
