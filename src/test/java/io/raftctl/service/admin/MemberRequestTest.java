package io.raftctl.service.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.RequestException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The requests of operators for members, and the changes that result.
class MemberRequestTest {
  private static final Configuration THREE = Configuration.of(nodes("1", "2", "3"));

  /// The addresses of the three nodes in the settings of the asked node.
  private static final SortedMap<NodeId, Address> KNOWN = new TreeMap<>();

  static {
    THREE.members().forEach(node -> KNOWN.put(node, Address.parse("n" + node + ":8080")));
  }

  private static SortedSet<NodeId> nodes(String... ids) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    Arrays.stream(ids).forEach(id -> nodes.add(new NodeId(id)));
    return nodes;
  }

  private static MemberRequest add(String id, boolean vote) {
    return MemberRequest.of(Map.of(id, "n" + id + ":8080"), List.of(), List.of(), vote);
  }

  private static MemberRequest move(String id, String address) {
    return MemberRequest.of(Map.of(id, address), List.of(), List.of(), false);
  }

  private static MemberRequest promote(String... ids) {
    return MemberRequest.of(Map.of(), List.of(ids), List.of(), false);
  }

  private static MemberRequest remove(String... ids) {
    return MemberRequest.of(Map.of(), List.of(), List.of(ids), false);
  }

  private static Configuration after(Configuration before, MemberRequest... requests) {
    Configuration now = before;
    for (MemberRequest request : requests) {
      Configuration next = Objects.requireNonNull(request.from(now, KNOWN)).from(now);
      now = next.joint() ? next.afterJoint() : next;
    }
    return now;
  }

  @Test
  void addedNodeLearnsAndMayVoteLater() throws Exception {
    Configuration learning = after(THREE, add("4", false));
    assertThat(learning.voters()).isEqualTo(THREE.voters());
    assertThat(learning.learners()).isEqualTo(nodes("4"));
    assertThat(learning.joining()).isEmpty();
    assertThat(after(THREE, add("4", true)).joining()).isEqualTo(nodes("4"));
  }

  /// A new node has no settings with the addresses of the others.
  @Test
  void firstChangeRecordsAllAddresses() throws Exception {
    assertThat(after(THREE, add("4", false)).addresses())
        .hasToString("{1=n1:8080, 2=n2:8080, 3=n3:8080, 4=n4:8080}");
  }

  @Test
  void addressInTheLogOverridesTheSettings() throws Exception {
    Configuration moved = after(THREE, move("1", "other:8080"), add("4", false));
    assertThat(moved.addresses()).containsEntry(new NodeId("1"), "other:8080");
  }

  @Test
  void memberThatMovesKeepsItsRole() throws Exception {
    Configuration moved = after(THREE, add("4", true), move("4", "other:8080"));
    assertThat(moved.addresses()).containsEntry(new NodeId("4"), "other:8080");
    assertThat(moved.joining()).isEqualTo(nodes("4"));
    assertThat(after(moved, move("2", "other:8082")).voters()).isEqualTo(THREE.voters());
  }

  @Test
  void promotedNodeIsNoLongerJoining() throws Exception {
    Configuration promoted = after(THREE, add("4", true), promote("4"));
    assertThat(promoted.voters()).isEqualTo(nodes("1", "2", "3", "4"));
    assertThat(promoted.learners()).isEmpty();
    assertThat(promoted.joining()).isEmpty();
  }

  @Test
  void replacementIsOneChange() throws Exception {
    MemberRequest request =
        MemberRequest.of(Map.of("4", "n4:8080"), List.of("4"), List.of("2"), false);
    Configuration replaced = after(THREE, request);
    assertThat(replaced.voters()).isEqualTo(nodes("1", "3", "4"));
    assertThat(replaced.removed()).isEqualTo(nodes("2"));
  }

  @Test
  void fulfilledRequestIsNoChange() throws Exception {
    Configuration learning = after(THREE, add("4", true));
    assertThat(change(learning, add("4", true))).isNull();
    assertThat(change(learning, add("4", false))).isNull();
    assertThat(change(learning, promote("1"))).isNull();
    assertThat(change(after(learning, remove("2")), remove("2"))).isNull();
  }

  /// The address that a first member reports is recorded only if it differs from the known one.
  @Test
  void unchangedAddressIsNotRecorded() throws Exception {
    assertThat(change(THREE, move("2", "n2:8080"))).isNull();
    assertThat(after(THREE, move("2", "other:8080")).addresses())
        .containsEntry(new NodeId("2"), "other:8080");
  }

  private static @Nullable MembershipChange change(Configuration before, MemberRequest request) {
    return request.from(before, KNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    "4, n1:8080, new",
    "4, N1:8080, in upper case",
    "2, n1:8080, moved",
    "4, other:8080, recorded",
    "4, n4:0, no port"
  })
  void takenOrIncompleteAddressIsRefused(String id, String address, String how) throws Exception {
    Configuration before = after(THREE, move("3", "other:8080"));
    assertThat(refusal(before, move(id, address)).code()).as(how).isEqualTo(ErrorCode.INVALID);
  }

  /// Each node would connect to itself there.
  @ParameterizedTest
  @CsvSource({"4, 0.0.0.0:8080", "2, 0.0.0.0:8080", "4, [::]:8080"})
  void addressMustNameAHost(String id, String address) throws Exception {
    for (MemberRequest request : List.of(move(id, address), move(id, address).sentByTheNodes())) {
      RequestException problem = refusal(THREE, request);
      assertThat(problem.code()).isEqualTo(ErrorCode.INVALID);
      assertThat(problem.message())
          .startsWith("other nodes cannot reach node " + id + " at " + address);
    }
  }

  @Test
  void nodeWithoutAHostLearnsWhichOptionsHelp() throws Exception {
    assertThat(refusal(THREE, move("4", "0.0.0.0:8080").sentByTheNodes()).hint())
        .isEqualTo("start it with --peers 4=HOST:PORT, or with another --listen");
  }

  /// An operator has added node 4, which listens at all addresses of its host.
  @Test
  void recordedAddressRemainsIfTheNodeKnowsNone() throws Exception {
    Configuration added = after(THREE, add("4", false));
    assertThat(change(added, move("4", "0.0.0.0:8080").sentByTheNodes())).isNull();
  }

  @Test
  void newNodeMustBeAbleToReachAllMembers() throws Exception {
    SortedMap<NodeId, Address> known = new TreeMap<>(KNOWN);
    known.put(new NodeId("1"), Address.parse("0.0.0.0:8080"));
    RequestException problem =
        catchThrowableOfType(RequestException.class, () -> add("4", false).from(THREE, known));
    assertThat(problem.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(problem.message()).startsWith("new nodes cannot reach node 1 at 0.0.0.0:8080;");
    // The other members know node 1 by their settings.
    MembershipChange removal = Objects.requireNonNull(remove("3").from(THREE, known));
    assertThat(removal.addresses()).containsOnlyKeys(new NodeId("2"), new NodeId("3"));
  }

  @Test
  void twoNewNodesCannotShareAnAddress() throws Exception {
    Map<String, String> both = Map.of("4", "localhost:1", "5", "127.0.0.1:1");
    RequestException problem = refusal(THREE, MemberRequest.of(both, List.of(), List.of(), false));
    assertThat(problem.message()).startsWith("nodes 5 and 4 cannot both have the address ");
  }

  @Test
  void addressIsFreeOnceItsMemberLeavesIt() throws Exception {
    MemberRequest instead =
        MemberRequest.of(Map.of("4", "n2:8080"), List.of(), List.of("2"), false);
    assertThat(after(THREE, instead).addresses()).containsEntry(new NodeId("4"), "n2:8080");
    Map<String, String> swapped = Map.of("1", "n2:8080", "2", "n1:8080");
    assertThat(after(THREE, MemberRequest.of(swapped, List.of(), List.of(), false)).addresses())
        .containsEntry(new NodeId("1"), "n2:8080");
  }

  /// The new node listens at this address, so the old member does not run there.
  @Test
  void nodeMayTakeTheAddressOfAStoppedMember() throws Exception {
    assertThat(after(THREE, move("4", "n2:8080").sentByTheNodes()).addresses())
        .containsEntry(new NodeId("4"), "n2:8080");
  }

  @Test
  void onlyAnOperatorAddsARemovedNodeAgain() throws Exception {
    Configuration without = after(THREE, remove("2"));
    for (MemberRequest request : List.of(add("2", true).sentByTheNodes(), promote("2"))) {
      RequestException problem = refusal(without, request);
      assertThat(problem.code()).isEqualTo(ErrorCode.DENIED);
      assertThat(problem.message()).isEqualTo("node 2 was removed");
      assertThat(problem.hint()).contains("add it again first");
    }
    assertThat(after(without, add("2", true)).learners()).containsExactly(new NodeId("2"));
  }

  @Test
  void changeMustLeaveAVoter() throws Exception {
    RequestException problem = refusal(THREE, remove("1", "2", "3"));
    assertThat(problem.code()).isEqualTo(ErrorCode.DENIED);
    assertThat(problem.message()).isEqualTo("the change would leave no voter");
  }

  @Test
  void nodeCannotBeKeptAndRemoved() throws Exception {
    MemberRequest request =
        MemberRequest.of(Map.of("2", "n2:8080"), List.of(), List.of("2"), false);
    assertThat(refusal(THREE, request).code()).isEqualTo(ErrorCode.INVALID);
  }

  @Test
  void onlyMembersArePromotedOrRemoved() throws Exception {
    for (MemberRequest request : List.of(promote("9"), remove("9"))) {
      RequestException problem = refusal(THREE, request);
      assertThat(problem.code()).isEqualTo(ErrorCode.NOT_FOUND);
      assertThat(problem.message()).isEqualTo("node 9 is not a member; the members are 1, 2, 3");
    }
  }

  private static RequestException refusal(Configuration before, MemberRequest request) {
    return catchThrowableOfType(RequestException.class, () -> request.from(before, KNOWN));
  }

  @ParameterizedTest
  @CsvSource({"a b, n4:8080", "4, n4", "4, n4:x"})
  void invalidIdOrAddressIsRefused(String id, String address) {
    RequestException problem =
        catchThrowableOfType(RequestException.class, () -> move(id, address));
    assertThat(problem.code()).isEqualTo(ErrorCode.INVALID);
  }

  /// The message repeats user input, and becomes a log line or a header of gRPC.
  @Test
  void refusalIsOneShortLine() {
    for (String id : List.of("4\n5", "4".repeat(1 << 20))) {
      RequestException problem =
          catchThrowableOfType(
              RequestException.class,
              () -> MemberRequest.of(Map.of(), List.of(id), List.of(), false));
      assertThat(problem.message()).doesNotContain("\n").hasSizeLessThan(2000);
      assertThat(problem.problem().line()).contains("; docs");
    }
  }
}
