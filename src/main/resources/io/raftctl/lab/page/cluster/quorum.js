// ---- Who leads, and whether a quorum is connected. `ClusterSummary.java` has the same rules. ----
// `members` is a node, which stands for the configuration in its log.

const isJoint = members => members.oldVoters.length > 0;
const majorityOf = ids => (ids.length >> 1) + 1;

/** How many of these nodes may be left out, whichever they are, so that the others are still a quorum; negative if they are none. */
function spareAmong(nodes, members) {
  const sets = isJoint(members) ? [members.oldVoters, members.newVoters] : [members.voters];
  return Math.min(...sets.map(ids => nodes.filter(node => ids.includes(node.id)).length - majorityOf(ids)));
}
const isQuorum = (nodes, members) => spareAmong(nodes, members) >= 0;

/** Whether a node is in the leader's term and has no other leader. A follower may just have voted for it. */
const follows = (node, leader) =>
  node.term === leader.term && (node.leader ? node.leader === leader.id : node.role === 'follower');

/** The leader that a quorum follows. */
const leaderAmong = all =>
  all
    .filter(node => node.role === 'leader' && isQuorum(all.filter(other => joined(node, other) && follows(other, node)), node))
    .sort((a, b) => b.term - a.term)[0];

/** The node with the newest log that can win an election, or else with the newest of all. */
function likelyLeaderAmong(all, {committed, terms}) {
  const lastTerm = node => node.log.at(-1)?.[1] ?? termAt({last: committed, log: terms}, node.last),
    byLog = (a, b) => lastTerm(a) - lastTerm(b) || a.last - b.last,
    canWin = node => isQuorum(all.filter(other => joined(node, other) && byLog(other, node) <= 0), node);
  return all.filter(node => node.voters.length).sort((a, b) => canWin(b) - canWin(a) || byLog(b, a))[0];
}

/**
 * The world with its leader and its `members`, and with its nodes in the order of their ids. It lacks removed nodes that have
 * ended, and nodes that wait to be added to the cluster.
 */
function joinedOnly({nodes, ...rest}) {
  const all = Object.values(nodes).sort((a, b) => inOrder(a.id, b.id)),
    leader = leaderAmong(all),
    members = leader ?? likelyLeaderAmong(all, rest) ?? blank(''),
    isMember = ({id}) => members.voters.includes(id) || members.learners.includes(id),
    isShown = ({voters, up, role}) => voters.length && (up || role === 'learner'),
    shown = all.filter(node => isMember(node) || isShown(node));
  return {...rest, leader, members, unknown: all.filter(isUnknown).map(node => node.id), nodes: Object.fromEntries(shown.map(node => [node.id, node]))};
}

/** Which voters are connected, in a world of `joinedOnly`. */
function summaryOf(world) {
  const {leader, members, unknown, committed, terms} = world,
    all = Object.values(world.nodes),
    voters = members.voters.map(id => world.nodes[id] ?? {...blank(id), up: false}),
    // Before the first leader, voters without events have not started, unless they are late; later, their events were lost.
    unheard = members.voters.filter(id => !world.nodes[id] && (world.led || world.late.has(id))),
    // Without a leader, an unknown node may win an election with other members.
    silent = [...unheard, ...unknown.filter(id => !leader || members.voters.includes(id))].sort(inOrder),
    groups = (leader ? [leader] : voters).map(node => voters.filter(other => joined(node, other))),
    reach = groups.sort((a, b) => isQuorum(b, members) - isQuorum(a, members) || b.length - a.length)[0] ?? [],
    isCertainOfLeader = Boolean(leader) || !silent.length; // Unknown voters may follow a leader.
  return {
    all,
    members,
    voters,
    noun: all.every(node => voters.includes(node)) ? 'node' : 'voter',
    leader,
    isCertainOfLeader,
    reach,
    isQuorumConnected: isQuorum(reach, members),
    silent,
    stale: all.filter(node => node.role === 'leader' && alive(node) && node !== leader && isCertainOfLeader),
    cut: cuts(world),
    unrecorded: [...new Set([...all.filter(node => node.unrecorded).map(node => node.id), ...silent])].sort(inOrder),
    committed,
    terms,
  };
}

/** Whether a node confirms entries, so that the leader can commit them. */
const confirms = ({obstacle}) => obstacle !== 'disk' && obstacle !== 'vote';

/** Whether a node can win an election. */
const mayWin = ({obstacle}) => obstacle !== 'damage' && obstacle !== 'vote';

/** How many of the connected voters the leader can do without; negative if too few confirm its entries. */
const spareFollowers = ({reach, members}) => spareAmong(reach.filter(confirms), members);

/** Whether writes do not work although a quorum is connected. */
function refusesWrites({isQuorumConnected, leader, reach, members}) {
  const canLead = leader ? leader.obstacle === null : reach.some(mayWin),
    confirming = reach.filter(node => confirms(node) && (!leader || node.term <= leader.term));
  return isQuorumConnected && !(canLead && isQuorum(confirming, members));
}

/**
 * How many of the connected voters may fail, whichever they are, while the others can still commit. The next leader may lack
 * an uncommitted change of the members, so its members count too.
 */
function spareVoters({all, leader, reach, committed}) {
  if (!leader) return 0;
  const working = all.filter(node => joined(leader, node) && confirms(node)),
    successors = reach.filter(node => node.voters.length && node.last >= committed);
  return Math.min(...[leader, ...successors].map(members => failureTolerance(members, working, leader)));
}

/**
 * If the leader fails, the next one must be connected with a quorum of its own, whichever other voters fail. A leader that has
 * removed itself steps down without a failure.
 */
function failureTolerance(members, working, leader) {
  const successors = working.filter(node => node !== leader && members.voters.includes(node.id)),
    spares = successors.map(node => spareAmong(successors.filter(other => linked(node, other)), members));
  const leavesSuccessor = besidesLeader => spares.filter(each => each >= besidesLeader).length > besidesLeader;
  let spare = Math.max(0, spareAmong(working, members));
  while (spare > 0 && !leavesSuccessor(members.voters.includes(leader.id) ? spare - 1 : spare)) spare--;
  return spare;
}

/** The number of votes that a candidate needs, unless its configuration is joint. Before the first entry, it waits for all voters. */
const needed = node => (node.role === 'pre-candidate' && !node.last ? node.voters.length : majorityOf(node.voters));

/** The role of a node that the members decide: 'learner', 'promoted' if it does not know yet that it votes, or 'removed'. */
function membership({id, role, voters}, members, isCertainOfLeader) {
  const votes = members.voters.includes(id) || (!isCertainOfLeader && voters.includes(id));
  if (role === 'learner' || (!votes && members.learners.includes(id))) return votes ? 'promoted' : 'learner';
  return votes ? null : 'removed';
}
