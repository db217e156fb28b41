package io.raftctl.lab.simulation.invariants;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.CommandText;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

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

  /// The reply to each put and transaction that has run, by its command. Each of them has a value
  /// that no other request writes.
  private final SortedMap<Bytes, Reply> replies = new TreeMap<>();

  /// The commands of refused writes, which must never run.
  private final SortedSet<Bytes> refused = new TreeSet<>();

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
    byte[] bytes = Objects.requireNonNullElse(command.machineCommand(), new byte[0]);
    Reply reply = safety.reply(repeated);
    if (RequestFormat.isRequest(bytes)) {
      Request request = decode(bytes);
      Reply expected = expected(request);
      if (isUnique(request)) {
        Violation.unless(
            replies.put(Bytes.wrap(bytes), reply) == null,
            "once: %s ran again at %d",
            request,
            repeated);
        checkNotBoth(request);
      }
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

  private static Request decode(byte[] command) {
    try {
      return RequestFormat.decode(command);
    } catch (IOException e) {
      throw new AssertionError("clients send requests in this format", e);
    }
  }

  private Reply expected(Request request) {
    try {
      return model.run(request).reply();
    } catch (StoreException refusal) {
      return refusal.reply();
    }
  }

  /// Whether no other request of a run has the same command.
  public static boolean isUnique(Request request) {
    return request instanceof Request.Put || request instanceof Request.Txn;
  }

  private static Bytes command(Request request) {
    return Bytes.wrap(RequestFormat.encode(request));
  }

  /// A client was told that its write was not applied, and never will be.
  public void refused(Request request) {
    refused.add(command(request));
    checkNotBoth(request);
  }

  private void checkNotBoth(Request request) {
    Bytes command = command(request);
    Violation.unless(
        !refused.contains(command) || !replies.containsKey(command),
        "refused and applied: %s",
        request);
  }

  /// Checks that the result of a write has reached its client unchanged.
  public void checkResult(Request request, Result result) {
    Reply reply = replies.get(command(request));
    Violation.unless(
        !isUnique(request) || result.reply().equals(reply),
        "store: %s was answered %s, but its reply in the log is %s",
        request,
        result,
        reply == null ? "missing" : text(reply));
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

  /// Checks the result of a read. Call [#advance] first.
  public void checkRead(Request.Range range, Result.Range result) {
    long at = range.revision() <= 0 ? result.revision() : range.revision();
    List<KeyValue> all = model.at(at, range.keys());
    List<KeyValue> expected =
        all.stream()
            .limit(range.limit() > 0 ? range.limit() : all.size())
            .map(pair -> range.keysOnly() ? pair.withoutValue() : pair)
            .toList();
    Violation.unless(
        at <= result.revision()
            && result.pairs().equals(expected)
            && result.more() == (expected.size() < all.size()),
        "store: a read at revision %d (newest: %d) returned %s instead of %s",
        at,
        result.revision(),
        result.pairs(),
        expected);
  }

  /// Checks the events that a watch has reported: all of these keys between two revisions, both
  /// included, once and in order.
  public void checkEvents(long from, long to, KeyRange keys, List<KeyChange> reported) {
    List<KeyChange> expected = new ArrayList<>(model.events(from, to, keys));
    for (int i = 0; i < Math.min(expected.size(), reported.size()); i++) {
      KeyChange event = expected.get(i);
      if (reported.get(i).previous() == null && mayBeCompacted(event.revision() - 1)) {
        expected.set(i, new KeyChange(event.pair(), null)); // So is the previous value.
      }
    }
    Violation.unless(
        reported.equals(expected),
        "watch: from revision %d to %d it reported %s instead of %s",
        from,
        to,
        reported,
        expected);
  }

  /// Whether these keys have changed between two revisions, both included.
  public boolean hasEvents(long from, long to, KeyRange keys) {
    return !model.events(from, to, keys).isEmpty();
  }

  /// Checks that a revision was compacted, because a node has refused it.
  ///
  /// @param invariant the name of the invariant
  public void checkCompacted(String invariant, long revision) {
    Violation.unless(
        mayBeCompacted(revision),
        "%s: revision %d was refused, but only those before %d are compacted",
        invariant,
        revision,
        model.compacted());
  }

  public boolean mayBeCompacted(long revision) {
    return revision < model.compacted() || model.mayDropRevisions();
  }

  /// The store after the repeated entries.
  public StoreModel model() {
    return model;
  }
}
