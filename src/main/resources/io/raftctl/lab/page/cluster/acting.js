// ---- What a reader can do to a running cluster: write, cut links, and end processes ----

const acting = {
  last: null, // The node that was broken last.
  from: null, // The first end of a link that is to be cut.
  calls: 0,
  writes: [], // Those that wait for an answer, and those that are in a log but were not acknowledged.
};

/** Sends a request. The answer has `failed` if it was not done. */
async function post(path, body) {
  try {
    const answer = await fetch(path, {method: 'POST', body: JSON.stringify(body)});
    return {failed: !answer.ok, ...(await answer.json())};
  } catch {
    return {failed: true, code: 'indeterminate', message: 'the node does not answer', hint: 'try again'};
  }
}

const problem = ({message, hint}) => upper(hint ? `${message}; ${hint}.` : `${message}.`);

/** A node that has cut all its links keeps each of them cut until it is reconnected. */
const stillBlocked = id => ({
  message: `all links of node ${id} are cut`,
  hint: 'choose it and press B to reconnect it',
});

/** Sends requests one after the other, also after a failure. Then shows the first failure. */
async function request(...requests) {
  write(byId('answer'), '');
  keys.l();
  let failure = null;
  for (const [path, body] of requests) {
    const answer = await post(path, body);
    if (answer.failed) failure ??= answer;
    else if (path === 'v1/unblock' && answer.blocked) failure ??= stillBlocked(body.from);
  }
  if (failure) write(byId('answer'), problem(failure));
}

/** Whether a node can send nothing to the other voters that it knows. */
const isolated = node =>
  node.cut.length > 0 && node.voters.every(id => id === node.id || node.cut.includes(id));

/**
 * The node to which a key applies: the chosen one; else the last one with a fault, if the fault
 * lasts; else the leader, or a voter if there is none.
 */
function subject() {
  const world = joinedOnly(run.head),
    {leader, voters} = summaryOf(world),
    last = world.nodes[acting.last];
  const broken = last && (!alive(last) || isolated(last)) ? last : null;
  return run.head.nodes[chosen?.slice(1)] ?? broken ?? leader ?? voters[0];
}

/**
 * Links that end at a node may also be cut at the other node. Healing a link that works changes
 * nothing.
 */
const healing = node => [
  ['v1/unblock', {node: node.id}],
  ...Object.values(run.head.nodes)
    .filter(peer => alive(peer) && peer.cut.includes(node.id))
    .map(peer => ['v1/unblock', {from: peer.id, to: node.id}]),
];

function act(what) {
  const node = subject();
  if (!node || !data.faults || (['kill', 'pause'].includes(what) && !data.processes)) return;
  acting.last = node.id;
  if (what === 'link') acting.from = node.id;
  if (what === 'cut') request(...(isolated(node) ? healing(node) : [['v1/block', {node: node.id}]]));
  if (what === 'heal')
    request(
      ...Object.values(run.head.nodes)
        .filter(each => each.up && each.cut.length)
        .sort((a, b) => a.paused - b.paused) // Paused nodes do not answer, which takes time.
        .map(({id}) => ['v1/unblock', {node: id}]),
    );
  if (what === 'kill') request(['v1/process', {node: node.id, action: node.up ? 'kill' : 'start'}]);
  if (what === 'pause' && node.up) request(['v1/process', {node: node.id, action: node.paused ? 'resume' : 'pause'}]);
}

/** Cuts a link in both directions, or heals it. */
function toggleLink(a, b) {
  const {nodes} = run.head,
    path = linked(nodes[a], nodes[b]) ? 'v1/block' : 'v1/unblock';
  acting.from = null;
  if (a !== b) request([path, {from: a, to: b}], [path, {from: b, to: a}]);
}

/** The outcomes of a write by the code of its error. After other errors, a retry is safe and may help. */
const ENDS = {
  indeterminate: 'unknown',
  failed: 'unknown',
  denied: 'denied',
  invalid: 'invalid',
  'not-found': 'invalid',
  'too-large': 'invalid',
};

/** The id of a request in a session of its own: 16 hexadecimal digits, drawn at random, and a number. */
const newRequestId = () =>
  [...crypto.getRandomValues(new Uint8Array(8))].map(byte => byte.toString(16).padStart(2, 0)).join('') + '-1';

/** Sentences quote so many characters of a command or a reply. */
const TEXT_MAX = 64;

/** Sends a command once, to one node. Another client would try again elsewhere, and so hide what this node does with it. */
async function submit(command) {
  const node = subject().id,
    requestId = newRequestId(),
    since = run.head.committed || undefined, // If no commit index is known, the node chooses one.
    call = ++acting.calls,
    sent = {node, command: shortened(command, TEXT_MAX), whole: command, entry: null, fate: null};
  const tell = (name, values) => call === acting.calls && write(byId('answer'), say(name, {...sent, ...values}).text);
  acting.writes.push(sent);
  tell('write.waits');
  keys.l();
  note({what: 'asks', call, command: sent.command, node});
  const answer = await post('v1/submit?node=' + node, {command, requestId, since, timeoutMillis: data.timeoutMillis}),
    {failed, code, index} = answer,
    reply = answer.reply && shortened(answer.reply, TEXT_MAX);
  const outcome = failed ? (ENDS[code] ?? 'refused') : 'done';
  if (outcome === 'unknown')
    answer.hint = `'raftctl outcome ${requestId}${since ? ' --since ' + since : ''}' tells whether it was applied`;
  if (code === 'not-leader') answer.hint = 'choose the leader and write again';
  if (failed) tell('write.failed', {problem: problem(answer)});
  note(
    {what: 'finishes', call, outcome, reply},
    () => failed || run.committed >= index,
    () => {
      if (!failed) tell('write.answer', {reply}); // Not before the page shows that the entry is committed.
      if (!failed || !sent.entry) acting.writes = acting.writes.filter(each => each !== sent);
    },
  );
}

/** Notes the entry that a write of this page has become. An event has only the beginning of a long command. */
function noteEntry({node, command, term, index}) {
  const isSent = each => !each.entry && each.node === node && each.whole.startsWith(command?.replace(/…$/, '')),
    sent = acting.writes.find(isSent);
  if (sent) sent.entry = {term, index};
}

/** Follows the entries of the last writes that were not acknowledged, until they are committed or replaced. */
function drawFates() {
  const lines = acting.writes
    .filter(sent => sent.entry)
    .slice(-2)
    .map(sent => {
      const {term, index} = sent.entry,
        cluster = summaryOf(joinedOnly(run.head)),
        winner = termAt({last: cluster.committed, log: cluster.terms}, index);
      if (winner === term) sent.fate = say('entry.committed');
      else if (winner && termAt(run.head.nodes[sent.node], index) !== term) sent.fate ??= say('write.replaced');
      const fate = sent.fate ?? (winner ? say('write.overtaken', sent) : aboutCommit(term, index, cluster));
      return say('write.entry', {...sent, term, index, fate: fate.text}).text;
    });
  write(byId('fates'), lines.join('\n'));
}

function drawActs() {
  const node = source.live && subject();
  byId('acts').hidden = !node;
  if (!node) return;
  write(byId('whom'), acting.from ? `Node ${acting.from} and …` : `Node ${node.id}`);
  write(byId('cut').firstChild, isolated(node) ? 'Reconnect' : 'Cut off');
  write(byId('kill').firstChild, node.up ? 'Kill' : 'Start');
  write(byId('pause').firstChild, node.up && node.paused ? 'Resume node' : 'Pause node');
  write(byId('send').firstChild, `Write to node ${node.id}`);
  byId('pause').disabled = !node.up;
  drawFates();
}

for (const id of ['whom', 'cut', 'heal', 'acting']) byId(id).hidden = !data.faults;
for (const id of ['kill', 'pause', 'processes']) byId(id).hidden = !data.processes;
byId('write').onsubmit = event => {
  event.preventDefault();
  submit(byId('command').value);
  byId('command').blur();
};
byId('command').onkeydown = ({key, target}) => {
  if (key === 'Escape') target.blur();
};
if (data.readOnly) {
  for (const id of ['command', 'send']) byId(id).disabled = true;
  write(byId('answer'), say('write.denied').text);
}
if (data.signedIn) {
  const button = put(document.body, 'button', 'Sign out');
  byId('shade').before(button);
  button.onclick = () => fetch('.', {method: 'POST', body: 'sign-out='}).then(() => location.reload());
}
