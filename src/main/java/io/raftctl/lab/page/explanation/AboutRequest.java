package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.raft.EntryId;
import java.util.List;
import java.util.Map;

/// Explains the outcome of a request, as a real cluster reports it.
public final class AboutRequest {
  private AboutRequest() {}

  public static Explanation applied(String request, EntryId entry, String reply) {
    return of(
        request,
        say(
            "request.applied",
            Map.of("index", entry.index(), "term", entry.term(), "reply", reply)));
  }

  public static Explanation cancelled(String request, EntryId by) {
    return of(request, say("request.cancelled", Map.of("index", by.index(), "term", by.term())));
  }

  /// @param index the request was not applied up to this index
  public static Explanation open(String request, long index) {
    return of(request, say("request.open", Map.of("index", index)));
  }

  public static Explanation forgotten(String request) {
    return of(request, say("request.forgotten"));
  }

  private static Explanation of(String request, Sentence sentence) {
    return new Explanation(say("request", Map.of("request", request)).text(), List.of(sentence));
  }
}
