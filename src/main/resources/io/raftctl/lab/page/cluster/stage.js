// ---- The stage: nodes, links and messages ----

// `drawn` has the drawings of nodes, links and messages. `unused` has the keys of those that this frame has not needed yet.
const stage = {places: {}, drawn: new Map(), unused: new Set(), moving: false};
const sizes = {}; // In pixels, measured when something changes its size, because measuring in every frame is slow.

/** The labels stand beside the nodes if these are many or the window is low, and the stage is wide enough. */
const hasSideLabels = (count, width) => count > (sizes.isLow ? 3 : 5) && width > 500;

/** The least height of the stage at which no node or label covers another one. */
const heightMin = (count, width) =>
  count < 4 ? 225 : hasSideLabels(count, width) ? (count < 6 ? 240 : 310) : count < 6 ? 310 : 65 * count;

/** Places the nodes on a ring that fills the stage. Connected nodes have a common background, away from the others. */
function arrange(world, width, height, size, passed) {
  const ids = Object.keys(world.nodes).sort(inOrder),
    n = ids.length,
    groups = islands(world, joined);
  const inRow = group => group.filter(id => !group.includes(ids[(ids.indexOf(id) + 1) % n])).length < 2,
    order = groups.every(inRow) ? ids : groups.flat();
  const angle = id => (2 * Math.PI * order.indexOf(id)) / n,
    lowest = n > 1 ? Math.max(...ids.map(id => -Math.cos(angle(id)))) : 1;
  const top = size * 1.6 + 12,
    high = (height - size * 3.2 - 66) / Math.max(1, 1 + lowest);
  const isNarrow = width < 500,
    beside = hasSideLabels(n, width) ? size + 9.2 * sizes.em : size * 1.6 + 44,
    margin = isNarrow ? Math.max(size + 8, 58) : beside, // The room for labels.
    wide = Math.min(width / 2 - margin, high * (n > 5 ? 2.4 : 1.5));
  // On a narrow stage the ring is almost a rectangle, so that neighbours have room for labels.
  const across = sine => (isNarrow ? Math.sign(sine) * Math.abs(sine) ** 0.6 : sine);
  stage.moving = false;
  for (const group of groups) {
    const home = id => [wide * across(Math.sin(angle(id))), -high * Math.cos(angle(id))],
      homes = group.map(id => (n > 1 ? home(id) : [0, 0]));
    const [dx, dy] = [0, 1].map(i => homes.reduce((sum, at) => sum + at[i], 0) / homes.length);
    const push = groups.length > 1 ? (size * 0.6) / Math.max(1, Math.hypot(dx, dy)) : 0,
      share = still ? 1 : 1 - Math.exp(-passed / 130);
    group.forEach((id, i) => {
      const x = width / 2 + homes[i][0] + dx * push,
        y = top + high + homes[i][1] + dy * push,
        at = (stage.places[id] ??= {x, y});
      if (Math.hypot(x - at.x, y - at.y) > 0.3) stage.moving = true;
      at.x += (x - at.x) * share;
      at.y += (y - at.y) * share;
    });
  }
  return groups;
}

function drawStage(world, time, cluster, passed) {
  const {width, height} = sizes.scene,
    {all} = cluster,
    size = Math.max(18, Math.min(40, width / (all.length > 5 ? 18 : 13), height / 15));
  if (!all.length) return;
  set(byId('scene'), {style: `min-height:${heightMin(all.length, width)}px`});
  byId('ground').replaceChildren();
  for (const group of arrange(world, width, height, size, passed)) {
    const points = group.map(id => `${stage.places[id].x} ${stage.places[id].y + 21}`).join('L'),
      d = `M${points}${group.length > 2 ? 'Z' : 'h.01'}`;
    element(byId('ground'), 'path', {d, 'stroke-width': 2 * size + 92, class: 'gap'});
    element(byId('ground'), 'path', {d, 'stroke-width': 2 * size + 76});
  }
  stage.unused = new Set(stage.drawn.keys());
  for (const a of all) for (const b of all) if (inOrder(a.id, b.id) < 0) drawLink(a, b);
  for (const node of all) drawBody(node, time, size, cluster, width);
  drawPosts(world, time, size);
  for (const key of stage.unused) {
    stage.drawn.get(key).group.remove();
    stage.drawn.delete(key);
  }
}

/** A group with the parts that `fill` gives it. It is kept while each frame needs it, so that it keeps the focus. */
function drawing(key, layer, fill) {
  stage.unused.delete(key);
  if (!stage.drawn.has(key)) {
    const group = element(byId(layer), 'g');
    stage.drawn.set(key, {group, ...fill(group)});
  }
  return stage.drawn.get(key);
}

const choosable = name => ({'data-on': name, tabindex: 0, role: 'button'});

/** The distance between two places, and the direction as a vector of length 1. */
function heading(from, to) {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  return {length, ux: (to.x - from.x) / length, uy: (to.y - from.y) / length};
}

function drawLink(a, b) {
  const name = `l${a.id} ${b.id}`,
    from = stage.places[a.id],
    to = stage.places[b.id],
    there = a.cut.includes(b.id),
    back = b.cut.includes(a.id);
  const {group, line, bars, hit} = drawing(name, 'links', group => {
    set(group, {...choosable(name), 'aria-label': phrase('link', {a: a.id, b: b.id})});
    return {
      line: element(group, 'path'),
      bars: element(group, 'path', {class: 'bars'}),
      hit: element(group, 'path', {class: 'hit'}),
    };
  });
  const d = `M${from.x} ${from.y}L${to.x} ${to.y}`,
    {ux, uy} = heading(from, to),
    x = (from.x + to.x) / 2,
    y = (from.y + to.y) / 2;
  const bar = side => `M${x + side * 5 * ux - 7 * uy} ${y + side * 5 * uy + 7 * ux}l${14 * uy} ${-14 * ux}`;
  set(line, {d});
  set(hit, {d});
  set(bars, {d: (there ? bar(-1) : '') + (back ? bar(1) : '')});
  set(group, {class: `link${there || back ? ' cut' : ''}${chosen === name ? ' chosen' : ''}`});
}

function drawBody(node, time, size, {all, members, isCertainOfLeader}, width) {
  const name = 'n' + node.id,
    at = stage.places[node.id],
    is = state(node),
    asks = is.endsWith('candidate');
  const body = drawing(name, 'bodies', group => ({
    tip: element(group, 'title'),
    track: element(group, 'circle', {class: 'track'}),
    timer: element(group, 'circle', {class: 'timer', pathLength: 100, transform: 'rotate(-90)'}),
    shape: element(group, 'rect', {class: 'shape'}),
    id: element(group, 'text', {class: 'id', dy: '.36em'}, node.id),
    role: element(group, 'text', {class: 'role'}),
    more: element(group, 'text', {class: 'more'}),
  }));
  const half = size * (node.role === 'leader' ? 0.76 : 0.92),
    left = clamp((node.due - time) / run.longest, 0, 1);
  const side = hasSideLabels(all.length, width) ? Math.sign(Math.round((at.x - width / 2) / size)) : 0,
    aside = {x: side * (size + 16), style: `text-anchor:${['end', 'middle', 'start'][side + 1]}`};
  // The report of `test-raft` marks the node of its finding, from the step that proves it.
  const isGuilty = node.id === data.guilty && time >= data.stop;
  set(body.group, {
    ...choosable(name),
    transform: `translate(${at.x} ${at.y})`,
    class: `node ${is}${chosen === name ? ' chosen' : ''}${isGuilty ? ' guilty' : ''}`,
    style: `--term:${colour(node.term)};--ink:${ink(node.term)}`,
    'aria-label': `Node ${node.id}, ${stateName(node)}, term ${node.term}${isGuilty ? ', has broken the rule' : ''}`,
    'aria-pressed': chosen === name,
  });
  write(body.tip, meanings(is).join());
  set(body.shape, {x: -half, y: -half, width: 2 * half, height: 2 * half, rx: half});
  set(body.track, {r: size + 7});
  set(body.timer, {r: size + 7, 'stroke-dasharray': `${100 * left} 100`});
  set(body.role, {...aside, y: side ? -2 : size + 27});
  set(body.more, {...aside, y: side ? 16 : size + 44});
  const member = members.voters.length && membership(node, members, isCertainOfLeader);
  write(body.role, member === 'removed' ? 'not a member' : member === 'learner' && is === 'follower' ? member : stateName(node));
  const need = isJoint(node) ? '' : `${width < 500 ? '/' : ' of '}${needed(node)}`,
    votes = asks ? `, ${node.votes.length}${need} votes` : '';
  write(body.more, alive(node) ? `term ${node.term}${votes}` : '');
}

const TICK = 'M-4 .5l3 3 5.5-6.5',
  CROSS = 'M-3.5-3.5l7 7M3.5-3.5l-7 7',
  ARROW = 'M-4 0h8M1-3.5l3.5 3.5L1 3.5';
function glyph(group, {message, entries, granted}, term) {
  const early = message.startsWith('pre'),
    inner = early ? 'var(--fg)' : ink(term);
  const sign = (d, stroke) =>
    element(group, 'path', {d, stroke, fill: 'none', 'stroke-width': 2.2, 'stroke-linecap': 'round'});
  const square = (shift, fill) =>
    element(group, 'rect', {x: shift - 6, y: shift - 6, width: 12, height: 12, rx: 2.5, fill, stroke: 'var(--bg)'});
  if (message === 'heartbeat') element(group, 'circle', {r: 2.8, fill: 'var(--dim)'});
  else if (entries) for (const shift of entries[1] > entries[0] ? [3, -3] : [0]) square(shift, colour(term));
  else if (message === 'snapshot') square(0, 'var(--dim)');
  else if (message === 'accepted' || message === 'rejected') sign(message === 'accepted' ? TICK : CROSS, 'var(--fg)');
  else {
    element(group, 'circle', {
      r: 9,
      fill: early ? 'var(--bg)' : colour(term),
      stroke: early ? 'var(--fg)' : 'var(--bg)',
      'stroke-dasharray': early ? '3 2' : 'none',
    });
    if (message === 'transfer') sign(ARROW, inner);
    else if (granted === undefined) element(group, 'text', {dy: '.36em', fill: inner}, '?');
    else sign(granted ? TICK : CROSS, inner);
  }
}

/** Draws messages on their way. Each is visible for at least a fifth of a second. A lost one falls down at the middle of its link. */
function drawPosts(world, time, size) {
  const now = playTime(time),
    fall = 0.6e6,
    first = after(run.posts, momentAt(now - 2 * fall) - 20 * pace.hop);
  for (let i = first, count = 0; i < run.posts.length && run.posts[i].at <= time && count < 150; i++) {
    const post = run.posts[i],
      begin = playTime(post.at),
      end = Math.max(post.end === null ? 0 : playTime(post.end), begin + fall / 3);
    const late = post.lost ? Math.max(0, now - end) / fall : 0;
    if (late > 1 || (!post.lost && now > end) || !stage.places[post.node] || !stage.places[post.to]) continue;
    count++;
    const {group} = drawing(post, 'post', group => {
      glyph(group, post, post.entries ? termAt(world.nodes[post.node], post.entries[1]) : post.term);
      element(group, 'circle', {r: post.message === 'heartbeat' ? 7 : 13, class: 'hit'});
    });
    const a = stage.places[post.node],
      {length, ux, uy} = heading(a, stage.places[post.to]);
    const way = length - 2 * size - 24,
      gone = still ? 0.5 : Math.min(1, (now - begin) / (end - begin)),
      along = size + 12 + gone * (post.lost ? way / 2 - 8 : way);
    set(group, {
      transform: `translate(${a.x + along * ux - 6 * uy} ${a.y + along * uy + 6 * ux + 16 * late * late})`,
      opacity: 1 - late,
      'data-on': postName(post),
      class: chosen === postName(post) ? 'chosen' : '',
      style: player.follows && post.message === 'heartbeat' ? 'pointer-events:none' : '', // They would take clicks on links.
    });
  }
}
