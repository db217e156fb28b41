package io.raftctl.server.grpc;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.Done;
import io.raftctl.proto.v1.Forgotten;
import io.raftctl.proto.v1.Indeterminate;
import io.raftctl.proto.v1.NotLeader;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.Refused;
import io.raftctl.proto.v1.Unavailable;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.server.connection.LazyMessage;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.service.Limits;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.transport.grpc.IoThread;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One stream of commands and their outcomes.
///
/// Commands go to the node in the order of their arrival. Outcomes arrive on the node's threads and
/// are collected; the I/O thread sends the collected ones in batches. At most [#REQUESTS_MAX]
/// requests are pending, plus the rest of the last batch. A client that sends more, or does not
/// read its outcomes, has to wait until some are done. Each batch holds its part of the budget
/// until the node has answered all its commands.
///
/// If the client loses its permission, or the budget has no room for a batch, no more commands are
/// read. The stream then ends with the refusal, after the outcomes of all earlier commands. So the
/// client knows that the commands without an outcome were not accepted.
final class SubmitStream implements RequestStream<CommandBatch> {
  static final int REQUESTS_MAX = 4096;

  private static final long REQUEST_BYTES_MAX = 32 << 20;
  private static final long BATCH_BYTES_MAX = 256 << 10;

  /// The estimated memory of a pending request, without its command.
  private static final int REQUEST_BYTES = 256;

  /// A reply is one message, which the client holds in memory. HTTP sends replies of any length in
  /// pieces.
  static final int REPLY_CHARS_MAX = 16 << 20;

  /// The longest time for which requests are passed to the node without a pause. The I/O thread
  /// also serves heartbeats, and the node may have to list keys to check a command.
  static final Duration UNINTERRUPTED = Duration.ofMillis(10);

  private static final Duration PAUSE = Duration.ofNanos(1);

  private final CommandService commands;
  private final IoThread io;
  private final ReplyStream<Object> responses;

  /// A small part of the budget, so that a client is not refused only because it sends fast.
  private final long pendingBytesMax;

  private final ConcurrentLinkedQueue<Answered> answered = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean drainPlanned = new AtomicBoolean();

  /// Reads whose replies are made later. They are made one at a time, when the client has taken the
  /// one before.
  private final ConcurrentLinkedQueue<LateReply> lateReplies = new ConcurrentLinkedQueue<>();

  private volatile boolean ended;

  // The fields below are used by the I/O thread only.

  /// The client, with its permissions at the arrival of the last batch.
  private Caller caller;

  /// Requests of the last batch that the node does not have yet.
  private final Deque<CommandRequest> arrived = new ArrayDeque<>();

  private int pending;
  private long pendingBytes;
  private boolean reading = true;
  private boolean clientDone;
  private boolean making;

  /// Why the client may send no more commands; null while it may.
  private @Nullable RequestException refusal;

  /// @param bytes the size of the command, which counts as pending until the outcome is sent
  private record Answered(CommandOutcome.Builder outcome, int bytes) {}

  private record LateReply(CommandOutcome.Builder outcome, Answer.Done done, int bytes) {}

  /// The memory of a batch, and the number of its users: the stream and each unanswered command.
  private record BatchMemory(Hold hold, AtomicInteger users) {
    void release() {
      if (users.decrementAndGet() == 0) {
        hold.close();
      }
    }
  }

  SubmitStream(CommandService commands, IoThread io, Caller caller, ReplyStream<Object> responses) {
    this.commands = commands;
    this.io = io;
    this.caller = caller;
    this.responses = responses;
    this.pendingBytesMax =
        Math.min(REQUEST_BYTES_MAX, caller.memory().account().limit(Share.REQUESTS) / 8);
  }

  @Override
  public void onRequest(CommandBatch batch) {
    BatchMemory memory;
    try {
      caller =
          commands.admitBatch(
              caller, () -> batch.getRequestsList().stream().allMatch(CommandRequest::getReadOnly));
      memory = takeMemory(batch);
    } catch (RequestException e) {
      refusal = e;
      drain();
      return;
    }
    for (CommandRequest request : batch.getRequestsList()) {
      pending++;
      pendingBytes += request.getCommand().size();
      arrived.addLast(request);
    }
    submitArrived(memory);
  }

  private BatchMemory takeMemory(CommandBatch batch) {
    long bytes = batch.getSerializedSize() + (long) REQUEST_BYTES * batch.getRequestsCount();
    Hold hold = caller.memory().account().tryTake(Share.REQUESTS, bytes);
    if (hold == null) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE, "the node has no memory left for these commands", "try again");
    }
    return new BatchMemory(hold, new AtomicInteger(1));
  }

  private void submitArrived(BatchMemory memory) {
    long begin = System.nanoTime();
    while (!arrived.isEmpty() && System.nanoTime() - begin < UNINTERRUPTED.toNanos()) {
      submit(arrived.removeFirst(), memory);
    }
    if (arrived.isEmpty() || ended) {
      memory.release();
      reading = false;
      requestBatch();
    } else {
      // The thread serves its sockets before it runs a scheduled task. A task passed to `execute`
      // would run first.
      io.schedule(PAUSE, () -> submitArrived(memory));
    }
  }

  /// Asks for the next batch while there is room for more requests.
  private void requestBatch() {
    if (!reading && !ended && pending < REQUESTS_MAX && pendingBytes < pendingBytesMax) {
      reading = true;
      responses.requestNext();
    }
  }

  private void submit(CommandRequest request, BatchMemory memory) {
    byte[] command = request.getCommand().toByteArray();
    int bytes = command.length;
    CommandOutcome.Builder outcome =
        CommandOutcome.newBuilder()
            .setSession(request.getSession())
            .setSequence(request.getSequence());
    memory.users.incrementAndGet();
    Consumer<Answer> done =
        result -> {
          memory.release();
          answer(outcome, result, bytes);
        };
    try {
      if (request.getSequence() <= 0) {
        throw invalid("the requests of a session must be numbered from 1");
      }
      Caller client = caller.withTimeout(timeout(request.getTimeoutMillis()));
      if (request.getReadOnly()) {
        commands.read(client, command, consistency(request), () -> {}, done);
      } else {
        commands.submit(client, header(request), command, done);
      }
    } catch (RequestException problem) {
      memory.release();
      caller.log().denied(problem);
      add(failed(outcome, problem), bytes);
    }
  }

  private static RequestException invalid(String message) {
    return new RequestException(ErrorCode.INVALID, message, "");
  }

  /// @throws RequestException if the session fields of the request are invalid
  private RequestHeader header(CommandRequest request) {
    RequestId id = new RequestId(request.getSession(), request.getSequence());
    long settledBelow = request.getSettledBelow() == 0 ? 1 : request.getSettledBelow();
    try {
      return request.hasSince()
          ? new RequestHeader(id, request.getSince(), settledBelow, request.getAfter())
          : commands.firstTry(id);
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Consistency consistency(CommandRequest request) {
    return switch (request.getConsistency()) {
      case READ_CONSISTENCY_LEASE -> Consistency.LEASE;
      case READ_CONSISTENCY_STALE -> Consistency.STALE;
      case READ_CONSISTENCY_LINEARIZABLE, UNRECOGNIZED -> Consistency.LINEARIZABLE;
    };
  }

  static Duration timeout(int millis) {
    if (millis == 0) {
      return Limits.TIMEOUT_DEFAULT;
    }
    // The value is unsigned on the wire, so a value that is too large for an int arrives as a
    // negative one.
    return Duration.ofMillis(
        Math.min(Integer.toUnsignedLong(millis), Limits.TIMEOUT_MAX.toMillis()));
  }

  /// Called by threads of the node.
  private void answer(CommandOutcome.Builder outcome, Answer result, int bytes) {
    switch (result) {
      case Answer.Done done when done.reply().isMadeLater() -> {
        lateReplies.add(new LateReply(outcome, done, bytes));
        wake();
      }
      case Answer.Done done ->
          add(outcome.setDone(WireRequestState.done(done.id(), done.reply())), bytes);
      case Answer.Known(_, RequestState.Cancelled cancelled) ->
          add(outcome.setCancelled(WireRequestState.cancelled(cancelled)), bytes);
      default -> add(failed(outcome, commands.problem(result)), bytes);
    }
  }

  private static CommandOutcome.Builder failed(
      CommandOutcome.Builder outcome, RequestException problem) {
    return switch (problem.code()) {
      case NOT_LEADER ->
          outcome.setNotLeader(
              NotLeader.newBuilder()
                  .setLeader(Objects.toString(problem.problem().leader(), ""))
                  .setAddress(Objects.toString(problem.problem().leaderAddress(), "")));
      case UNAVAILABLE ->
          outcome.setUnavailable(Unavailable.newBuilder().setReason(problem.message()));
      case INDETERMINATE ->
          outcome.setIndeterminate(Indeterminate.newBuilder().setReason(problem.message()));
      case EXPIRED -> outcome.setForgotten(Forgotten.getDefaultInstance());
      default ->
          outcome.setRefused(
              Refused.newBuilder()
                  .setReason(problem.problem().line())
                  .setHint(problem.hint())
                  .setCode(problem.code() == ErrorCode.INVALID ? "" : problem.code().text()));
    };
  }

  private void makeReplyOrFail(LateReply read) {
    try {
      makeReply(read);
    } catch (UnreadableValueException e) {
      read.outcome.setRefused(Refused.newBuilder().setReason(String.valueOf(e.getMessage())));
      Object batch = OutcomeBatch.newBuilder().addOutcomes(read.outcome).build();
      io.execute(() -> sendLate(batch, read.bytes));
    }
  }

  /// Measures the text of a reply, which is made again while it is sent. Stops early if the client
  /// is gone or the text is too long.
  private void makeReply(LateReply read) {
    Iterable<String> pieces = read.done.reply().pieces();
    long chars = 0;
    long bytes = 0;
    for (String piece : pieces) {
      if (ended || chars > REPLY_CHARS_MAX) {
        break;
      }
      chars += piece.length();
      bytes += piece.getBytes(StandardCharsets.UTF_8).length;
    }
    Object batch;
    if (chars > REPLY_CHARS_MAX) {
      String reason =
          "the reply is larger than 16 MiB; read it over HTTP, which sends it in pieces";
      read.outcome.setRefused(Refused.newBuilder().setReason(reason));
      batch = OutcomeBatch.newBuilder().addOutcomes(read.outcome).build();
    } else {
      Done withoutText = WireRequestState.done(read.done.id(), Reply.ok(""));
      LazyMessage text = LazyMessage.ofText(pieces, bytes).asField(Done.REPLY_FIELD_NUMBER);
      LazyMessage done =
          LazyMessage.of(withoutText).and(text).asField(CommandOutcome.DONE_FIELD_NUMBER);
      batch =
          LazyMessage.of(read.outcome.build())
              .and(done)
              .asField(OutcomeBatch.OUTCOMES_FIELD_NUMBER);
    }
    io.execute(() -> sendLate(batch, read.bytes));
  }

  private void sendLate(Object batch, int commandBytes) {
    if (!ended) {
      responses.send(batch);
    }
    pending--;
    pendingBytes -= commandBytes;
    making = false;
    drain();
  }

  private void add(CommandOutcome.Builder outcome, int bytes) {
    answered.add(new Answered(outcome, bytes));
    wake();
  }

  private void wake() {
    if (drainPlanned.compareAndSet(false, true)) {
      io.execute(this::drain);
    }
  }

  /// Sends the collected outcomes, unless the client does not read. Then they stay pending.
  private void drain() {
    drainPlanned.set(false);
    while (!ended && responses.isReady() && !answered.isEmpty()) {
      responses.send(nextBatch());
    }
    LateReply next = ended || making || !responses.isReady() ? null : lateReplies.poll();
    if (next != null) {
      making = true;
      var _ =
          caller
              .memory()
              .awaitRead(0)
              .thenRun(() -> Thread.ofVirtual().name("reply").start(() -> makeReplyOrFail(next)));
    } else if (!making && responses.isReady()) {
      caller.memory().endRead();
    }
    if ((clientDone || refusal != null) && pending == 0 && !ended) {
      ended = true;
      responses.end(refusal);
    }
    requestBatch();
  }

  private OutcomeBatch nextBatch() {
    OutcomeBatch.Builder batch = OutcomeBatch.newBuilder();
    long bytes = 0;
    while (bytes < BATCH_BYTES_MAX) {
      Answered next = answered.poll();
      if (next == null) {
        break;
      }
      batch.addOutcomes(next.outcome);
      bytes += next.outcome.getDone().getReply().length();
      pending--;
      pendingBytes -= next.bytes;
    }
    return batch.build();
  }

  @Override
  public void onReady() {
    drain();
  }

  @Override
  public void onCancel() {
    ended = true;
  }

  @Override
  public void onLastRequest() {
    clientDone = true;
    drain();
  }
}
