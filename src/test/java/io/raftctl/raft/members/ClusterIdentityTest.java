package io.raftctl.raft.members;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterIdentityTest {
  /// An identity is its kind, its origin, and the incarnations of nodes 1, 2, …; `-` is no member.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rivals of one founding       | FOUNDED 0 1 2 0   | FOUNDED 0 0 2 3    | false
          second founding              | FOUNDED 0 1 2 3   | FOUNDED 0 0 5 6    | true
          one founder was emptied      | FOUNDED 0 1 2 3   | FOUNDED 0 0 5 3    | true
          a founder also founded alone | FOUNDED 0 1 2 3   | FOUNDED 0 1        | true
          empty node                   | FOUNDED 7 1 2 3   | UNFOUNDED 0        | false
          same backup                  | FOUNDED 7 1 2 0   | UNFOUNDED 7        | false
          other backup                 | UNFOUNDED 8       | UNFOUNDED 7        | true
          founded without the backup   | FOUNDED 0 1 2 0   | UNFOUNDED 7        | true
          members have changed         | UPGRADED 0 1 2 3  | UPGRADED 0 - 2 3 4 | false
          other old cluster            | UPGRADED 0 1 2 3  | UPGRADED 0 4 5 6   | true
          old node that ran alone      | FOUNDED 0 0 2 3   | UPGRADED 0 1       | true
          joiner with the first entry  | UPGRADED 0 - 2 3  | PARTIAL 0 1        | false
          """)
  void onlyDifferentHistoriesConflict(String story, String one, String other, boolean conflict) {
    assertThat(parse(one).conflictsWith(parse(other))).as(story).isEqualTo(conflict);
    assertThat(parse(other).conflictsWith(parse(one))).as(story).isEqualTo(conflict);
  }

  @Test
  void configurationKeepsItsIdentityAndRejoinsAsBytes() {
    ClusterIdentity identity = parse("FOUNDED 7 1 2 3");
    Configuration members =
        Configuration.of(identity.founders().keySet())
            .recording(identity.founders())
            .withFormats(FormatVersion.NEWEST)
            .withIdentity(identity)
            .rejoining(id(2), 9);
    assertThat(ConfigurationFormat.decode(ConfigurationFormat.encode(members))).isEqualTo(members);
  }

  private static ClusterIdentity parse(String text) {
    String[] words = text.split(" ", -1);
    SortedMap<NodeId, Long> founders = new TreeMap<>();
    for (int place = 2; place < words.length; place++) {
      if (!words[place].equals("-")) {
        founders.put(id(place - 1), Long.parseLong(words[place]));
      }
    }
    return new ClusterIdentity(
        ClusterIdentity.Kind.valueOf(words[0]), Long.parseLong(words[1]), founders);
  }
}
