package io.raftctl.raft.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Majorities before, during and after a change (§6; thesis §4).
class ConfigurationTest {
  private static SortedSet<NodeId> nodes(Integer... ids) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    Arrays.stream(ids).forEach(id -> nodes.add(new NodeId(id.toString())));
    return nodes;
  }

  private static MembershipChange change(SortedSet<NodeId> voters, Integer... learners) {
    return new MembershipChange(voters, nodes(learners), new TreeSet<>(), new TreeMap<>());
  }

  private static final Configuration THREE = Configuration.of(nodes(1, 2, 3));

  @Nested
  class Deciding {
    @Test
    void majorityDecides() {
      assertThat(THREE.hasQuorum(nodes(1, 3)::contains)).isTrue();
      assertThat(THREE.hasQuorum(nodes(2)::contains)).isFalse();
      assertThat(Configuration.EMPTY.hasQuorum(_ -> true)).isFalse();
    }

    @Test
    void duringAChangeBothMajoritiesMustAgree() {
      Configuration joint = change(nodes(3, 4, 5)).from(THREE);
      assertThat(joint.joint()).isTrue();
      assertThat(joint.hasQuorum(nodes(1, 2, 3)::contains)).isFalse();
      assertThat(joint.hasQuorum(nodes(3, 4, 5)::contains)).isFalse();
      assertThat(joint.hasQuorum(nodes(2, 3, 4)::contains)).isTrue();
    }

    @Test
    void learnersDoNotCount() {
      Configuration learning = change(nodes(1, 2, 3), 4, 5).from(THREE);
      assertThat(learning.joint()).isFalse();
      assertThat(learning.hasQuorum(nodes(1, 4, 5)::contains)).isFalse();
      assertThat(learning.members()).isEqualTo(nodes(1, 2, 3, 4, 5));
    }

    /// Compares with the definition: a number is reached if the nodes that have reached it can
    /// decide.
    @Test
    void numberIsReachedIfAMajorityHasReachedIt() {
      SplittableRandom random = new SplittableRandom(7);
      for (int round = 0; round < 2_000; round++) {
        SortedSet<NodeId> voters = draw(random);
        SortedSet<NodeId> outgoing = random.nextBoolean() ? new TreeSet<>() : draw(random);
        Configuration configuration =
            new Configuration(
                voters,
                outgoing,
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                FormatVersion.FIRST,
                ClusterIdentity.NONE,
                new TreeMap<>(),
                TermOpenings.NONE);
        TreeMap<NodeId, Long> numbers = new TreeMap<>();
        configuration.members().forEach(node -> numbers.put(node, (long) random.nextInt(5)));
        long expected = 0;
        for (long number = 0; number < 5; number++) {
          long least = number;
          expected = configuration.hasQuorum(node -> numbers.get(node) >= least) ? least : expected;
        }
        assertThat(configuration.quorumIndex(numbers::get)).isEqualTo(expected);
      }
    }

    private static SortedSet<NodeId> draw(SplittableRandom random) {
      SortedSet<NodeId> drawn = nodes(1 + random.nextInt(7));
      for (int more = random.nextInt(6); more > 0; more--) {
        drawn.addAll(nodes(1 + random.nextInt(7)));
      }
      return drawn;
    }
  }

  @Nested
  class Changing {
    /// Every change between two sets of up to five voters: any two sets of nodes that can decide in
    /// consecutive configurations overlap.
    @Test
    void majoritiesBeforeAndAfterEachStepOverlap() {
      SortedSet<NodeId> all = nodes(1, 2, 3, 4, 5);
      for (SortedSet<NodeId> before : subsets(all)) {
        for (SortedSet<NodeId> after : subsets(all)) {
          Configuration first = Configuration.of(before);
          Configuration next = change(after).from(first);
          overlap(first, next, all);
          if (next.joint()) {
            overlap(next, next.afterJoint(), all);
          }
        }
      }
    }

    /// A node reserves this much space before it appends the next configuration.
    @Test
    void nextConfigurationFitsIntoTheSpaceThatIsReserved() {
      SortedSet<NodeId> all = nodes(1, 20, 300, 4000, 50000);
      TreeMap<NodeId, Long> incarnations = new TreeMap<>();
      TreeMap<NodeId, String> addresses = new TreeMap<>();
      for (NodeId node : all) {
        incarnations.put(node, 7L);
        addresses.put(node, "höst-" + node + ":7001");
      }
      for (SortedSet<NodeId> before : subsets(all)) {
        for (SortedSet<NodeId> after : subsets(all)) {
          TreeMap<NodeId, String> added = new TreeMap<>(addresses);
          added.keySet().retainAll(after);
          MembershipChange change = new MembershipChange(after, nodes(), nodes(), added);
          Configuration first = Configuration.of(before);
          Configuration next = change.from(first);
          int limit = ConfigurationFormat.nextBytesMax(first);
          requireSize(next, limit + ConfigurationFormat.bytesMax(change));
          Configuration recorded = next.recording(incarnations).withFormats(FormatVersion.NEWEST);
          requireSize(recorded, ConfigurationFormat.nextBytesMax(next));
          if (next.joint()) {
            requireSize(recorded.afterJoint(), ConfigurationFormat.nextBytesMax(recorded));
          }
        }
      }
    }

    private static void requireSize(Configuration configuration, int bytesMax) {
      assertThat(ConfigurationFormat.encode(configuration)).hasSizeLessThanOrEqualTo(bytesMax);
    }

    private static void overlap(Configuration one, Configuration next, SortedSet<NodeId> all) {
      for (SortedSet<NodeId> some : subsets(all)) {
        if (one.hasQuorum(some::contains)) {
          assertThat(next.hasQuorum(node -> !some.contains(node)))
              .as("%s decide in %s, all others in %s", some, one, next)
              .isFalse();
        }
      }
    }

    private static List<SortedSet<NodeId>> subsets(SortedSet<NodeId> all) {
      List<NodeId> nodes = List.copyOf(all);
      List<SortedSet<NodeId>> subsets = new ArrayList<>();
      for (int bits = 1; bits < 1 << nodes.size(); bits++) {
        SortedSet<NodeId> subset = new TreeSet<>();
        for (int bit = 0; bit < nodes.size(); bit++) {
          if ((bits >> bit & 1) == 1) {
            subset.add(nodes.get(bit));
          }
        }
        subsets.add(subset);
      }
      return subsets;
    }

    @Test
    void oneVoterMoreOrLessNeedsNoJointStep() {
      assertThat(change(nodes(1, 2, 3, 4)).from(THREE).joint()).isFalse();
      assertThat(change(nodes(1, 2)).from(THREE).joint()).isFalse();
      assertThat(change(nodes(1, 2, 4)).from(THREE).joint()).isTrue();
    }

    @Test
    void removedMemberCannotReturnAsAVoter() {
      Configuration two = change(nodes(1, 2)).from(THREE);
      assertThat(two.removed()).isEqualTo(nodes(3));
      assertThatThrownBy(() -> change(nodes(1, 2, 3)).from(two))
          .hasMessage("node 3 was removed; add it as a learner first");
      Configuration joint = change(nodes(4, 5)).from(two);
      assertThat(joint.removed()).isEqualTo(nodes(3));
      assertThat(joint.afterJoint().removed()).isEqualTo(nodes(1, 2, 3));
    }

    @Test
    void secondRemovalIsNotTakenForTheFirst() {
      NodeId three = new NodeId("3");
      Configuration removed = change(nodes(1, 2)).from(THREE);
      Configuration returned = change(nodes(1, 2), 3).from(removed);
      Configuration removedAgain = change(nodes(1, 2)).from(returned);
      assertThat(removed.staysRemovedUntil(removed, three)).isTrue();
      assertThat(removed.staysRemovedUntil(returned, three)).isFalse();
      assertThat(removed.staysRemovedUntil(removedAgain, three)).isFalse();
      assertThat(removedAgain.staysRemovedUntil(removedAgain, three)).isTrue();
    }

    @Test
    void promotedOrRemovedNodeIsNoLongerALearner() {
      Configuration learning = change(nodes(1, 2, 3), 4, 5).from(THREE);
      Configuration promoted = change(nodes(1, 2, 3, 4)).from(learning);
      assertThat(promoted.voters()).isEqualTo(nodes(1, 2, 3, 4));
      assertThat(promoted.learners()).isEmpty();
      assertThat(promoted.removed()).isEqualTo(nodes(5));
    }

    @Test
    void invalidChangesAreRefused() {
      assertThatThrownBy(() -> change(nodes()).from(THREE))
          .hasMessageContaining("at least one voter");
      assertThatThrownBy(() -> change(nodes(1, 2), 3).from(THREE))
          .hasMessageContaining("is a voter");
      assertThatThrownBy(() -> change(nodes(1, 2, 3), 3).from(THREE))
          .hasMessageContaining("both a voter and a learner");
      Configuration joint = change(nodes(4, 5)).from(THREE);
      assertThatThrownBy(() -> change(nodes(1)).from(joint)).hasMessageContaining("in progress");
    }
  }

  @Nested
  class InTheLog {
    private final Configuration two = Configuration.of(nodes(1, 2));
    private final Configuration four = Configuration.of(nodes(1, 2, 3, 4));
    private final Configurations log = new Configurations(THREE);

    @Test
    void lastConfigurationApplies() {
      log.append(5, four);
      log.append(9, two);
      assertThat(log.latest()).isEqualTo(two);
      assertThat(log.at(4)).isEqualTo(THREE);
      assertThat(log.at(5)).isEqualTo(four);
      assertThat(log.at(8)).isEqualTo(four);
    }

    @Test
    void removedConfigurationNoLongerApplies() {
      log.append(5, four);
      log.append(9, two);
      log.truncateFrom(9);
      assertThat(log.latest()).isEqualTo(four);
      log.truncateFrom(1);
      assertThat(log.latest()).isEqualTo(THREE);
      assertThat(log.latestIndex()).isZero();
    }

    @Test
    void severalConfigurationsCanBeRemoved() {
      log.append(5, four);
      log.append(9, two);
      log.truncateFrom(5);
      assertThat(log.latest()).isEqualTo(THREE);
      assertThat(log.latestIndex()).isZero();
    }

    @Test
    void compactionKeepsTheCurrentConfiguration() {
      log.append(5, four);
      log.append(9, two);
      log.compactTo(7);
      assertThat(log.at(7)).isEqualTo(four);
      assertThat(log.latest()).isEqualTo(two);
      assertThatThrownBy(() -> log.at(6)).isInstanceOf(IllegalArgumentException.class);
      log.truncateFrom(8);
      assertThat(log.latest()).isEqualTo(four);
      log.restart(20, two);
      assertThat(log.latest()).isEqualTo(two);
    }

    @Test
    void configurationAtTheSameOrALowerIndexCannotFollow() {
      log.append(5, four);
      assertThatThrownBy(() -> log.append(5, two)).isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> log.append(4, two)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Nested
  class AsBytes {
    @Test
    void everyPartIsEncoded() {
      Configuration joint =
          change(nodes(2, 10), 7)
              .from(change(nodes(1, 2, 3)).from(Configuration.of(nodes(1, 2, 3, 4))));
      assertThat(ConfigurationFormat.decode(ConfigurationFormat.encode(joint))).isEqualTo(joint);
      Configuration reached =
          new MembershipChange(nodes(2, 10), nodes(7), nodes(7), addresses("10=a:1,7=[::1]:2"))
              .from(joint.afterJoint());
      assertThat(ConfigurationFormat.decode(ConfigurationFormat.encode(reached)))
          .isEqualTo(reached);
      assertThat(reached.joining()).isEqualTo(nodes(7));
      assertThat(reached.addresses()).isEqualTo(addresses("10=a:1,7=[::1]:2"));
    }

    private static SortedMap<NodeId, String> addresses(String text) {
      SortedMap<NodeId, String> addresses = new TreeMap<>();
      for (String member : text.split(",")) {
        String[] parts = member.split("=", 2);
        addresses.put(new NodeId(parts[0]), parts[1]);
      }
      return addresses;
    }

    @Test
    void incarnationsAreEncodedIfKnown() {
      TreeMap<NodeId, Long> met = new TreeMap<>();
      met.put(new NodeId("1"), 1L);
      met.put(new NodeId("3"), Long.MAX_VALUE);
      met.put(new NodeId("9"), 5L); // This node is not a member.
      Configuration known = THREE.recording(met);
      assertThat(known.incarnations()).containsOnlyKeys(new NodeId("1"), new NodeId("3"));
      byte[] bytes = ConfigurationFormat.encode(known);
      assertThat(bytes[0]).isEqualTo((byte) 3);
      assertThat(ConfigurationFormat.decode(bytes)).isEqualTo(known);
      assertThat(ConfigurationFormat.encode(THREE)[0]).isEqualTo((byte) 2);
      for (int length = 0; length < bytes.length; length++) {
        byte[] cut = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> ConfigurationFormat.decode(cut))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }

    @Test
    void onlyTheFirstRecordOfAMemberCounts() {
      TreeMap<NodeId, Long> met = new TreeMap<>();
      met.put(new NodeId("1"), 10L);
      Configuration known = THREE.recording(met);
      met.put(new NodeId("1"), 11L);
      assertThat(known.recording(met)).isEqualTo(known);
      assertThat(known.trusts(new NodeId("1"), 10)).isTrue();
      assertThat(known.hasOtherIncarnation(new NodeId("1"), 11)).isTrue();
      assertThat(known.trusts(new NodeId("2"), 20)).as("not on record").isFalse();
      assertThat(known.hasOtherIncarnation(new NodeId("2"), 20)).isFalse();
      assertThat(THREE.trusts(new NodeId("2"), 20)).as("nobody is on record").isTrue();
    }

    /// A leader still knows the incarnations of the members that it has removed.
    @Test
    void removedMemberNeedsNoRecord() {
      TreeMap<NodeId, Long> met = new TreeMap<>();
      THREE.members().forEach(node -> met.put(node, 10L));
      assertThat(THREE.hasRecorded(met.keySet())).isFalse();
      Configuration two = change(nodes(1, 2)).from(THREE.recording(met));
      assertThat(two.incarnations()).containsOnlyKeys(nodes(1, 2));
      assertThat(two.hasRecorded(met.keySet())).isTrue();
      assertThat(two.recording(met)).isEqualTo(two);
    }

    @Test
    void truncatedOrUnknownBytesAreRefused() {
      byte[] bytes = ConfigurationFormat.encode(THREE);
      for (int length = 0; length < bytes.length; length++) {
        byte[] cut = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> ConfigurationFormat.decode(cut))
            .isInstanceOf(IllegalArgumentException.class);
      }
      byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
      assertThatThrownBy(() -> ConfigurationFormat.decode(longer))
          .hasMessageContaining("after its end");
      for (byte version : new byte[] {1, 7}) {
        bytes[0] = version;
        assertThatThrownBy(() -> ConfigurationFormat.decode(bytes))
            .hasMessageContaining("upgrade this node");
      }
    }

    @Test
    void formatsAreEncodedOnlyIfTheyAreNewerThanTheFirst() {
      byte[] first = ConfigurationFormat.encode(THREE.withFormats(FormatVersion.FIRST));
      assertThat(first).isEqualTo(ConfigurationFormat.encode(THREE)).startsWith(2);
      Configuration newest = THREE.withFormats(FormatVersion.NEWEST);
      assertThat(ConfigurationFormat.encode(newest)).startsWith(4);
      assertThat(ConfigurationFormat.decode(ConfigurationFormat.encode(newest))).isEqualTo(newest);
    }

    @Test
    void formatsOfALaterReleaseAreRefused() {
      byte[] later = ConfigurationFormat.encode(THREE.withFormats(FormatVersion.NEWEST + 1));
      assertThatThrownBy(() -> ConfigurationFormat.decode(later))
          .hasMessageContaining("newer release; upgrade this node");
    }
  }
}
