// ---- The logs ----

const entryOf = name => {
  const found = /^e(\d+)\.(\d+)$/.exec(name ?? '');
  return found && {term: +found[1], index: +found[2]};
};

/**
 * The entries that are shown, as [first, last]: the newest ones, the marked ones, and the ends of logs and commits. The others
 * are folded.
 */
function columns(all, marked, room = sizes.columns) {
  const wanted = new Set([entryOf(chosen)?.index, ...marked, ...all.flatMap(node => [node.last, node.commit])]),
    shown = new Set([...wanted].filter(index => index > 0).slice(0, room / 2));
  for (let index = Math.max(0, ...marked, ...all.map(node => node.last)); index > 0 && shown.size < room; index--)
    shown.add(index);
  const list = [];
  for (const index of [...shown].sort((a, b) => a - b)) {
    const before = list.at(-1)?.[1] ?? 0;
    if (index - before > 1) list.push([before + 1, index - 1]);
    list.push([index, index]);
  }
  return list.length > sizes.columns && room > 2 ? columns(all, marked, room - 1) : list;
}

/** The most characters of a label with which all columns fit. A column has room for 5, and grows by half an em for each further one. */
function labelLengthMax(rows) {
  const longest = (rows[0] ?? []).map((_, n) => Math.max(...rows.flatMap(row => [row[n].says, row[n].old]).map(it => it?.length ?? 0))),
    width = limit => longest.reduce((sum, length) => sum + (1.1 + Math.max(5, Math.min(length, limit)) / 2) * sizes.em + 5, 0);
  let limit = 24;
  while (limit > 5 && width(limit) > sizes.room) limit--;
  return limit;
}

function drawLogs({all, leader}, time) {
  const table = byId('logs'),
    peers = peersOf(all.find(node => chosen === 'n' + node.id)),
    past = run.losses.slice(0, after(run.losses, time)),
    losses = new Map(past.map(loss => [loss.was.id, loss])), // The last one of each node.
    beyond = [...losses.values()].map(loss => loss.was.last).filter(index => all.every(node => node.last < index)),
    list = columns(all, [...peers.flatMap(([, ...indexes]) => indexes), ...beyond]),
    nodes = [...all].sort((a, b) => inOrder(a.id, b.id)),
    unrecorded = nodes.filter(node => node.unrecorded).map(node => node.id);
  const key = JSON.stringify([
    list,
    chosen,
    leader?.id,
    peers,
    past.length,
    player.predicts,
    sizes.room,
    run.names.size, // Of old entries, the page gets the names later.
    nodes.map(node => [node.id, stateName(node), node.term, node.log, node.last, node.commit, node.applied, node.unrecorded]),
  ]);
  if (key === table.dataset.drawn) return;
  table.dataset.drawn = key;
  const head = [
    {says: list.length ? 'Entry' : ''},
    ...list.map(([from, to]) => ({says: from === to ? from : '…', title: `${from} to ${to}`})),
  ];
  const entries = nodes.map(node =>
      list.map(range => ({
        ...cellOf(node, range, leader),
        old: oldLabel(losses.get(node.id), node, range),
        marks: indexMarks(peers, node, range),
      })),
    ),
    limit = labelLengthMax(entries),
    fitted = (text = '') => shortLabel(text, limit);
  const rows = nodes.map((node, i) => [
    {
      says: `Node ${node.id}`,
      note: stateName(node),
      on: 'n' + node.id,
      name: `node ${state(node)}`,
      term: node.term,
      title: meanings(state(node)).join(),
      marks: indexMarks(peers, node, [0, 0]) && 'matchIndex 0',
    },
    ...entries[i].map(cell => ({...cell, says: fitted(cell.says), old: fitted(cell.old)})),
  ]);
  set(table, {class: peers.length ? 'marked' : ''});
  [head, ...rows].forEach((cells, i) => {
    const row = table.rows[i] ?? table.insertRow();
    cells.forEach((cell, n) => {
      const made = row.cells[n] ?? put(row, i && n ? 'td' : 'th'); // Kept, so that it keeps the focus.
      if (!made.firstChild) for (const name of ['span', 'small', 'del']) put(made, name);
      write(made.firstChild, String(cell.says ?? ''));
      set(made.firstChild, {'data-label': cell.marks ?? ''});
      write(made.children[1], String(cell.note ?? ''));
      write(made.lastChild, cell.old ?? '');
      set(made, {
        class: cell.name ?? '',
        title: cell.title ?? '',
        'data-on': cell.on ?? '',
        'data-marks': cell.marks ?? '',
        tabindex: i === 1 && n === 0 ? 0 : -1,
        ...(n ? {} : {scope: 'row'}),
        style: cell.term === undefined ? '' : `--term:${colour(cell.term)};--ink:${ink(cell.term)};${cell.runs ?? ''}`,
      });
    });
    while (row.cells.length > cells.length) row.lastChild.remove();
  });
  while (table.rows.length > rows.length + 1) table.deleteRow(-1);
  const hint = list.length ? legend(entries.flat()) : 'The logs are empty. The first leader writes the first entry.';
  write(byId('hint'), unrecorded.length ? say('logs.unrecorded', {nodes: unrecorded}).text : hint);
}

/** The meanings of the signs that these cells have. */
const legend = cells =>
  [
    'Filled: the node knows that the entry is committed.',
    cells.some(cell => cell.name?.includes('rival')) && 'Struck out: the leader has another entry here.',
    cells.some(cell => cell.name?.includes('snapshot')) && 'Hatched: a snapshot contains entries of this column.',
    cells.some(cell => cell.old) && 'Red tag: the entry that was here before.',
    'The small number is the term.',
  ]
    .filter(Boolean)
    .join(' ');

/** The names of the leader's indexes for a follower that lie in a column. */
function indexMarks(peers, node, [from, to]) {
  const [, next, match] = peers.find(([id]) => id === node.id) ?? [];
  const marks = Object.entries({matchIndex: match, nextIndex: next}).filter(([, index]) => from <= index && index <= to);
  return marks.length > 1 ? 'match, next' : marks[0]?.[0];
}

const labelOf = name => (name === 'configuration' ? 'config' : name === 'joint configuration' ? 'joint' : brief(name));

/** A label in at most this many characters. If `incr n` is too long, it becomes n+1. */
function shortLabel(label, limit) {
  const text = label.length > limit ? label.replace(/^incr (\S+)(?: (\d+))?$/, (_, key, by = 1) => `${key}+${by}`) : label;
  return shortened(text, limit);
}

/** The label of the entry that a node has lost at an index, unless it has that entry again. */
function oldLabel(loss, node, [from, to]) {
  const term = loss && from === to && to >= loss.entries[0] && termAt(loss.was, to);
  return term && term !== termAt(node, to) ? labelOf(run.names.get(term + '.' + to) ?? `term ${term}`) : undefined;
}

function cellOf(node, [from, end], leader) {
  const to = from <= node.last ? Math.min(end, node.last) : end, // The log may end in folded entries.
    term = termAt(node, to),
    stored = node.log[0]?.[0] ?? node.last + 1;
  if (node.unrecorded && to > node.commit) return {}; // The log may have another entry here by now.
  if (!term && to < stored && to <= node.snapshot)
    return {name: 'snapshot', title: `In the snapshot of node ${node.id}, which contains all entries up to ${node.snapshot}`};
  if (!term) return {};
  const name = run.names.get(term + '.' + to) ?? '·',
    known = to <= (isDown(node) ? node.snapshot : node.commit), // A snapshot is on the disk, and has only committed entries.
    isCut = from < stored && from <= node.snapshot, // The first of these folded entries are only in a snapshot.
    on = `e${term}.${to}`;
  const rival = !player.predicts && to > node.commit && leader && ![0, term].includes(termAt(leader, to)),
    says = from < to ? '×' + shortCount(to - (isCut ? stored : from) + 1) : labelOf(name);
  const terms = node.log
    .filter(([first], i) => first <= to && (node.log[i + 1]?.[0] ?? to + 1) > from)
    .map(([, each]) => each);
  return {
    on,
    term,
    says,
    note: term,
    runs: `--runs:linear-gradient(90deg,${terms.map((each, i) => `${colour(each)} ${(100 * i) / terms.length}% ${(100 * (i + 1)) / terms.length}%`)})`,
    title: `Entry ${to} of term ${term}: ${name}${known ? ', committed' : rival ? ', will be replaced by the leader’s entry' : ', not known to be committed'}${meanings(name).map(it => '\n' + it)}`,
    name: [
      known ? 'committed' : 'held',
      known && to > node.applied && 'waiting',
      rival && 'rival',
      !alive(node) && 'gone',
      from < to && 'fold',
      isCut && 'snapshot',
      known && to === node.commit && 'mark',
      chosen === on && 'chosen',
    ]
      .filter(Boolean)
      .join(' '),
  };
}
// A count in at most four characters.
function shortCount(count) {
  return count < 1e4 ? count : count < 1e6 ? Math.floor(count / 1e3) + 'k' : Math.floor(count / 1e6) + 'M';
}
