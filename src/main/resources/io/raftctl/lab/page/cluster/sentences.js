// ---- Sentences about a run ----
// Their texts are in texts.json. This part chooses one and gives it its values, as `raftctl explain` does in Java.

/**
 * Fills the places of a text: `{x}` stands for a value, or for nodes by their ids, and `{x|is|are}` for the word that fits
 * one or many of them.
 */
function phrase(name, values = {}) {
  return TEXTS.sentences[name].text.replace(/\{(\w+)(?:\|([^|}]*)\|([^|}]*))?\}/g, (_, key, one, many) => {
    const value = values[key];
    if (one !== undefined) return (value.length ?? value) === 1 ? one : many;
    return Array.isArray(value) ? named(value) : value;
  });
}

/**
 * A whole sentence with its rule; null for an event of a newer node, for which there is no text. The player finds it
 * by its kind. Minor ones are not kept in the list of past events.
 */
function say(name, values) {
  if (!(name in TEXTS.sentences)) return null;
  const {kind = '', minor = false, rule} = TEXTS.sentences[name];
  return {kind, minor, text: upper(phrase(name, values)), rule: TEXTS.rules[rule] ?? ''};
}

/** The explanations of the words in a text that a reader of the paper may not know. */
const meanings = text => Object.entries(TEXTS.words).flatMap(([word, meaning]) => (text.includes(word) ? [meaning] : []));

/** A command as it fits into a cell: `put x 3` becomes x=3. */
function brief(command) {
  const [verb, key, ...values] = command.match(/"(\\[^\n]|[^"\\])*"|[^ \t\r\n]+/g) ?? [];
  const short = {__proto__: null, put: `${key}=${values.join(' ')}`, del: `−${key}`};
  return (key && short[verb]) || command;
}
const reads = command => /^(get|keys)\b/.test(command);

function entryName(run, term, index) {
  const name = run.names.get(term + '.' + index);
  return name
    ? phrase('entry.content', {term, index, content: brief(name)})
    : phrase(term ? 'entry.term' : 'entry', {term, index});
}

/** The sentences for an event. There are two if a leader steps down and its log changes: one message can cause both. */
function explain(event, was, run) {
  const main = mainSentence(event, was, run);
  if (!main) return [];
  const is = {...was, ...event.now},
    stepsDown = was.up && was.role === 'leader' && is.role !== 'leader',
    log = stepsDown && explainLog(event.node, was, is, run);
  return log ? [main, log] : [main];
}

/** The first sentence for an event; null if it needs none. */
function mainSentence(event, was, run) {
  const {what, node, now} = event;
  if (run.events.length === 1 && !now?.term) return say('begin');
  switch (what) {
    case 'asks':
      return say(node ? 'asks.node' : 'asks', event);
    case 'finishes':
      return explainAnswer(event, run.calls.findLast(call => call.call === event.call)?.command);
    case 'sends':
      return explainMessage(event);
    case 'appends':
      return event.command
        ? {...say('appends', {...event, content: brief(event.command)}), entries: [event.index, event.index]}
        : null;
    case 'commits':
      return explainCommit(event, was, run);
    case 'starts':
      return event.at > run.events[0].at ? say('starts', event) : null;
    case 'damaged':
      return say('deposed.damaged', event);
    case 'gap':
      if (!node) return say(what);
      break;
    case 'says':
    case 'crashes':
    case 'pauses':
    case 'resumes':
      return say(what, event);
  }
  if (!now || !run.roles[node] || isUnknown(was)) return null; // The first known state of a node is not a change.
  const is = {...was, ...now};
  return explainRole(node, was, is) ?? explainLog(node, was, is, run);
}

/** The reply to a write is given too, unless it is OK: a `cas` whose condition does not hold is committed, but changes nothing. */
function explainAnswer({outcome, reply}, command) {
  if (!command) return null; // The request is older than the first event.
  if (outcome !== 'done') return say(reads(command) ? 'finishes.nothing' : 'finishes.' + outcome, {command});
  if (reads(command) || (reply && reply !== 'OK'))
    return say(reply ? 'finishes.reply' : 'finishes.empty', {command, reply});
  return say('finishes.done', {command});
}

function explainMessage(event) {
  const {node, to, message, granted, because, own, theirs, term, id, entries} = event;
  if (message === 'transfer') return say('transfer', event);
  if (message === 'snapshot') return id === 0 ? say('snapshot', event) : null;
  if (message === 'repair') return {...say('repair', {node, to, entries: range(...entries)}), entries};
  if (message === 'rejected') {
    const values = {...event, index: id, expected: event.previous?.[0]};
    return {...say(event.conflict ? 'rejects.conflict' : 'rejects', values), entries: [id, id]};
  }
  if (granted) return message === 'vote' ? say('vote', event) : null;
  if (granted === undefined) return null;
  const refuses = phrase('refuses.' + message, event);
  const [ownTerm, ownIndex] = own ?? [],
    [theirTerm, theirIndex] = theirs ?? [];
  return (
    say('refusal.' + because, {refuses, to, term, ownTerm, ownIndex, theirTerm, theirIndex}) ??
    say('refusal', {refuses})
  );
}

/** A new leader reports the commits of earlier leaders again. Only entries that no leader has committed before get a sentence. */
function explainCommit({node, index, by}, was, run) {
  const first = Math.max(was.commit, run.committed) + 1,
    count = index - first + 1,
    term = termAt(was, first);
  if (count < 1) return null;
  run.committed = index;
  if (!run.roles[node]) return null; // Some of them were committed before the first event.
  const entries = count === 1 ? entryName(run, term, first) : range(first, index);
  return {
    ...say(term && term < was.term ? 'commits.earlier' : 'commits', {entries, count, by}),
    entries: [first, index],
  };
}

function explainRole(node, was, is) {
  const {role, term, votes, voters} = is,
    begun = term > was.term;
  if (role === was.role && !(role === 'candidate' && begun)) return null;
  if (role === 'pre-candidate') return say(was.role === 'candidate' ? 'pre-candidate.again' : 'pre-candidate', {node});
  if (role === 'candidate') return say('candidate', {node, term});
  if (role === 'leader') return {...say('leader', {node, term, votes}), elects: true};
  if (was.role !== 'leader') return null;
  return say(begun ? 'deposed.term' : voters.includes(node) ? 'deposed.alone' : 'deposed.removed', {node, term});
}

/** Only entries that are not committed can be replaced. The sentence for lost entries has `was`, the node before. */
function explainLog(node, was, is, run) {
  if (is.snapshot > was.last && !was.unrecorded) return say('installs', {node, index: is.snapshot});
  for (let index = was.commit + 1; is.log !== was.log && index <= was.last; index++) {
    const old = termAt(was, index),
      other = termAt(is, index);
    if (other && other !== old)
      return {...say('replaces', {node, entry: entryName(run, old, index)}), entries: [index, was.last], was};
  }
  // The last index of a leader may be derived from its followers, and a restart loses entries.
  if (is.last < was.last && was.up && !was.unrecorded && was.role !== 'leader')
    return {...say('deletes', {node, entries: range(is.last + 1, was.last)}), entries: [is.last + 1, was.last], was};
  return null;
}

/** The headline in three parts: which nodes are connected, whether writes work, and how many may still fail. */
function sentence(cluster) {
  const {voters, members, noun, leader, reach, isQuorumConnected, silent} = cluster,
    all = voters.length,
    held = reach.length,
    spare = spareVoters(cluster),
    refused = refusesWrites(cluster);
  if (!all) return [say('nothing').text, '', ''];
  if (silent.length)
    return say('headline.unrecorded' + (leader && !refused ? '.works' : ''), {nodes: silent}).text.split(/ ?\*/);
  const few =
    all < 2 ? 'one' : held === all ? (all > 2 ? 'all' : 'both') : held < 2 ? 'none' : isQuorumConnected ? 'most' : 'few';
  const works = spare ? 'spare' : spareFollowers(cluster) > 0 ? 'leader' : all < 2 ? 'works' : 'last',
    lost = isJoint(members) ? 'lost.joint' : all < 2 ? 'down' : 'lost',
    name = refused ? 'refused' : !isQuorumConnected ? lost : leader ? works : 'election';
  const connected = phrase('connected.' + few, {all, held, noun});
  return say('headline.' + name, {connected, noun, need: majorityOf(voters), spare}).text.split(/ ?\*/);
}

/** The reasons for the headline: the leader or why there is none, a change of the voters, the faults, and former leaders. */
function reasons(cluster) {
  const {members} = cluster,
    named = test => cluster.all.filter(test).map(node => node.id),
    down = named(isDown),
    paused = named(node => node.up && node.paused);
  const isElecting = !cluster.silent.length && !refusesWrites(cluster);
  return [
    cluster.leader ? aboutLeader(cluster) : isElecting && aboutElection(cluster),
    isJoint(members) && say('cluster.joint', {old: members.oldVoters, new: members.newVoters}),
    ...['disk', 'memory', 'damage', 'vote', 'program', 'network'].map(obstacle => {
      const nodes = named(node => node.obstacle === obstacle && alive(node) === (obstacle !== 'network'));
      return nodes.length && say('cluster.' + obstacle, {nodes});
    }),
    down.length && say('cluster.down', {nodes: down}),
    paused.length && say('cluster.paused', {nodes: paused}),
    cluster.cut && say('cut', {links: cluster.cut}),
    ...cluster.stale.map(({id, term}) => say('cluster.stale', {node: id, term})),
  ].filter(it => it);
}

function aboutLeader({committed, leader}) {
  const {id: node, term, last, unrecorded} = leader,
    count = last - committed;
  if (unrecorded) return say('cluster.unrecorded', {node, term});
  if (count <= 0) return say('cluster.done', {node, term});
  if (termAt(leader, committed + 1) < term) return say('cluster.begun', {node, term}); // An earlier leader may have committed it.
  return say('cluster.open', {node, term, entries: upper(range(committed + 1, last)), count});
}

/** A node can win only if a majority is connected with it. A follower that votes waits for a new timeout. */
function aboutElection({reach, isQuorumConnected, unrecorded}) {
  const asking = reach.filter(node => node.role.endsWith('candidate')).map(node => node.id),
    next = reach.filter(node => node.due && node.role !== 'leader').sort((a, b) => a.due - b.due)[0];
  if (!isQuorumConnected) return say('cluster.lost');
  if (asking.length) return say('cluster.asking', {nodes: asking});
  return !next || unrecorded.length ? say('cluster.waiting') : say('cluster.election', {node: next.id});
}

const aside = cluster =>
  reasons(cluster)
    .map(it => it.text)
    .join(' ');
