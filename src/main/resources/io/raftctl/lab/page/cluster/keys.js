// ---- The keys that each node has applied ----

/**
 * By node: its last `answer` to `/v1/keys`, and the time before which it is not asked again. `lag` has an index that another
 * node had applied at the time `since`, while this one lacks it.
 */
const appliedKeys = new Map();

const appliedBy = known => known?.answer?.appliedIndex ?? 0;

/**
 * Nodes are asked at different moments, and a follower learns of a commit with the next heartbeat. So a node is late only if
 * it lags for longer than this.
 */
const lagMillisMax = () => Math.max(1000, run.longest / 4000);

async function fetchKeys(node) {
  const known = appliedKeys.get(node.id) ?? {dueAt: 0},
    newest = Math.max(0, ...[...appliedKeys.values()].map(appliedBy)),
    askedAt = performance.now();
  // A node that has applied nothing does not know its users yet, and refuses to show keys.
  if (!node.applied || appliedBy(known) >= Math.max(node.applied, newest) || askedAt < known.dueAt) return;
  appliedKeys.set(node.id, {...known, dueAt: Infinity});
  const answer = await fetch('v1/keys?node=' + encodeURIComponent(node.id), {signal: AbortSignal.timeout(4000)})
    .then(reply => (reply.ok ? reply.json() : null))
    .catch(() => null);
  const lag = [known.lag, {index: newest, since: askedAt}].find(each => each?.index > appliedBy({answer})),
    isLate = askedAt - lag?.since > lagMillisMax();
  // A program behind --exec has no keys.
  appliedKeys.set(node.id, {answer, lag, isLate, dueAt: performance.now() + (answer ? 500 : 5000)});
  player.dirty = true;
}

/** Long keys are shortened, so only their hashes tell them apart. */
const columnOf = ({key, keyHash = ''}) => key + '\0' + keyHash;

/** A cell shows only a part of a long value, or its length. Its revision then tells it from others. */
const valueText = ({value, revision}) => (value.length > 10 ? `rev ${revision}: ${value}` : value);

/** Only the present has keys, because the events do not contain them. */
function drawKeys({all}) {
  const table = byId('stored'),
    nodes = source.live && player.follows && !source.isLost ? all.filter(alive).sort((a, b) => inOrder(a.id, b.id)) : [];
  nodes.forEach(fetchKeys);
  const rows = nodes
      .map(({id}) => ({id, isLate: appliedKeys.get(id)?.isLate, ...appliedKeys.get(id)?.answer}))
      .filter(row => row.keys),
    drawn = JSON.stringify(rows);
  if (drawn === table.dataset.drawn) return;
  table.dataset.drawn = drawn;
  const names = new Map(rows.flatMap(row => row.keys.map(pair => [columnOf(pair), pair.key]))),
    columns = [...names.keys()].sort(),
    newest = rows.reduce((a, b) => (b.appliedIndex > a.appliedIndex ? b : a), rows[0]),
    pairOf = (row, column) => row.keys.find(pair => columnOf(pair) === column),
    isUnlisted = (row, column) => !pairOf(row, column) && row.count > row.keys.length && names.get(column) >= row.keys.at(-1).key;
  byId('keys').hidden = !columns.length;
  table.replaceChildren();
  const head = table.insertRow();
  for (const name of ['Key', ...columns.map(column => names.get(column))]) put(head, 'th', name).title = name;
  for (const row of rows) {
    const line = table.insertRow();
    put(line, 'th', `Node ${row.id}`).scope = 'row';
    for (const column of columns) {
      const pair = pairOf(row, column),
        differs = !isUnlisted(row, column) && !isUnlisted(newest, column) && pair?.revision !== pairOf(newest, column)?.revision,
        isStale = row.isLate && differs,
        cell = put(line, 'td', pair ? valueText(pair) : isUnlisted(row, column) ? '…' : '–', isStale ? 'stale' : '');
      cell.title = `${cell.textContent}${isStale ? ' (stale)' : ''}, after entry ${row.appliedIndex}`;
    }
    if (row.count > row.keys.length) put(line, 'th', `and ${shortCount(row.count - row.keys.length)} more`);
  }
}
