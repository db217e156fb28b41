package io.raftctl.client.logic;

import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.logic.LeaderSearch.Found;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides the steps of one call to the leader, until an attempt succeeds or the call is given up.
///
/// A call that is given up has the code INDETERMINATE if an attempt may have changed something.
/// With any other code, no attempt has had an effect or ever will.
public final class Retries {
  /// The effect of a call. All attempts of a change must have the same request id, or be harmless
  /// when they are applied twice.
  public enum Kind {
    /// Changes nothing, so its outcome is never unknown.
    READ,
    /// The same, but it is costly, so the answer that the node has failed is final.
    SNAPSHOT,
    /// A refusal proves nothing about earlier attempts: they may have taken effect, or the client
    /// may have lost its permission since.
    CHANGE,
    /// The same, but a refusal may take ten heartbeats, whose interval the client does not know. So
    /// the first attempt already gets half of the time.
    MEMBER_CHANGE,

    /// A change whose cancellation holds for all attempts.
    COMMAND(ErrorCode.CANCELLED),
    /// A negative reply of the state machine holds for all attempts, too.
    TOKEN_CHANGE(ErrorCode.CANCELLED, ErrorCode.NEGATIVE),
    /// The opening of a stream. Many requests wait for it, so its pauses stay short.
    STREAM;

    @SuppressWarnings("ImmutableEnumChecker") // The list cannot be changed.
    private final List<ErrorCode> settling;

    Kind(ErrorCode... settling) {
      this.settling = List.of(settling);
    }
  }

  /// The next thing to do.
  public sealed interface Step {}

  /// Run a [LeaderSearch] in this cluster, and pass its result to [#searched].
  public record Search(String cluster) implements Step {}

  /// Send the request. If it fails or has no answer by the deadline, call [#failed].
  public record Send(Found to, long deadlineNanos) implements Step {}

  /// Wait, and then call [#paused].
  public record Pause(Duration time) implements Step {}

  /// The call has failed. The problem has no hint if the endpoints may be wrong.
  public record GiveUp(Problem problem) implements Step {}

  private static final long MILLISECOND = 1_000_000;
  private static final long PAUSE_MIN = 20 * MILLISECOND;
  private static final long PAUSE_MAX = 320 * MILLISECOND;

  /// The time limit of the first attempt. It is short, so that another node can be asked if this
  /// one hangs. The limit doubles after each attempt that has reached it, because a large request
  /// may need longer on a slow link. It also doubles after each attempt of a change whose outcome
  /// is unknown, so that a slow cluster is not flooded with requests.
  private static final long ATTEMPT_MIN = 2000 * MILLISECOND;

  /// If no more time than this is left, one attempt gets all of it.
  private static final long LAST_ATTEMPT = 500 * MILLISECOND;

  /// The time that an answer may take on a busy machine. If less is left, and no attempt can have
  /// been accepted, the client gives up, because a late answer would make the outcome unknown. The
  /// exception is a short time limit: the client tries again if at least a quarter of the limit is
  /// left, and at least twice the duration of the last attempt.
  private static final long SPARE = 200 * MILLISECOND;

  private final Kind kind;
  private final Duration timeout;
  private final long deadlineNanos;
  private final int commandBytes;

  private long pauseNanos = PAUSE_MIN;
  private long attemptNanosMax;

  /// The time of a new connection and an answer; null until the first search has ended.
  private @Nullable Duration setUp;

  /// The start of the last attempt, or else of the call.
  private long beganNanos;

  private long tookNanos;
  private long attemptEndNanos;

  /// The target of the last attempt that was sent.
  private @Nullable Found target;

  /// Whether the last attempt went to an address that another node had named.
  private boolean redirected;

  private Failure last = new Failure(Problem.unavailable("no request was sent", ""), false);

  /// The best explanation why an attempt may have changed something; null if none can have.
  private @Nullable Failure doubt;

  /// @param timeout the time limit of the whole call
  /// @param deadlineNanos the end of this limit
  /// @param commandBytes the size of the command that the call sends; 0 if it sends none
  public Retries(Kind kind, Duration timeout, long deadlineNanos, int commandBytes) {
    this.kind = kind;
    this.timeout = timeout;
    this.deadlineNanos = deadlineNanos;
    this.commandBytes = commandBytes;
    this.attemptNanosMax = kind == Kind.MEMBER_CHANGE ? timeout.toNanos() : ATTEMPT_MIN;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }

  /// A commit index from before the last [Send], which a new session needs; negative if none is
  /// known.
  public long commitIndex() {
    return target == null ? -1 : target.commitIndex();
  }

  /// @param leader a node that has just answered as the leader, or null
  public Step begin(@Nullable Found leader, long nowNanos) {
    beganNanos = nowNanos;
    // For a large command, the search also measures the distance to the cluster.
    return leader == null || commandBytes > CommandSize.SMALL_BYTES_MAX
        ? new Search("")
        : send(leader, nowNanos);
  }

  public Step searched(LeaderSearch.Result result, long nowNanos) {
    setUp = setUp == null ? Duration.ofNanos(nowNanos - beganNanos) : setUp;
    beginAttempt(nowNanos);
    return result instanceof LeaderSearch.NotFound none
        ? failed(new Failure(none.problem(), false), nowNanos)
        : send((Found) result, nowNanos);
  }

  private Step send(Found to, long nowNanos) {
    beginAttempt(nowNanos);
    target = to;
    return new Send(to, attemptEndNanos);
  }

  /// An attempt gets at most half of the time that is left, unless that is little.
  private void beginAttempt(long nowNanos) {
    long left = deadlineNanos - nowNanos;
    long share = Math.min(left <= LAST_ATTEMPT ? left : left / 2, attemptNanosMax);
    beganNanos = nowNanos;
    long slowStart = setUp == null ? 0 : CommandSize.slowStart(commandBytes, setUp).toNanos();
    attemptEndNanos = nowNanos + Math.min(left, share + slowStart);
  }

  public Step failed(Failure failure, long nowNanos) {
    last = failure;
    boolean isFinal = kind == Kind.SNAPSHOT && failure.code() == ErrorCode.FAILED;
    if (isFinal || !(failure.isTemporary() || failure.isInDoubt())) {
      return doubt == null || kind.settling.contains(failure.code())
          ? new GiveUp(failure.problem())
          : unknown(doubt);
    }
    boolean isUnknown = failure.isInDoubt() && kind != Kind.READ && kind != Kind.SNAPSHOT;
    if (isUnknown && (doubt == null || failure.answered() || !doubt.answered())) {
      doubt = failure;
    }
    tookNanos = nowNanos - beganNanos;
    boolean isSlow = attemptEndNanos - nowNanos < SPARE; // A node answers before the limit.
    if ((isUnknown || isSlow) && attemptNanosMax < timeout.toNanos()) {
      attemptNanosMax *= 2;
    }
    // Two nodes may each name the other one as the leader, so the second redirection is ignored.
    Address leader = redirected ? null : failure.problem().leaderAddress();
    redirected = leader != null;
    if (leader != null && target != null) {
      return isOver(nowNanos) ? timedOut() : send(target.at(leader), nowNanos);
    }
    Duration pause = Duration.ofNanos(Math.clamp(deadlineNanos - nowNanos, 0, pauseNanos));
    pauseNanos = Math.min(2 * pauseNanos, kind == Kind.STREAM ? PAUSE_MAX / 4 : PAUSE_MAX);
    return new Pause(pause);
  }

  public Step paused(long nowNanos) {
    return isOver(nowNanos) ? timedOut() : new Search(target == null ? "" : target.cluster());
  }

  /// Ends the call early.
  public GiveUp interrupted() {
    return doubt != null
        ? unknown(doubt)
        : new GiveUp(Problem.unavailable("interrupted: " + last.problem().message(), ""));
  }

  private boolean isOver(long nowNanos) {
    long left = deadlineNanos - nowNanos;
    boolean isLate = left < SPARE && (left < 2 * tookNanos || left < timeout.toNanos() / 4);
    return left <= 0 || (doubt == null && isLate);
  }

  private GiveUp timedOut() {
    return doubt != null
        ? unknown(doubt)
        : new GiveUp(
            Problem.unavailable(
                "the cluster did not accept the request within %s: %s"
                    .formatted(text(timeout), last.problem().message()),
                last.answered() ? "check the nodes with 'raftctl status'" : last.problem().hint()));
  }

  private static GiveUp unknown(Failure doubt) {
    return new GiveUp(doubt.problem().withCode(ErrorCode.INDETERMINATE));
  }

  /// A time limit in a message, such as `5s` or `400ms`.
  public static String text(Duration timeout) {
    long millis = timeout.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }
}
