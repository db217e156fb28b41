// ---- The player, and the keys ----

/** The speeds besides 'auto': seconds of the run for each second. */
const RATES = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 20, 100];

const player = {
  time: 0,
  rate: 1,
  playing: !still,
  follows: false,
  shown: null, // The event of the caption.
  read: 0, // The time for which the caption has been shown, in microseconds.
  predicts: false, // Whether the reader is asked what will happen. Then the logs do not foretell it.
  dirty: true,
};
let run = new Run(),
  pace = new Pace(run),
  chosen = null,
  last = 0,
  frames = 0;

/** A moment of the run, as exactly as its length needs; in a real cluster, the time of day. */
function clock(time) {
  if (!run.origin) return seconds(time, run.end < 1e7 ? 4 : run.end < 1e8 ? 3 : 1);
  const date = new Date((run.origin + time) / 1000);
  return date.toTimeString().slice(0, 8) + (player.follows ? '' : '.' + String(date.getMilliseconds()).padStart(3, 0));
}

/** The same with all digits that the moment has, so that `explain --at` finds it. */
const exactClock = time => (run.origin || Math.round(parseFloat(clock(time)) * 1e6) === time ? clock(time) : seconds(time, 6));

/** Plays message by message if that takes less than 7 minutes, else the whole run in less than 150 seconds. */
function startRate() {
  return pace.played(run.end) < 4e8 ? 'auto' : (RATES.find(rate => (run.end - run.first) / rate < 1.5e8) ?? RATES.at(-1));
}

function draw(passed) {
  const world = joinedOnly(run.worldAt(player.time)),
    cluster = summaryOf(world),
    measured = drawHealth(cluster),
    [[who, works = '', rest = ''], help] = unheard(cluster) ?? measured ?? [sentence(cluster), aside(cluster)],
    title = byId('sentence');
  if (title.textContent !== `${who} ${works}${rest}`) {
    title.replaceChildren(who + ' ');
    put(title, 'b', works, works.split(' ')[1]).after(rest);
  }
  write(byId('aside'), help);
  drawStage(world, player.time, cluster, passed);
  if (!player.playing || ++frames % 4 === 0) {
    // Nobody reads faster than that.
    drawLogs(cluster, player.time);
    drawKeys(cluster);
    drawCard(world, player.time, cluster);
  }
  drawLine(world, player.time);
  write(byId('clock'), player.follows ? clock(player.time) : `${(player.playing ? clock : exactClock)(player.time)} of ${exactClock(run.end)}`);
  write(byId('play'), player.playing ? 'Stop' : 'Play');
  set(byId('live'), {'aria-pressed': player.follows});
  drawActs();
}

function frame(now) {
  const passed = Math.min(100, now - last);
  last = now;
  if (player.follows) {
    // Moves smoothly, a little behind the newest event.
    const behind = run.end - player.time;
    player.time =
      behind > 2e6 ? run.end : Math.min(run.end, player.time + Math.max(0, passed * 1000 + (behind - 15e4) * 0.05));
  } else if (player.playing) advance(passed * 1000);
  if (player.playing && player.rate !== 'auto') renewCaption(passed * 1000);
  // The page of a running cluster forgets events after an hour.
  if (player.time < run.begin) Object.assign(player, {time: run.begin, shown: null, dirty: true});
  if (player.playing && player.time >= run.end && !player.follows)
    Object.assign(player, {playing: source.live, follows: source.live, shown: null, dirty: true});
  if (player.playing || player.dirty || stage.moving) {
    player.dirty = false;
    draw(passed);
  }
  requestAnimationFrame(frame);
}

/** The time that it takes to play the run up to a moment, in microseconds; and the moment that is reached after such a time. */
const playTime = time => (player.rate === 'auto' ? pace.played(time) : time / player.rate);
const momentAt = micros => (player.rate === 'auto' ? pace.at(micros) : micros * player.rate);

/** The time that is left to read a caption at 200 words a minute, in microseconds. A chosen element hides the caption. */
const unread = moment => (moment && !chosen ? moment.text.split(' ').length * 3e5 - player.read : 0);

/** Whether two of the last captions differ from this one only in their numbers. The reader then knows the sentence. */
function isRepeated(index) {
  const shapes = run.moments.slice(Math.max(0, index - 12), index + 1).map(({text}) => text.replace(/\d+/g, ''));
  return shapes.filter(shape => shape === shapes.at(-1)).length > 2;
}

/** The index of the event that the player has stopped at; -1 if it is between events. Several events may have one time. */
const shownIndex = () => (player.shown?.at === player.time ? run.moments.indexOf(player.shown) : -1);

/** Lets so many microseconds of real time pass. "Follow messages" slows down, so that the next event waits for the reader. */
function advance(micros) {
  const now = playTime(player.time);
  if (player.rate !== 'auto') {
    player.time = Math.min(run.end, momentAt(now + micros));
    return;
  }
  const index = shownIndex() + 1 || after(run.moments, player.time),
    next = run.moments[index],
    end = next?.at ?? run.end,
    way = playTime(end) - now,
    takes = Math.max(way, isRepeated(index - 1) ? 0 : unread(run.moments[index - 1]));
  player.read += micros;
  if (micros >= takes) Object.assign(player, {time: end, shown: next, read: 0});
  else player.time = Math.max(player.time, momentAt(now + (micros * way) / takes));
}

/**
 * At a constant speed the run cannot wait. A caption then stays until it is read, or until the reader acts on a live cluster or
 * that elects a leader. The result of an election is not skipped.
 */
function renewCaption(micros) {
  const upTo = after(run.moments, player.time),
    newer = player.shown ? run.moments.slice(after(run.moments, player.shown.at), upTo) : [],
    urgent = newer.findLast(({kind, elects}) => elects || (source.live && ['cut', 'fault', 'call'].includes(kind))),
    next = urgent?.elects ? urgent : run.moments[upTo - 1];
  player.read += micros;
  if (next !== player.shown && ((source.live && urgent) || unread(player.shown) <= 0))
    Object.assign(player, {shown: next, read: 0});
}

/** Goes to a moment, and puts it into the address, so that a link to the page leads to the moment. */
function jump(time, more = {}) {
  Object.assign(player, {
    time: Math.round(clamp(time, run.begin, run.end)),
    playing: false,
    follows: false,
    shown: null,
    read: 0,
    dirty: true,
    ...more,
  });
  source.link = null;
  updateAddress();
}

function choose(name) {
  chosen = name === chosen ? null : name;
  jump(player.time, {playing: player.playing, follows: player.follows, shown: player.shown});
}

/** Goes to the next or the previous event of a kind. Events at the same time come one after the other. */
function step(way, kind) {
  let i = shownIndex() >= 0 ? shownIndex() + way : after(run.moments, player.time) - (way < 0);
  while (kind && run.moments[i] && run.moments[i].kind !== kind) i += way;
  if (run.moments[i]) jump(run.moments[i].at, {shown: run.moments[i]});
}

function zoom(by) {
  const scale = axis();
  view.span = Math.min(scale.played(run.end), Math.max(1e3, view.shown * by));
  view.from = scale.played(player.time) - view.span / 2;
  player.dirty = true;
}

const keys = {
  // A recording begins again after its end. The end of a live run is the present.
  ' ': () => {
    const ended = !source.live && player.time >= run.end;
    jump(ended ? run.begin : player.time, {playing: !player.playing, shown: ended ? null : player.shown});
  },
  ArrowRight: () => step(1),
  ArrowLeft: () => step(-1),
  Home: () => jump(run.begin),
  End: () => jump(run.end),
  e: () => step(1, 'leader'),
  E: () => step(-1, 'leader'),
  c: () => step(1, 'commit'),
  C: () => step(-1, 'commit'),
  m: () => stepToRequest(1),
  M: () => stepToRequest(-1),
  '+': () => zoom(0.5),
  '-': () => zoom(2),
  Escape: () => choose(null),
  l: () => {
    if (source.live) jump(run.end, {playing: true, follows: true});
  },
  b: () => act('cut'),
  k: () => act('kill'),
  f: () => act('pause'),
  h: () => act('heal'),
  x: () => act('link'),
  w: () => {
    byId('command').focus();
    byId('command').select();
  },
};
const ways = {ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1]};

/** The action of a key, if it has one. In the logs, the arrows move the focus. */
function actionOf({key, target}) {
  const cell = target.closest('#logs td, #logs th'),
    [down, right] = ways[key] ?? [],
    {from} = acting;
  if (target.id === 'keys' && ways[key]) return undefined; // The browser scrolls the table.
  if (cell && ways[key]) return () => byId('logs').rows[cell.parentNode.rowIndex + down]?.cells[cell.cellIndex + right]?.focus();
  if (from && run.head.nodes[key]) return () => toggleLink(from, key);
  if (key === 'Enter' && target.dataset.on) return () => choose(target.dataset.on);
  if (/^\d$/.test(key) && run.head.nodes[key]) return () => chosen === 'n' + key || choose('n' + key); // It stays chosen.
  return keys[key];
}

addEventListener('keydown', event => {
  const {key, target} = event;
  if (isKeyTaken(event) || (key === ' ' && target.matches('button'))) return;
  const wanted = actionOf(event);
  if (key !== 'x') acting.from = null;
  if (!wanted) return;
  event.preventDefault();
  wanted();
});
addEventListener('click', ({target}) => {
  const on = target.closest('[data-on]')?.dataset.on,
    key = target.closest('[data-key]')?.dataset.key;
  if (key) keys[key]();
  else if (on?.[0] === 'l' && data.faults) toggleLink(...on.slice(1).split(' '));
  else if (on || (chosen && target.id === 'scene')) choose(on || null);
});
// A message stops under the pointer. Otherwise it would be gone before the click ends.
byId('post').onpointerdown = () => jump(player.time);
function scrub({clientX}) {
  const x = clientX - byId('line').getBoundingClientRect().left;
  if (chosen?.startsWith('m')) chosen = null; // A message belongs to its own moment.
  jump(axis().at(view.from + ((x - view.left) / view.width) * view.shown));
}
// Where a finger has touched the timeline, while it may still be scrolling the page; otherwise null.
let touchedX = null;
byId('line').onpointerdown = event => {
  event.currentTarget.setPointerCapture(event.pointerId);
  touchedX = event.pointerType === 'touch' ? event.clientX : null;
  if (touchedX === null) scrub(event);
};
byId('line').onpointermove = event => {
  if (touchedX !== null && Math.abs(event.clientX - touchedX) > 10) touchedX = null;
  if (event.buttons && touchedX === null) scrub(event);
};
// A tap. The browser sends no pointerup for a finger that has scrolled the page.
byId('line').onpointerup = event => {
  if (touchedX !== null) scrub(event);
};
byId('line').onwheel = event => {
  event.preventDefault();
  zoom(event.deltaY > 0 ? 1.25 : 0.8);
};
byId('rate').onchange = event => {
  Object.assign(player, {rate: +event.target.value || 'auto', dirty: true});
  view.span = 0;
};
const redraw = () => (player.dirty = true);
byId('shade').addEventListener('click', redraw);
night.addEventListener('change', redraw);
function measure() {
  const em = parseFloat(getComputedStyle(document.documentElement).fontSize),
    room = byId('hint').parentNode.clientWidth - (innerWidth > 820 ? 11.5 : 5.7) * em;
  byId('card').style.setProperty('--player-height', byId('play').parentNode.offsetHeight + 'px');
  Object.assign(sizes, {
    em,
    isLow: innerWidth > 820 && innerHeight <= 800, // As in page.css.
    scene: byId('scene').getBoundingClientRect(),
    width: byId('line').clientWidth,
    room,
    columns: Math.max(2, Math.floor(room / (3.6 * em + 5))),
  });
  player.dirty = true;
}
