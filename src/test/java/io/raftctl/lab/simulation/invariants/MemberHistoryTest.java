package io.raftctl.lab.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.TermOpenings;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberHistoryTest {
  private final MemberHistory history = new MemberHistory();

  private static SortedSet<NodeId> nodes(String ids) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    ids.chars().forEach(id -> nodes.add(new NodeId(Character.toString(id))));
    return nodes;
  }

  private static Configuration of(String voters, String outgoing) {
    return new Configuration(
        nodes(voters),
        nodes(outgoing),
        nodes(""),
        nodes(""),
        new TreeSet<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        FormatVersion.FIRST,
        ClusterIdentity.NONE,
        new TreeMap<>(),
        TermOpenings.NONE);
  }

  /// Voters 1 to 3; node 4 joins, at an address.
  private static Configuration joining(String address) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    addresses.put(new NodeId("4"), address);
    return new Configuration(
        nodes("123"),
        nodes(""),
        nodes("4"),
        nodes(""),
        nodes("4"),
        addresses,
        new TreeMap<>(),
        FormatVersion.FIRST,
        ClusterIdentity.NONE,
        new TreeMap<>(),
        TermOpenings.NONE);
  }

  @ParameterizedTest(name = "{0}+{1} to {2}+{3}")
  @CsvSource({
    "123, '', 1234, ''",
    "1234, '', 123, ''",
    "12, '', 1, ''",
    "123, '', 145, 123",
    "145, 123, 145, ''",
    "123, '', 123, ''"
  })
  void overlappingConfigurationsMayFollow(
      String voters, String outgoing, String next, String nextOutgoing) {
    history.follow(of(voters, outgoing));
    assertThatCode(() -> history.follow(of(next, nextOutgoing))).doesNotThrowAnyException();
  }

  @ParameterizedTest(name = "{0}+{1} to {2}+{3}")
  @CsvSource({
    "123, '', 12345, ''",
    "123, '', 145, ''",
    "12, '', 34, ''",
    "145, 123, 167, ''",
    "1, '', 2, ''"
  })
  void separateMajoritiesAreReported(
      String voters, String outgoing, String next, String nextOutgoing) {
    history.follow(of(voters, outgoing));
    assertThatThrownBy(() -> history.follow(of(next, nextOutgoing)))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("quorums: ");
  }

  @Test
  void joiningNodeIsCountedWhenItVotesOrIsRemoved() {
    history.follow(joining("here"));
    history.follow(of("1234", ""));
    assertThat(history.marks())
        .containsExactly(Mark.MEMBERS_CHANGED, Mark.MEMBERS_CHANGED, Mark.NODE_JOINED);

    MemberHistory other = new MemberHistory();
    other.follow(joining("here"));
    other.follow(
        new Configuration(
            nodes("123"),
            nodes(""),
            nodes(""),
            nodes("4"),
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            FormatVersion.FIRST,
            ClusterIdentity.NONE,
            new TreeMap<>(),
            TermOpenings.NONE));
    assertThat(other.marks())
        .containsExactly(Mark.MEMBERS_CHANGED, Mark.MEMBERS_CHANGED, Mark.JOINER_DISMISSED);
  }

  @Test
  void anotherAddressOfTheSameMemberIsAMove() {
    history.follow(joining("here"));
    history.follow(joining("here"));
    assertThat(history.marks()).containsExactly(Mark.MEMBERS_CHANGED);
    history.follow(joining("there"));
    assertThat(history.marks()).containsExactly(Mark.MEMBERS_CHANGED, Mark.NODE_MOVED);
  }
}
