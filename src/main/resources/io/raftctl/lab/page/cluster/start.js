// ---- Start ----

const address = new URLSearchParams(location.hash.slice(1));
// A mail program may take the sign after a link for a part of it.
for (const [name, value] of [...address]) address.set(name, value.replace(/[^\w-]+$/, ''));
// 1.000001 * 1e6 is a little less than 1000001.
const linkedAt = Math.round(address.get('t') * 1e6) || 0;
if (source.live) {
  listen();
  document.addEventListener('visibilitychange', onVisibility);
  // The page goes there once it has the events.
  source.moment = Math.min(linkedAt, Date.now() * 1000);
  source.event = address.get('event');
  Object.assign(player, {playing: true, follows: true});
} else {
  data.events.forEach(event => run.add(event));
  if (data.rounds) addResults();
  pace = new Pace(run);
  Object.assign(player, {rate: startRate(), time: run.begin});
  if (data.rounds) Object.assign(player, {rate: 1, time: data.broken ? (data.marks[0]?.at ?? run.end) : run.end, playing: false});
}
byId('rate').append(
  ...(source.live ? [] : [new Option('Follow messages', 'auto')]),
  ...RATES.map(rate => new Option(`${rate} ×`, rate)),
);
byId('rate').value = player.rate;
byId('live').hidden = !source.live;
if (address.has('t') && !source.live) jump(linkedAt - run.origin);
chosen = address.get('on');
for (const sign of document.querySelectorAll('[data-sign]')) glyph(sign, JSON.parse(sign.dataset.sign), 2);
for (const part of [document.body, byId('scene')]) new ResizeObserver(measure).observe(part);
measure();
requestAnimationFrame(frame);
