package io.raftctl.raft.progress;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A leader's view of one peer's log, and the entries on their way to it.
///
/// The leader probes with one entry at a time until it knows where the logs agree. Then it streams
/// entries ahead, up to a limit of bytes. `matchIndex < nextIndex` always holds, except when the
/// peer only has to confirm the entry at `matchIndex` again. `matchIndex` never falls. A peer that
/// lacks entries which the leader no longer has gets a snapshot ([TransferProgress]).
///
/// A peer that has lost entries still knows their ids, and has later entries: it gets the entries
/// after `heldIndex`, but counts only up to `matchIndex`. A peer that has lost its promises, which
/// are its votes and acceptances, counts only up to `vouchedIndex`. A peer that lacks only the
/// snapshot before its log counts up to `vouchedIndex` too, which is then the higher index. While
/// these indexes differ, the leader probes the peer now and then, so that the message about a
/// repair cannot get lost.
///
/// An unanswered probe is repeated. The wait doubles each time, at most four times, because the
/// answer may only be late, and copies would slow down a slow link even more. If a silent peer
/// answers again while messages are unanswered, it is probed at once.
///
/// A peer that has lost its promises still rejects entries and stores snapshots. So these answers
/// do not keep the leader in office. Only acceptances that count and answers to heartbeats do.
public final class Progress {
  /// The largest number of doublings of a probe's wait.
  private static final int DOUBLINGS_MAX = 4;

  /// While a peer gets a snapshot and answers heartbeats, only one of so many ticks counts as a
  /// tick without progress: the peer may need minutes to verify and load the snapshot. All ticks
  /// count until the peer has answered a part, because parts may never reach it.
  private static final int TRANSFER_TICKS = 16;

  /// A message sent and not yet answered.
  private record Sent(long lastIndex, long bytes) {}

  private final int heartbeatTicks;

  /// After this many ticks without progress, a stream has stalled. After this many ticks without an
  /// answer, the peer is silent.
  private int timeoutTicks;

  /// The last entry known to be synced on the peer, with no damaged entry up to it.
  private long matchIndex;

  /// The last entry whose id is known to be synced on the peer, damaged or not. Never falls.
  private long heldIndex;

  /// The last entry that the peer needs from a snapshot because it has lost it; 0 for none.
  private long lostIndex;

  /// The last entry for which the peer counts in a quorum. Less than `matchIndex` while the peer
  /// has lost its promises, and more while it lacks the snapshot before its log.
  private long vouchedIndex;

  /// The next entry to send.
  private long nextIndex;

  private boolean probing = true;

  /// The snapshot that the peer is receiving, or null.
  private @Nullable Snapshot snapshot;

  private @Nullable TransferProgress transfer;
  private final Deque<Sent> inflight = new ArrayDeque<>();
  private long inflightBytes;

  /// Ticks since the peer's last progress, or since the last new probe if that is later. They count
  /// only while a message is unanswered, or while the peer has lost entries or promises.
  private int quietTicks;

  /// Ticks since the peer's last answer on which a quorum may rest.
  private int silentTicks;

  /// Ticks since the peer last received something new. Fewer count during the transfer of a
  /// snapshot: see [#TRANSFER_TICKS].
  private int stalledTicks;

  /// Ticks in which the peer was getting a snapshot or loading it, and was not silent.
  private int transferTicks;

  /// Whether the peer has ever answered a part of a snapshot, in whichever transfer.
  private boolean receivesParts;

  /// How often a probe's wait was doubled. Reset when a stream makes progress, or when a silent
  /// peer answers again.
  private int doublings;

  /// The last heartbeat round that the peer has answered in this term.
  private long round;

  /// Whether the peer's disk was full by its last report.
  private boolean shortOfRoom;

  private boolean takesDeletions;

  /// Whether the peer has asked for commit notices in its last acceptance.
  private boolean wantsCommits;

  /// The highest commit index that was sent to the peer in a way that lets it commit.
  private long sentCommit;

  /// @param heartbeatTicks a probe is first repeated so many ticks after its answer is due
  /// @param timeoutTicks the number of ticks after which a stream has stalled or the peer is silent
  public Progress(long nextIndex, int heartbeatTicks, int timeoutTicks) {
    this.nextIndex = nextIndex;
    this.heartbeatTicks = heartbeatTicks;
    this.timeoutTicks = timeoutTicks;
  }

  /// @param lag the number of entries that the peer lacks
  public record Summary(long lag, boolean isSilent, int stalledTicks) {}

  public Summary summary(long lastIndex) {
    return new Summary(lastIndex - matchIndex, silent(), stalledTicks);
  }

  public long matchIndex() {
    return matchIndex;
  }

  public long vouchedIndex() {
    return vouchedIndex;
  }

  public long nextIndex() {
    return nextIndex;
  }

  /// The ticks without progress of the peer.
  public int stalledTicks() {
    return stalledTicks;
  }

  /// The size of the entries that were sent and not answered yet.
  public long inflightBytes() {
    return inflightBytes;
  }

  public long round() {
    return round;
  }

  public boolean shortOfRoom() {
    return shortOfRoom;
  }

  public boolean takesDeletions() {
    return takesDeletions;
  }

  /// Whether the next message should contain only one entry, because it may be sent in vain.
  public boolean probing() {
    return probing;
  }

  /// The snapshot that the peer is receiving, or null.
  public @Nullable Snapshot snapshot() {
    return snapshot;
  }

  /// The transfer of `wanted` to the peer: the current one, or a new one.
  public TransferProgress transferOf(Snapshot wanted) {
    if (transfer == null || !wanted.equals(snapshot)) {
      snapshot = wanted;
      transfer = new TransferProgress(wanted.bytes());
    }
    return transfer;
  }

  /// Ends the transfer of a snapshot, because the peer no longer needs it.
  public void endTransfer() {
    snapshot = null;
    transfer = null;
  }

  /// Notes that the peer has lost an entry which only a snapshot can replace.
  public void lost(long index) {
    lostIndex = Math.max(lostIndex, index);
  }

  /// The last entry that a snapshot for the peer must contain; 0 if it has lost none.
  public long lostIndex() {
    return lostIndex;
  }

  /// Whether the peer lacks entries before `firstIndex`, the first entry of the leader's log, or
  /// has lost an entry that only a snapshot can replace.
  public boolean needsSnapshot(long firstIndex) {
    return nextIndex < firstIndex || lostIndex > 0;
  }

  /// Notes how much of the snapshot up to `last` the peer has.
  public void stored(EntryId last, long position) {
    receivesParts = true;
    if (snapshot != null && transfer != null && snapshot.last().equals(last)) {
      stalledTicks = transfer.stored(position) ? 0 : stalledTicks;
    }
  }

  /// Whether another message may leave now.
  public boolean maySend(long inflightBytesMax) {
    return inflight.isEmpty() || (!probing && inflightBytes < inflightBytesMax);
  }

  /// Whether the peer has sent no answer on which a quorum may rest for an election timeout, or for
  /// several round trips if those take longer.
  public boolean silent() {
    return silentTicks >= timeoutTicks;
  }

  /// The ticks until the peer counts as silent, if it does not answer.
  public int ticksToSilence() {
    return Math.max(0, timeoutTicks - silentTicks);
  }

  /// Notes that entries up to `lastIndex` were sent.
  public void sent(long lastIndex, long bytes) {
    inflight.add(new Sent(lastIndex, bytes));
    inflightBytes += bytes;
    if (!probing) {
      nextIndex = lastIndex + 1;
    }
  }

  public void sentCommit(long index) {
    sentCommit = Math.max(sentCommit, index);
  }

  public void setWantsCommits(boolean wants) {
    wantsCommits = wants;
  }

  /// Whether the peer has all entries up to this commit index, and waits to learn it.
  public boolean awaitsCommit(long index) {
    return wantsCommits && sentCommit < index && matchIndex >= index;
  }

  /// Notes an acceptance: the peer's log agrees up to `held`, is whole up to `match`, and is
  /// synced. Late and repeated acceptances change nothing.
  public void accepted(long match, long held) {
    vouchedIndex = Math.max(vouchedIndex, match);
    agreed(match, held);
    onPromise();
  }

  /// Notes that the peer counts in a quorum up to `index`, although it may lack the snapshot before
  /// its log.
  public void vouched(long index) {
    vouchedIndex = Math.max(vouchedIndex, index);
  }

  /// Notes how far the logs agree, without a promise: neither a commit nor the leader's contact
  /// with a majority may rely on it.
  public void agreed(long match, long held) {
    while (!inflight.isEmpty() && inflight.getFirst().lastIndex <= held) {
      inflightBytes -= inflight.removeFirst().bytes;
    }
    if (match > matchIndex || held > heldIndex) {
      matchIndex = Math.max(matchIndex, match);
      heldIndex = Math.max(heldIndex, held);
      quietTicks = 0;
      stalledTicks = 0;
      doublings = probing ? doublings : 0;
    }
    lostIndex = match >= lostIndex ? 0 : lostIndex;
    if (probing && held >= nextIndex - 1) {
      forgetInflight();
      probing = false;
    }
    nextIndex = Math.max(nextIndex, (probing ? matchIndex : heldIndex) + 1);
  }

  /// Notes a rejection: the peer lacks `previous`, and the logs may agree at `possibleMatch`.
  public void rejected(long previous, long possibleMatch) {
    boolean late = previous <= heldIndex || (probing && previous != nextIndex - 1);
    if (!late) {
      probeFrom(Math.min(previous, possibleMatch + 1));
    }
  }

  /// @param isShort whether the peer reports a full disk
  public void roundAnswered(long answered, boolean isShort, boolean takesDeletions) {
    if (answered >= round) {
      round = answered;
      shortOfRoom = isShort;
      this.takesDeletions = takesDeletions;
    }
    onPromise();
  }

  /// Called once a tick. Probes the peer again if an answer is overdue.
  ///
  /// @param roundTripTicks the round trip time to the peer
  /// @param timeout the number of ticks after which a stream has stalled or the peer is silent
  public void tick(int roundTripTicks, int timeout) {
    timeoutTicks = timeout;
    silentTicks++;
    boolean isBeingIdentified = snapshot != null && !snapshot.isIdentified();
    boolean mayBeLoading = transfer != null && (receivesParts || isBeingIdentified) && !silent();
    transferTicks += mayBeLoading ? 1 : 0;
    stalledTicks += mayBeLoading && transferTicks % TRANSFER_TICKS != 0 ? 0 : 1;
    if (transfer != null) {
      transfer.tick(timeoutTicks);
    }
    boolean waits = !inflight.isEmpty() || Math.min(matchIndex, vouchedIndex) < heldIndex;
    quietTicks = waits ? quietTicks + 1 : 0;
    int probeTicks = (roundTripTicks + heartbeatTicks) << doublings;
    if (quietTicks >= (probing ? probeTicks : timeoutTicks)) {
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
      probeAgain();
    }
  }

  /// Resets the timeouts after an answer on which a quorum may rest. A peer that was silent may
  /// have lost everything that was on its way, so it is probed.
  private void onPromise() {
    if (silent()) {
      doublings = 0;
      if (!inflight.isEmpty()) {
        probeAgain();
      }
      if (transfer != null) {
        transfer.peerHasReturned();
      }
    }
    silentTicks = 0;
  }

  /// Repeats a probe. If a stream has stalled, repeats only its last entry, not all unanswered
  /// ones: if the stream is only slow, that entry arrives last and is accepted. If a message was
  /// lost, the rejection says where to continue.
  private void probeAgain() {
    probeFrom(probing ? nextIndex : nextIndex - 1);
  }

  private void probeFrom(long index) {
    forgetInflight();
    probing = true;
    long known = vouchedIndex < matchIndex ? matchIndex - 1 : matchIndex;
    nextIndex = Math.max(index, known + 1);
  }

  private void forgetInflight() {
    inflight.clear();
    inflightBytes = 0;
    quietTicks = 0;
  }
}
