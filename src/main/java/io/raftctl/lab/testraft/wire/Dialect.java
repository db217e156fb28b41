package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import io.raftctl.lab.testraft.wire.Rpc.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Learns from the messages of a program how it writes the RPCs, and reads them.
///
/// The fields decide the kind of a message. The name of its type decides only if a program leaves
/// out fields that are zero. Later messages explain earlier ones, so a run reads its first messages
/// twice.
public final class Dialect {
  private static final Pattern REPLY =
      Pattern.compile("reply|resp|result|reject|fail|success|(ok|res|ack)$");
  private static final Pattern PRE_VOTE = Pattern.compile("pre(request)?(vote|elect)");
  private static final String END = "(req|request|args|rpc)?$";
  private static final Pattern VOTE =
      Pattern.compile("((request|pre)votes?|vote(?=req)|^msgvote)" + END);
  private static final Pattern APPEND =
      Pattern.compile("(heartbeat|^append|appendentr(y|ies))" + END);

  /// The program's type for each kind of RPC that it has sent.
  private final Map<Kind, String> types = new EnumMap<>(Kind.class);

  private final FieldNames names;
  private final UnknownFields unknownFields = new UnknownFields();
  private final Map<Field, String> ambiguous = new EnumMap<>(Field.class);
  private final Map<String, Set<Field>> fieldsByType = new HashMap<>();

  /// The forms of the requests for votes whose names do not say that they are pre-votes.
  private final LinkedHashSet<String> voteForms = new LinkedHashSet<>();

  private String guessedPreVote = "";
  private InferredFields inferred;

  /// Whether a request has named an entry 0. A missing `prevLogIndex` then means "none", not 0.
  private boolean hasEntryZero;

  /// Whether any entry has had a term, and whether one after the dummy entry has had none.
  private boolean hasEntryTerms;

  private boolean hasEntryWithoutTerm;

  /// The kinds of replies that have come with `in_reply_to`, and those that have come without it.
  private final Set<Kind> pairedReplies = EnumSet.noneOf(Kind.class);

  private final Set<Kind> unpairedReplies = EnumSet.noneOf(Kind.class);

  public Dialect(FieldNames names) {
    this.names = names;
    this.inferred = new InferredFields(names);
  }

  public Map<Kind, String> types() {
    return Collections.unmodifiableMap(types);
  }

  public FieldNames names() {
    return names;
  }

  public UnknownFields unknownFields() {
    return unknownFields;
  }

  /// The reason why the messages can be read in two ways; empty if there is none.
  public Optional<String> ambiguity() {
    if (hasEntryTerms && hasEntryWithoutTerm) {
      return Optional.of("some entries have no term, so they may be markers instead of entries");
    }
    if (!Collections.disjoint(pairedReplies, unpairedReplies)) {
      return Optional.of("requests get both a reply and an answer in a call of its own");
    }
    return ambiguous.entrySet().stream()
        .findFirst()
        .map(field ->
            "%s could be the field %s, so choose one with --names"
                .formatted(field.getKey().title, Packet.excerpt(field.getValue())));
  }

  /// Replaces the inferred fields by those that these packets show. They have to be read again.
  public void infer(List<Packet> packets) {
    inferred = new FieldInference(packets, names).run();
    types.clear();
    fieldsByType.clear();
    hasEntryWithoutTerm = false;
  }

  /// Whether a field of Figure 2 is still unknown, or is only inferred.
  public boolean needsInference() {
    return !unknownFields.hasAll() || !inferred.lines().isEmpty();
  }

  /// The inferred fields, as lines for `--names`.
  public List<String> inferredNames() {
    return inferred.lines();
  }

  /// Whether an inferred status has more values than Figure 2 explains.
  public boolean hasUnclearStatus() {
    return inferred.hasUnclearStatus();
  }

  public boolean knows(Kind... kinds) {
    return types.keySet().containsAll(List.of(kinds));
  }

  /// If the first election had two forms of requests, takes the first form for a pre-vote.
  public void endFirstElection() {
    if (voteForms.size() > 1 && !knows(Kind.PRE_VOTE)) {
      guessedPreVote = voteForms.getFirst();
      types.clear();
    }
  }

  public boolean hasGuessedPreVote() {
    return !guessedPreVote.isEmpty();
  }

  /// The entries of a message, as JSON values.
  public List<?> entries(Packet packet) {
    return inferred.read(packet.body()).entries();
  }

  public Rpc read(JsonObject body) {
    Fields fields = inferred.read(body);
    Set<Field> usual = fieldsByType.computeIfAbsent(fields.type, _ -> new LinkedHashSet<>());
    usual.addAll(fields.values.keySet());
    boolean hasInReplyTo = body.getLong("in_reply_to") > 0;
    Kind kind = kind(fields, usual, hasInReplyTo);
    if (kind != Kind.OTHER) {
      types.putIfAbsent(kind, fields.type);
      if (kind == Kind.VOTE_REPLY || kind == Kind.APPEND_REPLY) {
        (hasInReplyTo ? pairedReplies : unpairedReplies).add(kind);
      }
      fields.ambiguous.forEach(ambiguous::putIfAbsent);
      ambiguous.remove(Field.ENTRY_TERM); // Only entries have this field.
    }
    if (!Fields.OF_CLIENT.matcher(fields.type).matches()) {
      Object entry = fields.entries().isEmpty() ? "" : fields.entries().getFirst();
      JsonObject first = entry instanceof JsonObject object ? object : new JsonObject();
      unknownFields.add(body, fields, new Fields(first, names));
    }
    return new Rpc(
        kind,
        fields.term(Field.TERM),
        log(kind, fields, usual),
        fields.number(Field.COMMIT, Rpc.NO_INDEX),
        fields.isTrue(fields.has(Field.GRANTED) ? Field.GRANTED : Field.SUCCESS),
        fields.number(Field.MATCH_INDEX, Rpc.NO_INDEX),
        carriesSnapshot(fields, hasInReplyTo));
  }

  private static boolean carriesSnapshot(Fields fields, boolean hasInReplyTo) {
    String type = FieldNames.plain(fields.type);
    boolean isReply = hasInReplyTo || REPLY.matcher(type).find();
    return (fields.hasSnapshot && fields.has(Field.PREVIOUS_INDEX))
        || (!isReply && (fields.hasSnapshot || type.contains("snap")));
  }

  /// @param usual the fields that any message of this type has had
  private Kind kind(Fields fields, Set<Field> usual, boolean hasInReplyTo) {
    String type = FieldNames.plain(fields.type);
    boolean isPreVote = fields.isTrue(Field.PRE_VOTE) || PRE_VOTE.matcher(type).find();
    if (Fields.OF_CLIENT.matcher(fields.type).matches() || type.contains("snap")) {
      return Kind.OTHER;
    }
    boolean isResponse =
        hasInReplyTo
            && !fields.has(Field.PREVIOUS_TERM)
            && !fields.has(Field.ENTRIES)
            && !fields.has(Field.LAST_TERM);
    if (fields.isAnswer() || isResponse || REPLY.matcher(type).find()) {
      return reply(fields, usual, isPreVote ? Kind.PRE_VOTE_REPLY : Kind.VOTE_REPLY);
    }
    if (showsLog(fields, usual) || (APPEND.matcher(type).find() && !fields.hasSnapshot)) {
      return fields.term(Field.TERM) > 0 ? Kind.APPEND : Kind.OTHER;
    }
    // A snapshot may have the same fields as a request for a vote, but follows the first election.
    boolean isOfElection = !knows(Kind.APPEND) || types.containsValue(fields.type);
    boolean hasLast = fields.has(Field.LAST_INDEX) && fields.has(Field.LAST_TERM);
    if (!VOTE.matcher(type).find() && !(hasLast && isOfElection && !fields.hasSnapshot)) {
      return Kind.OTHER;
    }
    if (isPreVote || guessedPreVote.equals(type + fields.flags)) {
      return Kind.PRE_VOTE;
    }
    voteForms.add(type + fields.flags);
    return usual.contains(Field.TERM) ? Kind.VOTE : Kind.OTHER;
  }

  /// Many kinds of replies have the field `success`. Unless their names tell them apart, the first
  /// kind before any leader is the vote, and the first one after it answers AppendEntries.
  private Kind reply(Fields fields, Set<Field> usual, Kind vote) {
    String type = FieldNames.plain(fields.type);
    Set<Field> present = fields.isAnswer() ? fields.values.keySet() : usual;
    if (present.contains(Field.GRANTED) || !present.contains(Field.SUCCESS)) {
      return present.contains(Field.GRANTED)
          ? vote
          : type.contains("heartbeat") ? Kind.HEARTBEAT_REPLY : Kind.OTHER;
    }
    boolean isElection = knows(Kind.VOTE) && !knows(Kind.APPEND);
    String ofVotes = types.getOrDefault(Kind.VOTE_REPLY, isElection ? fields.type : "");
    if (type.contains("vote") || (fields.type.equals(ofVotes) && !usual.contains(Field.GRANTED))) {
      return vote;
    }
    boolean isNamed = type.contains("append") || type.contains("heartbeat");
    boolean isFirst = fields.type.equals(types.getOrDefault(Kind.APPEND_REPLY, fields.type));
    return knows(Kind.APPEND) && (isNamed || isFirst) ? Kind.APPEND_REPLY : Kind.OTHER;
  }

  private static boolean showsLog(Fields fields, Set<Field> usual) {
    return fields.has(Field.PREVIOUS_INDEX)
        ? usual.contains(Field.ENTRIES) || fields.has(Field.COMMIT)
        : usual.contains(Field.PREVIOUS_INDEX) && fields.has(Field.ENTRIES);
  }

  private List<Position> log(Kind kind, Fields fields, Set<Field> usual) {
    List<Position> log = new ArrayList<>();
    boolean isCampaign = kind == Kind.VOTE || kind == Kind.PRE_VOTE;
    if (isCampaign && usual.contains(Field.LAST_INDEX) && usual.contains(Field.LAST_TERM)) {
      log.add(new Position(fields.term(Field.LAST_TERM), fields.number(Field.LAST_INDEX, 0)));
    } else if (kind == Kind.APPEND && showsLog(fields, usual)) {
      hasEntryZero |=
          fields.number(Field.PREVIOUS_INDEX, 1) == 0 && fields.term(Field.PREVIOUS_TERM) > 0;
      long previous = fields.number(Field.PREVIOUS_INDEX, hasEntryZero ? -1 : 0);
      log.add(new Position(fields.term(Field.PREVIOUS_TERM), previous));
      fields
          .entries()
          .forEach(entry -> log.add(new Position(fields.termOf(entry), previous + log.size())));
      for (Position entry : log.subList(1, log.size())) {
        hasEntryTerms |= entry.term() > 0;
        hasEntryWithoutTerm |= entry.term() == 0 && entry.index() > 1;
      }
    }
    return log;
  }
}
