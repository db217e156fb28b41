// ---- The timeline ----

/** The scale of the timeline: the time of the run, or the time in which it is played message by message. */
const steady = {played: at => at - run.first, at: played => run.first + played},
  axis = () => (player.rate === 'auto' ? pace : steady);
const view = {from: 0, span: 0, key: '', left: 0, width: 1}; // The part of the run that is shown, and its place; span 0 is all of it.
const below = []; // Drawings below the timeline that have its scale. They are drawn when the shown part changes.

/** The place of a moment on the timeline, in pixels. */
const place = at => view.left + ((axis().played(at) - view.from) / view.shown) * view.width;
const tint = put(byId('line'), 'i'); // Its colour is read to find the colours of the present theme.
const paint = hue => {
  tint.style.color = hue;
  return getComputedStyle(tint).color;
};

/** Moves the shown part when the moment leaves it. A live run scrolls. */
function turn(time) {
  const whole = Math.max(axis().played(run.end), source.live ? 5e6 : 1),
    span = Math.min(whole, view.span || (source.live ? 60e6 : whole));
  if (player.follows) view.from = whole - span;
  else if (time < view.from || time > view.from + span) view.from = time - span * 0.1;
  view.from = clamp(view.from, 0, whole - span);
  return span;
}

function drawLine(world, time) {
  const canvas = byId('line'),
    {em, width} = sizes,
    scale = axis(),
    span = turn(scale.played(time)),
    left = 3.4 * em,
    ids = [...run.joined].sort(inOrder);
  Object.assign(view, {left, width: width - left - 8, shown: span});
  const x = place,
    rowHeight = (sizes.isLow ? 1.1 : 1.35) * em,
    asked = run.calls.length || source.live,
    rowsTop = (asked ? 4.2 : 1.6) * em,
    foot = rowsTop + rowHeight * ids.length;
  byId('moment').style.cssText = `left:${x(time)}px;height:${foot}px`;
  // A screen reader speaks each new value of the focused slider.
  if (!player.playing || document.activeElement !== canvas)
    set(canvas, {
      'aria-valuemin': 0,
      'aria-valuemax': (run.end / 1e6).toFixed(1),
      'aria-valuenow': (time / 1e6).toFixed(1),
      'aria-valuetext': clock(time),
    });
  const key = [view.from, span, run.events.length, width, foot, chosen, player.rate, dark()].join();
  if (key === view.key) return;
  view.key = key;

  const ratio = devicePixelRatio,
    c = canvas.getContext('2d'),
    [fg, dim, soft, fault] = ['fg', 'dim', 'soft', 'fault'].map(name => paint(`var(--${name})`));
  Object.assign(canvas, {width: width * ratio, height: (foot + 1.5 * em) * ratio});
  canvas.style.height = foot + 1.5 * em + 'px';
  c.scale(ratio, ratio);
  c.textBaseline = 'middle';
  const font = size => {
    c.font = `${size * em}px system-ui, sans-serif`;
  };
  const text = (what, at, y, hue = dim) => {
    c.fillStyle = hue;
    c.fillText(what, at, y);
  };
  const fits = (what, room) => c.measureText(what).width < room;
  const bar = (hue, from, y, to, high) => {
    c.fillStyle = hue;
    c.fillRect(from, y, Math.max(1, to - from), high);
  };
  const stroke = (hue, path, dash = []) => {
    c.strokeStyle = hue;
    c.setLineDash(dash);
    c.stroke(new Path2D(path));
  };
  font(0.82);
  if (asked) text('clients', 0, 1.9 * em);
  ids.forEach((id, i) => text('node ' + id, 0, rowsTop + rowHeight * (i + 0.5), chosen === 'n' + id ? fg : dim));
  c.beginPath();
  c.rect(left - em, 0, width, foot + 2 * em);
  c.clip();

  // Faults.
  for (const {at, end, text: what} of run.faults) {
    const from = Math.max(left, x(at)),
      to = x(end ?? run.end);
    bar(soft, from, 0, to, foot);
    bar(fault, from, 0, to, 2);
    if (fits(what, to - from - 8)) text(what, from + 5, 0.75 * em, fault);
  }
  // The requests of clients. Those without a known outcome are open to the right.
  const taken = [0, 0];
  for (const call of run.calls) {
    const known = call.outcome && call.outcome !== 'unknown',
      says = brief(call.command) + (known ? '' : ' ?'),
      from = x(call.at),
      to = x(call.end ?? run.end),
      long = c.measureText(says).width;
    if (to < left || from > width) continue;
    const begin = Math.min(from, width - long), // The last ones would be cut off otherwise.
      row = taken[0] <= begin ? 0 : 1,
      y = (1.35 + 1.4 * row) * em;
    if (taken[row] <= begin) {
      text(says, begin, y + 0.55 * em, fg);
      taken[row] = Math.max(to + (known ? 6 : 36), begin + long + 6);
    }
    bar(fg, from, y + 1.1 * em, Math.max(to, from + 2), 2.5);
    if (!known) stroke(fg, `M${to} ${y + 1.1 * em + 1.2}h30`, [3, 4]);
  }
  // Messages, if there is room to see that they take time.
  c.globalAlpha = 0.6;
  const first = scale.at(view.from),
    end = scale.at(view.from + span),
    hop = scale === pace ? Pace.HOP : pace.hop;
  const posts =
    (view.width / span) * hop > 6
      ? run.posts
          .slice(after(run.posts, first - 20 * pace.hop), after(run.posts, end))
          .filter(it => it.end > first && it.message !== 'heartbeat')
          .filter(it => run.joined.has(it.node) && run.joined.has(it.to))
      : [];
  // More messages than pixels would only make a grey area, and take long to draw.
  if (posts.length <= view.width)
    for (const post of posts) {
      const y = id => rowsTop + rowHeight * (ids.indexOf(id) + 0.5),
        share = post.lost ? 0.5 : 1,
        way = [x(post.end) - x(post.at), y(post.to) - y(post.node)].map(whole => whole * share);
      stroke(post.lost ? fault : dim, `M${x(post.at)} ${y(post.node)}l${way}`);
    }
  c.globalAlpha = 1;
  // Roles and terms: a leader is a broad bar, a candidate a narrower one, a follower a line.
  ids.forEach((id, i) =>
    run.roles[id].forEach((period, n, periods) => {
      const from = Math.max(left, x(period.at)),
        to = x(periods[n + 1]?.at ?? run.end),
        middle = rowsTop + rowHeight * (i + 0.5),
        is = state(period),
        hue = paint(colour(period.term));
      if (to <= left || from > width || period.removed) return;
      const high = is === 'leader' ? rowHeight - 5 : is.endsWith('candidate') ? rowHeight * 0.5 : 4;
      if (!alive(period)) stroke(dim, `M${from} ${middle}H${to}`, [2, 4]);
      else if (is === 'pre-candidate') stroke(hue, `M${from} ${middle - high / 2}H${to}v${high}H${from}v${-high}`);
      else bar(hue, from, middle - high / 2, to, high);
      if (is === 'leader' && fits(`leads term ${period.term}`, to - from - 10))
        text(`leads term ${period.term}`, from + 6, middle + 1, paint(ink(period.term)));
    }),
  );
  for (const {at, end} of run.faults.filter(each => each.missing))
    bar(soft, Math.max(left, x(at)), rowsTop, x(end ?? run.end), foot - rowsTop);
  for (const {at} of data.marks ?? []) bar(fault, x(at) - 1, 0, x(at) + 1, foot);
  font(0.76);
  c.textAlign = 'center';
  const room = Math.max(4.4 * em, c.measureText(clock(run.end)).width + 0.8 * em),
    least = Math.max((span / view.width) * room, run.origin && player.follows ? 5e5 : 0); // Then the clock shows whole seconds.
  for (const at of scale === pace ? marks(x, left, room) : steps(run.origin + first, run.origin + end, least)) {
    const says = scale === pace || run.origin ? clock(at - run.origin) : `${+(at / 1e6).toFixed(4)} s`,
      middle = x(at - run.origin),
      half = c.measureText(says).width / 2;
    if (middle - half >= left - em && middle + half <= width) text(says, middle, foot + 0.8 * em);
  }
  for (const drawBelow of below) drawBelow();
}

/** Moments at regular distances, each at least so many microseconds after the one before. */
function steps(from, to, least) {
  const step =
    [100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5, 2e5, 5e5, 1e6, 2e6, 5e6, 1e7, 3e7, 6e7, 3e8, 6e8].find(
      each => each > least,
    ) ?? 3.6e9;
  return Array.from(
    {length: Math.floor(to / step) - Math.ceil(from / step) + 1},
    (_, i) => (Math.ceil(from / step) + i) * step,
  );
}

/** The moments at which something begins to happen, as far as there is room for their times. */
function marks(x, left, room) {
  let free = left + room / 4;
  return pace.points.map(point => point.at).filter(at => x(at) >= free && (free = x(at) + room));
}
