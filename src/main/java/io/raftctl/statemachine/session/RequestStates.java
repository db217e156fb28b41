package io.raftctl.statemachine.session;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The states of the requests of one session, by sequence. It is immutable.
///
/// Nearly all requests arrive in order, and are settled a moment later. They are kept in a short
/// list, where adding one takes a single object. All others are kept in a tree.
record RequestStates(@Nullable Link list, TreePMap<Long, RequestState> tree) {
  static final RequestStates EMPTY = new RequestStates(null, TreePMap.empty());

  /// Limits the time of a search in the list.
  private static final int LIST_MAX = 512;

  /// @param rest the requests with lower sequences
  /// @param count the length of the list that begins here
  record Link(long sequence, RequestState state, @Nullable Link rest, int count) {
    Link(long sequence, RequestState state, @Nullable Link rest) {
      this(sequence, state, rest, rest == null ? 1 : rest.count + 1);
    }
  }

  static RequestStates of(TreePMap<Long, RequestState> states) {
    return new RequestStates(null, states);
  }

  @Nullable RequestState get(long sequence) {
    for (Link at = list; at != null && at.sequence >= sequence; at = at.rest) {
      if (at.sequence == sequence) {
        return at.state;
      }
    }
    return tree.isEmpty() ? null : tree.get(sequence);
  }

  /// @param sequence a request without a state
  RequestStates with(long sequence, RequestState state) {
    return list == null || (sequence > list.sequence && list.count < LIST_MAX)
        ? new RequestStates(new Link(sequence, state, list), tree)
        : new RequestStates(list, tree.plus(sequence, state));
  }

  /// The requests from a sequence on.
  ///
  /// @param dropped takes the states of the others
  RequestStates from(long sequence, Consumer<RequestState> dropped) {
    boolean keepsTree = tree.isEmpty() || tree.firstKey() >= sequence;
    if (!keepsTree) {
      tree.headMap(sequence).values().forEach(dropped);
    }
    return new RequestStates(
        from(list, sequence, dropped), keepsTree ? tree : tree.tailMap(sequence));
  }

  private static @Nullable Link from(
      @Nullable Link list, long sequence, Consumer<RequestState> dropped) {
    if (list != null && list.sequence >= sequence) {
      return new Link(list.sequence, list.state, from(list.rest, sequence, dropped));
    }
    for (Link at = list; at != null; at = at.rest) {
      dropped.accept(at.state);
    }
    return null;
  }

  TreePMap<Long, RequestState> all() {
    TreePMap<Long, RequestState> all = tree;
    for (Link at = list; at != null; at = at.rest) {
      all = all.plus(at.sequence, at.state);
    }
    return all;
  }
}
