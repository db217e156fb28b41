// ---- The card: the chosen element, or the last event ----

/** The state of the card when it was last drawn. */
const onCard = {at: 0, chosen: null, shape: '', story: []};

/** A timeout on the card changes in every frame. Screen readers cannot process so many changes, and fall silent. */
const CARD_INTERVAL_MILLIS = 500;

function drawCard(world, time, cluster) {
  const now = performance.now();
  if (player.playing && chosen && chosen === onCard.chosen && now - onCard.at < CARD_INTERVAL_MILLIS) return;
  onCard.at = now;
  const upTo = after(run.moments, time),
    shown = player.shown ?? run.moments[upTo - 1],
    said = chosen && about(world, time, cluster),
    note = run.notes[after(run.notes, time) - 1];
  const story = run.moments
    .slice(Math.max(0, upTo - 500), upTo)
    .filter(said ? concerns : moment => moment !== shown && !moment.minor)
    .slice(-14)
    .reverse();
  const {title, fields = [], sentences} = said ?? {sentences: [shown ?? say('nothing')]},
    [main, ...rest] = sentences.filter(it => it && it.kind !== 'note'),
    words = meanings([title, ...fields, main?.text, ...rest.map(it => it.text)].join(' '));
  const lines = [
    ['blockquote', !said && note?.text],
    ['h2', title],
    ...fields.map(text => ['p', text, 'fields']),
    ['p', main?.text, 'main'],
    ...[...rest.map(it => it.text), main?.rule, ...words].map(text => ['p', text, 'dim']),
  ].filter(([, text]) => text);
  set(byId('card'), {class: said ? 'chosen' : ''});
  drawLines(lines);
  drawStory(story);
  announce(lines.map(([, text]) => text.replace(/[^.]$/, '$&.')).join(' '), Boolean(said));
}

/** Keeps the elements if only their text changes. */
function drawLines(lines) {
  const parent = byId('lines'),
    shape = lines.map(([name, , className]) => [name, className]).join();
  if (shape !== onCard.shape) {
    onCard.shape = shape;
    parent.replaceChildren();
    for (const line of lines) put(parent, ...line);
  }
  lines.forEach(([, text], i) => write(parent.children[i], text));
}

/** Keeps the buttons while the events are the same, so that they keep the focus. */
function drawStory(story) {
  const list = byId('story'),
    isSame = story.length === onCard.story.length && story.every((moment, i) => moment === onCard.story[i]);
  if (!isSame) {
    onCard.story = story;
    if (list.contains(document.activeElement)) byId('card').focus(); // Else the focus is lost with the button that was pressed.
    list.replaceChildren();
    for (const moment of story) {
      const button = put(put(list, 'li'), 'button');
      put(button, 'time');
      put(button, 'span');
      button.onclick = () => jump(moment.at, {shown: moment});
    }
  }
  story.forEach(({at, text}, i) => {
    const button = list.children[i].firstChild;
    write(button.firstChild, exactClock(at));
    write(button.lastChild, text);
  });
}

/** Gives the text of the card to screen readers. While the page plays, they get it only once for each choice. */
function announce(text, isAboutChosen) {
  const isNewChoice = chosen !== onCard.chosen;
  onCard.chosen = chosen;
  if (!player.playing) write(byId('spoken'), text);
  else if (isNewChoice) write(byId('spoken'), isAboutChosen ? text : '');
}

/** Whether an event concerns the chosen node or entry. */
function concerns({nodes, entries}) {
  const index = entryOf(chosen)?.index;
  return index ? entries?.[0] <= index && index <= entries[1] : nodes.some(id => chosen === 'n' + id);
}

/** The description of a node, an entry, a message or a link: a title and sentences, the main one first. */
function about(world, time, cluster) {
  const node = world.nodes[chosen.slice(1)],
    entry = entryOf(chosen),
    [, a, b] = /^l(.+) (.+)$/.exec(chosen) ?? [],
    post = chosenPost();
  if (post) return aboutPost(post);
  if (entry) return aboutEntry(entry, cluster);
  if (node) return aboutNode(node, time, cluster);
  return world.nodes[a] && world.nodes[b] ? aboutLink(world.nodes[a], world.nodes[b], time) : null;
}

function aboutLink(a, b, time) {
  const there = a.cut.includes(b.id),
    back = b.cut.includes(a.id),
    [from, to] = there ? [a, b] : [b, a];
  const between = post =>
      post.lost && post.end <= time && [a.id, b.id].includes(post.node) && [a.id, b.id].includes(post.to),
    lost = run.posts.filter(between).length;
  return {
    title: say('link', {a: a.id, b: b.id}).text,
    sentences: [
      say('link.' + (there && back ? 'cut' : there || back ? 'half' : 'works'), {a: from.id, b: to.id}),
      lost && say('link.lost', {lost}),
    ],
  };
}

function aboutNode(node, time, cluster) {
  const {id, term, vote, last, commit, applied, obstacle} = node;
  return {
    title: say(alive(node) ? 'node.term' : 'node', {node: id, state: stateName(node), term}).text,
    sentences: [
      aboutRole(node, time, cluster),
      alive(node) && obstacle && say('cluster.' + obstacle, {nodes: [id]}),
      alive(node) && vote && say(vote === id ? 'node.voted.itself' : 'node.voted', {term, vote}),
      // The log is unknown if the node has not answered since the first event.
      node.unrecorded
        ? say('log.unrecorded')
        : (last || alive(node)) && say(!last ? 'log.empty' : isDown(node) ? 'log.down' : commit ? 'log.committed' : 'log', {last, commit, applied}),
      ...aboutPeers(node),
    ],
  };
}

/** The indexes that a leader has for its followers now; none for other nodes. */
const peersOf = node => (node && alive(node) && !node.unrecorded ? node.peers : []);

/** A sentence for each group of followers for which a leader has the same indexes. */
function aboutPeers(node) {
  const groups = {};
  for (const [id, next, match] of peersOf(node)) (groups[[next, match]] ??= {next, match, nodes: []}).nodes.push(id);
  return Object.values(groups).map(group => say('node.peers', group));
}

function aboutRole(node, time, {leader, members, isCertainOfLeader}) {
  const {role, votes} = node,
    due = node.unrecorded ? 0 : node.due,
    left = duration(Math.max(0, due - time));
  if (!alive(node)) return say('node.' + (isUnreached(node) ? 'network' : stateName(node)));
  const member = membership(node, members, isCertainOfLeader);
  if (member) return say('node.' + member);
  if (role === 'leader' && !isCertainOfLeader) return say('node.uncertain');
  const sayAs = name => say(`node.${name}${due ? '.due' : ''}`, {votes, need: needed(node), leader: node.leader, left});
  if (role === 'leader') return sayAs(node === leader ? 'leader' : 'stale');
  if (role.endsWith('candidate')) return sayAs(isJoint(node) ? 'candidate.joint' : 'candidate');
  return sayAs(node.leader ? 'follower' : 'waiting');
}

function aboutEntry({term, index}, cluster) {
  const holders = cluster.unrecorded.length ? [] : cluster.all.filter(node => term && termAt(node, index) === term),
    held = (name, votes) => {
      const nodes = holders.filter(node => cluster.voters.includes(node) === votes).map(node => node.id);
      return nodes.length && say(name, {nodes});
    };
  return {
    title: upper(entryName(run, term, index)),
    sentences: [aboutCommit(term, index, cluster), held('entry.held', true), held('entry.uncounted', false)],
  };
}

/** Whether this is the latest term, and its leader still runs. Only that leader may count copies (§5.4.2). */
function isLed(term, all) {
  return !all.some(node => node.term > term) && all.some(node => node.up && node.role === 'leader' && node.term === term);
}

/** Whether an entry is committed, and why not. */
function aboutCommit(term, index, {leader, members, noun, all, committed, terms, unrecorded}) {
  const has = node => term && termAt(node, index) === term,
    known = termAt({last: committed, log: terms}, index), // The term of the committed entry; 0 if it was not seen.
    isReplaced = term && known && known !== term;
  if (all.some(node => has(node) && (known === term || (node === leader ? committed : node.commit) >= index))) return say('entry.committed');
  if (!isReplaced && all.some(node => node.snapshot >= index)) return say('entry.compacted');
  if (unrecorded.length) return say('entry.unrecorded', {nodes: unrecorded});
  if (!all.some(has)) return say('entry.gone');
  if (leader && !has(leader)) return say('entry.replaced', {node: leader.id});
  if (leader && term < leader.term) return say('entry.earlier');
  if (!leader && !isLed(term, all)) return say('entry.leaderless');
  if (isQuorum(all.filter(has), members)) return say(leader ? 'entry.most' : 'entry.open');
  const copies = (ids, name) => {
    const held = all.filter(node => has(node) && ids.includes(node.id)).length;
    return phrase('entry.copies', {held, all: ids.length, need: majorityOf(ids), noun: name});
  };
  return isJoint(members)
    ? say('entry.few.joint', {old: copies(members.oldVoters, 'old voter'), new: copies(members.newVoters, 'new voter')})
    : say('entry.few', {copies: copies(members.voters, noun)});
}
