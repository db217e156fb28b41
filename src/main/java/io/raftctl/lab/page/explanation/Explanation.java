package io.raftctl.lab.page.explanation;

import java.util.List;
import java.util.Map;

/// The description of a cluster, a node, an entry or a request at one moment.
///
/// @param sentences the main one first
public record Explanation(String title, List<Sentence> sentences) {
  /// @param request its id, or its number in a recorded run
  public static Explanation ofRequest(Object request, List<Sentence> sentences) {
    return new Explanation(Texts.say("request", Map.of("request", request)).text(), sentences);
  }
}
