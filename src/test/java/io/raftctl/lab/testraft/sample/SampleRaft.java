package io.raftctl.lab.testraft.sample;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A small Raft for Maelstrom's protocol, with a choice of [Trait]s and [Bug]s. Its caller gives it
/// the time and stores its state.
final class SampleRaft {
  private final Set<? extends Enum<?>> choices;
  private final Spelling spelling;
  private final long timeoutMicros;
  private final RandomGenerator random;
  private final Consumer<String> output;

  private int term;
  private String votedFor = "";

  /// The term of a vote that a bug has not saved.
  private int unsavedVoteTerm;

  /// The entries after the snapshot.
  private final List<JsonObject> log = new ArrayList<>();

  private JsonObject snapshot = JsonData.of("state", new JsonObject());

  private String id = "";
  private List<String> peers = List.of();
  private NodeRole role = NodeRole.FOLLOWER;
  private String leader = "";
  private int commitIndex;
  private JsonObject state;
  private final List<String> votes = new ArrayList<>();
  private final Map<String, Integer> nextIndex = new TreeMap<>();
  private final Map<String, Integer> matchIndex = new TreeMap<>();
  private final Set<String> answering = new TreeSet<>();
  private final Set<Integer> answered = new TreeSet<>();
  private int messages;
  private long now;
  private long electionMicros = Long.MAX_VALUE;
  private long heartbeatMicros;
  private long leaderSeenMicros;
  private boolean isSnapshotRequested;

  /// Whether the log ends with entries from before its snapshot, so that no request matches it.
  private boolean hasBrokenLog;

  /// The stored log, while a bug has not saved the newer one.
  private List<JsonObject> logBeforeConflict;

  /// Whether the vote or the log has been saved while the current request was handled.
  private boolean hasSaved;

  /// @param stored the last result of [#stored]; empty at the first start
  SampleRaft(
      Set<? extends Enum<?>> choices,
      long timeoutMicros,
      RandomGenerator random,
      JsonObject stored,
      Consumer<String> output) {
    this.choices = choices;
    this.spelling = new Spelling(choices);
    this.timeoutMicros = timeoutMicros;
    this.random = random;
    this.output = output;
    term = has(Bug.FORGETS_TERM) ? 0 : stored.getInt("term");
    votedFor = has(Bug.FORGETS_VOTE) ? "" : stored.getString("votedFor", "");
    if (!stored.isEmpty() && !has(Bug.FORGETS_LOG)) {
      log.addAll(Json.objects(stored, "log"));
      snapshot = stored.getObject("snapshot");
    }
    if (has(Bug.FORGETS_LAST_ENTRY) && !log.isEmpty()) {
      log.removeLast();
    }
    loadSnapshot();
  }

  JsonObject stored() {
    boolean losesVote =
        (has(Bug.FORGETS_OWN_VOTE) && votedFor.equals(id)) || unsavedVoteTerm == term;
    return JsonData.of("term", term)
        .and("votedFor", losesVote ? "" : votedFor)
        .and("log", new JsonArray(logBeforeConflict == null ? log : logBeforeConflict))
        .and("snapshot", snapshot);
  }

  /// The time at which [#tick] has work.
  long dueMicros() {
    return role == NodeRole.LEADER ? Math.min(heartbeatMicros, electionMicros) : electionMicros;
  }

  void tick(long micros) {
    now = micros;
    if (now >= electionMicros) {
      resetTimer();
      boolean givesUp = role == NodeRole.CANDIDATE && has(Bug.CANDIDATE_NEVER_RETRIES);
      if (role != NodeRole.LEADER && !has(Bug.NEVER_CAMPAIGNS) && !givesUp) {
        campaign(has(Trait.PRE_VOTE));
      } else if ((has(Trait.STICKY_LEADER) && answering.size() + 1 < majority())
          || (has(Trait.STEPS_DOWN_EARLY) && !peers.isEmpty())) {
        stepDown();
      }
      answering.clear();
    }
    if (role == NodeRole.LEADER && now >= heartbeatMicros) {
      long pause = timeoutMicros / (has(Trait.STEPS_DOWN_EARLY) ? 2 : 5);
      heartbeatMicros = has(Bug.SENDS_ONE_HEARTBEAT) ? Long.MAX_VALUE : now + pause;
      // The missing minimum does harm only with heartbeats that leave entries out.
      if (has(Trait.EMPTY_HEARTBEATS) || commitsWithoutMinimum()) {
        peers.forEach(peer -> replicate(peer, 0));
      }
      peers.forEach(this::sendHeartbeat);
    }
  }

  private void sendHeartbeat(String peer) {
    if (has(Trait.SEPARATE_HEARTBEATS) && matchIndex.get(peer) == lastIndex()) {
      send(peer, JsonData.of("type", "heartbeat").and("leader_commit", commitIndex));
    } else {
      replicate(peer);
    }
  }

  void receive(String line, long micros) {
    now = micros;
    JsonObject message = Json.object(line);
    String from = message.getString("src");
    JsonObject body = message.getObject("body");
    if (body.getString("type").equals("init")) {
      id = body.getString("node_id");
      peers = Json.texts(body, "node_ids").stream().filter(it -> !it.equals(id)).toList();
      resetTimer();
      answer(from, body, JsonData.of("type", "init_ok"));
      if (base() > 0 && !has(Bug.FORGETS_SNAPSHOT)) {
        report(JsonData.of("type", "snapshot_loaded").and("index", base()));
      }
    } else if (from.equals("c0")) {
      onAdapter(body.getString("type"));
    } else if (from.startsWith("c")) {
      onClient(from, body);
    } else {
      onPeer(from, spelling.read(body));
    }
  }

  private void onAdapter(String type) {
    isSnapshotRequested |= type.equals("snapshot");
    if (type.equals("state")) {
      report(
          JsonData.of("type", "state")
              .and("term", term)
              .and("is_leader", role == NodeRole.LEADER && !has(Bug.GET_STATE_HIDES_LEADER)));
    }
  }

  private void onPeer(String from, JsonObject body) {
    String type = body.getString("type");
    int theirs = body.getInt("term");
    hasSaved = false;
    if (has(Bug.ANY_MESSAGE_RESETS_TIMER)
        || (has(Bug.OLD_LEADER_RESETS_TIMER) && type.equals("append_entries"))) {
      resetTimer();
    }
    boolean isOld = theirs < term && !type.endsWith("_res");
    // With PreVote or a sticky leader, only a refusal tells a leader of a higher term.
    if ((type.equals("request_vote") && has(Trait.STICKY_LEADER) && hasLeader())
        || (isOld
            && has(Trait.IGNORES_OLD_REQUESTS)
            && !has(Trait.PRE_VOTE)
            && !has(Trait.STICKY_LEADER))) {
      return;
    }
    if (has(Bug.SAVES_VOTE_ONLY_WITH_NEW_TERM)
        && type.equals("request_vote")
        && theirs == term
        && votedFor.isEmpty()) {
      unsavedVoteTerm = term;
    }
    boolean isFutureTerm =
        type.equals("pre_vote") || (type.equals("pre_vote_res") && body.getBoolean("vote_granted"));
    if ((theirs > term && !isFutureTerm)
        || (isOld && type.equals("append_entries") && has(Bug.TERM_GOES_BACK))) {
      term = theirs;
      votedFor = "";
      if (has(Trait.NEW_TERM_RESETS_TIMER)) {
        resetTimer();
      }
      if (role == NodeRole.LEADER
          && has(Bug.LEADS_ON_IN_NEW_TERM)
          && type.equals("append_entries")) {
        return;
      }
      stepDown();
    }
    switch (type) {
      case "pre_vote" -> {
        boolean grants = theirs > term && !hasLeader() && isUpToDate(body);
        reply(from, body, JsonData.of("vote_granted", grants).and("term", grants ? theirs : term));
      }
      case "request_vote" -> onRequestVote(from, body);
      case "pre_vote_res" -> onVote(from, body, NodeRole.PRE_CANDIDATE, term + 1);
      case "request_vote_res" ->
          onVote(from, body, NodeRole.CANDIDATE, has(Bug.COUNTS_OLD_VOTES) ? theirs : term);
      case "append_entries", "install_snapshot" -> reply(from, body, onLeader(from, body));
      case "heartbeat" -> reply(from, body, onHeartbeat(from, body));
      default -> onConfirmation(from, body);
    }
  }

  private void campaign(boolean isPreVote) {
    role = isPreVote ? NodeRole.PRE_CANDIDATE : NodeRole.CANDIDATE;
    leader = "";
    if (!isPreVote) {
      term += has(Trait.SKIPS_TERMS) ? 2 : 1;
      votedFor = has(Bug.NO_OWN_VOTE) ? "" : id;
      resetTimer();
    }
    votes.clear();
    for (String peer : peers) {
      send(
          peer,
          JsonData.of("type", isPreVote ? "pre_vote" : "request_vote")
              .and("term", isPreVote ? term + 1 : term)
              .and("last_log_index", lastIndex())
              .and("last_log_term", has(Bug.NAMES_CURRENT_TERM) ? term : termAt(lastIndex())));
    }
    count(id);
  }

  private void onRequestVote(String from, JsonObject body) {
    boolean isFree = votedFor.isEmpty() || votedFor.equals(from) || has(Bug.SECOND_VOTE);
    boolean grants = body.getInt("term") == term && isFree && isUpToDate(body);
    if (grants) {
      hasSaved = !votedFor.equals(from) && !has(Bug.SAVES_VOTE_AFTER_REPLY);
      votedFor = from;
      resetTimer();
    }
    reply(from, body, JsonData.of("vote_granted", grants));
  }

  private boolean isUpToDate(JsonObject body) {
    int terms =
        has(Bug.COMPARES_ONLY_LENGTH) ? 0 : body.getInt("last_log_term") - termAt(lastIndex());
    int lengths =
        has(Bug.COMPARES_ONLY_LAST_TERM) ? 0 : body.getInt("last_log_index") - lastIndex();
    return terms > 0 || (terms == 0 && lengths >= 0) || has(Bug.IGNORES_LOG_OF_CANDIDATE);
  }

  private void onVote(String from, JsonObject body, NodeRole asking, int askedTerm) {
    if (role == asking
        && body.getInt("term") == askedTerm
        && body.getBoolean("vote_granted")
        && (!votes.contains(from) || has(Bug.COUNTS_VOTE_TWICE))) {
      count(from);
    }
  }

  private void count(String voter) {
    votes.add(voter);
    if (votes.size() < majority() - (has(Bug.SMALL_MAJORITY) ? 1 : 0)) {
      return;
    }
    if (role == NodeRole.PRE_CANDIDATE) {
      campaign(false);
      return;
    }
    role = NodeRole.LEADER;
    if (has(Bug.LEADER_DROPS_UNCOMMITTED)) {
      truncateAfter(commitIndex);
    }
    for (String peer : peers) {
      nextIndex.put(
          peer, has(Trait.REPEATS_LAST_ENTRY) ? Math.max(1, lastIndex()) : lastIndex() + 1);
      matchIndex.merge(peer, 0, has(Bug.KEEPS_MATCH_INDEX) ? Math::max : Math::min);
    }
    if (has(Trait.NO_OP)) {
      log.add(JsonData.of("term", term));
    }
    resetTimer();
    heartbeatMicros = now;
  }

  private void stepDown() {
    if (role == NodeRole.LEADER && has(Bug.REFUSES_OPEN_REQUESTS)) {
      log.subList(commitIndex - base(), log.size()).stream()
          .filter(it -> it.has("op"))
          .forEach(it -> answer(it.getString("client"), it.getObject("op"), SampleStore.error(11)));
    }
    role = NodeRole.FOLLOWER;
    leader = "";
  }

  private JsonData onLeader(String from, JsonObject body) {
    boolean isOld = body.getInt("term") < term && !has(Bug.ACCEPTS_OLD_TERM);
    JsonData result = JsonData.of("success", false).and("retry_at", lastIndex() + 1);
    if (!isOld) {
      follow(from);
      result = body.getString("type").equals("append_entries") ? append(body) : install(body);
    }
    JsonData reply = has(Trait.UNUSED_OK) ? JsonData.of("ok", false) : JsonData.of("term", term);
    reply.putAll(result);
    return reply;
  }

  private JsonData onHeartbeat(String from, JsonObject body) {
    if (body.getInt("term") == term) {
      follow(from);
      commit(body.getInt("leader_commit"));
    }
    return JsonData.of("term", term);
  }

  private void follow(String newLeader) {
    boolean yields = role == NodeRole.CANDIDATE;
    if (has(Bug.HEARTBEAT_CLEARS_VOTE) || (yields && has(Bug.YIELDING_CLEARS_VOTE))) {
      votedFor = "";
    } else if (has(Trait.VOTES_FOR_LEADER)) {
      votedFor = newLeader;
    }
    stepDown();
    leader = newLeader;
    leaderSeenMicros = now;
    if (!has(Bug.HEARTBEAT_KEEPS_TIMER)) {
      resetTimer();
    }
  }

  private JsonData append(JsonObject body) {
    int index = body.getInt("prev_log_index");
    if (index < base()) {
      int end = index + body.getArray("entries", new JsonArray()).size();
      if (has(Bug.APPENDS_COMPACTED_ENTRIES)
          && index < end
          && end < base()
          && lastIndex() == base()) {
        hasBrokenLog = true;
      }
      return JsonData.of("success", true)
          .and("match_index", has(Bug.CONFIRMS_BEFORE_SNAPSHOT) ? end : base());
    }
    boolean matches =
        !hasBrokenLog
            && index <= lastIndex()
            && (termAt(index) == body.getInt("prev_log_term")
                || has(Bug.IGNORES_TERM_OF_PREDECESSOR));
    if (!matches && !has(Bug.IGNORES_PREDECESSOR)) {
      return JsonData.of("success", false)
          .and("retry_at", has(Trait.QUICK_REJECTION) ? commitIndex + 1 : index);
    }
    if (has(Bug.ALWAYS_TRUNCATES)) {
      truncateAfter(index);
    }
    List<JsonObject> before = has(Bug.FORGETS_REPLACED_ENTRIES) ? List.copyOf(log) : null;
    boolean hasConflict = false;
    for (Object each : body.getArray("entries", new JsonArray())) {
      JsonObject entry = (JsonObject) each;
      if (++index > lastIndex() || termAt(index) != entry.getInt("term")) {
        hasConflict |= index <= lastIndex();
        logBeforeConflict = hasConflict ? before : null;
        truncateAfter(index - 1);
        log.add(entry);
        hasSaved = !has(Bug.SAVES_ENTRIES_AFTER_REPLY);
      }
    }
    commit(
        Math.min(
            body.getInt("leader_commit"),
            commitsWithoutMinimum() ? lastIndex() : Math.min(index, lastIndex())));
    return JsonData.of("success", true)
        .and("match_index", has(Bug.CONFIRMS_WHOLE_LOG) ? lastIndex() : index);
  }

  private boolean commitsWithoutMinimum() {
    return has(Bug.COMMITS_WITHOUT_MINIMUM) || has(Bug.APPLIES_REPLACED_ENTRY);
  }

  private JsonData install(JsonObject body) {
    int index = body.getInt("included");
    boolean lacksIt =
        index > commitIndex
            && (index > lastIndex() || termAt(index) != body.getInt("included_term"));
    if (lacksIt || (has(Bug.INSTALLS_OLD_SNAPSHOT) && index > base())) {
      log.subList(
              0,
              has(Bug.SNAPSHOT_KEEPS_CONFLICTS) ? Math.min(log.size(), index - base()) : log.size())
          .clear();
      snapshot =
          JsonData.of("included", index)
              .and("included_term", body.get("included_term"))
              .and("state", body.get("state"));
      loadSnapshot();
      report(
          JsonData.of("type", "snapshot_installed")
              .and("index", index)
              .and("data_index", state.getInt("index")));
    } else if (has(Bug.SNAPSHOT_CLEARS_LOG)) {
      truncateAfter(Math.max(index, commitIndex));
    }
    return JsonData.of("success", true).and("match_index", index);
  }

  private void loadSnapshot() {
    commitIndex = base();
    state = new JsonObject(snapshot.getObject("state"));
  }

  private void replicate(String peer) {
    replicate(peer, has(Trait.ONE_ENTRY_AT_A_TIME) ? 1 : lastIndex());
  }

  private void replicate(String peer, int entriesMax) {
    int previous = Math.min(nextIndex.get(peer) - 1, lastIndex());
    if (previous < base()) {
      JsonData request = JsonData.of("type", "install_snapshot");
      request.putAll(snapshot);
      if (has(Bug.SENDS_SNAPSHOT_WITH_COMMIT_INDEX)) {
        request.and("included", commitIndex).and("included_term", termAt(commitIndex));
      }
      if (withholdsSnapshot()) {
        nextIndex.put(peer, base() + 1);
        replicate(peer, entriesMax);
      } else {
        send(peer, request);
      }
      return;
    }
    int last = Math.min(previous + entriesMax, lastIndex());
    send(
        peer,
        JsonData.of("type", "append_entries")
            .and("prev_log_index", previous)
            .and("prev_log_term", termAt(previous))
            .and("entries", log.subList(previous - base(), last - base()))
            .and("leader_commit", commitIndex));
    if (has(Trait.PIPELINING)) {
      nextIndex.put(peer, last + 1);
    }
  }

  private boolean withholdsSnapshot() {
    return has(Bug.NEVER_SENDS_SNAPSHOT)
        || (has(Bug.SENDS_NO_SNAPSHOT_WITH_EMPTY_LOG) && log.isEmpty());
  }

  private void onConfirmation(String from, JsonObject body) {
    if (role != NodeRole.LEADER
        || (body.getInt("term") != term && !has(Bug.BELIEVES_OLD_CONFIRMATION))) {
      return;
    }
    answering.add(from);
    if (has(Trait.STEPS_DOWN_EARLY)
        && (has(Trait.NO_IN_REPLY_TO) || answered.add(body.getInt("in_reply_to")))) {
      electionMicros = now + timeoutMicros;
    }
    String type = body.getString("type");
    if (type.equals("heartbeat_res")
        || (type.equals("install_snapshot_res") && has(Bug.REPEATS_SNAPSHOT))) {
      return;
    }
    int next = nextIndex.get(from);
    int match = matchIndex.get(from);
    if (body.getBoolean("success")) {
      matchIndex.merge(
          from, has(Bug.MATCHES_WHOLE_LOG) ? lastIndex() : body.getInt("match_index"), Math::max);
      nextIndex.merge(from, body.getInt("match_index") + 1, Math::max);
      advanceCommit();
    } else if (!has(Bug.KEEPS_NEXT_INDEX)) {
      nextIndex.put(from, Math.max(match + 1, Math.min(next, body.getInt("retry_at"))));
    }
    boolean isStuck = withholdsSnapshot() && nextIndex.get(from) <= base();
    boolean hasNews = nextIndex.get(from) != next || matchIndex.get(from) != match;
    if (hasNews && nextIndex.get(from) <= lastIndex() && !has(Trait.LAZY) && !isStuck) {
      replicate(from);
    }
  }

  private void advanceCommit() {
    for (int index = lastIndex(); index > commitIndex && !has(Bug.NEVER_COMMITS); index--) {
      int wanted = index;
      long copies = 1 + matchIndex.values().stream().filter(it -> it >= wanted).count();
      int needed = has(Bug.COMMITS_ONLY_WITH_ALL) ? peers.size() + 1 : majority();
      if (copies >= needed - (has(Bug.COMMITS_WITH_MINORITY) ? 1 : 0)
          && (termAt(has(Bug.CHECKS_TERM_OF_LAST_ENTRY) ? lastIndex() : index) == term
              || has(Bug.COMMITS_OLD_TERM)
              || (has(Bug.COMMITS_OLD_TERM_WITH_ONE_COPY)
                  && matchIndex.values().stream()
                      .anyMatch(it -> it >= base() && termAt(it) == term)))) {
        commit(index);
      }
    }
  }

  private void commit(int index) {
    boolean hasApplied = commitIndex < index;
    while (commitIndex < index) {
      JsonObject entry = log.get(commitIndex++ - base());
      JsonData result =
          entry.has("op") ? SampleStore.apply(entry.getObject("op"), state, choices) : null;
      JsonData applied =
          JsonData.of("type", "applied")
              .and("index", commitIndex)
              .and("command", entry.getString("client", ""));
      boolean isRepeated = has(Bug.APPLIES_ENTRY_TWICE) && entry.getInt("term") < term;
      Collections.nCopies(isRepeated ? 2 : 1, applied).forEach(this::report);
      if (result != null && role == NodeRole.LEADER) {
        answer(entry.getString("client"), entry.getObject("op"), result);
      }
    }
    boolean isDue = has(Trait.SNAPSHOTS) && commitIndex - base() >= 15;
    if (isDue || (isSnapshotRequested && hasApplied)) {
      isSnapshotRequested = false;
      state.put("index", commitIndex);
      JsonObject taken =
          JsonData.of("included", commitIndex)
              .and("included_term", termAt(commitIndex))
              .and("state", new JsonObject(state));
      log.subList(0, commitIndex - base()).clear();
      snapshot = taken;
      report(JsonData.of("type", "snapshot_taken").and("index", commitIndex));
    }
  }

  private void onClient(String client, JsonObject op) {
    String type = op.getString("type");
    if (role != NodeRole.LEADER && has(Trait.FORWARDS) && !leader.isEmpty()) {
      print(client, leader, op);
    } else if (role != NodeRole.LEADER) {
      answer(client, op, SampleStore.error(11));
    } else if (type.equals("read") && has(Bug.READS_LOCALLY)) {
      answer(client, op, SampleStore.apply(op, state, choices));
    } else {
      log.add(JsonData.of("term", term).and("op", op).and("client", client));
      if (type.equals("write") && has(Bug.ANSWERS_BEFORE_COMMIT)) {
        answer(client, op, JsonData.of("type", "write_ok"));
      }
      if (!has(Trait.LAZY)) {
        peers.forEach(this::replicate);
      }
      advanceCommit();
    }
  }

  private int base() {
    return snapshot.getInt("included");
  }

  private int lastIndex() {
    return base() + log.size();
  }

  private int termAt(int index) {
    return index == base()
        ? snapshot.getInt("included_term")
        : log.get(index - base() - 1).getInt("term");
  }

  private void truncateAfter(int index) {
    log.subList(Math.min(index - base(), log.size()), log.size()).clear();
  }

  private int majority() {
    return (peers.size() + 1) / 2 + 1;
  }

  private boolean hasLeader() {
    return role == NodeRole.LEADER || (!leader.isEmpty() && now - leaderSeenMicros < timeoutMicros);
  }

  private void resetTimer() {
    electionMicros = now + timeoutMicros + random.nextLong(timeoutMicros);
  }

  private boolean has(Enum<?> choice) {
    return choices.contains(choice);
  }

  private void report(JsonData body) {
    if (has(Kind.LAB)) {
      print(id, "c0", body);
    }
  }

  private void reply(String to, JsonObject request, JsonData body) {
    if (has(Kind.LAB) && !hasSaved) {
      body.put("persister", "unchanged");
    }
    send(
        to,
        body.and("type", request.get("type") + "_res").and("in_reply_to", request.get("msg_id")));
  }

  private void send(String to, JsonData body) {
    body.putIfAbsent("term", term);
    print(id, to, spelling.write(body.and("msg_id", ++messages)));
  }

  private void answer(String client, JsonObject request, JsonData body) {
    print(id, client, body.and("in_reply_to", request.get("msg_id")));
  }

  private void print(String from, String to, JsonObject body) {
    if (has(Bug.HANGS_AFTER_FIRST_ENTRY) && id.equals("n2") && commitIndex > 0) {
      return;
    }
    output.accept(JsonWriter.string(JsonData.of("src", from).and("dest", to).and("body", body)));
  }
}
