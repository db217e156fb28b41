// ---- A run: its events in the order of time, and what follows from them ----

class Run {
  static DETAILS = 200_000; // Of earlier events, only those are kept that a reader would look for.
  static HOUR = 3.6e9;
  origin = 0; // The first event of a real cluster, in microseconds since 1970. All times in this page count from it.
  first = 0; // The first moment of a recording. The recording of a long run may lack the beginning.
  begin = 0; // The first moment that is kept.
  known = 0; // All events up to this time have arrived.
  events = [];
  frames = []; // The world before every 500th event, so that any moment is near one.
  head = emptyWorld();
  names = new Map(); // 'term.index': the content of the entry. Term and index name the same entry on all nodes.
  posts = []; // Messages, in the order in which they were sent.
  moments = []; // Events with a sentence.
  losses = []; // The moments at which a node has replaced or deleted entries.
  notes = []; // Explanations by the author of a script.
  calls = []; // Requests of clients.
  joined = new Set(); // The nodes that have ever known the members of the cluster.
  roles = {}; // By node: its role and term after each change, with the time of the change.
  faults = []; // Times with a fault, or without a recording: {at, end, text}. `end` is null until it is over.
  changedAt = 0; // The last change of a role, a process or a link.
  committed = 0; // The last entry that any leader has committed.
  longest = 1; // The longest timeout of any node. A full ring stands for it on all nodes.
  #open = new Map(); // The messages on their way, by sender, receiver, kind and id.
  #arrived = {}; // By sender and receiver: the last requests that have arrived.
  #apart = ''; // The links that are cut, in words.
  #near = null; // The result of the last call of `worldAt`, from which the next one continues.

  get end() {
    return Math.max(this.events.at(-1)?.at ?? 0, this.known);
  }

  /** An event with times of this page. */
  #dated(event) {
    if (!this.events.length && event.at > 1e14) this.origin = event.at;
    if (!this.origin) return event;
    const due = event.now?.due && {now: {...event.now, due: event.now.due - this.origin}};
    return {...event, ...due, at: event.at - this.origin};
  }

  /** All events up to this time have been added. */
  reach(time) {
    if (this.events.length) this.known = Math.max(this.known, time - this.origin);
  }

  add(original) {
    if (this.events.length > 1.25 * Run.DETAILS || (this.origin && this.end - this.begin > 1.1 * Run.HOUR))
      this.#forget();
    const event = this.#dated(original);
    if (!this.events.length) this.first = this.begin = event.at;
    this.events.push(event);
    const {node, what, now = {}, at} = event,
      was = {...(this.head.nodes[node] ?? blank(node))};
    if (what === 'appends' || what === 'holds')
      this.names.set(event.term + '.' + event.index, event.command ?? (event.joint ? 'joint configuration' : event.kind));
    if (what === 'asks') this.calls.push({...event, end: null, outcome: null});
    if (what === 'finishes')
      Object.assign(this.calls.findLast(call => call.call === event.call) ?? {}, {end: at, outcome: event.outcome});
    if (what === 'says') this.notes.push(event);
    if (this.faults.at(-1)?.missing) this.faults.at(-1).end ??= at;
    if (what === 'gap' && !node) this.#miss(at);
    if (['sends', 'receives', 'loses'].includes(what)) this.#post(event, was);
    this.longest = Math.max(this.longest, now.wait ?? 0);
    this.#advanceHead(event);
    for (const told of explain(event, was, this)) {
      this.moments.push({at, nodes: [node, event.to], ...told});
      if (told.was) this.losses.push({at, ...told});
    }
    if (event.now) this.#change(event, was);
  }

  #change({at, node, now}, was) {
    const roles = (this.roles[node] ??= []),
      {role, term, up, paused, voters} = this.head.nodes[node];
    if (voters.length) this.joined.add(node);
    if (!roles.length || ['role', 'term', 'up', 'paused'].some(key => key in now && now[key] !== was[key]))
      roles.push({at, role, term, up, paused});
    if (['role', 'term', 'leader', 'up', 'paused', 'cut'].some(key => key in now)) this.changedAt = at;
    if (['cut', 'voters', 'oldVoters', 'learners', 'up', 'paused', 'obstacle'].some(key => key in now)) this.#break(at);
  }

  /** Notes that a recording has nothing from now to the next event. */
  #miss(at) {
    if (this.faults.at(-1)?.end === null) this.faults.at(-1).end = at;
    this.faults.push({at, end: null, text: 'not recorded', missing: true});
  }

  /** Pairs the two ends of a message, and a reply with its request. A request keeps `found`, its receiver before the arrival. */
  #post(event, was) {
    const key = [event.from ?? event.node, event.to ?? event.node, event.message, event.id].join();
    if (event.what === 'sends') {
      this.posts.push({...event, end: null, lost: false});
      if (!this.#open.has(key)) this.#open.set(key, []);
      this.#open.get(key).push(this.posts.at(-1));
      const reply = this.posts.at(-1),
        request = this.#arrived[[event.to, event.node]]?.findLast(each => !each.reply && isReplyTo(each, reply));
      if (request) [request.reply, reply.request] = [reply, request];
      return;
    }
    const post = this.#open.get(key)?.shift();
    if (post) Object.assign(post, {end: event.at, lost: event.what === 'loses'});
    if (post && !post.lost) post.found = was;
    if (post?.found && post.message !== 'heartbeat') {
      const link = [post.node, post.to];
      this.#arrived[link] = [...(this.#arrived[link] ?? []).slice(-20), post];
    }
    if (!this.#open.get(key)?.length) this.#open.delete(key);
  }

  /** Notes the faults from now on. Each node of a partition reports its own links, all at the same time. */
  #break(at) {
    const world = joinedOnly(this.head),
      apart = cuts(world),
      gone = Object.values(world.nodes)
        .filter(node => !alive(node))
        .map(node => `${node.id} ${stateName(node)}`);
    for (const [id, roles] of Object.entries(this.roles))
      if (this.joined.has(id) && !world.nodes[id] && !roles.at(-1).removed) roles.push({at, removed: true});
    const text = [...(apart ? ['cut ' + apart] : []), ...gone].join(', '),
      last = this.faults.at(-1);
    if (last?.end === null && last.at === at) this.faults.pop();
    else if (last?.end === null && last.text !== text) last.end = at;
    if (text && this.faults.at(-1)?.end !== null) this.faults.push({at, end: null, text});
    if (apart === this.#apart) return;
    this.#apart = apart;
    if (this.moments.at(-1)?.kind === 'cut' && this.moments.at(-1).at === at) this.moments.pop();
    this.moments.push({at, nodes: [], ...(apart ? say('cut', {links: apart}) : say('healed'))});
  }

  /** Drops events that are older than an hour, and most messages and indexes before the last events. */
  #forget() {
    const since = Math.max(this.begin, this.end - Run.HOUR),
      count = Math.max(this.events.length - Run.DETAILS, after(this.events, since)),
      kept = [],
      left = {}; // By node: the changes in events that were dropped.
    const keep = event => {
      kept.push(event.now ? {...event, now: {...left[event.node], ...event.now}} : event);
      if (event.now) delete left[event.node];
    };
    const flush = at => Object.entries(left).forEach(([node, now]) => keep({at, node, now}));
    for (const event of this.events.slice(0, count)) {
      if (event.at >= since && this.begin < since) {
        flush(since);
        this.begin = since;
      }
      if (event.at >= since && Run.#matters(event)) keep(event);
      else if (event.now) left[event.node] = {...left[event.node], ...event.now};
    }
    this.begin = since;
    const detailed = this.events[count]?.at ?? this.end;
    flush(Math.max(since, kept.at(-1)?.at ?? 0));
    this.events = kept.concat(this.events.slice(count));
    this.head = emptyWorld();
    this.frames = [];
    this.#near = null;
    for (const event of this.events) this.#advanceHead(event);
    this.#drop(since, detailed);
  }

  static #matters({what, now = {}}) {
    return (
      ['asks', 'finishes', 'starts', 'crashes', 'pauses', 'resumes'].includes(what) ||
      ['role', 'term', 'leader', 'up', 'paused', 'cut', 'voters', 'oldVoters', 'learners', 'unrecorded'].some(field => field in now)
    );
  }

  #advanceHead(event) {
    if (this.head.next % 500 === 0) this.frames.push(copy(this.head));
    fold(this.head, event);
  }

  /** Drops what was noted about forgotten events. */
  #drop(since, detailed) {
    const ended = each => each.end === null || each.end >= since;
    this.posts = this.posts.filter(post => post.at >= detailed);
    for (const [key, posts] of this.#open) if (posts.every(post => post.at < detailed)) this.#open.delete(key);
    this.moments = this.moments.filter(
      ({at, kind}) => at >= detailed || (at >= since && !['entry', 'commit'].includes(kind)),
    );
    this.losses = this.losses.filter(({at}) => at >= since);
    this.calls = this.calls.filter(ended);
    this.faults = this.faults.filter(ended);
    for (const [id, roles] of Object.entries(this.roles))
      this.roles[id] = roles.slice(Math.max(0, after(roles, since) - 1));
    for (const name of [...this.names.keys()].slice(0, -20_000)) this.names.delete(name);
  }

  /** All nodes as they were at a time. The result must not be changed, and is valid until the next call. */
  worldAt(time) {
    const next = after(this.events, time),
      near = this.#near?.next <= next && next - this.#near.next < 500;
    const world = near ? this.#near : copy(this.frames.findLast(frame => frame.next <= next) ?? this.head);
    while (world.next < next) fold(world, this.events[world.next]);
    return (this.#near = world);
  }
}

/**
 * Maps the time of a recording to the time in which a person can follow it. In many runs, messages take a thousandth of a second,
 * and then nothing happens for seconds. So a recording plays slowly while messages travel, and quickly in between.
 */
class Pace {
  static HOP = 0.7e6; // A message travels for this time on the page, in microseconds.
  static GAP = 0.9e6; // A part of the run in which nothing happens takes this time.
  points = []; // Moments of the run, with the time to play the run up to there. Between two points the speed is constant.

  constructor(run) {
    this.points.push({at: run.first, played: 0});
    // A removed node asks for pre-votes forever. Those that lead to an election are near other events.
    const posts = run.posts.filter(
      post => post.end && post.message !== 'heartbeat' && !post.message.startsWith('pre-vote'),
    );
    const lengths = posts.map(post => post.end - post.at).sort((a, b) => a - b),
      parts = [];
    this.hop = Math.max(10, lengths[lengths.length >> 1] ?? 1e5);
    for (const {at, end = at} of [...posts, ...run.moments].sort((a, b) => a.at - b.at)) {
      const part = parts.at(-1);
      if (part && at - part.end < 2 * this.hop) part.end = Math.max(part.end, end);
      else parts.push({at, end});
    }
    for (const {at, end} of parts) {
      if (at > this.points.at(-1).at) this.#addPoint(at, Pace.GAP);
      this.#addPoint(end + this.hop, ((end + this.hop - at) / this.hop) * Pace.HOP);
    }
    if (run.end > this.points.at(-1).at) this.#addPoint(run.end, Pace.GAP);
  }

  #addPoint(at, takes) {
    this.points.push({at, played: this.points.at(-1).played + takes});
  }

  /** The value of `to` where `from` has this value. */
  #map(value, from, to) {
    if (this.points.length < 2) return value;
    const next = clamp(after(this.points, value, from), 1, this.points.length - 1),
      [a, b] = this.points.slice(next - 1, next + 1);
    return a[to] + ((value - a[from]) / (b[from] - a[from])) * (b[to] - a[to]);
  }

  /** The time that it takes to play the run up to a moment. */
  played(at) {
    return this.#map(at, 'at', 'played');
  }

  /** The moment at which the run is after this time. */
  at(played) {
    return this.#map(played, 'played', 'at');
  }
}
