package io.raftctl.lab.testraft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DialectTest {
  private static final String APPEND =
      "{'type':'append_entries','term':2,'leader_id':7,'prev_slot':4,'prev_log_term':1,"
          + "'entries':[{'epoch':2}],'leader_commit':3}";

  private static Rpc read(Dialect dialect, String json) {
    return dialect.read(Json.object(json.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'type':3,'index':4,'logTerm':1,'commit':3 | \
            AppendEntries term=2 prevLogIndex=4 prevLogTerm=1
          'type':'MsgVote','index':4,'logTerm':1 | RequestVote term=2 lastLogIndex=4 lastLogTerm=1
          'type':6,'reject':false | reply to RequestVote term=2 voteGranted=true
          'type':18,'reject':true | reply to PreVote term=2 voteGranted=false
          'msg_type':'MsgAppendResponse','index':5 | reply to AppendEntries term=2 success=true
          'type':4,'index':5,'reject':true | reply to AppendEntries term=2 success=false
          'type':4,'index':0,'reject':false | reply to AppendEntries term=2 success=false
          'type':8,'index':0,'commit':3 | AppendEntries term=2 entries=[] leaderCommit=3
          'type':9,'reject':false | reply to a heartbeat term=2
          'type':2,'entries':[{'Term':0}] | unknown message term=2
          """)
  void fieldsOfEtcdsMessagesAreReadByTheirType(String fields, String meaning) {
    Dialect dialect = new Dialect(new FieldNames(""));
    read(dialect, APPEND.replace("prev_slot", "prev_index"));

    Rpc rpc = read(dialect, "{'type':'raft','m':{'to':1,'from':2,'term':2," + fields + "}}");

    assertThat(rpc.toString()).startsWith(meaning);
  }

  @Test
  void unknownFieldsGetALineToPasteAndTheProgramsMessage() {
    Dialect dialect = new Dialect(new FieldNames(""));
    read(dialect, "{'type':'request_vote','term':2,'last_log_index':4,'last_log_term':1}");
    read(dialect, APPEND);

    List<UnknownFields.Guess> guesses = dialect.unknownFields().guesses();

    assertThat(guesses)
        .extracting(UnknownFields.Guess::line)
        .containsExactly("prevLogIndex = prev_slot", "entryTerm = epoch");
    assertThat(guesses.getFirst().message()).contains("\"prev_slot\":4");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "prevLogIndex = prev_slot",
        "prev_log_index: 'prevSlot'  # mine",
        "PrevLogIndex -> other, prev_slot;",
        "prev_slot = prevLogIndex",
        "{\"term\": \"term\", \"prevLogIndex\": \"prev_slot\"}",
        "{\r\n  \"prevLogIndex\": [\"prev_slot\"],\r\n}"
      })
  void namesAreReadAsPeopleTypeThem(String text) {
    assertThat(read(new Dialect(new FieldNames(text)), APPEND).previous())
        .isEqualTo(new Position(1, 4));
  }

  @ParameterizedTest
  @ValueSource(strings = {"index = i", "term", "term = two words"})
  void wrongLineIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new FieldNames(text))
        .withMessageStartingWith("wrong line '" + text + "'");
  }

  @Test
  void nameThatNoMessageHasIsReported() {
    FieldNames names = new FieldNames("prevLogIndex = prev_slot\nleaderCommit = comitted");
    read(new Dialect(names), APPEND);

    assertThat(names.unused()).containsExactly("leaderCommit = comitted");
  }

  @Test
  void lastEntryOfAppendEntriesIsThePreviousOneUnlessAnotherNumberCouldBe() {
    String append = APPEND.replace("prev_log_term", "last_log_term");

    assertThat(
            read(new Dialect(new FieldNames("")), append.replace("prev_slot", "last_log_index"))
                .previous())
        .isEqualTo(new Position(1, 4));
    assertThat(
            read(new Dialect(new FieldNames("")), append.replace("leader_id", "last_log_index"))
                .log())
        .isEmpty();
  }

  @Test
  void indexIsInferredEvenIfAnEntryWasReplaced() {
    Dialect learner = new Dialect(new FieldNames(""));
    List<Packet> packets = new ArrayList<>();
    for (Position entry :
        List.of(new Position(1, 1), new Position(1, 2), new Position(2, 2), new Position(2, 3))) {
      JsonData body =
          JsonData.of("type", "append_entries")
              .and("term", entry.term())
              .and("before", entry.index() - 1)
              .and("entries", List.of(entry.toString()));
      packets.add(packet(learner, packets.size(), "n1", body));
    }

    learner.infer(packets);

    assertThat(learner.inferredNames()).containsExactly("prevLogIndex = before");
  }

  @Test
  void markerAmongTheEntriesRaisesDoubt() {
    Dialect reader = new Dialect(new FieldNames(""));
    JsonData request =
        JsonData.of("type", "append_entries").and("term", 2).and("prev_log_index", 5);

    var _ = reader.read(request.and("entries", List.of(JsonData.of("term", 2))));
    assertThat(reader.ambiguity()).isEmpty();

    var _ = reader.read(request.and("entries", List.of(JsonData.of("term", -1))));
    assertThat(reader.ambiguity().orElseThrow()).contains("markers");
  }

  @Test
  void answerInACallOfItsOwnBesideAnEmptyReplyRaisesDoubt() {
    Dialect reader = new Dialect(new FieldNames(""));

    var _ = reader.read(JsonData.of("type", "vote_reply").and("term", 1).and("vote_granted", true));
    assertThat(reader.ambiguity()).isEmpty();

    var _ =
        reader.read(
            JsonData.of("type", "vote_reply").and("vote_granted", false).and("in_reply_to", 1));
    assertThat(reader.ambiguity().orElseThrow()).contains("a call of its own");
  }

  @Test
  void refusalWithoutARetryIsNotInferredAsASuccess() {
    Dialect learner = new Dialect(new FieldNames(""));
    List<Packet> packets = new ArrayList<>();
    for (String status :
        List.of("matched", "matched", "missing", "matched", "matched", "outdated")) {
      int id = packets.size() + 1;
      if (status.equals("outdated")) {
        packets.add(
            packet(
                learner,
                packets.size(),
                "n2",
                JsonData.of("type", "append_entries").and("term", 2)));
      }
      packets.add(
          packet(
              learner,
              packets.size(),
              "n1",
              JsonData.of("type", "append_entries").and("term", 1).and("msg_id", id)));
      packets.add(
          packet(
              learner,
              packets.size(),
              "n2",
              JsonData.of("type", "append_reply").and("err", status).and("in_reply_to", id)));
    }

    learner.infer(packets);

    assertThat(learner.inferredNames()).containsExactly("success = err == matched");
  }

  private static Packet packet(Dialect reader, long micros, String from, JsonData body) {
    String line = JsonWriter.string(JsonData.of("body", body));
    return new Packet(micros, from, from.equals("n1") ? "n2" : "n1", line, body, reader.read(body));
  }
}
