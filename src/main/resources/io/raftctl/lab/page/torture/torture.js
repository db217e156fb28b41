// ---- The results of a run of `torture`: rounds, answers and latency. All times are microseconds of the run. ----

const points = data.points.map(([at, answers, p50, p99], i) => {
  const [before, next] = [i - 1, i + 1].map(other => data.points[other]?.[0]),
    end = next ?? at + (at - before || 1e5);
  return {at, end, answers: answers / ((end - at) / 1e6), p50, p99};
});

/** The terms with answers, from the first answer to the last one. */
const leaders = data.leaders.map(([at, term], i) => {
  const next = data.leaders[i + 1]?.[0] ?? Infinity,
    last = points.findLast(point => point.answers && point.at < next);
  return {at, term, end: Math.max(at, Math.min(next, last.end))};
});

/** Adds events that the nodes do not report: the end of the run, and faults that change no node's state, such as a slow disk. */
function addResults() {
  run.known = Math.max(run.known, data.end);
  const unreported = data.injected.filter(
    ({at, end}) => at >= run.first && !run.faults.some(each => each.at < end && (each.end ?? run.end) > at),
  );
  run.faults = run.faults.concat(unreported).sort((a, b) => a.at - b.at);
}

function drawAnswers() {
  const chart = byId('answers'),
    em = parseFloat(getComputedStyle(chart).fontSize),
    {left, width} = view,
    right = left + width;
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg'),
    terms = run.joined.size ? 0 : 2 * em, // The timeline has them if the nodes have sent events.
    rates = terms + 1.6 * em,
    panel = 4.5 * em,
    latencies = rates + panel + 2.4 * em,
    foot = latencies + panel;
  set(svg, {width: right + 4, height: foot + 0.5 * em});
  const hatch = element(element(svg, 'defs'), 'pattern', {
    id: 'hatch',
    width: 7,
    height: 7,
    patternUnits: 'userSpaceOnUse',
    patternTransform: 'rotate(45)',
  });
  element(hatch, 'path', {d: 'M0 0V7', class: 'grid'});
  element(element(svg, 'clipPath', {id: 'inside'}), 'rect', {x: left, width, height: foot});
  const main = element(svg, 'g', {'clip-path': 'url(#inside)'});
  const text = (parent, says, x, y, more = {}) => element(parent, 'text', {x, y, ...more}, says),
    fits = (says, room) => says.length * 0.56 * em < room,
    box = (from, to, y, height, more) =>
      element(main, 'rect', {x: place(from), width: Math.max(1, place(to) - place(from)), y, height, ...more});

  let quiet = 0;
  for (const {load, wait} of [...data.rounds, {load: [data.end, data.end], wait: [0, 0]}]) {
    if (load[0] > quiet) box(quiet, load[0], 0, foot, {fill: 'url(#hatch)'});
    quiet = load[1];
    if (wait[1] > wait[0]) box(...wait, rates + panel, 3, {class: 'wait'});
  }
  if (terms) text(svg, 'leader', 0, em);
  for (const {at, end, term} of terms ? leaders : []) {
    box(at, end, 0, 1.3 * em, {style: `fill:${colour(term)}`});
    if (fits(`term ${term}`, place(end) - place(at) - 8))
      text(main, `term ${term}`, Math.max(left, place(at)) + 4, em, {style: `fill:${ink(term)}`});
  }

  const shown = points.filter(({at, end, answers}) => answers && place(end) > left && place(at) < right),
    most = Math.max(10, ...shown.map(point => point.answers)),
    rate = value => rates + panel * (1 - value / most),
    low = Math.floor(Math.log10(Math.max(100, Math.min(1000, ...shown.map(point => point.p50))))),
    high = Math.log10(Math.max(10_000, ...shown.map(point => point.p99))),
    latency = value => latencies + panel * (1 - (Math.log10(Math.max(100, value)) - low) / (high - low));
  const grid = (says, y) => {
    element(svg, 'path', {d: `M${left} ${y}H${right}`, class: 'grid'});
    text(svg, says, left - 0.5 * em, y + 0.35 * em, {'text-anchor': 'end'});
  };
  text(svg, 'answers per second', left, rates - 0.6 * em);
  for (const value of [0, most]) grid(Math.round(value), rate(value));
  text(svg, 'latency: median (thick) and 99th percentile (thin)', left, latencies - 0.6 * em);
  for (let power = low; power <= high; power++)
    grid(power < 6 ? `${10 ** (power - 3)} ms` : `${10 ** (power - 6)} s`, latency(10 ** power));

  const steps = (name, y) =>
    shown
      .map((point, i) => {
        const follows = shown[i - 1]?.end === point.at;
        return `${follows ? 'L' : 'M'}${place(point.at)} ${y(point[name])}H${place(point.end)}`;
      })
      .join('');
  const area = shown.map(
    ({at, end, answers}) => `M${place(at)} ${rate(0)}V${rate(answers)}H${place(end)}V${rate(0)}Z`,
  );
  element(main, 'path', {d: area.join(''), class: 'area'});
  for (const name of ['p99', 'p50']) element(main, 'path', {d: steps(name, latency), class: name});
  chart.replaceChildren(svg);
}
below.push(drawAnswers);
for (const event of ['onpointerdown', 'onpointermove', 'onpointerup']) byId('answers')[event] = byId('line')[event];

/** Goes to a moment of the run, and shows the nodes. */
function show(time) {
  jump(time);
  scrollTo({top: 0, behavior: still ? 'auto' : 'smooth'});
}

/** Goes to the next or the previous fault. The first one follows the last, since a report opens at its end. */
function toFault(way) {
  const begins = data.injected.map(fault => fault.at).filter(at => at >= run.begin),
    at = way > 0 ? (begins.find(at => at > player.time) ?? begins[0]) : begins.findLast(at => at < player.time);
  if (at !== undefined) show(at);
}
keys.n = () => toFault(1);
keys.N = () => toFault(-1);

const total = of => data.rounds.reduce((sum, round) => sum + round[of], 0);
byId('sentence').before(byId('result')); // The verdict is the headline, above that of the moment.
write(byId('verdict'), data.verdict);
write(
  byId('total'),
  `${data.rounds.length} ${data.rounds.length === 1 ? 'round' : 'rounds'} passed, with ${total('acknowledged')} acknowledged commands.`,
);
for (const warning of data.warnings) byId('total').before(put(byId('result'), 'p', upper(warning) + '.', 'failure'));
set(byId('verdict'), {class: data.broken ? 'broken' : ''});
function link(parent, text, time, name = text) {
  const button = put(parent, 'button', text);
  set(button, {'aria-label': name});
  button.onclick = () => show(time);
}
for (const {at, text} of data.marks) link(byId('marks'), text, at);
for (const round of data.rounds) {
  const row = byId('rounds').querySelector('tbody').insertRow(),
    lasts = ([from, to]) => duration(to - from);
  link(row.insertCell(), round.number, round.fault[0], `Show the fault of round ${round.number}`);
  for (const cell of [round.action, round.effects, lasts(round.fault)]) put(row, 'td', cell);
  link(row.insertCell(), lasts(round.wait), round.wait[0], `Show the longest wait of round ${round.number}`);
  for (const cell of [round.acknowledged, round.refused, round.unknown, round.operations]) put(row, 'td', cell);
}
