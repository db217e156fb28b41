// ---- Start ----

if (source.live) {
  listen();
  document.addEventListener('visibilitychange', onVisibility);
  Object.assign(player, {playing: true, follows: true});
} else {
  data.events.forEach(event => run.add(event));
  if (data.rounds) addResults();
  pace = new Pace(run);
  Object.assign(player, {rate: startRate(), time: run.begin});
  if (data.rounds) Object.assign(player, {rate: 1, time: data.broken ? (data.marks[0]?.at ?? run.end) : run.end, playing: false});
  if (data.failure) {
    byId('sentence').before(put(document.body, 'p', 'The run has failed: ' + data.failure, 'failure'));
    Object.assign(player, {time: run.end, playing: false});
  }
}
byId('rate').append(
  ...(source.live ? [] : [new Option('Follow messages', 'auto')]),
  ...RATES.map(rate => new Option(`${rate} ×`, rate)),
);
byId('rate').value = player.rate;
byId('live').hidden = !source.live;
follow(opening);
for (const sign of document.querySelectorAll('[data-sign]')) glyph(sign, JSON.parse(sign.dataset.sign), 2);
for (const part of [document.body, byId('scene')]) new ResizeObserver(measure).observe(part);
measure();
requestAnimationFrame(frame);
