package io.raftctl.server.http;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.service.ClusterStatus;
import io.raftctl.service.FaultControl;
import io.raftctl.service.Limits;
import io.raftctl.service.MemberRequest;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.RequestException;
import io.raftctl.service.RunningMembers;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.snapshot.SnapshotHeader;
import io.raftctl.storage.snapshot.SnapshotWriter;
import io.raftctl.transport.Link;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The routes of the client port, as described in docs/use/http.md.
///
/// Commands and reads are answered on the node's threads. Routes that wait for another node, for
/// the disk or for time run on virtual threads.
public final class HttpRoutes implements Routes {
  private static final String SUBMIT = "POST /v1/submit";
  private static final String LOG = "GET /v1/log";
  private static final String SNAPSHOT = "GET /v1/snapshot";
  private static final long LOG_POLL_MILLIS = 20;

  private final ServedNode served;
  private final PeerAdmin peers;
  private final LivePage page;
  private final TokenRoutes tokens;

  public HttpRoutes(ServedNode served, PeerAdmin peers, LivePage page) {
    this.served = served;
    this.peers = peers;
    this.page = page;
    this.tokens = new TokenRoutes(served, peers);
  }

  /// A route that may block.
  private interface Waiting {
    RouteResponse answer(RouteRequest request) throws RequestException, InterruptedException;
  }

  private interface Route {
    void handle(RouteRequest request, Consumer<RouteResponse> done) throws RequestException;
  }

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    try {
      Route route = route(request);
      requireKnownParameters(request);
      if (request.method().equals("POST")) {
        served.requireNoForeignPage(request.provenance()::foreign);
      }
      route.handle(request, done);
    } catch (RequestException problem) {
      done.accept(JsonText.problem(problem));
    }
  }

  private Route route(RouteRequest request) throws RequestException {
    return switch (request.route()) {
      case SUBMIT -> this::submit;
      case "POST /v1/read" -> this::read;
      case "POST /v1/outcome" -> this::outcome;
      case "POST /v1/leader/transfer" -> this::transfer;
      case "GET /v1/tokens" -> tokens::list;
      case "POST /v1/tokens" -> tokens::create;
      case "POST /v1/tokens/revoke" -> tokens::revoke;
      case "GET /v1/members" -> this::members;
      case "POST /v1/members" -> waiting(this::changeMembers);
      case "GET /v1/status" -> this::status;
      case LOG -> waiting(this::log);
      case SNAPSHOT -> this::snapshot;
      case LivePage.EVENTS -> (asked, done) -> done.accept(page.events(asked));
      case "GET /v1/cluster" -> waiting(this::cluster);
      case "POST /v1/block" -> waiting(this::block);
      case "POST /v1/unblock" -> waiting(this::unblock);
      default -> throw RequestException.noRoute(request.route());
    };
  }

  private static void requireKnownParameters(RouteRequest request) throws RequestException {
    request.requireParameters(
        switch (request.route()) {
          case SUBMIT -> List.of("node");
          case LOG -> List.of("from", "waitMillis");
          case SNAPSHOT -> List.of("timeoutMillis");
          case LivePage.EVENTS -> LivePage.PARAMETERS;
          default -> List.of();
        });
  }

  @Override
  public RouteResponse refusal(Refusal refusal) {
    return JsonText.refusal(refusal);
  }

  private static Route waiting(Waiting route) {
    return (request, done) -> startWaiting(route, request, done);
  }

  private static void startWaiting(
      Waiting route, RouteRequest request, Consumer<RouteResponse> done) {
    Thread.ofVirtual()
        .name(request.path())
        .start(Routes.answering(done, () -> answer(route, request)));
  }

  private static RouteResponse answer(Waiting route, RouteRequest request) {
    try {
      return route.answer(request);
    } catch (RequestException problem) {
      return JsonText.problem(problem);
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e); // Nobody interrupts these threads.
    }
  }

  private void status(RouteRequest request, Consumer<RouteResponse> done) {
    done.accept(RouteResponse.json(200, JsonText.status(served.status())));
  }

  private void submit(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(
            request.body(),
            List.of(
                "command", "commandBase64", "requestId", "since", "settledBelow", "timeoutMillis"));
    byte[] bytes = json.command();
    served.requireKeys(request.permissions(), bytes);
    SessionCommand command = command(json, bytes);
    Address other = otherNode(request.query().get("node"));
    if (other == null) {
      served
          .node()
          .submit(command, json.timeout(), outcome -> done.accept(response(outcome, command.id())));
    } else {
      Duration timeout = json.timeout();
      Waiting pass = asked -> PassedRequest.post(other, asked.path(), asked.body(), timeout);
      startWaiting(pass, request, done);
    }
  }

  /// The address of the node that a request is for; null if it is this one.
  private @Nullable Address otherNode(@Nullable String id) throws RequestException {
    if (id == null || id.equals(served.id().value())) {
      return null;
    }
    Address address = NodeId.isLegal(id) ? served.addressOf(new NodeId(id)) : null;
    if (address == null) {
      throw RequestException.noNode(id, served.members().keySet());
    }
    return address;
  }

  private SessionCommand command(JsonRequest json, byte[] command) throws RequestException {
    RequestId given = json.requestId();
    Long since = json.number("since", 0);
    Long settledBelow = json.number("settledBelow", 1);
    if (given == null) {
      requireNamed(since == null && settledBelow == null);
      return served.firstTry(new RequestId(ThreadLocalRandom.current().nextLong(), 1), command);
    }
    if (since == null) {
      requireNamed(settledBelow == null);
      return served.firstTry(given, command);
    }
    long settled = settledBelow == null ? 1 : settledBelow;
    return new SessionCommand.Once(new RequestHeader(given, since, settled, 0), command);
  }

  private static void requireNamed(boolean named) throws RequestException {
    if (!named) {
      throw RequestException.invalid("'since' needs a 'requestId', and 'settledBelow' needs both");
    }
  }

  private void outcome(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(request.body(), List.of("requestId", "since", "cancel", "timeoutMillis"));
    RequestId id = json.requestId();
    if (id == null) {
      throw RequestException.invalid("'requestId' is missing");
    }
    Long given = json.number("since", 0);
    long since = given == null ? 0 : given;
    Consumer<Answer> answer = outcome -> done.accept(requestState(outcome, id));
    if (json.flag("cancel")) {
      served.node().submit(new SessionCommand.Cancel(id, since), json.timeout(), answer);
    } else {
      served.node().ask(id, since, json.timeout(), answer);
    }
  }

  private RouteResponse requestState(Answer outcome, RequestId id) {
    return outcome instanceof Answer.Known known
        ? JsonText.requestState(known, id)
        : JsonText.problem(served.problem(outcome).about(id));
  }

  private void read(RouteRequest request, Consumer<RouteResponse> done) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(
            request.body(), List.of("command", "commandBase64", "consistency", "timeoutMillis"));
    Consistency consistency = json.consistency();
    served.checkReadable();
    byte[] command = json.command();
    served.requireKeys(request.permissions(), command);
    SlowAnswer answer = new SlowAnswer(request, done);
    served
        .node()
        .read(
            command,
            consistency,
            json.timeout(),
            answer::delayed,
            outcome ->
                answer.accept(
                    consistency == Consistency.STALE && outcome instanceof Answer.Done stale
                        ? JsonText.stale(stale, served.node().status())
                        : response(outcome, null)));
  }

  private void transfer(RouteRequest request, Consumer<RouteResponse> done)
      throws RequestException {
    JsonRequest json = JsonRequest.parse(request.body(), List.of("target", "timeoutMillis"));
    NodeId target = json.node("target");
    if (target != null && served.addressOf(target) == null) {
      throw RequestException.noNode(target.value(), served.members().keySet());
    }
    served
        .node()
        .transfer(
            target,
            json.timeout(),
            outcome ->
                done.accept(
                    outcome instanceof Answer.Done handed
                        ? RouteResponse.json(200, JsonText.transferred(handed))
                        : JsonText.problem(served.problemOfTransfer(outcome))));
  }

  private void members(RouteRequest request, Consumer<RouteResponse> done) {
    done.accept(RouteResponse.json(200, JsonText.members(served)));
  }

  private RouteResponse changeMembers(RouteRequest request) throws RequestException {
    JsonRequest json =
        JsonRequest.parse(
            request.body(), List.of("add", "promote", "remove", "vote", "timeoutMillis"));
    MemberRequest requested =
        MemberRequest.of(
            json.pairs("add"), json.words("promote"), json.words("remove"), json.flag("vote"));
    Duration timeout = json.timeout();
    new RunningMembers(served, peers).requireNoMove(requested);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    served.change(requested, timeout, answer::complete);
    Answer outcome = answer.join();
    return outcome instanceof Answer.Done
        ? RouteResponse.json(200, JsonText.members(served))
        : JsonText.problem(served.problemOfChange(outcome));
  }

  /// Streams a snapshot of everything that is committed now, while the node continues.
  private void snapshot(RouteRequest request, Consumer<RouteResponse> done)
      throws RequestException {
    long millis =
        request.query().containsKey("timeoutMillis")
            ? number(request, "timeoutMillis", 1, Limits.TIMEOUT_MAX.toMillis())
            : Limits.TIMEOUT_DEFAULT.toMillis();
    served.checkSavable();
    served
        .node()
        .state(
            Duration.ofMillis(millis),
            state ->
                done.accept(
                    RouteResponse.streamed(
                        200, "application/octet-stream", to -> write(state, to))),
            outcome -> done.accept(response(outcome, null)));
  }

  private void write(AppliedState state, OutputStream target) throws IOException {
    SnapshotHeader header =
        new SnapshotHeader(state.last(), served.cluster(), state.configuration());
    SnapshotWriter writer = new SnapshotWriter(target, header);
    state.write(writer);
    writer.finish();
  }

  private RouteResponse response(Answer outcome, @Nullable RequestId id) {
    if (outcome instanceof Answer.Done done) {
      return JsonText.done(done, id);
    }
    RequestException problem = served.problem(outcome);
    return JsonText.problem(id == null ? problem : problem.about(id));
  }

  private RouteResponse cluster(RouteRequest request) {
    return RouteResponse.json(200, JsonText.cluster(ClusterStatus.ask(served, peers)));
  }

  private RouteResponse log(RouteRequest request) throws RequestException, InterruptedException {
    long from = number(request, "from", 1, Long.MAX_VALUE);
    long waitMillis = number(request, "waitMillis", 0, Limits.LOG_WAIT_MAX.toMillis());
    long deadline = System.nanoTime() + waitMillis * 1_000_000;
    while (served.node().status().appliedIndex() < from && System.nanoTime() < deadline) {
      Thread.sleep(LOG_POLL_MILLIS);
    }
    long applied = served.node().status().appliedIndex();
    // If the client waits and entry `from` is applied, later entries that are not applied yet are
    // left for its next request. They do not show yet whether their commands were run.
    long last = waitMillis > 0 && from <= applied ? applied : Long.MAX_VALUE;
    long first = served.node().status().firstIndex();
    if (from < first) {
      throw new RequestException(
          ErrorCode.NOT_FOUND,
          "the log of node %s begins with entry %d; earlier entries are in a snapshot"
              .formatted(served.id(), first),
          "use from=" + first + " on");
    }
    StringBuilder lines = new StringBuilder();
    for (Entry entry : committed(from)) {
      if (entry.index() <= last) {
        lines.append(JsonText.entry(entry, served.node().applied(entry.index()))).append('\n');
      }
    }
    return new RouteResponse(
        200, "application/x-ndjson", lines.toString().getBytes(StandardCharsets.UTF_8));
  }

  private List<Entry> committed(long from) throws RequestException {
    try {
      return served.node().committed(from);
    } catch (DamagedEntryException e) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "the disk of node %s has lost entry %d".formatted(served.id(), e.entry().index()),
          "ask another node, or try again after the repair");
    }
  }

  /// A number in the query, or `min` if it is missing.
  private static long number(RouteRequest request, String name, long min, long max)
      throws RequestException {
    String text = request.query().getOrDefault(name, String.valueOf(min));
    if (text.matches("[0-9]{1,18}") && Long.parseLong(text) >= min && Long.parseLong(text) <= max) {
      return Long.parseLong(text);
    }
    String range = max == Long.MAX_VALUE ? ", at least " + min : " from " + min + " to " + max;
    throw RequestException.invalid("'" + name + "' must be a whole number" + range);
  }

  private RouteResponse block(RouteRequest request) throws RequestException {
    return change(request, true);
  }

  private RouteResponse unblock(RouteRequest request) throws RequestException {
    return change(request, false);
  }

  /// Cuts or heals links at the right node: the named one, the sender of the link, or this one.
  private RouteResponse change(RouteRequest request, boolean cut) throws RequestException {
    JsonRequest json = JsonRequest.parse(request.body(), List.of("node", "from", "to"));
    Link link = link(json);
    NodeId named = json.node("node");
    NodeId target = link != null ? link.from() : named != null ? named : served.id();
    FaultsReply reply;
    if (target.equals(served.id())) {
      changeHere(link, cut);
      reply = served.faultsReply();
    } else {
      reply = cut ? peers.block(target, link) : peers.unblock(target, link);
    }
    return RouteResponse.json(200, JsonText.faults(reply));
  }

  private static @Nullable Link link(JsonRequest json) throws RequestException {
    String from = json.string("from");
    String to = json.string("to");
    if (from == null && to == null) {
      return null;
    }
    if (from == null || to == null || json.string("node") != null) {
      throw RequestException.invalid("give either 'node', or 'from' and 'to'");
    }
    try {
      return new Link(new NodeId(from), new NodeId(to));
    } catch (IllegalArgumentException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private void changeHere(@Nullable Link link, boolean cut) throws RequestException {
    FaultControl faults = served.faults();
    if (link == null && cut) {
      faults.block();
    } else if (link == null) {
      faults.unblock();
    } else if (cut) {
      faults.block(link);
    } else {
      faults.unblock(link);
    }
  }
}
