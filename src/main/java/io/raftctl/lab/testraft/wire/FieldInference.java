package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Finds the fields of Figure 2 by their behaviour in a healthy run, where their names do not tell.
/// Each step uses the results of the earlier ones. If several fields behave alike, none is chosen
/// unless its name decides.
final class FieldInference {
  /// In a healthy run, the status of a reply means yes at least this often.
  private static final int YES_PERCENT_MIN = 75;

  private record Message(Packet packet, Fields fields) {
    long term() {
      return fields.term(Field.TERM);
    }

    long previous() {
      return fields.number(Field.PREVIOUS_INDEX, Rpc.NO_INDEX);
    }

    Object value(String name) {
      return fields.unknown.getOrDefault(name, "");
    }

    long number(String name) {
      return value(name) instanceof Number number ? number.longValue() : Rpc.NO_INDEX;
    }
  }

  private record Exchange(Message request, Message reply) {}

  /// An entry in the request that has first carried it.
  private record Entry(Object json, Message request, int position) {
    long index() {
      return request.previous() + 1 + position;
    }
  }

  private final List<Packet> packets;
  private final FieldNames names;
  private final InferredFields inferred;
  private List<Message> all = List.of();
  private List<Message> votes = List.of();
  private List<Message> appends = List.of();

  FieldInference(List<Packet> packets, FieldNames names) {
    this.packets = packets;
    this.names = names;
    this.inferred = new InferredFields(names);
  }

  InferredFields run() {
    read();
    infer(Field.TERM, votes, name -> votes.stream().allMatch(vote -> vote.number(name) > 0));
    infer(
        Field.TERM,
        appends,
        name -> appends.stream().allMatch(append -> hasCampaigned(append, append.number(name))));
    infer(
        Field.ENTRIES,
        appends,
        name ->
            appends.stream()
                .anyMatch(it -> it.value(name) instanceof List<?> list && !list.isEmpty()));
    inferAnswer(Field.GRANTED, exchanges(votes), this::isOfUncontestedWinner);
    inferAnswer(Field.SUCCESS, exchanges(appends), this::isNeverRepeated);
    if (entries().size() > 2) {
      inferLog();
    }
    return inferred;
  }

  private void read() {
    all =
        packets.stream().map(packet -> new Message(packet, inferred.read(packet.body()))).toList();
    votes = requests(MessageMatcher.VOTE, "(?!.*pre).*vote.*");
    appends = requests(MessageMatcher.APPEND, ".*(append|heartbeat).*");
  }

  private List<Message> requests(MessageMatcher kind, String typePattern) {
    return all.stream()
        .filter(it -> it.packet.inReplyTo() == 0)
        .filter(it ->
            it.packet.is(kind)
                || (it.packet.is(MessageMatcher.OTHER)
                    && FieldNames.plain(it.fields.type).matches(typePattern)))
        .toList();
  }

  private boolean hasCampaigned(Message sender, long term) {
    return votes.stream()
        .anyMatch(vote -> vote.term() == term && vote.packet.from().equals(sender.packet.from()));
  }

  private void inferLog() {
    infer(Field.PREVIOUS_INDEX, appends, this::numbersEntries);
    List<Entry> entries = entries();
    if (entries.getFirst().request.previous() == Rpc.NO_INDEX) {
      return;
    }
    inferEntryTerm(entries);
    Map<Long, Set<Long>> terms = new HashMap<>();
    entries.forEach(entry ->
        terms.computeIfAbsent(entry.index(), _ -> new HashSet<>()).add(entry.request.term()));
    infer(
        Field.PREVIOUS_TERM,
        appends,
        name ->
            appends.stream()
                .allMatch(it ->
                    terms
                        .getOrDefault(it.previous(), Set.of(it.number(name)))
                        .contains(it.number(name))));
    infer(
        Field.COMMIT,
        appends,
        name ->
            appends.getLast().number(name) == entries.getLast().index()
                && entries.stream().allMatch(entry -> entry.request.number(name) < entry.index()));
    if (!votes.isEmpty()) {
      Message vote = votes.getLast();
      entries.reversed().stream()
          .filter(entry -> entry.request.term() < vote.term())
          .findFirst()
          .ifPresent(last -> {
            infer(Field.LAST_TERM, votes, name -> vote.number(name) == last.request.term());
            infer(Field.LAST_INDEX, votes, name -> vote.number(name) == last.index());
          });
    }
  }

  private List<Entry> entries() {
    Map<Object, Entry> firsts = new LinkedHashMap<>();
    for (Message append : appends) {
      List<?> entries = append.fields.entries();
      for (int i = 0; i < entries.size(); i++) {
        firsts.putIfAbsent(entries.get(i), new Entry(entries.get(i), append, i));
      }
    }
    return List.copyOf(firsts.values());
  }

  /// Whether this field gives the entries consecutive indexes, and each the same one in all
  /// requests. Only the entry of a later term may use an index again.
  private boolean numbersEntries(String name) {
    Map<Object, Long> indexes = new HashMap<>();
    Set<Position> used = new HashSet<>();
    for (Message append : appends) {
      long index = append.number(name);
      for (Object entry : append.fields.entries()) {
        index++;
        Long earlier = indexes.putIfAbsent(entry, index);
        if (earlier == null ? !used.add(new Position(append.term(), index)) : earlier != index) {
          return false;
        }
      }
    }
    TreeSet<Long> sorted = new TreeSet<>(indexes.values());
    return sorted.last() - sorted.first() + 1 == sorted.size();
  }

  private void inferEntryTerm(List<Entry> entries) {
    Entry first = entries.getFirst();
    if (first.request.fields.termOf(first.json) == 0 && first.json instanceof JsonObject sample) {
      List<String> fitting =
          sample.keySet().stream()
              .filter(name ->
                  entries.stream()
                      .allMatch(it ->
                          it.json instanceof JsonObject json
                              && json.getLong(name) == it.request.term()))
              .toList();
      choose(Field.ENTRY_TERM, fitting)
          .ifPresent(name -> add(Field.ENTRY_TERM, name, Set.of(), appends));
    }
  }

  private List<Exchange> exchanges(List<Message> requests) {
    Map<String, Message> byId = new HashMap<>();
    requests.forEach(
        request -> byId.put(request.packet.from() + " " + request.packet.id(), request));
    return all.stream()
        .filter(reply -> reply.packet.inReplyTo() > 0)
        .flatMap(reply ->
            Stream.ofNullable(byId.get(reply.packet.to() + " " + reply.packet.inReplyTo()))
                .map(request -> new Exchange(request, reply)))
        .toList();
  }

  /// A voter that no rival has asked before has voted for the winner, while all logs are alike.
  private boolean isOfUncontestedWinner(Exchange vote) {
    Packet request = vote.request.packet;
    return appends.stream()
            .anyMatch(
                it -> it.term() == vote.request.term() && it.packet.from().equals(request.from()))
        && votes.stream()
            .noneMatch(it ->
                it.term() == vote.request.term()
                    && !it.packet.from().equals(request.from())
                    && it.packet.micros() < vote.reply.packet.micros());
  }

  /// A leader that sends only heartbeats or new entries afterwards has got no refusal.
  private boolean isNeverRepeated(Exchange append) {
    List<Object> sent = new ArrayList<>();
    int later = 0;
    for (Message other : appends) {
      if (other.packet.micros() < append.reply.packet.micros()) {
        sent.addAll(other.fields.entries());
      } else if (other.term() == append.request.term()
          && other.packet.to().equals(append.reply.packet.from())) {
        if (!Collections.disjoint(sent, other.fields.entries())) {
          return false;
        }
        later++;
      }
    }
    return later > 0;
  }

  /// The answer is the field that tells accepted requests from those that a leader of a later term
  /// has got.
  private void inferAnswer(Field field, List<Exchange> exchanges, Predicate<Exchange> isAccepted) {
    List<Exchange> accepted =
        exchanges.stream()
            .filter(it -> laterTerms(votes, it).findAny().isEmpty() && isAccepted.test(it))
            .toList();
    List<Message> yes = accepted.stream().map(Exchange::reply).toList();
    List<Message> no =
        exchanges.stream()
            .filter(it ->
                laterTerms(appends, it)
                    .anyMatch(later -> later.packet.from().equals(it.reply.packet.from())))
            .map(Exchange::reply)
            .toList();
    if (yes.isEmpty() || no.isEmpty() || names.isGiven(field) || yes.getFirst().fields.isAnswer()) {
      return;
    }
    Function<String, Set<Object>> values = name -> usualValues(name, accepted);
    List<String> fitting =
        unknownNames(yes)
            .filter(name -> !FieldNames.plain(name).matches(".*(term|index|idx|len).*"))
            .filter(name -> !(yes.getFirst().value(name) instanceof Map))
            .filter(name ->
                100 * count(yes, name, values.apply(name)) >= (long) YES_PERCENT_MIN * yes.size()
                    && count(no, name, values.apply(name)) == 0)
            .toList();
    choose(field, fitting).ifPresent(name -> add(field, name, values.apply(name), yes));
  }

  /// The most frequent status of the replies to requests with entries, and of those to the others.
  /// A rarer one may be a refusal whose retry never came.
  private static Set<Object> usualValues(String name, List<Exchange> exchanges) {
    Set<Object> usual = new HashSet<>();
    for (boolean isEmpty : List.of(false, true)) {
      List<Object> seen =
          exchanges.stream()
              .filter(it -> it.request.fields.entries().isEmpty() == isEmpty)
              .map(it -> it.reply.value(name))
              .toList();
      seen.stream()
          .distinct()
          .max(Comparator.comparingInt(value -> Collections.frequency(seen, value)))
          .ifPresent(usual::add);
    }
    return usual;
  }

  private static long count(List<Message> replies, String name, Set<Object> values) {
    return replies.stream().filter(reply -> values.contains(reply.value(name))).count();
  }

  private static Stream<Message> laterTerms(List<Message> requests, Exchange exchange) {
    return requests.stream()
        .filter(it ->
            it.term() > exchange.request.term()
                && it.packet.micros() < exchange.reply.packet.micros());
  }

  private void infer(Field field, List<Message> messages, Predicate<String> behavesSo) {
    if (!names.isGiven(field) && messages.stream().noneMatch(it -> it.fields.has(field))) {
      List<String> fitting =
          unknownNames(messages)
              .filter(name -> messages.stream().anyMatch(it -> field.fits(it.value(name))))
              .filter(behavesSo)
              .toList();
      choose(field, fitting).ifPresent(name -> add(field, name, Set.of(), messages));
    }
  }

  private static Stream<String> unknownNames(List<Message> messages) {
    return messages.stream().flatMap(it -> it.fields.unknown.keySet().stream()).distinct();
  }

  private static Optional<String> choose(Field field, List<String> fitting) {
    ToDoubleFunction<String> similarity = name -> UnknownFields.similarity(name, field.title);
    return fitting.stream()
        .filter(name ->
            fitting.stream()
                .allMatch(other ->
                    other.equals(name)
                        || similarity.applyAsDouble(other) < similarity.applyAsDouble(name)))
        .findFirst();
  }

  private void add(Field field, String name, Set<Object> yes, List<Message> messages) {
    messages.stream()
        .map(it -> it.fields.type)
        .distinct()
        .forEach(type -> inferred.add(new InferredFields.Meaning(type, field, name, yes)));
    read();
  }
}
