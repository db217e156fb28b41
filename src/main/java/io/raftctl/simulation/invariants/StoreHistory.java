package io.raftctl.simulation.invariants;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.CommandText;
import io.raftctl.store.ReadableText;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyChange;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.store.keyspace.Result;
import io.raftctl.store.keyspace.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Repeats the committed log on a simple model of the store, and compares the model with everything
/// that clients receive: the reply to each request, reads at any revision, and the events of
/// watches.
///
/// The log is the order of the writes, and each write has one revision. So reads and events are
/// right if they agree with the model at their revision.
public final class StoreHistory {
  private static final Reply COMPACTED = new StoreException(StoreException.Code.COMPACTED).reply();

  private final Safety safety;
  private final StoreModel model = new StoreModel();

  /// All entries up to this index are repeated.
  private long repeated;

  public StoreHistory(Safety safety) {
    this.safety = safety;
  }

  /// Repeats the log, and checks each reply.
  ///
  /// @param applied an index that some node has applied. Nodes that have crashed since may have
  ///   applied more
  public void advance(long applied) {
    long last = Math.max(applied, safety.lastRun());
    while (repeated < last) {
      Entry entry = safety.committed(repeated + 1);
      if (entry == null) {
        return; // The turn that commits it has not ended.
      }
      repeated++;
      switch (entry.kind()) {
        case COMMAND -> {
          if (safety.hasRun(repeated)) {
            run(CommandEnvelope.decode(entry.data()));
          }
        }
        case CONFIGURATION -> {
          if (ConfigurationFormat.decode(entry.data()).formats() >= FormatVersion.RELEASE_0_2) {
            model.beginRevisions();
          }
        }
        case NO_OP -> {}
      }
    }
  }

  private void run(SessionCommand command) {
    byte[] bytes =
        switch (command) {
          case SessionCommand.Plain plain -> plain.command();
          case SessionCommand.Once once -> once.command();
          case SessionCommand.Cancel _, SessionCommand.ChangeTokens _ -> new byte[0];
        };
    Reply reply = safety.reply(repeated);
    if (RequestFormat.isRequest(bytes)) {
      Reply expected = expected(bytes);
      boolean mayBeCompacted =
          model.mayDropRevisions() && (reply.equals(COMPACTED) || expected.equals(COMPACTED));
      if (!reply.equals(expected) && !mayBeCompacted) {
        throw new Violation(
            "store: the reply to '%s' at %d is %s instead of %s"
                .formatted(ReadableText.command(bytes), repeated, text(reply), text(expected)));
      }
    } else if (reply.ok()) {
      runText(CommandText.split(new String(bytes, StandardCharsets.UTF_8)), reply);
    }
  }

  private void runText(List<String> words, Reply reply) {
    switch (words.getFirst()) {
      case "put" -> model.put(Bytes.of(words.get(1)), Bytes.of(words.get(2)));
      case "incr" -> model.put(Bytes.of(words.get(1)), Bytes.of(reply.text()));
      case "cas" -> model.put(Bytes.of(words.get(1)), Bytes.of(words.get(3)));
      case "del" -> model.delete(Bytes.of(words.get(1)));
      default -> {} // It only reads.
    }
  }

  private Reply expected(byte[] command) {
    try {
      return model.run(RequestFormat.decode(command)).reply();
    } catch (StoreException refusal) {
      return refusal.reply();
    } catch (IOException e) {
      throw new AssertionError("clients send requests in this format", e);
    }
  }

  private static String text(Reply reply) {
    try {
      return Result.of(reply).toString();
    } catch (StoreException refusal) {
      return refusal.code().name();
    } catch (IllegalArgumentException e) {
      return reply.text();
    }
  }

  /// Checks a read of a node.
  ///
  /// @param keys the node's keys; call [#advance] for all their writes first
  public void checkRead(KeySpace keys, Request.Range range) {
    Object actual;
    try {
      actual = keys.range(range).pairs();
    } catch (StoreException refusal) {
      actual = refusal.code();
    }
    long at = range.revision() <= 0 ? keys.revision() : range.revision();
    boolean mayBeCompacted = at < model.compacted() || model.mayDropRevisions();
    Object expected =
        at > keys.revision() ? StoreException.Code.FUTURE_REVISION : model.at(at, range.keys());
    Violation.unless(
        actual.equals(expected) || (mayBeCompacted && actual == StoreException.Code.COMPACTED),
        "store: a read at revision %d (newest: %d) returned %s instead of %s",
        at,
        keys.revision(),
        actual,
        expected);
  }

  /// Checks the events that a watch has reported: all of these keys between two revisions, both
  /// included, once and in order.
  public void checkEvents(long from, long to, KeyRange keys, List<KeyChange> reported) {
    List<KeyChange> expected = model.events(from, to, keys);
    Violation.unless(
        reported.equals(expected),
        "watch: from revision %d to %d it reported %s instead of %s",
        from,
        to,
        reported,
        expected);
  }

  /// Checks that this revision was compacted, because a watch from it was refused.
  public void checkCompacted(long from) {
    Violation.unless(
        from < model.compacted() || model.mayDropRevisions(),
        "watch: revision %d was refused, but only those before %d are compacted",
        from,
        model.compacted());
  }

  public boolean hasLease(long id) {
    return model.leases().contains(id);
  }

  /// The ids of all leases.
  public List<Long> leases() {
    return List.copyOf(model.leases());
  }

  /// The newest revision; 0 until the cluster has revisions.
  public long revision() {
    return model.revision();
  }
}
