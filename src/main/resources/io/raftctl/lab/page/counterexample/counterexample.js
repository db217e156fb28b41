const ops = data.operations.map((op, i) => ({...op, i})),
  culprit = ops[data.culprit];
const moment = {
  nanos: value => (data.needsNanos ? value + ' ns' : (value / 1e6).toFixed(3) + ' ms'),
  lines: value => 'line ' + value,
  maps: value => 'map ' + value,
}[data.unit];
const short = (text, most) => (text.length > most ? text.slice(0, most - 1) + '…' : text);
const isOpen = op => op.end === null || op.end > culprit.end;
const count = number => `${number} operation${number === 1 ? '' : 's'}`;
let chosen = null;

/** The chosen order, and the operations as the arrow keys visit them: first this order, then the answer that does not fit. */
const attempt = () => data.attempts[byId('attempt').value] ?? {order: [], state: ''};
const visits = () => [...new Set([...attempt().order, data.culprit, ...ops.keys()])];
const firstShown = () => ops.length - byId('shown').value;

const label = op => short(op.text, 40);

/** Places calls and answers in their order. No text covers another one, and a small history fills the width. */
function place(visible, width, letter) {
  const moments = [...new Set(visible.flatMap(op => [op.call, isOpen(op) ? culprit.end : op.end]))].sort(
      (a, b) => a - b,
    ),
    calls = Map.groupBy(visible, op => op.call),
    long = op => (label(op).length + 1) * letter,
    places = new Map(),
    free = {}; // By client: the end of its last text.
  let next = 0;
  for (const at of moments) {
    const begin = calls.get(at) ?? [],
      here = Math.max(next, ...begin.map(op => free[op.client] ?? 0));
    places.set(at, here);
    for (const op of begin) free[op.client] = here + long(op);
    next = here + 2 * letter;
  }
  const room = visible.map(op => (width - long(op)) / places.get(op.call)).filter(Number.isFinite),
    stretch = Math.max(1, Math.min(...room, width / places.get(moments.at(-1))));
  return {x: at => places.get(at) * stretch, moments, end: Math.max(width, next, ...Object.values(free))};
}

function draw() {
  const chart = byId('chart'),
    em = parseFloat(getComputedStyle(chart).fontSize),
    letter = 0.61 * em,
    visible = ops.slice(firstShown()),
    clients = [...new Set(visible.map(op => op.client))].sort(new Intl.Collator('en', {numeric: true}).compare),
    names = (Math.max(...clients.map(client => short(client, 12).length)) + 9) * letter,
    row = 2.5 * em,
    top = 2 * em,
    height = top + row * clients.length + 0.5 * em,
    {x, moments, end} = place(visible, chart.clientWidth - names - 2 * em, letter),
    order = new Set(attempt().order),
    svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  set(svg, {width: names + end + em, height});
  const main = element(svg, 'g', {transform: `translate(${names})`});

  let free = 0; // The end of the last fault's name.
  for (const fault of data.faults) {
    const from = moments.find(at => at >= fault.begin),
      to = fault.end === null ? undefined : moments.find(at => at >= fault.end);
    if (from === undefined || (fault.end !== null && fault.end < moments[0])) continue;
    const band = {x: x(from), width: Math.max(2, (to === undefined ? end : x(to)) - x(from))};
    element(main, 'rect', {...band, height, class: 'bounds'});
    element(main, 'rect', {...band, height: 2, class: 'broken'});
    if (x(from) < free) continue;
    element(main, 'text', {x: x(from) + 4, y: 1.3 * em, class: 'broken'}, fault.what);
    free = x(from) + (fault.what.length + 1) * letter;
  }
  const line = element(main, 'path', {class: 'order'}),
    middle = clientRow => top + row * clientRow + 1.6 * em,
    points = [];
  for (const op of visible) {
    const y = middle(clients.indexOf(op.client)),
      from = x(op.call),
      to = isOpen(op) ? end : x(op.end);
    const group = element(main, 'g', {
      'data-on': op.i,
      role: 'button',
      tabindex: op === culprit ? 0 : -1, // The arrow keys lead to the others.
      'aria-label': `Client ${op.client}: ${op.text}`,
      'aria-pressed': op.i === chosen,
      class: `operation ${op === culprit ? 'broken' : order.has(op.i) ? '' : 'aside'}`,
    });
    element(group, 'rect', {
      x: from,
      y: y - 1.4 * em,
      width: Math.max(to - from, label(op).length * letter),
      height: 1.8 * em,
      class: 'hit',
    });
    element(group, 'text', {x: from, y: y - 0.5 * em}, label(op));
    element(group, 'path', {
      d: `M${from} ${y}H${isOpen(op) && op !== culprit ? from + 3 * em : Math.max(from + 4, to)}`,
    });
    if (isOpen(op) && op !== culprit) element(group, 'path', {d: `M${from + 3 * em} ${y}H${to}`, class: 'open'});
  }
  // An operation takes effect after those before it in the order, and not before its call.
  let last = 0;
  for (const i of order) {
    if (i < firstShown()) continue;
    const op = ops[i];
    last = Math.max(last + 5, x(op.call) + 4);
    points.push([last, middle(clients.indexOf(op.client))]);
  }
  set(line, {d: points.map(([px, py], i) => `${i ? 'L' : 'M'}${px} ${py}`).join('')});
  for (const [cx, cy] of points) element(main, 'circle', {cx, cy, r: 3.5});

  const fixed = element(svg, 'g', {class: 'names'});
  element(fixed, 'rect', {width: names - em, height});
  clients.forEach((client, i) => element(fixed, 'text', {y: middle(i)}, 'client ' + short(client, 12)));
  const before = chart.scrollLeft;
  chart.replaceChildren(svg);
  chart.scrollLeft = chart.drawn ? before : end;
  chart.drawn = true;
  chart.onscroll = () => set(fixed, {transform: `translate(${chart.scrollLeft})`});
  chart.onscroll();
  tell();
}

function tell() {
  const {order, state} = attempt(),
    op = ops[chosen],
    place = order.indexOf(chosen);
  const lines = op
    ? [
        `Client ${op.client}: ${op.text}`,
        `Called at ${moment(op.call)}, ${op.end === null ? 'with an unknown outcome' : 'answered at ' + moment(op.end)}.`,
        op === culprit
          ? 'No order of the operations explains this answer.'
          : place < 0
            ? 'It is not part of this order.'
            : `It takes effect as number ${place + 1} of this order.`,
      ]
    : order.length
      ? [
          `The line shows an order that explains the answers of ${count(order.length)}. Then the state is: ${state}`,
          `After it, the answer to client ${culprit.client} is impossible: ${culprit.text}`,
        ]
      : [`The answer to client ${culprit.client} is impossible: ${culprit.text}`];
  byId('card').replaceChildren();
  lines.forEach((text, i) => put(byId('card'), 'p', text, i ? 'dim' : 'main'));
}

function choose(i) {
  const made = document.querySelector(`[data-on='${i}']`);
  document.querySelector(`[data-on='${chosen}']`)?.setAttribute('aria-pressed', false);
  made?.setAttribute('aria-pressed', true);
  chosen = i;
  tell();
  made?.focus({preventScroll: true});
  made?.scrollIntoView({block: 'nearest', inline: 'center', behavior: still ? 'auto' : 'smooth'});
}

function step(way) {
  const list = visits().filter(i => i >= firstShown()),
    at = list.indexOf(chosen);
  choose(list[clamp(at + way, 0, list.length - 1)]);
}

const keys = {ArrowLeft: () => step(-1), ArrowRight: () => step(1), Escape: () => choose(null)};
for (const [i, {order, state}] of data.attempts.entries())
  byId('attempt').add(new Option(`Order ${i + 1}: ${count(order.length)}, then ${short(state, 30)}`, i));
byId('attempt').hidden = !data.attempts.length;
// A browser cannot draw any number of operations. The last ones show the contradiction.
for (const last of [30, 100, 300, 1000, 3000].filter(last => last < ops.length))
  byId('shown').add(new Option(`Last ${last} operations`, last));
if (ops.length <= 3000) byId('shown').add(new Option(`All ${count(ops.length)}`, ops.length));
byId('shown').hidden = byId('shown').length < 2;
write(
  byId('sentence'),
  `Not linearizable: no order of the operations${data.key && ` on key ${data.key}`} explains one answer.`,
);
write(
  byId('aside'),
  `Client ${culprit.client} got it at ${moment(culprit.end)}: ${culprit.text}${data.reason && `. Likely reason: ${data.reason}`}`,
);

addEventListener('keydown', event => {
  const {key, target} = event,
    drawn = !target.matches('button') && target.dataset.on; // The browser makes clicks only for buttons of its own.
  if (isKeyTaken(event)) return;
  const wanted = drawn && (key === 'Enter' || key === ' ') ? () => choose(+drawn) : keys[key];
  if (!wanted) return;
  event.preventDefault();
  wanted();
});
addEventListener('click', ({target}) => {
  const key = target.closest('[data-key]')?.dataset.key,
    on = target.closest('[data-on]')?.dataset.on;
  if (key) keys[key]();
  else if (on) choose(+on);
});
for (const select of document.querySelectorAll('select')) select.onchange = draw;
let drawnWidth = 0;
new ResizeObserver(() => {
  if (drawnWidth === innerWidth) return; // Only a text has got longer. A new drawing would lose the focus.
  drawnWidth = innerWidth;
  draw();
}).observe(document.body);
