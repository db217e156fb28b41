package io.raftctl.lab.testraft.wire;

import java.util.List;

/// A field of the RPCs, with its usual spellings. Case, `_` and `-` do not count in a name.
enum Field {
  TERM("term", "(cur(rent)?|candidate|leader)?term(id|number)?"),
  LAST_INDEX("lastLogIndex", "last(log)?(entry)?(index|idx)|log(length|len)"),
  LAST_TERM("lastLogTerm", "last(log)?(entry)?term|logterm"),
  GRANTED("voteGranted", "(is)?(pre)?(vote)?grant(ed)?|vote"),
  PREVIOUS_INDEX(
      "prevLogIndex", "pre(v|vious)?(log)?(entry)?(index|idx)|prevlogentry|prefix(length|len)"),
  PREVIOUS_TERM("prevLogTerm", "pre(v|vious)?(log)?(entry)?term|prefixterm"),
  ENTRIES("entries", "(log)?entries|logs|suffix"),
  ENTRY_TERM("entryTerm", "(entry|log)?term(id|number)?"),
  COMMIT("leaderCommit", "(leader)?commit(ted)?(index|idx|length|len)?"),
  SUCCESS("success", "(is)?success(ful)?|ok|accepted|result"),
  MATCH_INDEX("matchIndex", "match(ed)?(index|idx)?"),
  PRE_VOTE("preVote", "(is)?pre(vote|election)?|dryrun");

  final String title;
  final String spellings;

  Field(String title, String spellings) {
    this.title = title;
    this.spellings = spellings;
  }

  /// Whether a JSON value has the type of this field.
  boolean fits(Object value) {
    return switch (this) {
      case GRANTED, SUCCESS, PRE_VOTE -> value instanceof Boolean;
      case ENTRIES -> value instanceof List;
      default -> value instanceof Number;
    };
  }
}
