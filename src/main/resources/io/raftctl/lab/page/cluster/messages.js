// ---- Messages as the RPCs of the paper ----

/** The name under which a message is chosen. */
const postName = ({at, node, to, message, id}) => ['m' + at, node, to, message, id].join(' ');

/** The chosen message, if one is chosen and the page still has it. */
function chosenPost() {
  if (chosen?.[0] !== 'm') return undefined;
  const at = parseInt(chosen.slice(1));
  return run.posts.slice(after(run.posts, at - 1), after(run.posts, at)).find(post => postName(post) === chosen);
}

/** Whether a message answers a request that its sender has received. */
function isReplyTo(request, {message, id, term}) {
  if (request.message !== 'entries') return request.message === message + '-request';
  return term === request.term && id === {accepted: request.id, rejected: request.entries[0] - 1}[message];
}

/** Chooses the next or the previous request, and stops while it travels. Heartbeats would hide the others. */
function stepToRequest(way) {
  const isRequest = ({message}) => message !== 'heartbeat' && message in RPCS,
    post = chosenPost(),
    isShown = post && post.at <= player.time && player.time <= (post.end ?? post.at),
    from = isShown ? run.posts.indexOf(post) + way : after(run.posts, player.time) - (way < 0),
    next = way > 0 ? run.posts.slice(from).find(isRequest) : run.posts.slice(0, from + 1).findLast(isRequest);
  if (!next) return way > 0 && !isShown && stepToRequest(-1); // The end of a run has no next one.
  chosen = postName(next);
  jump((next.at + (next.end ?? next.at)) / 2);
}

const candidateFields = ({term, node, last}) => ({term, candidateId: node, lastLogIndex: last[1], lastLogTerm: last[0]});

/** The name and the arguments of each request. */
const RPCS = {
  entries: post => [
    'AppendEntries',
    {
      term: post.term,
      leaderId: post.node,
      prevLogIndex: post.entries[0] - 1,
      prevLogTerm: post.previous[0],
      entries: `[${sentEntries(post)}]`,
      leaderCommit: post.commit,
    },
  ],
  heartbeat: ({term, node, commit}) => ['Heartbeat', {term, leaderId: node, entries: '[]', leaderCommit: commit}],
  'vote-request': post => ['RequestVote', candidateFields(post)],
  'pre-vote-request': post => ['PreVote', candidateFields(post)],
  snapshot: ({term, node, id}) => ['InstallSnapshot', term ? {term, leaderId: node, offset: id} : {offset: id}],
  transfer: ({term}) => ['TimeoutNow', {term}],
  repair: ({entries}) => ['Repair', {entries: `[${range(...entries)}]`}],
};

/** The entries of a request. Those that the leader has not reported yet are of its own term. */
function sentEntries({at, node, term, entries: [first, last]}) {
  if (last - first > 2) return range(first, last);
  const sender = run.worldAt(at).nodes[node] ?? blank(node);
  return Array.from({length: last - first + 1}, (_, i) => entryName(run, termAt(sender, first + i) || term, first + i)).join(', ');
}

/** Fields as text. A line may end only between two of them. */
const fieldsText = fields =>
  Object.entries(fields)
    .map(([name, value]) => `${name}\u00a0=\u00a0${value}`)
    .join(', ');

/** The description of a request with its reply, whichever of the two is chosen. */
function aboutPost(post) {
  const request = post.message in RPCS ? post : post.request,
    reply = request ? request.reply : post,
    [name, fields] = request ? RPCS[request.message](request) : ['Reply'],
    result = reply && ('granted' in reply ? {voteGranted: reply.granted} : {success: reply.message === 'accepted'});
  return {
    title: say('message', {...(request ?? reply), name}).text,
    fields: [fields && fieldsText(fields), reply && 'Reply: ' + fieldsText({term: reply.term, ...result})],
    sentences: reply ? [...aboutReply(reply, request), reply.lost && say('message.reply.lost')] : [aboutUnanswered(request)],
  };
}

/** Requests without a reply in the events. */
function aboutUnanswered(post) {
  const {message, lost, found, term, to} = post;
  if (lost) return say('message.lost', post);
  if (found?.term > term && ['entries', 'heartbeat'].includes(message)) return say('message.stale', {to, term: found.term});
  if (message === 'heartbeat' && found?.role === 'learner') return say('message.heartbeat.learner', post);
  if (message === 'heartbeat' || message === 'snapshot') return say('message.' + message, post);
  return explainMessage(post) ?? say('message.open');
}

/** The rules of Figure 2 that have decided a reply. The receiver's state is used only if it was recorded. */
function aboutReply(reply, request) {
  const {message, granted, because} = reply,
    found = request?.found.unrecorded === false ? request.found : null;
  if (message === 'rejected') return [explainMessage(reply)];
  if (message === 'accepted') return found ? aboutAcceptance(reply, request, found) : [say('message.accepted', reply)];
  const said = explainMessage(reply) ?? say('message.pre-vote', reply),
    step = granted || because === 'log' || because === 'voted' ? 'vote-2' : because === 'term' && 'vote-1',
    rule = TEXTS.rules[message === 'vote' ? step : granted && 'pre-vote'] ?? said.rule,
    term = found && termAt(found, found.last);
  return [{...said, rule}, granted && term && say('message.own', {index: found.last, term})];
}

function aboutAcceptance(reply, {end, entries: [first, last], previous, commit}, found) {
  const isOfRequest = ({at, was, entries: [index]}) => was.id === reply.node && at >= end && index >= first && index <= last,
    loss = run.losses.slice(0, after(run.losses, reply.at)).findLast(isOfRequest),
    committed = Math.min(commit, last);
  return [
    loss ? say('message.replaced', {...reply, entries: range(...loss.entries)}) : say('message.accepted', reply),
    first > 1 && termAt(found, first - 1) === previous[0] && say('message.matches'),
    committed > found.commit && say('message.commits', {commit: committed}),
  ];
}
