package io.raftctl.store;

import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.store.StoreCommand.Incr;
import io.raftctl.store.StoreCommand.Keys;
import io.raftctl.store.StoreCommand.NotUnderstood;
import io.raftctl.store.StoreCommand.Operation;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.KeySpaceFormat;
import io.raftctl.store.keyspace.LongDeletion;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keys and values. They are bytes; the commands in text form read and write them as UTF-8.
///
/// | command | reply | negative reply |
/// |---|---|---|
/// | `put K V` | `OK` | |
/// | `get K` | the value | `(not found)` |
/// | `del K` | `OK` | `(not found)` |
/// | `cas K OLD NEW` | `OK`: it was OLD and is NEW | the current value, or `(not found)` |
/// | `incr K [N]` | the new number; a missing key is 0 | the reason: no number, or over 64 bits |
/// | `keys [PREFIX]` | the keys that start with PREFIX, sorted, one a line | |
/// | anything else | | `not understood: …` |
///
/// `incr` keeps the lease of its key. With `--ttl TIME` at its end, a new key gets a lease.
///
/// A negative reply leaves the state unchanged. `put` takes the rest of the line as the value,
/// including blanks and quotes. If the rest is exactly one quoted word, the value is its content.
/// Everything else is words as in [CommandText]. In the reply of `keys` each key is quoted as in a
/// command, so that even a key with a line break stays on its line.
///
/// Once all members of the cluster understand revisions, the store also takes requests in the
/// format of [RequestFormat]. They work on the same keys, and each write makes one revision.
///
/// The thread that applies the log replaces the state with each write. The state itself is
/// immutable ([KeySpace]), so a snapshot of it can be written while writes continue.
public final class KeyValueStore implements StoreMachine {
  /// The reply for a key that does not exist.
  public static final String MISSING = "(not found)";

  /// Stands for a reply that [#dropUnreadableReply] has dropped. No client gets it.
  public static final Reply DROPPED = Reply.no("(unreadable)");

  /// The longest reply to a committed `keys`: each node produces the reply between two heartbeats
  /// and stores it in the session.
  private static final int COMMITTED_KEYS_CHARS_MAX = 256 << 10;

  /// A longer value is decoded after the turn that reads it, because a turn may answer thousands of
  /// reads.
  private static final int SHORT_VALUE_BYTES = 16 << 10;

  private final long quotaBytes;
  private final LargeDeletions largeDeletions = new LargeDeletions();
  private volatile KeySpace space = KeySpace.EMPTY;

  /// Whether a write was refused because of the quota, and a tenth of the quota has not become free
  /// since then.
  private volatile boolean quotaReached;

  private long lastBulkDeletion;

  private volatile Runnable onChange = () -> {};

  /// The deletion that [#prepare] has begun for the next command; null if that command needs no
  /// preparation. Owned by the thread that applies the log.
  private @Nullable LongDeletion prepared;

  /// The next command, if it needs values from the disk; otherwise null.
  private volatile @Nullable BackgroundCommand reading;

  private boolean isWaiting;
  private volatile Values values = Values.IN_HEAP;

  /// The result of the last [#prefetch]. Without it, the compiler would remove that work.
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  /// A store without a quota.
  public KeyValueStore() {
    this(Long.MAX_VALUE);
  }

  /// @param quotaBytes the size, by [KeySpace#bytes], from which on the store takes only deletions
  ///   and compactions
  public KeyValueStore(long quotaBytes) {
    this.quotaBytes = quotaBytes;
  }

  @Override
  public int quotaPermille() {
    int used = (int) Math.min(1000, 1000.0 * space.bytes() / quotaBytes);
    quotaReached &= used >= 900;
    return quotaReached || (used >= 900 && space.settings().isAtQuota()) ? 1000 : used;
  }

  /// Whether the quota has room for a command.
  public boolean hasRoomFor(byte[] command) {
    return space.bytes() + command.length <= quotaBytes || frees(command);
  }

  /// Whether the leader must refuse a command because the quota has no room for it. If so, the
  /// quota counts as used until a tenth of it is free, so that clients do not fill it with ever
  /// smaller writes.
  public boolean exceedsQuota(byte[] command) {
    boolean exceeds = !hasRoomFor(command);
    quotaReached |= exceeds;
    return exceeds;
  }

  @Override
  public Reply apply(long index, byte[] command) {
    Outcome outcome = prepared == null && reading == null ? null : takePrepared(command);
    if (outcome == null) {
      outcome = Outcome.of(command, space, values);
    }
    if (outcome.next().size() < space.size() - 1) {
      lastBulkDeletion = index;
      if (space.size() - outcome.next().size() >= LargeDeletions.KEYS_MIN) {
        largeDeletions.add(outcome.next().revision(), index);
      }
    } else if (RequestFormat.isCompaction(command)) {
      lastBulkDeletion = 0;
    }
    if (!outcome.next().equals(space)) {
      values.keep(outcome.added());
      replace(outcome.next());
    }
    return outcome.reply();
  }

  @Override
  public long lastBulkDeletion() {
    return lastBulkDeletion;
  }

  public LargeDeletions largeDeletions() {
    return largeDeletions;
  }

  /// The outcome that [#prepare] has computed; null if that was for a command that did not run.
  private @Nullable Outcome takePrepared(byte[] command) {
    BackgroundCommand read = reading;
    LongDeletion deletion = prepared;
    reading = null;
    prepared = null;
    if (read != null && read.belongsTo(space, command)) {
      return read.outcome();
    }
    Request request = RequestFormat.isRequest(command) ? requestOf(command) : null;
    if (deletion == null || request == null || !deletion.belongsTo(space, request)) {
      return null;
    }
    KeySpace.Applied applied = deletion.finish();
    return new Outcome(applied.next(), applied.result().reply(), applied.added());
  }

  @Override
  public void prefetch(List<byte[]> commands) {
    List<Bytes> keys = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Bytes key =
          RequestFormat.isRequest(command)
              ? RequestFormat.keyOfPut(command)
              : CommandText.keyOfPlainPut(command);
      if (key != null) {
        keys.add(key);
      }
    }
    prefetched = keys.size() > 1 ? space.prefetch(keys) : 0;
  }

  @Override
  public boolean prepare(byte[] command) {
    isWaiting = values.isUsed() && (values.isBacklogged() || awaitsValues(command));
    return !isWaiting && advanceDeletion(command);
  }

  /// Whether the command needs values from the disk, and another thread has not read them yet.
  private boolean awaitsValues(byte[] command) {
    BackgroundCommand read = reading;
    if (read == null || !read.belongsTo(space, command)) {
      if (!mayReadLargeValues(command)) {
        return false;
      }
      read = new BackgroundCommand(command, space, values);
      reading = read;
      read.start();
    }
    read.retryIfRepaired();
    return read.outcome() == null;
  }

  private boolean mayReadLargeValues(byte[] command) {
    boolean isBlindPut =
        RequestFormat.isRequest(command)
            ? RequestFormat.isBlindPut(command)
            : CommandText.isPut(command);
    Request request = isBlindPut ? null : requestOf(command);
    return request != null && space.mayReadLargeValues(request);
  }

  @Override
  public boolean isWaiting() {
    return isWaiting;
  }

  /// Whether the next command cannot be applied, because it needs a corrupt value. Any thread may
  /// call it.
  public boolean needsCorruptValue() {
    BackgroundCommand read = reading;
    return read != null && read.hasFailed();
  }

  @Override
  public boolean dropUnreadableReply() {
    BackgroundCommand read = reading;
    return read != null && read.dropReply();
  }

  @Override
  public void keepValuesIn(Values place) {
    values = place;
  }

  /// The place of the large values. Any thread may call it.
  public Values values() {
    return values;
  }

  @Override
  public long heapBytes() {
    return space.heapBytes();
  }

  @Override
  public void useSealed(State same) {
    replace((KeySpace) same);
  }

  @Override
  public void discardState() {
    restore(KeySpace.EMPTY);
  }

  private boolean advanceDeletion(byte[] command) {
    if (!RequestFormat.isRequest(command)
        || !RequestFormat.mayNeedSteps(command)
        || !space.hasRevisions()) {
      return true; // Only deletions take long.
    }
    try {
      Request request = RequestFormat.decode(command);
      if (prepared == null || !prepared.belongsTo(space, request)) {
        prepared = LongDeletion.of(space, request);
      }
      return prepared == null || prepared.advance();
    } catch (StoreException | IOException e) {
      return true; // The command will fail in the same way.
    }
  }

  /// All keys with their revisions; null until all members of the cluster understand revisions. It
  /// never changes, and any thread may read it.
  public @Nullable KeySpace keySpace() {
    KeySpace now = space;
    return now.hasRevisions() ? now : null;
  }

  /// Calls the listener after each change of the keys, on the thread that applies the log. So it
  /// must return at once. It replaces an earlier listener.
  public void onChange(Runnable listener) {
    onChange = listener;
  }

  private void replace(KeySpace next) {
    space = next;
    onChange.run();
  }

  @Override
  public void beginRevisions() {
    replace(space.withRevisions());
  }

  @Override
  public void allowExpiringCounters(boolean areAllowed) {
    if (areAllowed != space.hasExpiringCounters()) {
      replace(space.withExpiringCounters(areAllowed));
    }
  }

  @Override
  public void beginRestored(long revision) {
    KeySpace renewed = space.withRenewedLeases();
    replace(revision == 0 ? renewed : renewed.raisedTo(revision));
  }

  @Override
  public Reply query(byte[] command) {
    return switch (StoreCommand.parse(command)) {
      case Operation(Request.Range get) -> read(get.keys().start());
      case Keys keys -> Reply.madeLater(keys(keys.prefix()));
      case Operation _, Incr _ ->
          Outcome.notUnderstood("this command writes, and a query only reads; submit it");
      case NotUnderstood no -> Outcome.notUnderstood(no.why());
    };
  }

  @Override
  public @Nullable String reasonToRefuse(byte[] command) {
    if (!StoreCommand.mayBeKeys(command) || !(StoreCommand.parse(command) instanceof Keys keys)) {
      return null;
    }
    return isTooLong(keys) ? "the list of keys is too long for a command in the log" : null;
  }

  private boolean isTooLong(Keys keys) {
    // Each key has a character at least, and a line break. So the text of millions of keys need not
    // be made.
    int count = space.pairs(KeyRange.prefix(keys.prefix())).size();
    if (count > COMMITTED_KEYS_CHARS_MAX / 2) {
      return true;
    }
    long chars = 0;
    for (String piece : keys(keys.prefix())) {
      chars += piece.length();
      if (chars > COMMITTED_KEYS_CHARS_MAX) {
        return true;
      }
    }
    return false;
  }

  /// The request that uses the same keys as a command, typed or text. Null if the command is not
  /// understood, and so uses no keys.
  public static @Nullable Request requestOf(byte[] command) {
    try {
      return RequestFormat.isRequest(command)
          ? RequestFormat.decode(command)
          : switch (StoreCommand.parse(command)) {
            case Operation operation -> operation.request();
            case Incr incr -> new Request.Put(incr.key(), Bytes.EMPTY, 0, true, false, false);
            case Keys keys -> Request.Range.of(KeyRange.prefix(keys.prefix()));
            case NotUnderstood _ -> null;
          };
    } catch (IOException e) {
      return null;
    }
  }

  @Override
  public boolean frees(byte[] command) {
    return RequestFormat.isRequest(command)
        ? RequestFormat.frees(command)
        : requestOf(command) instanceof Request.DeleteRange;
  }

  @Override
  public State state() {
    return space;
  }

  @Override
  public State read(InputStream written) throws IOException {
    return KeySpaceFormat.read(written);
  }

  @Override
  public void restore(State state) {
    replace((KeySpace) state);
    prepared = null;
    reading = null;
    isWaiting = false;
  }

  private Iterable<String> keys(Bytes prefix) {
    return LongReplies.keys(space, prefix);
  }

  private Reply read(Bytes key) {
    KeyValue pair = space.get(key);
    if (pair == null) {
      return Outcome.NOT_FOUND;
    }
    return pair.isLarge() ? Reply.unloaded(() -> valueReply(pair)) : valueReply(pair);
  }

  private static Reply valueReply(KeyValue pair) {
    return pair.valueLength() > SHORT_VALUE_BYTES
        ? Reply.madeLater(LongReplies.value(pair))
        : Reply.ok(pair.value().text());
  }
}
