package io.raftctl.cli.submit;

import io.raftctl.client.Outcome.Done;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.keyspace.Result;
import io.raftctl.store.keyspace.ResultFormat;
import io.raftctl.store.keyspace.StoreException;
import java.util.Locale;

/// Converts replies in the store's own format to readable text.
final class StoreReply {
  private StoreReply() {}

  /// The same outcome with a readable reply. It is negative if the request was refused, or if it
  /// was a transaction whose comparisons did not hold. Replies to text commands stay as they are.
  static Done readable(Done done) {
    if (!done.reply().startsWith("\u0001")) {
      return done;
    }
    try {
      return switch (ResultFormat.decode(new Reply(done.ok(), done.reply()))) {
        case Result.Txn txn when !txn.succeeded() -> with(false, "a condition did not hold", done);
        case Result.DeleteRange delete -> with(true, String.valueOf(delete.deleted()), done);
        default -> with(true, "OK", done);
      };
    } catch (StoreException refusal) {
      String reason = refusal.code().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      return with(false, "refused: " + reason, done);
    } catch (IllegalArgumentException e) {
      return done; // A program behind `--exec` may reply with any text.
    }
  }

  private static Done with(boolean ok, String reply, Done done) {
    return new Done(done.requestId(), done.index(), done.term(), ok, reply);
  }
}
