const seconds = (micros, digits = 1) => (micros / 1e6).toFixed(digits) + ' s';
const duration = micros =>
  micros < 1e6 ? Math.round(micros / 1e3) + ' ms' : (Math.round(micros / 1e5) / 10).toFixed(1) + ' s';
const listed = ids => (ids.length < 2 ? ids.join() : ids.slice(0, -1).join(', ') + ' and ' + ids.at(-1));
const named = ids => (ids.length ? (ids.length === 1 ? 'node ' : 'nodes ') + listed(ids) : 'no nodes');
const range = (first, last) =>
  first === last ? `entry ${first}` : `entries ${first} ${last - first > 1 ? 'to' : 'and'} ${last}`;
const upper = text => text.charAt(0).toUpperCase() + text.slice(1);

/** The order of ids: numbers first. */
const number = id => (/^\d{1,18}$/.test(id) ? +id : Infinity);
const inOrder = (a, b) => number(a) - number(b) || (a < b ? -1 : +(a > b));

/** The index of the first element after a time, in a list that is in the order of time. */
function after(list, time, field = 'at') {
  let low = 0,
    high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle][field] <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}

// ---- The state of the nodes. An event has the fields that change; a world has all fields of all nodes at one moment. ----

const blank = id => ({
  id,
  up: true,
  paused: false,
  role: 'follower',
  term: 0,
  leader: null,
  vote: null,
  votes: [],
  due: 0,
  wait: 0,
  log: [],
  last: 0,
  ownLast: 0, // The last index that the node has reported; `last` may be higher, see extendLeader.
  commit: 0,
  applied: 0,
  snapshot: 0,
  peers: [], // Of a leader: [node, nextIndex, matchIndex] for each other member.
  unrecorded: false, // Whether the log, the indexes and the timeout may have changed after this state without an event.
  obstacle: null, // Why the node takes no writes: `disk`, `memory`, `damage`, `vote`, `program`. `network` or `unknown` if it may run.
  voters: [], // Of a joint configuration, the old and the new ones.
  oldVoters: [],
  newVoters: [],
  learners: [],
  cut: [],
});
/**
 * `led` tells whether a node has had a leader. `late` has the nodes whose first known events came after that, but not from
 * their first start: they may have run before. All worlds of a run share it, so the earlier ones know these nodes, too.
 */
const emptyWorld = () => ({next: 0, committed: 0, terms: [], led: false, late: new Set(), nodes: {}});
const copy = ({nodes, ...rest}) => ({
  ...rest,
  nodes: Object.fromEntries(Object.entries(nodes).map(([id, node]) => [id, {...node}])),
});

function fold(world, event) {
  if (event.now) {
    const hasRun = event.now.term || !event.now.up || event.now.paused;
    if (world.led && !world.nodes[event.node] && hasRun) world.late.add(event.node);
    const node = (world.nodes[event.node] ??= blank(event.node));
    Object.assign(node, {last: node.ownLast}, event.now); // An event has only the fields that have changed.
    node.ownLast = node.last;
    world.led ||= node.leader !== null;
    Object.values(world.nodes).forEach(each => extendLeader(world, each));
    if (node.commit > world.committed) extendCommitted(world, node);
  }
  world.next++;
}

/**
 * Nodes forget their commit index when they restart, and their logs when they take snapshots. So a world keeps the highest
 * index, and `[first index, term]` for each term of the committed entries, with term 0 if no log with them was seen.
 */
function extendCommitted(world, {commit, log}) {
  const first = log[0]?.[0] ?? commit + 1,
    unseen = first > world.committed + 1 ? [[world.committed + 1, 0]] : [];
  const before = world.terms.filter(([index]) => index < first);
  world.terms = [...before, ...unseen, ...log.filter(([index]) => index <= commit)];
  world.committed = commit;
}

/** A busy leader reports its last index seldom. Its log has all committed entries, and all entries of its term that a follower has. */
function extendLeader({nodes}, follower) {
  const leader = nodes[follower.leader];
  if (leader?.role !== 'leader' || leader.term !== follower.term || isUnknown(leader)) return;
  const shared = termAt(follower, follower.last) === follower.term ? follower.last : follower.commit;
  leader.last = Math.max(leader.last, shared);
}

/** The term of an entry in a node's log; 0 if the log does not have it. A log is a list of [first index, term]. */
function termAt(node, index) {
  return index > node.last ? 0 : (node.log.findLast(([first]) => first <= index)?.[1] ?? 0);
}

const alive = node => node.up && !node.paused;
const linked = (a, b) => !a.cut.includes(b.id) && !b.cut.includes(a.id);
const joined = (a, b) => alive(a) && alive(b) && linked(a, b);
const state = node => (!node.up ? 'down' : node.paused ? 'paused' : node.role);

/** Whether a node may run, but cannot be reached. */
const isUnreached = node => !node.up && node.obstacle === 'network';

/** Whether the events say nothing about a node at this moment. */
const isUnknown = node => !node.up && node.obstacle === 'unknown';

/** Whether the process of a node has ended. Its commit index is lost then. */
const isDown = node => !node.up && !isUnreached(node) && !isUnknown(node);

/** The state of a node in words. */
const stateName = node => (isUnreached(node) ? 'not reached' : isUnknown(node) ? 'unknown' : state(node));

/** Groups of nodes that are connected, directly or through others. */
function islands(world, connected = linked) {
  const left = new Set(Object.values(world.nodes)),
    found = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const node of group)
      for (const other of left)
        if (connected(node, other)) {
          left.delete(other);
          group.push(other);
        }
    found.push(group.map(node => node.id).sort(inOrder));
  }
  return found;
}

/** The links that are cut, in the words of `partition` and `cut`. */
function cuts(world) {
  const all = Object.values(world.nodes),
    sides = islands(world);
  const pairs = all.flatMap(a => a.cut.filter(id => world.nodes[id]).map(id => [a, world.nodes[id]]));
  const within = (a, b) => sides.some(side => side.includes(a.id) && side.includes(b.id));
  if (sides.length > 1 && pairs.every(([a, b]) => b.cut.includes(a.id) && !within(a, b)))
    return sides.map(side => side.join(' ')).join(' | ');
  return pairs
    .filter(([a, b]) => !b.cut.includes(a.id) || inOrder(a.id, b.id) < 0)
    .map(([a, b]) => a.id + (b.cut.includes(a.id) ? ' | ' : ' > ') + b.id)
    .join(', ');
}
