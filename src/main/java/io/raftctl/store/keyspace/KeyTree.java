package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Keys with their values, in the order of the keys: an immutable B+ tree. Each object is a node,
/// and the tree below it.
///
/// A change copies the nodes on one path, and shares all others with the old tree. Nodes are wide,
/// so a path is short: four nodes for 100,000 keys. A new value of an existing key copies only the
/// references in these nodes, and shares their [KeyIndex].
final class KeyTree {
  static final KeyTree EMPTY = new KeyTree(KeyIndex.of(new byte[0][]), new Object[0], 0);

  /// A node has this many slots at most, and a quarter of it at least. The root may have fewer.
  static final int SLOTS_MAX = 32;

  private static final int SLOTS_MIN = SLOTS_MAX / 4;

  /// A node of a new tree has room for some more keys.
  private static final int SLOTS_BUILT = SLOTS_MAX * 7 / 8;

  /// The first key of each slot.
  private final KeyIndex index;

  /// Only [KeyValue]s in a leaf, and only [KeyTree]s in a branch.
  private final Object[] slots;

  /// The number of keys in this tree.
  private final int size;

  private KeyTree(KeyIndex index, Object[] slots, int size) {
    this.index = index;
    this.slots = slots;
    this.size = size;
  }

  private static KeyTree of(Object... slots) {
    byte[][] keys = new byte[slots.length][];
    int size = 0;
    for (int at = 0; at < slots.length; at++) {
      keys[at] =
          slots[at] instanceof KeyTree child
              ? child.first()
              : ((KeyValue) slots[at]).key().shared();
      size += slots[at] instanceof KeyTree child ? child.size : 1;
    }
    return new KeyTree(KeyIndex.of(keys), slots, size);
  }

  /// Builds a tree in linear time.
  ///
  /// @param sorted ascending and different keys
  static KeyTree ofSorted(List<KeyValue> sorted) {
    Object[] level = sorted.toArray();
    while (level.length > SLOTS_MAX) {
      Object[] parents = new Object[Math.ceilDiv(level.length, SLOTS_BUILT)];
      for (int at = 0; at < parents.length; at++) {
        int from = (int) ((long) level.length * at / parents.length);
        int to = (int) (level.length * (at + 1L) / parents.length);
        parents[at] = of(Arrays.copyOfRange(level, from, to));
      }
      level = parents;
    }
    return of(level);
  }

  int size() {
    return size;
  }

  /// Each slot of a branch has several keys.
  private boolean isLeaf() {
    return size == slots.length;
  }

  private byte[] first() {
    return index.key(0);
  }

  private KeyTree child(int at) {
    return (KeyTree) slots[at];
  }

  @Nullable KeyValue get(Bytes key) {
    KeyTree node = this;
    while (!node.isLeaf()) {
      node = node.child(node.index.floor(key));
    }
    int at = node.index.find(key);
    return at < 0 ? null : (KeyValue) node.slots[at];
  }

  /// Fetches the paths to some keys into the caches of the processor.
  ///
  /// A search waits for the memory about ten times, because each read needs the one before it. This
  /// method takes one step for all keys at a time, so the processor waits for many reads at once.
  ///
  /// @return a number without a meaning, which depends on all reads
  long prefetch(List<Bytes> keys) {
    KeyTree[] nodes = new KeyTree[size == 0 ? 0 : keys.size()];
    Arrays.fill(nodes, this);
    int[] slots = new int[nodes.length];
    long read = 0;
    while (nodes.length > 0) {
      for (KeyTree node : nodes) {
        read += node.index.prefetch() + (node.slots[node.slots.length - 1] == null ? 0 : 1);
      }
      for (int at = 0; at < nodes.length; at++) {
        slots[at] = nodes[at].index.guess(keys.get(at));
      }
      if (nodes[0].isLeaf()) {
        break;
      }
      for (int at = 0; at < nodes.length; at++) {
        nodes[at] = nodes[at].child(slots[at]);
      }
    }
    for (int at = 0; at < nodes.length; at++) {
      KeyValue pair = (KeyValue) nodes[at].slots[slots[at]];
      read += pair.length() + nodes[at].index.key(slots[at]).length;
    }
    return read;
  }

  /// The tree after a put, or after a deletion ([KeyValue#isDeletion]).
  KeyTree with(KeyValue pair) {
    KeyTree root = changed(pair);
    if (root.slots.length > SLOTS_MAX) {
      return of(root.halves());
    }
    return root.slots.length == 1 && !root.isLeaf() ? root.child(0) : root;
  }

  /// This node after the change. It may have a slot too many or too few, which its parent mends.
  private KeyTree changed(KeyValue pair) {
    if (isLeaf()) {
      return changedLeaf(pair);
    }
    int at = index.floor(pair.key());
    KeyTree old = child(at);
    KeyTree now = old.changed(pair);
    if (now.slots.length > SLOTS_MAX) {
      return of(spliced(at, 1, now.halves()));
    }
    if (now.slots.length < SLOTS_MIN) {
      KeyTree merged = at == 0 ? now.followedBy(child(1)) : child(at - 1).followedBy(now);
      Object[] parts = merged.slots.length > SLOTS_MAX ? merged.halves() : new Object[] {merged};
      return of(spliced(Math.max(0, at - 1), 2, parts));
    }
    Object[] copy = slots.clone();
    copy[at] = now;
    boolean hasSameFirst = now.size == old.size || Arrays.equals(now.first(), old.first());
    return hasSameFirst ? new KeyTree(index, copy, size + now.size - old.size) : of(copy);
  }

  private KeyTree changedLeaf(KeyValue pair) {
    int at = index.find(pair.key());
    if (pair.isDeletion()) {
      return at < 0 ? this : new KeyTree(index.without(at), spliced(at, 1), size - 1);
    }
    if (at < 0) {
      return new KeyTree(index.with(-at - 1, pair.key()), spliced(-at - 1, 0, pair), size + 1);
    }
    Object[] copy = slots.clone();
    copy[at] = pair;
    return new KeyTree(index, copy, size);
  }

  /// A copy of the slots, with others in place of `count` of them.
  private Object[] spliced(int from, int count, Object... others) {
    Object[] copy = Arrays.copyOf(slots, slots.length - count + others.length);
    System.arraycopy(others, 0, copy, from, others.length);
    System.arraycopy(slots, from + count, copy, from + others.length, slots.length - from - count);
    return copy;
  }

  private Object[] halves() {
    int half = slots.length / 2;
    return new Object[] {
      of(Arrays.copyOf(slots, half)), of(Arrays.copyOfRange(slots, half, slots.length))
    };
  }

  private KeyTree followedBy(KeyTree next) {
    return of(spliced(slots.length, 0, next.slots));
  }

  /// The keys of a range, in their order. It takes logarithmic time, and so does the size of the
  /// result.
  Collection<KeyValue> in(KeyRange range) {
    if (range.isSingleKey()) {
      KeyValue pair = get(range.start());
      return pair == null ? List.of() : List.of(pair);
    }
    int from = rank(range.start());
    int to = range.isUnbounded() ? size : Math.max(from, rank(range.end()));
    return new AbstractCollection<>() {
      @Override
      public Iterator<KeyValue> iterator() {
        return new Cursor(from, to);
      }

      @Override
      public int size() {
        return to - from;
      }
    };
  }

  /// The number of keys before this one.
  private int rank(Bytes key) {
    if (isLeaf()) {
      int found = index.find(key);
      return found >= 0 ? found : -found - 1;
    }
    int slot = index.floor(key);
    int before = 0;
    for (int at = 0; at < slot; at++) {
      before += child(at).size;
    }
    return before + child(slot).rank(key);
  }

  /// Reads the keys from one rank up to another, a leaf at a time.
  private final class Cursor implements Iterator<KeyValue> {
    private final int end;
    private int rank;
    private KeyTree leaf = EMPTY;
    private int slot;

    Cursor(int rank, int end) {
      this.rank = rank;
      this.end = end;
    }

    @Override
    public boolean hasNext() {
      return rank < end;
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      if (slot == leaf.size) {
        descend();
      }
      rank++;
      return (KeyValue) leaf.slots[slot++];
    }

    private void descend() {
      leaf = KeyTree.this;
      slot = rank;
      while (!leaf.isLeaf()) {
        int at = 0;
        while (slot >= leaf.child(at).size) {
          slot -= leaf.child(at++).size;
        }
        leaf = leaf.child(at);
      }
    }
  }
}
