// ---- The logs ----

const entryOf = name => {
  const found = /^e(\d+)\.(\d+)$/.exec(name ?? '');
  return found && {term: +found[1], index: +found[2]};
};

/** The entries that are shown, as [first, last]: the newest ones, and the ends of logs and commits. The others are folded. */
function columns(all, room = sizes.columns) {
  const shown = new Set(
    [entryOf(chosen)?.index, ...all.flatMap(node => [node.last, node.commit])]
      .filter(index => index > 0)
      .slice(0, room / 2),
  );
  for (let index = Math.max(0, ...all.map(node => node.last)); index > 0 && shown.size < room; index--)
    shown.add(index);
  const list = [...shown]
    .sort((a, b) => a - b)
    .flatMap((index, i, sorted) => {
      const before = sorted[i - 1] ?? 0;
      return index - before > 1
        ? [
            [before + 1, index - 1],
            [index, index],
          ]
        : [[index, index]];
    });
  return list.length > sizes.columns && room > 2 ? columns(all, room - 1) : list;
}

function drawLogs({all, leader}) {
  const table = byId('logs'),
    list = columns(all),
    nodes = [...all].sort((a, b) => inOrder(a.id, b.id)),
    unrecorded = nodes.filter(node => node.unrecorded).map(node => node.id);
  const key = JSON.stringify([
    list,
    chosen,
    leader?.id,
    run.names.size, // Of old entries, the page gets the names later.
    nodes.map(node => [node.id, stateName(node), node.term, node.log, node.last, node.commit, node.applied, node.unrecorded]),
  ]);
  if (key === table.dataset.drawn) return;
  table.dataset.drawn = key;
  const head = [
    {says: list.length ? 'Entry' : ''},
    ...list.map(([from, to]) => ({says: from === to ? from : '…', title: `${from} to ${to}`})),
  ];
  const rows = nodes.map(node => [
    {says: `Node ${node.id}`, note: stateName(node), on: 'n' + node.id, name: `node ${state(node)}`, term: node.term},
    ...list.map(range => cellOf(node, range, leader)),
  ]);
  [head, ...rows].forEach((cells, i) => {
    const row = table.rows[i] ?? table.insertRow();
    cells.forEach((cell, n) => {
      const made = row.cells[n] ?? row.appendChild(document.createElement(i && n ? 'td' : 'th')); // Kept, so that it keeps the focus.
      if (!made.firstChild) made.append(document.createElement('span'), document.createElement('small'));
      write(made.firstChild, String(cell.says ?? ''));
      write(made.lastChild, String(cell.note ?? ''));
      set(made, {
        class: cell.name ?? '',
        title: cell.title ?? '',
        'data-on': cell.on ?? '',
        tabindex: i === 1 && n === 0 ? 0 : -1,
        ...(n ? {} : {scope: 'row'}),
        style: cell.term === undefined ? '' : `--term:${colour(cell.term)};--ink:${ink(cell.term)};${cell.runs ?? ''}`,
      });
    });
    while (row.cells.length > cells.length) row.lastChild.remove();
  });
  while (table.rows.length > rows.length + 1) table.deleteRow(-1);
  write(
    byId('hint'),
    unrecorded.length
      ? say('logs.unrecorded', {nodes: unrecorded}).text
      : list.length
      ? 'Filled: the node knows that the entry is committed. Struck out: the leader has another entry here. The small number is the term.'
      : 'The logs are empty. The first leader writes the first entry.',
  );
}

function cellOf(node, [from, end], leader) {
  const to = from <= node.last ? Math.min(end, node.last) : end, // The log may end in folded entries.
    term = termAt(node, to),
    stored = node.log[0]?.[0] ?? node.last + 1;
  if (node.unrecorded && to > node.commit) return {}; // The log may have another entry here by now.
  if (!term)
    return to < stored && to <= node.snapshot
      ? {
          name: 'snapshot',
          title: `In the snapshot of node ${node.id}, which contains all entries up to ${node.snapshot}`,
        }
      : {};
  const name = run.names.get(term + '.' + to) ?? '·',
    known = to <= node.commit,
    on = `e${term}.${to}`;
  const rival = !known && leader && leader.last >= to && termAt(leader, to) !== term,
    says = from < to ? '×' + shortCount(to - from + 1) : name === 'configuration' ? 'nodes' : brief(name);
  const terms = node.log
    .filter(([first], i) => first <= to && (node.log[i + 1]?.[0] ?? to + 1) > from)
    .map(([, each]) => each);
  return {
    on,
    term,
    says: says.length > 5 ? says.slice(0, 4) + '…' : says,
    note: term,
    runs: `--runs:linear-gradient(90deg,${terms.map((each, i) => `${colour(each)} ${(100 * i) / terms.length}% ${(100 * (i + 1)) / terms.length}%`)})`,
    title: `Entry ${to} of term ${term}: ${name}${known ? ', committed' : rival ? ', will be replaced by the leader’s entry' : ', not committed'}`,
    name: [
      known ? 'committed' : 'held',
      known && to > node.applied && 'waiting',
      rival && 'rival',
      !alive(node) && 'gone',
      from < to && 'fold',
      to === node.commit && 'mark',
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
