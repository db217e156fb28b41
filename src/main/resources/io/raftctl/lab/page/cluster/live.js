// ---- The events of a running cluster ----

const source = {
  live: 'stream' in data,
  stream: null,
  isLost: false,
  isBehind: false, // Whether the page was hidden, and has had no events since.
  lastId: '',
  checks: 0, // How often `reconnect` has begun.
  heard: 0,
  ahead: -Infinity,
  own: [],
  link: null, // The link that waits for its events.
};

/** Follows the events of a server, from the last one on that the page has. A hidden page waits until it is visible. */
function listen() {
  disconnect();
  if (document.hidden) return;
  const stream = new EventSource(data.stream + (source.lastId && '?after=' + source.lastId));
  source.stream = stream;
  source.heard = performance.now();
  stream.onmessage = message => {
    take(JSON.parse(message.data));
    source.lastId = message.lastEventId || source.lastId;
  };
  stream.addEventListener('time', message => {
    source.heard = performance.now();
    source.ahead = Math.max(source.ahead, message.data - source.heard * 1000);
    source.isLost = source.isBehind = false;
    addOwn(+message.data);
    run.reach(+message.data);
    goToLink(+message.data);
  });
  stream.onerror = lose;
  // A server that is paused or unreachable does not close the connection.
  source.silenceCheck = setInterval(() => performance.now() - source.heard > 4000 && lose(), 1000);
}

/** Ends the stream, and the wait for the next attempt. */
function disconnect() {
  source.stream?.close();
  clearInterval(source.silenceCheck);
  clearTimeout(source.retry);
}

/** Browsers allow only six connections to one address, for all their tabs. So a hidden page has none. */
function onVisibility() {
  if (document.hidden) {
    disconnect();
    Object.assign(source, {isLost: false, isBehind: true});
  } else reconnect();
  player.dirty = true;
}

/** Follows a link once its events are there. The events of the past arrive in several parts, up to a time. */
function goToLink(upTo) {
  const {link} = source;
  if (link?.at && run.origin && upTo >= link.at + (link.event ? MOVED : 0)) goTo(link);
}

function lose() {
  disconnect();
  source.isLost = true;
  player.dirty = true;
  source.retry = setTimeout(reconnect, 1000);
}

/**
 * Continues with the events if the server still has this page. Another cluster may have been started at the same address:
 * then its page replaces this one, because the events of two clusters do not fit together.
 * If the page is hidden and shown again meanwhile, only the later check counts.
 */
async function reconnect() {
  const check = ++source.checks;
  try {
    const answer = await fetch('.', {signal: AbortSignal.timeout(4000)}),
      page = await answer.text();
    if (check !== source.checks) return;
    if (answer.status === 403) location.reload(); // Shows the form for another token.
    else if (!answer.ok || page.includes(byId('data').textContent)) listen();
    else location.replace('.');
  } catch {
    if (check === source.checks && !document.hidden) lose();
  }
}

function take(event) {
  addOwn(event.at);
  run.add(event);
  if (event.what === 'appends') noteEntry(event);
  if (!player.time && player.follows) player.time = run.end;
}

/** Adds a request of this page to the run, since nodes do not report requests. It waits for all earlier events of the nodes, and calls `then` after that. */
function note(event, isKnown = () => true, then = () => {}) {
  const at = Math.round(source.ahead + performance.now() * 1000);
  source.own.push({event: {at, ...event}, isKnown, then});
}

function addOwn(time) {
  while (source.own.length) {
    const {event, isKnown, then} = source.own[0];
    if (event.at > time || !(isKnown() || time > event.at + 1e6)) return;
    source.own.shift();
    run.add({...event, at: Math.max(event.at, run.origin + run.end)});
    then();
  }
}

/** The headline if there are no events, or no new ones, and what to do about it. A moment of the past has its own headline. */
function unheard({all}) {
  const isOld = (source.isLost || source.isBehind) && player.follows;
  set(document.body, {class: !all.length ? 'none' : isOld ? 'lost' : ''});
  if (all.length && !isOld) return null;
  if (all.length)
    return [
      source.isLost ? ['The connection to the node is lost.', 'Trying again', '.'] : ['Connecting to the nodes …'],
      `This is the state at ${clock(run.end)}.`,
    ];
  if (data.rounds)
    return [['The nodes have sent no events.'], 'Only a client that may read all keys gets them. So this page shows answers and faults only.'];
  return source.live
    ? [['Connecting to the nodes …'], 'If this takes long: “raftctl status” shows which nodes answer.']
    : [['Nothing happened in this recording.'], '“raftctl scenario ls” lists scenarios in which something does.'];
}

/** The last answer of `/v1/health`, the end of the events when it was asked, and the time before which it is not asked again. */
const health = {answer: null, askedAt: 0, dueAt: 0};

async function fetchHealth() {
  if (performance.now() < health.dueAt) return;
  health.dueAt = Infinity;
  const askedAt = run.end;
  health.answer = await fetch('v1/health', {signal: AbortSignal.timeout(6000)})
    .then(reply => (reply.ok ? reply.json() : null))
    .catch(() => null);
  Object.assign(health, {askedAt, dueAt: performance.now() + 1000});
  const list = byId('findings'),
    findings = health.answer?.findings ?? [];
  if (list.dataset.drawn !== JSON.stringify(findings)) {
    list.dataset.drawn = JSON.stringify(findings);
    list.replaceChildren();
    for (const {evidence, remedy} of findings) put(put(list, 'li', evidence), 'small', remedy);
  }
  player.dirty = true;
}

/**
 * Shows the findings of the present. Returns a headline if the nodes measure a worse state than their events show. A measurement
 * from before the last election or fault does not count.
 */
function drawHealth(cluster) {
  const isPresent = source.live && player.follows && !source.isLost;
  if (isPresent) fetchHealth();
  const {findings = [], writesWork, failureTolerance, summary} = (isPresent && health.answer) || {};
  byId('findings').hidden = !findings.length;
  const seemsToWork = cluster.leader && !refusesWrites(cluster),
    isWorse = findings.length && seemsToWork && (!writesWork || failureTolerance < spareVoters(cluster));
  return isWorse && health.askedAt > run.changedAt ? [[summary], findings[0].evidence] : null;
}
